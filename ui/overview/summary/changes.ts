// SPDX-License-Identifier: Apache-2.0
// The changes of an environment that run, that wait, and that were approved last.
import { setTimeout as sleep } from 'node:timers/promises';
import type {
  ApprovedChange,
  EnvironmentChanges,
  NamedChange,
  WaitingChange,
} from '../../../reports/summary/summary.ts';
import { member } from '../../records/index.ts';
import type { Change, Site } from '../../site/index.ts';

/** A reading that takes longer than this is replaced by the previous one, if that one is recent enough. */
const PATIENCE_MS = 50;
const RECENT_MS = 60_000;
const MOST_ENVIRONMENTS = 500;

export interface ChangesReader {
  /** Rejects with {AttestError} LEDGER_* */
  read(environment: string): Promise<EnvironmentChanges>;
  close(): void;
}

interface Slot {
  last?: { readonly changes: EnvironmentChanges; readonly at: number } | undefined;
  reading?: Promise<EnvironmentChanges> | undefined;
}

/** In a busy environment every admission outdates the changes, and reading those of many applications again would slow each page. */
export function openChangesReader(site: Site): ChangesReader {
  const slots = new Map<string, Slot>();
  const close = site.updates.listen((subject) => {
    if (subject === 'statements' || subject === 'project') slots.clear();
  });

  async function refresh(slot: Slot, environment: string): Promise<EnvironmentChanges> {
    const at = site.host.now().getTime();
    try {
      slot.last = { changes: await changesIn(site, environment), at };
      return slot.last.changes;
    } catch (error) {
      slot.last = undefined;
      throw error;
    } finally {
      slot.reading = undefined;
    }
  }

  async function read(environment: string): Promise<EnvironmentChanges> {
    if (slots.size > MOST_ENVIRONMENTS) slots.clear();
    const slot = slots.get(environment) ?? {};
    slots.set(environment, slot);
    const { last } = slot;
    slot.reading ??= refresh(slot, environment);
    const { reading } = slot;
    if (last === undefined || site.host.now().getTime() - last.at > RECENT_MS) return reading;
    const fresh = await Promise.race([reading, sleep(PATIENCE_MS, undefined, { ref: false })]);
    if (fresh !== undefined) return fresh;
    // Live pages load again when the late reading differs, or fails.
    const announce = (): void => site.updates.announce('records');
    reading.then((late) => JSON.stringify(late) === JSON.stringify(last.changes) || announce(), announce);
    return last.changes;
  }

  return { read, close };
}

async function changesIn({ changes }: Site, environment: string): Promise<EnvironmentChanges> {
  const [running, last, waiting] = await Promise.all([
    changes.running(environment),
    changes.lastApproved(environment),
    changes.waiting([environment]),
  ]);
  return {
    running: running.map(named),
    ...member('lastApproved', last && approved(last)),
    waiting: waiting.map(waits),
  };
}

const named = ({ set, name, stage, project, group, team }: Change): NamedChange => ({
  set,
  name,
  stage,
  ...member('project', project),
  ...member('group', group),
  ...member('team', team),
});

const approved = (change: Change): ApprovedChange => ({
  ...named(change),
  time:
    change.way.findLast(
      ({ step, time }) => (step === 'approved' || step === 'released') && time !== undefined,
    )?.time ?? change.since,
  approvers: change.approvals.roles.flatMap(({ given }) => given.map(({ person, how }) => ({ person, how }))),
});

const waits = (change: Change): WaitingChange => ({
  ...named(change),
  since: change.since,
  needs: change.approvals.roles.flatMap(({ role, count, given, able }) =>
    given.length < count ? [{ role, missing: count - given.length, people: able }] : [],
  ),
});
