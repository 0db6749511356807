// SPDX-License-Identifier: Apache-2.0
// Reads the stages that the records of the ledger prove, in their order. So a stage that lasted only a moment gets its message too.
import { firstFew, plural } from '../../../base/text.ts';
import type { DeliveryEvent } from '../../../engine/delivery/timeline/events.ts';
import { refOfRecord } from '../../changes/checks.ts';
import { objectText } from '../../changes/names.ts';
import { eventsAt } from '../../changes/timelines.ts';
import { ADDRESSES, type Change, type IndexedRecord, type Stage } from '../../site/index.ts';
import { IN_FORCE, type Pass } from './pass.ts';
import { reach } from './stages.ts';

/** The stage that each status of `applied/v1` stands for. */
const REPORTED: Readonly<Record<string, Stage>> = {
  admitted: 'admitted',
  complete: 'applied',
  extra: 'applied',
};
const BEFORE_RELEASE: readonly Stage[] = ['waiting', 'approved', 'rejected'];
/** The end of a name that differs with each attempt: five characters for `generateName`, and the minute for the Job of a CronJob. */
const GENERATED = /(?:-\d{8})?(?:-[bcdfghjklmnpqrstvwxz24-9]{5})?$/;

export async function readRecord(pass: Pass, record: IndexedRecord, environment: string): Promise<void> {
  if (record.phase === 'check') return readCheck(pass, record);
  if (record.phase === 'admission') return readDenial(pass, record, environment);
  const { events = [] } = (await eventsAt(pass.site.records, record.entry, pass.keys)) ?? {};
  for (const event of events) await readEvent(pass, environment, event, events);
  readDrift(pass, record, environment, events);
}

async function readCheck(pass: Pass, record: IndexedRecord): Promise<void> {
  const ref = refOfRecord(record);
  const check = ref && (await pass.check(ref, pass.keys));
  const change = check && (await pass.site.changes.find(check.environment, check.set));
  if (check === undefined || change === undefined || wasRunning(change, check.time)) return;
  const known = pass.known(change.environment, change.set);
  const step = { change, check, time: check.decision.time, cause: record.digest };
  if (check.isAllow) {
    const stage = check.isRelease ? 'released' : 'unverified';
    if (known?.stage === stage) return;
    // The server releases a change with its last approval, so `approved` is often too short to be seen.
    if (known?.stage !== 'approved' && (check.decision.approvalRule?.got.length ?? 0) > 0)
      await reach(pass, { ...step, stage: 'approved' });
    return reach(pass, { ...step, stage });
  }
  if (check.decision.previous?.relation === 'revokes') return reach(pass, { ...step, stage: 'revoked' });
  if (!record.isPending) return reach(pass, { ...step, stage: 'denied' });
  // A further check is news only if something else is missing now.
  if (known === undefined || !BEFORE_RELEASE.includes(known.stage) || `${known.rules}` !== `${record.failed}`)
    await reach(pass, { ...step, stage: 'waiting' });
}

/** Checking a set again while it runs does not change its stage. */
function wasRunning({ way }: Change, timeMs: number): boolean {
  const isBefore = (...steps: readonly string[]): boolean =>
    way.some(({ step, time }) => steps.includes(step) && Date.parse(time ?? '') < timeMs);
  return isBefore('applied') && !isBefore('superseded', 'rolled-back', 'revoked');
}

/** The webhook's denial of one request. A controller repeats such a request without end. */
function readDenial(pass: Pass, record: IndexedRecord, environment: string): void {
  const { id, digest, time, object, requester, failed } = record;
  if (id === undefined || time === undefined || !pass.wants(environment, 'denied')) return;
  pass.add(
    {
      ...{ id: pass.idOf(digest), event: 'denied', time, environment, requester, rules: failed },
      title: `${environment}: the webhook denied ${object === undefined ? 'a request' : objectText(object)}`,
      path: ADDRESSES.decision(id),
    },
    ['admission', environment, object?.replace(GENERATED, ''), requester, failed],
  );
}

async function readEvent(
  pass: Pass,
  environment: string,
  event: DeliveryEvent,
  all: readonly DeliveryEvent[],
): Promise<void> {
  if (event.kind !== 'started' && event.kind !== 'reported' && event.kind !== 'replaced') return;
  const change = await pass.site.changes.find(environment, event.set);
  if (change === undefined) return;
  const known = pass.known(environment, event.set)?.stage;
  const isInForce = known !== undefined && IN_FORCE.includes(known);
  const to = async (stage: Stage | undefined, time = event.time): Promise<void> =>
    stage === undefined || stage === known ? undefined : reach(pass, { change, stage, time, cause: time });
  if (event.kind === 'started') {
    // The release of a pipeline is in a change bundle, and not in this ledger.
    if (known === undefined && event.how === 'applied') await to('released', event.approvedAt);
    if (!isInForce) await to('applying');
  } else if (event.kind === 'reported') {
    // The server also signs `applied/v1` for soaks, long after a set was applied or replaced.
    if (isInForce && known !== 'applied') await to(REPORTED[event.summary.split(' ')[0] ?? '']);
  } else if (known !== 'superseded' && known !== 'rolled-back') {
    const isRollback = all.some(
      (one) => one.kind === 'started' && one.set === event.by && one.how === 'rolled-back',
    );
    await to(isRollback || change.stage === 'rolled-back' ? 'rolled-back' : 'superseded');
  }
}

/** One message for the objects that a `drift/v1` lists as new. It names neither paths nor values. */
function readDrift(
  pass: Pass,
  { kind, digest, time }: IndexedRecord,
  environment: string,
  events: readonly DeliveryEvent[],
): void {
  const began = events.flatMap((one) => (one.kind === 'drift' && one.drift) || []);
  if (kind !== 'drift' || time === undefined || began.length === 0 || !pass.wants(environment, 'drift'))
    return;
  const objects = began.map((one) => `${objectText(one.id)} (${one.kind})`);
  pass.add(
    {
      ...{ id: pass.idOf(digest), event: 'drift', time, environment },
      title: `${environment}: ${plural(began.length, 'object')} drifted from what is approved`,
      details: [firstFew(objects, 10)],
      path: ADDRESSES.drift(environment),
    },
    ['drift', environment, objects],
  );
}
