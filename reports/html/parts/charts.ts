// SPDX-License-Identifier: Apache-2.0
// The charts of the web UI, as SVG. Positions are in percent, so that text keeps its size on every screen.
import { type Html, html, type Part } from '../html.ts';

/** One day or week of a chart. */
export interface Period {
  readonly label: string;
  readonly denials: number;
  readonly waivers: number;
}

const HEIGHT = 130;
/** The minimum range of the scale. Without it, a single denial would fill the chart. */
const LEAST_RANGE = 4;
/** The height of one line of text, in pixels. */
const TEXT = 18;
/** A phone has room for this many labels. */
const LABELS = 5;

const percent = (share: number): string => `${(share * 100).toFixed(2)}%`;
const short = (count: number): string =>
  count < 1000
    ? String(count)
    : `${Math.floor(count / (count < 1e6 ? 1000 : 1e6))}${count < 1e6 ? 'k' : 'M'}`;

/**
 * Denials above the line and waivers below it, on one scale. Show the same numbers as a table too.
 * @param description what the chart shows, for screen readers
 */
export function barsPart(periods: readonly Period[], description: string): Html {
  const [up, down] = [most(periods.map((one) => one.denials)), most(periods.map((one) => one.waivers))];
  const scale = HEIGHT / Math.max(LEAST_RANGE, up + down);
  // `base` is the y of the zero line, and `bottom` the y of the labels.
  const base = TEXT + Math.round(up * scale);
  const bottom = base + Math.round(down * scale) + 2 * TEXT;
  const bars = periods.map(({ label, denials, waivers }, index) => {
    const at = (share: number): string => percent((index + share) / periods.length);
    const bar = (kind: string, count: number, isUp: boolean): Part => {
      if (count === 0) return undefined;
      const height = Math.max(2, Math.round(count * scale));
      return html`<rect class="${kind}" x="${at(0.25)}" width="${percent(0.5 / periods.length)}" y="${isUp ? base - height : base}" height="${height}"/><text x="${at(0.5)}" y="${isUp ? base - height - 5 : base + height + 13}">${short(count)}</text>`;
    };
    return [
      bar('denials', denials, true),
      bar('waivers', waivers, false),
      axisPart(label, index, periods.length, bottom),
    ];
  });
  return html`<svg class="chart" height="${bottom + 6}" role="img" aria-label="${description}"><defs><pattern id="hatch" width="5" height="5" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><path d="M1 0v5"/></pattern></defs>${bars}<line x1="0" x2="100%" y1="${base}" y2="${base}"/></svg>`;
}

/** The label below a bar. Only every n-th period gets one, counted from the newest. */
const axisPart = (label: string, index: number, count: number, y: number): Part =>
  (count - 1 - index) % Math.ceil(count / LABELS) === 0
    ? html`<text class="axis${count > MOST_VALUES && index === count - 1 ? ' last' : ''}" x="${percent((index + 0.5) / count)}" y="${y}">${label}</text>`
    : undefined;

/** With more bars than this, only the highest has room for its value, and the last label would be cut off. */
const MOST_VALUES = 13;
const SERIES_HEIGHT = 84;

/**
 * One value for each period, as bars from zero. A period without a value stays empty, unlike one with 0. Show the same as a table too.
 * @param description what the chart shows, for screen readers
 */
export function seriesPart(
  periods: readonly { readonly label: string; readonly value: number | undefined }[],
  { text, isCount }: { readonly text: (value: number) => string; readonly isCount?: true },
  description: string,
): Html {
  const top = most(periods.map(({ value = 0 }) => value));
  const highest = periods.findLastIndex(({ value }) => value === top);
  const base = TEXT + (top === 0 ? 0 : SERIES_HEIGHT);
  const bars = periods.map(({ label, value }, index) => {
    const at = (share: number): string => percent((index + share) / periods.length);
    const height = value
      ? Math.max(2, Math.round((SERIES_HEIGHT * value) / (isCount ? Math.max(LEAST_RANGE, top) : top)))
      : 0;
    return [
      value === undefined || value === 0
        ? undefined
        : html`<rect class="series" x="${at(0.2)}" width="${percent(0.6 / periods.length)}" y="${base - height}" height="${height}"><title>${label}: ${text(value)}</title></rect>`,
      value === undefined || (periods.length > MOST_VALUES && index !== highest)
        ? undefined
        : html`<text class="${value === 0 ? 'axis' : 'value'}${index === highest ? '' : ' minor'}" x="${at(0.5)}" y="${base - height - 5}">${text(value)}</text>`,
      axisPart(label, index, periods.length, base + TEXT),
    ];
  });
  return html`<svg class="chart" height="${base + TEXT + 6}" role="img" aria-label="${description}">${bars}<line x1="0" x2="100%" y1="${base}" y2="${base}"/></svg>`;
}

const most = (counts: readonly number[]): number => Math.max(0, ...counts);

/** A small line that shows a trend in a table cell. Its scale starts at zero. */
export function sparkPart(counts: readonly number[]): Html {
  const top = Math.max(1, most(counts));
  const points = counts.map(
    (count, index) =>
      [
        (2 + (92 * index) / Math.max(1, counts.length - 1)).toFixed(1),
        (21 - (18 * count) / top).toFixed(1),
      ] as const,
  );
  const [x = '0', y = '0'] = points.at(-1) ?? [];
  return html`<svg class="spark" width="98" height="24" role="img" aria-label="${counts.join(', ')}"><polyline points="${points.join(' ')}"/><circle cx="${x}" cy="${y}" r="2.5"/></svg>`;
}

/** A bar that shows a share between 0 and 1. Write the same in words beside it. */
export const meterPart = (share: number): Html =>
  html`<svg class="meter" aria-hidden="true"><rect width="${percent(Math.min(1, Math.max(0, share || 0)))}" height="100%"/></svg>`;
