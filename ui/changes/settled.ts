// SPDX-License-Identifier: Apache-2.0
// Keeps the changes that neither time nor new approvals can alter. A new record then costs only the changes that it is about.
import { isWorkload } from '../../engine/delivery/ids.ts';
import type { Change, IndexedRecord, Stage } from '../site/index.ts';
import { changeOf } from './change.ts';
import { latestOf } from './history.ts';
import type { Reading } from './reading.ts';

const SETTLED: readonly Stage[] = ['applying', 'applied', 'superseded', 'rolled-back'];
const MOST_CHANGES = 5_000;
/** After more new records than this, starting again is cheaper than reading them. */
const MOST_NEW = 1_000;

interface Kept {
  readonly change: Change;
  readonly stamp: string;
  /** A new check or admission with one of these terms may alter the change. */
  readonly terms: readonly string[];
}

const termsOf = ({
  set,
  application,
  project,
  object,
}: Partial<Record<'set' | 'application' | 'project' | 'object', string>>) =>
  [set, application, project, object].flatMap((value, index) =>
    value === undefined ? [] : `${index} ${value}`,
  );

/** Everything that the timelines and the record sources say about a set. */
function stampOf({ timelines, published }: Reading, set: string): string {
  const events = timelines.map(({ timeline: { started, replaced, reported, revoked } }) => [
    ...[started, replaced, reported].map((map) => map.get(set)?.time),
    reported.get(set)?.summary,
    revoked.size,
  ]);
  const bundles = (published.bySet.get(set) ?? []).map(({ record, revoked }) => [record, revoked?.message]);
  return [events, bundles].join(' ');
}

/** Returns the function that begins a reading of one environment. Its result finds the changes of that reading. */
export function openSettled(): (reading: Reading) => (set: string) => Promise<Change | undefined> {
  const kept = new Map<string, Kept>();
  const lastEntries = new Map<string, number>();
  let current: Reading | undefined;

  /** The records of a phase since the last reading. Undefined if they are too many. */
  function newIn({ site, environment }: Reading, phase: string): readonly IndexedRecord[] | undefined {
    const [filter, after] = [{ scope: [environment], phase }, lastEntries.get(phase)];
    lastEntries.set(phase, site.records.list(filter, { limit: 1 }).records[0]?.entry ?? -1);
    const records =
      after === undefined ? undefined : site.records.list(filter, { limit: MOST_NEW, after }).records;
    return records?.length === MOST_NEW ? undefined : records;
  }

  return (reading) => {
    const lists = (reading.isProtected ? ['check'] : ['check', 'admission']).map((phase) =>
      newIn(reading, phase),
    );
    if (current?.keys !== reading.keys || current.isWhole !== true || lists.includes(undefined)) kept.clear();
    const touched = new Set(lists.flatMap((records) => (records ?? []).flatMap(termsOf)));
    // A new statement may revoke a release that is not applied yet.
    if (current?.signed !== reading.signed)
      for (const [set, { change }] of kept) if (change.stage === 'released') kept.delete(set);
    if (touched.size > 0)
      for (const [set, { terms }] of kept) if (terms.some((term) => touched.has(term))) kept.delete(set);
    current = reading;
    return async (set) => {
      const [stamp, known] = [stampOf(reading, set), kept.get(set)];
      if (known?.stamp === stamp) return known.change;
      const change = await changeOf(reading, set);
      // Without a timeline, a release does not expire.
      const isSettled =
        change !== undefined &&
        (SETTLED.includes(change.stage) || (change.stage === 'released' && !reading.isProtected));
      const terms = isSettled ? await termsFor(reading, change) : undefined;
      // A later reading has already passed the records that this result may lack.
      if (change === undefined || terms === undefined || current !== reading) return change;
      kept.set(set, { change, stamp, terms });
      if (kept.size > MOST_CHANGES) kept.delete(kept.keys().next().value ?? '');
      return change;
    };
  };
}

async function termsFor(reading: Reading, change: Change): Promise<readonly string[]> {
  if (reading.isProtected) return termsOf({ set: change.set });
  const ref = latestOf(reading, change.set);
  const ids = [...((ref && (await reading.check(ref)))?.outline?.objects.keys() ?? [])];
  const objects = ids.filter((id, index) => index === 0 || isWorkload(id));
  return [...termsOf(change), ...objects.flatMap((object) => termsOf({ object }))];
}
