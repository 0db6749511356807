// SPDX-License-Identifier: Apache-2.0
// Finds the stages that no record announces, such as a rejection or an expiry, by comparing the open changes with what a receiver knows.
import { DAY_MS } from '../../../base/units.ts';
import type { Change, Stage } from '../../site/index.ts';
import type { Position } from '../progress.ts';
import { ENDED, IN_FORCE, type Pass } from './pass.ts';
import { reach } from './stages.ts';

/** The stages in which a change can first appear through its change bundle. */
const BUNDLED: readonly Stage[] = ['released', 'refused'];

/** Whether a record that is still to be read is about the change. Its stages then come from there, in their order. */
const isAhead = ({ site }: Pass, { environment, set }: Change, entry: number): boolean =>
  site.records
    .list({ scope: [environment], set }, { limit: 20, after: entry - 1 })
    .records.some(({ phase, kind }) => phase === 'check' || kind === 'applied' || kind === 'delivery-event');

/** Notes the open changes of an environment that is new to a receiver, without messages. */
export async function learnEnvironment(pass: Pass, environment: string, entry: number): Promise<void> {
  const { changes } = pass.site;
  const open = [
    ...(await changes.waiting([environment])),
    ...(await changes.stalled(environment)),
    ...(await changes.running(environment)),
  ];
  for (const change of open.filter((one) => !isAhead(pass, one, entry))) {
    const { set, stage } = change;
    const [latest] = pass.site.records.list(
      { scope: [environment], set, phase: 'check' },
      { limit: 1 },
    ).records;
    pass.remember({ environment, set, stage, rules: latest?.failed ?? [], id: change.decision });
  }
}

/** @param withRunning whether to look at the changes in force too, which are many */
export async function compareChanges(pass: Pass, position: Position, withRunning: boolean): Promise<void> {
  const { site, now, receiver } = pass;
  const fromMs = Math.max(position.sinceMs, now.getTime() - DAY_MS);
  const bundled = ((await site.server?.sets()) ?? [])
    .filter(({ environment, time }) => receiver.wants.has(environment) && Date.parse(time) >= fromMs)
    .map(({ environment, digest: set }) => ({ environment, set }));
  for (const { environment, set } of [...pass.result().changes, ...bundled]) {
    const known = pass.known(environment, set);
    if (known !== undefined && (ENDED.includes(known.stage) || (known.stage === 'applied' && !withRunning)))
      continue;
    const change = await site.changes.find(environment, set);
    if (change === undefined || change.stage === known?.stage || isAhead(pass, change, position.entry))
      continue;
    const { stage, way } = change;
    // The server has recorded this release, and the index does not have it yet.
    if (change.isRequested && change.entry === undefined && stage === 'released') continue;
    // A set that one cluster has applied may still be on its way in another.
    if (
      known === undefined ? !BUNDLED.includes(stage) : known.stage === 'applied' && IN_FORCE.includes(stage)
    )
      continue;
    const step = { change, time: now.toISOString(), cause: known?.id ?? change.decision };
    // Where no record is required, only admissions show that a change ran, and it may have ended since.
    const ran =
      known?.stage === 'released' && !IN_FORCE.includes(stage) && way.find((one) => one.step === 'applied');
    if (ran) await reach(pass, { ...step, stage: 'applied', time: ran.time ?? step.time });
    await reach(pass, { ...step, stage });
  }
}
