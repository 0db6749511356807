// SPDX-License-Identifier: Apache-2.0
// The input of the health checks in the web UI, and helpers that read a gauge and build a check.
import type { LoadedProject } from '../../project/project.ts';
import type { GaugeName } from '../../webhook/observability/gauges.ts';
import type { ReceiverStatus } from '../../webhook/observability/receivers.ts';
import type { Vitals } from '../../webhook/observability/vitals.ts';
import type { HealthCheck } from '../site/index.ts';

export interface HealthInput {
  readonly vitals: Vitals;
  readonly now: Date;
  readonly found: LoadedProject | undefined;
  /** The public key (SPKI DER) that signs the records. */
  readonly recordKey: Uint8Array;
  /** The certificate (PEM) of the web UI, if it has its own. */
  readonly certificate?: string | undefined;
  readonly receivers?: readonly ReceiverStatus[];
}

/** The series of a Prometheus gauge, each with its first label. A stored series is an array of its labels followed by its value. */
export const seriesOf = (
  { vitals }: HealthInput,
  name: GaugeName,
): readonly (readonly [label: string, value: number])[] =>
  (vitals.gauges.get(name) ?? []).map((series) => [String(series[0]), Number(series.at(-1))]);

/** The value of a gauge, or of its series with a label. Undefined if the server does not know it. */
export const gaugeOf = (input: HealthInput, name: GaugeName, label?: string): number | undefined =>
  seriesOf(input, name).find(([first]) => label === undefined || first === label)?.[1];

/** Returns the function that makes the checks of one part. */
export const checkBuilder =
  (part: string) =>
  (state: HealthCheck['state'], text: string, next?: string): HealthCheck => ({
    part,
    state,
    text,
    ...(next === undefined ? {} : { next }),
  });
