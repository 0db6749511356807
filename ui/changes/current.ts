// SPDX-License-Identifier: Apache-2.0
// Finds the changes of one environment that wait for approval, that run now, and that were approved last. A "release" is a check that
// allowed its set of objects.
import { setImmediate as turn } from 'node:timers/promises';
import { isInForce } from '../../engine/delivery/timeline/timeline.ts';
import type { Change, RecordFilter } from '../site/index.ts';
import { hasAdmissions } from './admitted.ts';
import { hasNewerBundle, latestCheckOf, otherVersionsOf } from './history.ts';
import { WAIT_MS } from './stage.ts';
import type { EnvironmentView } from './view.ts';

const PAGE = 200;
/** The index knows the latest release of each named application. Releases without an application are searched among this many. */
const MOST_RELEASES = 100;
/** The version that runs is looked for among this many earlier releases of an application. */
const MOST_VERSIONS = 20;
/** Replaces `MOST_VERSIONS` if the latest release's workloads were never admitted. An earlier one then runs only under other names. */
const MOST_RENAMED = 2;

/** The checks of the environment, the newest first and one for each set. Other requests get their turn between pages. */
export async function* checksIn(
  { site, environment }: EnvironmentView,
  filter: Omit<RecordFilter, 'scope'>,
  most = Infinity,
) {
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

/** The changes whose latest check lacked only approvals, and that nothing has replaced: waiting, or approved since. */
export async function pendingIn(view: EnvironmentView): Promise<readonly Change[]> {
  const changes: Change[] = [];
  const filter = { verdict: 'pending', isLatestCheck: true, from: view.now - WAIT_MS } as const;
  const sets = new Set<string>();
  for await (const { set, time = '' } of checksIn(view, filter))
    if (!hasNewerBundle(view, set, Date.parse(time))) sets.add(set);
  // A request may wait for longer, because of a freeze.
  for (const { set, state } of view.requests.values()) if (state === 'waiting') sets.add(set);
  for (const set of sets) {
    const change = await view.change(set);
    if (change !== undefined && ['waiting', 'approved'].includes(change.stage)) changes.push(change);
  }
  return changes;
}

/** The changes that run now, by name. A protected environment has the webhook's timeline. Elsewhere, admitted images tell. */
export async function runningIn(view: EnvironmentView): Promise<readonly Change[]> {
  const changes = view.isProtected ? await inForce(view) : await admitted(view);
  return changes.toSorted((a, b) => a.name.localeCompare(b.name, 'en'));
}

async function inForce(view: EnvironmentView): Promise<readonly Change[]> {
  const sets = view.timelines.flatMap(({ timeline }) =>
    [...timeline.started.keys()].filter((set) => isInForce(timeline, set)),
  );
  const changes: Change[] = [];
  for (const set of new Set(sets)) changes.push(...[(await view.change(set)) ?? []].flat());
  return changes;
}

/** The set of the latest release of each application. @param from leaves out releases before this time, in milliseconds */
export async function lastReleasesIn(view: EnvironmentView, from?: number): Promise<ReadonlySet<string>> {
  const named = view.site.records.lastAllowed(view.environment);
  const sets = new Set(
    named.flatMap(({ set = [], time = '' }) => (Date.parse(time) < (from ?? 0) ? [] : set)),
  );
  for await (const { set, application } of checksIn(view, { verdict: 'allow', from }, MOST_RELEASES))
    if (application === undefined) sets.add(set);
  return sets;
}

/** The running changes of an unprotected environment: for each application, its latest release that was seen in an admission. */
async function admitted(view: EnvironmentView): Promise<readonly Change[]> {
  const changes = new Map<string, Change>();
  for (const set of await lastReleasesIn(view)) {
    const change = await appliedVersionOf(view, set);
    if (change !== undefined) changes.set(change.set, change);
  }
  return [...changes.values()];
}

/** The change of a release if it is applied, or else the nearest earlier applied change of its application. */
async function appliedVersionOf(view: EnvironmentView, set: string): Promise<Change | undefined> {
  const own = await view.change(set);
  if (own?.stage === 'applied') return own;
  const ref = latestCheckOf(view, set);
  const check = ref && (await view.check(ref));
  if (check === undefined) return undefined;
  let left = hasAdmissions(view, check) ? MOST_VERSIONS : MOST_RENAMED;
  for await (const earlier of otherVersionsOf(view, check, { side: 'older', isReleased: true })) {
    const change = hasAdmissions(view, earlier) ? await view.change(earlier.set) : undefined;
    if (change?.stage === 'applied') return change;
    if (--left === 0) break;
  }
  return undefined;
}

/** The time of the release of a change, or else of its last approval. Undefined if it has neither, or if the release no longer counts. */
function approvedAt({ way, stage, since }: Change): number | undefined {
  if (stage === 'revoked' || stage === 'refused') return undefined;
  const step = way.find((one) => one.step === (stage === 'approved' ? 'approved' : 'released'));
  return step && Date.parse(step.time ?? since);
}

/** The change that was approved or released last. It is returned in a list, which is the type that `cachedList` stores. */
export async function lastApprovedIn(view: EnvironmentView): Promise<readonly Change[]> {
  const candidates = [...(await view.cachedList('pending', pendingIn))];
  // Besides the pending changes, the newest valid release of the ledger and of the change bundles compete. Each is sought among 20.
  const addFirst = async (
    sets: AsyncIterable<{ readonly set: string }> | Iterable<{ readonly set: string }>,
  ) => {
    for await (const { set } of sets) {
      const change = await view.change(set);
      if (change !== undefined && approvedAt(change) !== undefined) return void candidates.push(change);
    }
  };
  await addFirst(checksIn(view, { verdict: 'allow' }, 20));
  await addFirst(view.published.verified.slice(0, 20).map(({ digest }) => ({ set: digest })));
  return candidates
    .filter((change) => approvedAt(change) !== undefined)
    .sort((a, b) => (approvedAt(b) ?? 0) - (approvedAt(a) ?? 0))
    .slice(0, 1);
}
