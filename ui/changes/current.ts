// SPDX-License-Identifier: Apache-2.0
// The changes of one environment that wait, that run, and that were approved last.
import { setImmediate as turn } from 'node:timers/promises';
import { isInForce } from '../../engine/delivery/timeline.ts';
import type { Change, IndexedRecord, RecordFilter } from '../site/index.ts';
import { WAIT_MS } from './fate.ts';
import { latestOf } from './history.ts';
import type { View } from './view.ts';

const PAGE = 200;
/** Without a timeline, applications are looked for among this many of the latest releases. */
const MOST_RELEASES = 2_000;
/** The version that runs is looked for among this many of the latest releases of an application. */
const MOST_VERSIONS = 3;

/** The checks of the environment, the newest first and one for each set. Other requests get their turn between pages. */
async function* checksOf({ site, environment }: View, filter: Omit<RecordFilter, 'scope'>, most = Infinity) {
  const sets = new Set<string>();
  let before: number | undefined;
  do {
    const page = site.records.list(
      { scope: [environment], phase: 'check', ...filter },
      { limit: Math.min(PAGE, most), before },
    );
    for (const record of page.records)
      if (record.set !== undefined && sets.size < sets.add(record.set).size)
        yield { ...record, set: record.set };
    before = page.next;
    if (before !== undefined) await turn();
  } while (before !== undefined && sets.size < most);
}

const applicationOf = ({ application, project, object }: IndexedRecord): string =>
  JSON.stringify([application, project, object]);

/** The changes whose latest check lacked only approvals, and that nothing has replaced: waiting, or approved since. */
export async function pendingIn(view: View): Promise<readonly Change[]> {
  const changes: Change[] = [];
  for await (const { set, entry } of checksOf(view, { verdict: 'pending', from: view.now - WAIT_MS })) {
    const change = latestOf(view, set)?.indexed?.entry === entry ? await view.change(set) : undefined;
    if (change !== undefined && ['waiting', 'approved'].includes(change.stage)) changes.push(change);
  }
  return changes;
}

export async function runningIn(view: View): Promise<readonly Change[]> {
  const changes = view.isProtected ? await inForce(view) : await admitted(view);
  return changes.toSorted((a, b) => a.name.localeCompare(b.name, 'en'));
}

async function inForce(view: View): Promise<readonly Change[]> {
  const sets = view.timelines.flatMap(({ timeline }) =>
    [...timeline.started.keys()].filter((set) => isInForce(timeline, set)),
  );
  const changes: Change[] = [];
  for (const set of new Set(sets)) changes.push(...[(await view.change(set)) ?? []].flat());
  return changes;
}

async function admitted(view: View): Promise<readonly Change[]> {
  const tried = new Map<string, number>();
  const changes: Change[] = [];
  for await (const record of checksOf(view, { verdict: 'allow' }, MOST_RELEASES)) {
    const count = tried.get(applicationOf(record)) ?? 0;
    if (count >= MOST_VERSIONS) continue;
    const change = await view.change(record.set);
    tried.set(applicationOf(record), change?.stage === 'applied' ? MOST_VERSIONS : count + 1);
    if (change?.stage === 'applied') changes.push(change);
  }
  return changes;
}

/** The time of the release of a change, or else of its last approval. Undefined if it has neither, or if the release no longer counts. */
function approvedAt({ way, stage, since }: Change): number | undefined {
  if (stage === 'revoked' || stage === 'refused') return undefined;
  const step = way.find((one) => one.step === (stage === 'approved' ? 'approved' : 'released'));
  return step && Date.parse(step.time ?? since);
}

/** A list of at most one change. */
export async function lastApprovedIn(view: View): Promise<readonly Change[]> {
  const candidates = [...(await view.kept('pending', pendingIn))];
  const addFirst = async (
    sets: AsyncIterable<{ readonly set: string }> | Iterable<{ readonly set: string }>,
  ) => {
    for await (const { set } of sets) {
      const change = await view.change(set);
      if (change !== undefined && approvedAt(change) !== undefined) return void candidates.push(change);
    }
  };
  await addFirst(checksOf(view, { verdict: 'allow' }, 20));
  await addFirst(view.published.verified.slice(0, 20).map(({ digest }) => ({ set: digest })));
  return candidates
    .filter((change) => approvedAt(change) !== undefined)
    .sort((a, b) => (approvedAt(b) ?? 0) - (approvedAt(a) ?? 0))
    .slice(0, 1);
}
