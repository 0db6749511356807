// SPDX-License-Identifier: Apache-2.0
// Lets a chart render without some dependencies. Each gets an empty chart in its place, whose only template makes a `lookup`. Helm lists
// the lookups, so Helm itself tells which of them a condition or tag switches off.
import type { EngineError } from '../../error.ts';
import type { UncheckedPart } from '../../evaluate/decide/parts.ts';
import { isObject } from '../../manifest/index.ts';
import type { RenderFile } from '../program.ts';
import { type Dependency, type DependencyList, entriesOf } from './list.ts';

/** A dependency that is not in the rendering as the chart asks for it. */
export interface Gap {
  readonly dependency: Dependency;
  /** Says why. */
  readonly error: EngineError;
  /** The number of the empty chart in its place, if there is one. */
  readonly probe?: number;
}

const PROBE = 'countersign.dev/v1 Dependency';
/** The program lists no more lookups than this; see programs/render/lookup.go. */
const LOOKUPS_MAX = 20;

const versionOf = (probe: number): string => `0.0.0-missing.${probe}`;

/** Replaces the list of a chart with one that asks for the empty charts, and adds those. */
export function withEmptyCharts(
  parts: readonly RenderFile[],
  { file, value }: DependencyList,
  gaps: readonly Gap[],
): readonly RenderFile[] {
  const probes = gaps.flatMap(({ dependency, probe }) =>
    probe === undefined ? [] : [{ ...dependency, probe }],
  );
  if (probes.length === 0 || !isObject(value)) return parts;
  const dependencies = entriesOf(value).map((entry, at) => {
    const probe = probes.find(({ index }) => index === at)?.probe;
    return probe !== undefined && isObject(entry) ? { ...entry, version: versionOf(probe) } : entry;
  });
  const added = probes.flatMap(({ name, probe }) =>
    Object.entries({
      'Chart.yaml': JSON.stringify({ apiVersion: 'v2', name, version: versionOf(probe) }),
      'templates/probe.yaml': `{{- $_ := lookup "${PROBE.replace(' ', '" "')}" "" "${probe}" -}}`,
    }).map(([path, text]) => ({ path: `charts/missing.${probe}/${path}`, bytes: Buffer.from(text) })),
  );
  const bytes = Buffer.from(JSON.stringify({ ...value, dependencies }));
  return [...parts.map((part) => (part === file ? { ...part, bytes } : part)), ...added];
}

export const isProbe = (lookup: string): boolean => lookup.startsWith(PROBE);

/** The gaps that the values of a chart do not switch off. `lookups` are those of its rendering. */
export const switchedOn = (gaps: readonly Gap[], lookups: readonly string[]): readonly Gap[] =>
  gaps.filter(
    ({ probe }) =>
      probe === undefined || lookups.length >= LOOKUPS_MAX || lookups.includes(`${PROBE} /${probe}`),
  );

/** Reports the gaps of the chart at `part`, except those that its values switch off. `lookups` are those of its rendering. */
export const uncheckedOf = (
  part: string,
  gaps: readonly Gap[],
  lookups: readonly string[],
): readonly UncheckedPart[] =>
  switchedOn(gaps, lookups).map(({ dependency, error }) => ({
    part,
    reason: `dependency ${error.message}`,
    ...(error.hint === undefined ? {} : { remedy: error.hint }),
    location: dependency.at,
  }));
