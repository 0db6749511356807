// SPDX-License-Identifier: Apache-2.0
// Assembles a change from its checks, its approvals and its fate.
import { isLarge } from '../../engine/record/listing.ts';
import { recordOf } from '../records/index.ts';
import type { Change, Stage, Step } from '../site/index.ts';
import { fateOf } from './fate.ts';
import { firstTimeOf, latestOf, releaseOf } from './history.ts';
import { nameOf } from './names.ts';
import { stamp } from './outcome.ts';
import type { Reading } from './reading.ts';
import { approvalSteps, approvalsAtRelease, releaseStep } from './way.ts';

/** In these stages the latest check decides, so an earlier release of the same set is not part of the way. */
const BEFORE_RELEASE: readonly Stage[] = ['denied', 'waiting', 'rejected', 'approved', 'unverified'];

/** Undefined if no check of the set can be read. */
export async function changeOf(reading: Reading, set: string): Promise<Change | undefined> {
  const ref = latestOf(reading, set);
  const latest = ref && (await reading.check(ref));
  if (latest === undefined) return undefined;
  const known = latest.isRelease ? latest : await releaseOf(reading, set);
  const now = await reading.site.people.approvalsOf(latest.decision);
  const {
    stage,
    note,
    remedy,
    successor,
    steps = [],
  } = await fateOf(reading, { latest, release: known, approvals: now });
  const release = BEFORE_RELEASE.includes(stage) ? undefined : known;
  const approvals = release === undefined ? now : approvalsAtRelease(release.decision, now);
  // Somebody who checks a released set again has not asked for it, and does not rename it.
  const named = release ?? latest;
  const { decision } = named;
  const { project, group, team } = named.indexed ?? recordOf(reading.site, named.statement);
  const { application } = decision.scope;
  const [since, requester] = [stamp(firstTimeOf(reading, latest)), decision.requester?.id];
  const checked: Step = {
    step: 'checked',
    text: 'checked',
    time: since,
    ...(requester && { by: requester }),
  };
  return {
    environment: reading.environment,
    set,
    name: nameOf(named),
    ...(application !== undefined && { application }),
    ...(project !== undefined && { project }),
    ...(group !== undefined && { group }),
    ...(team !== undefined && { team }),
    ...(requester !== undefined && { requester }),
    decision: latest.decision.id,
    ...(latest.indexed && { entry: latest.indexed.entry }),
    since,
    stage,
    note,
    ...(remedy !== undefined && { remedy }),
    ...(successor !== undefined && { successor }),
    way: [checked, ...approvalSteps(approvals), ...(release ? [releaseStep(release)] : []), ...steps],
    approvals,
    objects: isLarge(decision.set) ? decision.set.counts.objects : decision.set.objects.length,
    images: decision.images.map(({ ref }) => ref),
  };
}
