// SPDX-License-Identifier: Apache-2.0
// Reads the changes of an environment for the overview: running, waiting, stalled and last approved. With a large ledger a page waits only
// briefly, and otherwise gets the previous result while the new one is computed.

import { waitAtMost } from '../../../base/async.ts';
import { isInForce } from '../../../engine/delivery/timeline/timeline.ts';
import type { ClusterTimeline } from '../../../reports/summary/drift.ts';
import type {
  ApprovedChange,
  EnvironmentChanges,
  MissingApprovals,
  NamedChange,
  StalledChange,
  WaitingChange,
} from '../../../reports/summary/summary.ts';
import { isBlocked, reportOf, SMALL_LEDGER } from '../../changes/index.ts';
import { field } from '../../records/index.ts';
import type { Change, Site } from '../../site/index.ts';

/** How long a page waits for the changes of a large ledger. */
const PATIENCE_MS = 30;
/** After this time, the page says how old the previous result is. */
const RECENT_MS = 60_000;
const MOST_ENVIRONMENTS = 20_000;

/** Without `changes`, the first read is still running. `readAt` is set only if the result is no longer recent. */
interface ChangesResult {
  readonly changes?: EnvironmentChanges;
  readonly readAt?: number;
}

export interface ChangesReader {
  /**
   * Rejects with {AttestError} LEDGER_*
   * @param isHurried whether the previous result will do if a new one takes long
   */
  read(environment: string, isHurried: boolean): Promise<ChangesResult>;
}

/** The cache of one environment: its last result, and the read that is in progress. */
interface Slot {
  last?: Required<ChangesResult> | undefined;
  running?: Promise<EnvironmentChanges> | undefined;
  /**
   * Set if a page stopped waiting for the running read. `openly`: it showed a notice, so it must reload when the read ends. `silently`: it
   * showed a recent result, and reloads only if the new one differs.
   */
  missed?: 'silently' | 'openly' | undefined;
}

/** Opens the reader. It keeps the last result of each environment, because a new admission makes the next read slow again. */
export function openChangesReader(site: Site): ChangesReader {
  const slots = new Map<string, Slot>();
  const now = (): number => site.host.now().getTime();

  async function refresh(slot: Slot, environment: string): Promise<EnvironmentChanges> {
    const before = JSON.stringify(slot.last?.changes);
    let last: Slot['last'];
    try {
      last = { changes: await changesIn(site, environment), readAt: now() };
      return last.changes;
    } finally {
      const isNews =
        slot.missed === 'openly' || (slot.missed === 'silently' && JSON.stringify(last?.changes) !== before);
      [slot.last, slot.running, slot.missed] = [last, undefined, undefined];
      // Live pages then load again.
      if (isNews) site.updates.announce('records');
    }
  }

  async function read(environment: string, isHurried: boolean): Promise<ChangesResult> {
    if (!isHurried || site.records.progress().total < SMALL_LEDGER)
      return { changes: await changesIn(site, environment) };
    if (slots.size > MOST_ENVIRONMENTS) slots.clear();
    const slot = slots.get(environment) ?? {};
    slots.set(environment, slot);
    slot.running ??= refresh(slot, environment);
    const changes = await waitAtMost(slot.running, PATIENCE_MS);
    if (changes !== undefined) return { changes };
    const { last } = slot;
    const isRecent = last !== undefined && now() - last.readAt <= RECENT_MS;
    slot.missed = isRecent ? (slot.missed ?? 'silently') : 'openly';
    return isRecent ? { changes: last.changes } : (last ?? {});
  }

  return { read };
}

async function changesIn({ changes, server }: Site, environment: string): Promise<EnvironmentChanges> {
  const [running, last, waiting, stalled] = await Promise.all([
    changes.running(environment),
    changes.lastApproved(environment),
    changes.waiting([environment]),
    changes.stalled(environment),
  ]);
  // Only a server verifies change bundles. Without one, the checks of a pipeline with its own ledger are unknown.
  const started = server === undefined ? (await changes.timelines(environment)).flatMap(startedIn) : [];
  const bySet = new Map([...started, ...running.map(named)].map((change) => [change.set, change]));
  return {
    running: [...bySet.values()].sort((a, b) => a.name.localeCompare(b.name, 'en')),
    ...field('lastApproved', last && approved(last)),
    waiting: waiting.map(waitingOf),
    blocked: stalled.filter(isBlocked).map(stalledOf),
    unapplied: stalled.filter((change) => !isBlocked(change)).map(stalledOf),
  };
}

/** The sets in force, as the webhook's statements name them. */
const startedIn = ({ timeline }: ClusterTimeline): readonly NamedChange[] =>
  [...timeline.started.values()]
    .filter(({ set }) => isInForce(timeline, set))
    .map(({ set, application = 'set' }) => {
      const status = reportOf(timeline, set)?.status ?? 'partial';
      const stage = status === 'partial' ? 'applying' : status === 'admitted' ? 'admitted' : 'applied';
      return { set, name: `${application} ${set.slice(0, 7)}`, stage };
    });

const named = ({ set, name, stage, project, group, team }: Change): NamedChange => ({
  set,
  name,
  stage,
  ...field('project', project),
  ...field('group', group),
  ...field('team', team),
});

const approved = (change: Change): ApprovedChange => ({
  ...named(change),
  time:
    change.way.findLast(
      ({ step, time }) => (step === 'approved' || step === 'released') && time !== undefined,
    )?.time ?? change.since,
  approvers: change.approvals.roles.flatMap(({ given }) => given.map(({ person, how }) => ({ person, how }))),
});

const stalledOf = (change: Change): StalledChange => ({
  ...named(change),
  since: change.since,
  note: change.note,
});

function waitingOf(change: Change): WaitingChange {
  const missing = (isLifting: boolean): readonly MissingApprovals[] =>
    change.approvals.roles.flatMap(({ role, count, given, able, lifts }) =>
      given.length < count && (lifts !== undefined) === isLifting
        ? [{ role, missing: count - given.length, people: able }]
        : [],
    );
  const lifters = missing(true);
  return {
    ...named(change),
    since: change.since,
    needs: missing(false),
    ...field('waitsFor', change.waitsFor),
    ...field('notBefore', change.notBefore),
    ...(lifters.length > 0 && { lifters }),
  };
}
