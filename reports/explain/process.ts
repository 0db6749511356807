// SPDX-License-Identifier: Apache-2.0
// Words how a version did in earlier environments, and which freezes its check met, for the page of a change and for `approve`.
import { plural } from '../../base/text.ts';
import type { MetricRule } from '../../engine/config/process.ts';
import type { Environment } from '../../engine/config/project.ts';
import { splitObjectId } from '../../engine/delivery/ids.ts';
import type { Freeze, PromotedImage, Soak } from '../../engine/process/facts.ts';
import { spanText } from '../../engine/process/findings.ts';
import { freezesAt } from '../../engine/process/freeze.ts';
import type { RecordedProcess } from '../../engine/process/recorded.ts';

/** One soak, measurement or freeze. `from` and `until` are the interval of a run or a freeze, and a measurement has only `until`. */
export interface ProcessRow {
  readonly kind: 'soak' | 'metric' | 'freeze';
  readonly subject: string;
  readonly environment: string;
  readonly state: 'passed' | 'waits' | 'failed' | 'lifted';
  readonly text: string;
  readonly from?: string;
  readonly until?: string;
}

export interface ProcessReport {
  readonly rows: readonly ProcessRow[];
  /** Further facts that fit no row of the table, as sentences in lower case. */
  readonly notes: readonly string[];
}

/** @param now only for a change that has not been applied: the rest of its soak and its freezes are then those of this moment */
export function processReport(
  { promotion, freezes: seen = [], lifted = [] }: RecordedProcess = {},
  environment: Pick<Environment, 'name' | 'promotion' | 'freezes'>,
  now: Date | undefined,
): ProcessReport {
  const { images = [], metrics = [], omitted, soak = '' } = promotion ?? {};
  const isLifted = (what: string): boolean => lifted.some((one) => one.what === what);
  const promoted = [
    ...images.flatMap((image) => soakRows(image, soak, now)),
    ...metrics.map(
      ({ name, workload, environment: from, time, values, passes }): ProcessRow => ({
        ...{ kind: 'metric', environment: from, until: time, state: passes ? 'passed' : 'failed' },
        subject: `${name} of ${splitObjectId(workload).name}`,
        text: `${values.join(', ') || 'no value'}${limitText(name, environment.promotion?.metrics)}`,
      }),
    ),
  ].map(
    (row): ProcessRow =>
      row.state !== 'passed' && isLifted('promotion') ? { ...row, state: 'lifted' } : row,
  );
  const frozen = (now === undefined ? seen : freezesAt(environment.freezes, now)).map((one) =>
    freezeRow(one, environment.name, isLifted('freezes') && seen.some(({ start }) => start === one.start)),
  );
  const known = images.filter((image) => image.known !== undefined).length;
  const left = (omitted?.images ?? 0) + (omitted?.metrics ?? []).reduce((sum, { count }) => sum + count, 0);
  const isUnmeasured = metrics.length === 0 && promoted.some(({ state }) => state === 'waits');
  const notes = [
    known > 0 && `no soak is needed for ${plural(known, 'image')} that ${environment.name} has had before`,
    isUnmeasured &&
      environment.promotion?.metrics?.length &&
      'the metrics are measured when the soak is finished',
    left > 0 && `the record only counts ${left} further images and measurements`,
  ];
  return { rows: [...promoted, ...frozen], notes: notes.flatMap((note) => note || []) };
}

function soakRows(
  { ref, digest, soaks }: PromotedImage,
  wanted: string,
  now: Date | undefined,
): ProcessRow[] {
  const subject = ref.replace(/(@sha256:\w{12})\w{52}$/, '$1…');
  if (digest === undefined)
    return [{ kind: 'soak', subject, environment: '', state: 'failed', text: 'has no digest' }];
  return soaks.map((soak) => ({
    kind: 'soak',
    subject,
    environment: soak.environment,
    ...soakOf(soak, wanted, now),
  }));
}

function soakOf(
  soak: Soak,
  wanted: string,
  now: Date | undefined,
): Pick<ProcessRow, 'state' | 'text' | 'from' | 'until'> {
  if (soak.state === 'missing') return { state: 'waits', text: 'has not been ready there' };
  const { from, until, end } = soak;
  const ran = spanText(Date.parse(until) - Date.parse(from));
  if (soak.state === 'finished')
    return { state: 'passed', from, until, text: `ready for ${ran}, needs ${wanted}` };
  if (soak.state === 'running') {
    const restMs = Date.parse(end) - (now?.getTime() ?? Date.parse(until));
    const text =
      restMs > 0 ? `${spanText(restMs)} of ${wanted} left` : `the end of its ${wanted} is not confirmed yet`;
    return { state: 'waits', from, until: end, text };
  }
  const text =
    soak.state === 'revoked' ? 'its set was revoked' : `${soak.state} after ${ran}, needs ${wanted}`;
  return { state: 'failed', from, until, text };
}

function limitText(name: string, rules: readonly MetricRule[] = []): string {
  const limits = rules
    .filter((one) => one.name === name)
    .flatMap(({ above, below }) => Object.entries({ above, below }))
    .flatMap(([side, limit]) => (limit === undefined ? [] : `${side} ${limit}`));
  return limits.length === 0 ? '' : `, must be ${limits.join(' and ')}`;
}

const freezeRow = ({ reason, start, end }: Freeze, environment: string, isLifted: boolean): ProcessRow => ({
  ...{ kind: 'freeze', subject: reason, environment, from: start, state: isLifted ? 'lifted' : 'waits' },
  ...(end === undefined
    ? { text: 'frozen until it is removed from the Project' }
    : { text: 'frozen', until: end }),
});
