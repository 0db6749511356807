// SPDX-License-Identifier: Apache-2.0
// Assembles a `Change` for the web UI. A change is one set of objects in one environment, with its checks, approvals and current stage. A
// "release" is a check that allowed the set.
import { isLarge } from '../../engine/record/listing.ts';
import { indexedRecordOf } from '../records/index.ts';
import type { Change, ChangeStep, Stage } from '../site/index.ts';
import type { ChangeContext } from './context.ts';
import { firstTimeOf, latestCheckOf, releaseOf } from './history.ts';
import { changeNameOf } from './names.ts';
import { decideStage } from './stage.ts';
import { isoTime } from './stage_result.ts';
import { approvalSteps, approvalsAtRelease, releaseStep } from './steps.ts';

/** In these stages the latest check decides, so an earlier release of the same set is left out of the steps. */
const BEFORE_RELEASE: readonly Stage[] = ['denied', 'waiting', 'rejected', 'approved', 'unverified'];

const DEPLOY_AGAIN = 'request it again with countersign deploy';

/** Nobody checks or publishes a change that `deploy` has requested, so these replace the remedies of its stages. */
const REQUEST_REMEDIES: Readonly<Partial<Record<Stage, string | undefined>>> = {
  ...{ released: undefined, expired: DEPLOY_AGAIN, refused: DEPLOY_AGAIN, unverified: DEPLOY_AGAIN },
  revoked: 'deploy another version',
};

/** Builds a change from its latest check, release and approvals; undefined if no check can be read. `way` is its history. */
export async function assembleChange(context: ChangeContext, set: string): Promise<Change | undefined> {
  const ref = latestCheckOf(context, set);
  const latest = ref && (await context.check(ref));
  if (latest === undefined) return undefined;
  // `known` is the set's latest release, if it has one. `now` is its approvals today, which may differ from those at the release.
  const known = latest.isRelease ? latest : await releaseOf(context, set);
  const now = await context.site.people.approvalsOf(latest.decision);
  const {
    stage,
    note,
    remedy,
    successor,
    hold,
    steps = [],
  } = await decideStage(context, { latest, release: known, approvals: now });
  const release = BEFORE_RELEASE.includes(stage) ? undefined : known;
  const approvals = release === undefined ? now : approvalsAtRelease(release.decision, now);
  // Checking a released set again changes neither its requester nor its name.
  const named = release ?? latest;
  const { decision } = named;
  const { project, group, team } = named.indexed ?? indexedRecordOf(context.site, named.statement);
  const { application } = decision.scope;
  const [since, requester] = [isoTime(firstTimeOf(context, latest)), decision.requester?.id];
  const isRequested = context.requests.has(set);
  const next =
    remedy !== undefined && isRequested && stage in REQUEST_REMEDIES ? REQUEST_REMEDIES[stage] : remedy;
  const checked: ChangeStep = {
    step: 'checked',
    text: 'checked',
    time: since,
    ...(requester && { by: requester }),
  };
  return {
    environment: context.environment,
    set,
    name: changeNameOf(named),
    ...(application !== undefined && { application }),
    ...(project !== undefined && { project }),
    ...(group !== undefined && { group }),
    ...(team !== undefined && { team }),
    ...(requester !== undefined && { requester }),
    ...(isRequested && { isRequested }),
    decision: latest.decision.id,
    ...(latest.indexed && { entry: latest.indexed.entry }),
    since,
    stage,
    note,
    ...(next !== undefined && { remedy: next }),
    ...(hold && { waitsFor: hold.rules }),
    ...(hold?.notBefore !== undefined && { notBefore: hold.notBefore }),
    ...(successor !== undefined && { successor }),
    way: [checked, ...approvalSteps(approvals), ...(release ? [releaseStep(release)] : []), ...steps],
    approvals,
    objects: isLarge(decision.set) ? decision.set.counts.objects : decision.set.objects.length,
    images: decision.images.map(({ ref }) => ref),
  };
}
