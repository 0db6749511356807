// SPDX-License-Identifier: Apache-2.0
// Describes the field `process` of a record for people: the soaks with their statements, the values of metrics, the freezes and the lifts.
import type { Freeze, Measurement, PromotedImage } from '../process/facts.ts';
import { shortTime, spanText } from '../process/findings.ts';
import type { RecordedPromotion } from '../process/recorded.ts';
import type { Lift } from '../process/state.ts';
import type { DecisionPredicate } from './predicate.ts';

type ProcessFields = Pick<DecisionPredicate, 'process' | 'approvalRule'>;
type Line = [name: string, text: string];

/** The most images, and the most measurements, that get a line. */
const MOST = 20;

/** Pairs of a name and a text. Empty for a record without `process`. */
export const processLines = ({
  process: { promotion, freezes = [], lifted = [] } = {},
  approvalRule,
}: ProcessFields): readonly Line[] => [
  ...(promotion === undefined ? [] : promotionLines(promotion)),
  ...freezes.map((freeze): Line => ['freeze', freezeText(freeze)]),
  ...lifted.map((lift): Line => ['lift', liftText(lift, approvalRule)]),
];

function promotionLines({ images, metrics, soak, omitted }: RecordedPromotion): readonly Line[] {
  const more = (name: string, count: number, what: string): readonly Line[] =>
    count === 0 ? [] : [[name, `and ${count} more ${what}`]];
  const unlisted = (omitted?.metrics ?? []).reduce((sum, { count }) => sum + count, 0);
  return [
    ...images
      .slice(0, MOST)
      .flatMap((image) => soakTexts(image, soak).map((text): Line => ['soak', `${image.ref} ${text}`])),
    ...more('soak', images.slice(MOST).length + (omitted?.images ?? 0), 'images'),
    ...metrics.slice(0, MOST).map((metric): Line => ['metric', metricText(metric)]),
    ...more('metric', metrics.slice(MOST).length + unlisted, 'measurements'),
  ];
}

function soakTexts({ digest, known, soaks }: PromotedImage, wanted: string): readonly string[] {
  if (digest === undefined) return ['has no digest'];
  if (known !== undefined) return [`was in this environment before (statement sha256:${known.statement})`];
  return soaks.map((soak) => {
    const place = JSON.stringify(soak.environment);
    if (soak.state === 'missing') return `had not been ready in ${place}`;
    const ran = spanText(Date.parse(soak.until) - Date.parse(soak.from));
    return `ran in ${place} for ${ran} of ${wanted} since ${shortTime(soak.from)}: ${soak.state} (statement sha256:${soak.statement})`;
  });
}

const metricText = ({
  name,
  workload,
  environment,
  time,
  values,
  passes,
}: Measurement & { readonly passes: boolean }): string =>
  `${JSON.stringify(name)} of ${workload} in ${JSON.stringify(environment)} ${values.length === 0 ? 'had no value' : `was ${values.join(', ')}`} at ${shortTime(time)}: ${passes ? 'passed' : 'failed'}`;

const freezeText = ({ reason, start, end }: Freeze): string =>
  `${JSON.stringify(reason)} from ${shortTime(start)} ${end === undefined ? 'without an end' : `to ${shortTime(end)}`}`;

function liftText(
  { what, role, breakGlass }: Lift,
  { got = [] }: Partial<NonNullable<ProcessFields['approvalRule']>> = {},
): string {
  if (role === undefined) return `${what}, by break-glass sha256:${breakGlass}`;
  const people = got.filter((one) => one.role === role).map(({ person }) => person);
  return `${what}, by ${people.join(', ')} as ${JSON.stringify(role)}`;
}
