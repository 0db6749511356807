// SPDX-License-Identifier: Apache-2.0
// Decides the stage that the web UI shows for a change, such as waiting, released or applied. Evidence from the cluster counts first;
// without it, the latest check decides. A "release" is a check that allowed the set and that a trusted key signed.

import { isApprovalRule } from '../../engine/approvals/approval.ts';
import {
  requiredRules,
  setRevocationRefusal as revokedBy,
  revokedSets,
} from '../../engine/approvals/index.ts';
import { CHECK_AGAIN } from '../../engine/delivery/bundle/record.ts';
import { isInForce } from '../../engine/delivery/timeline/timeline.ts';
import { capitalised, plural } from '../../reports/html/report/words.ts';
import { holdOf } from '../people/index.ts';
import type { ApprovalState, Stage } from '../site/index.ts';
import { stageFromAdmissions } from './admitted.ts';
import type { CheckRecord } from './checks.ts';
import type { ChangeContext } from './context.ts';
import { stageFromTimelines } from './delivered.ts';
import { nearestOf, otherVersionsOf, replacementOf } from './history.ts';
import { listedNames } from './names.ts';
import { isoTime, type StageResult } from './stage_result.ts';

const WAIT_DAYS = 14;
/** A change stops waiting this long after its latest check. */
export const WAIT_MS = WAIT_DAYS * 86_400_000;

/** The latest check of a set, its latest release if it has one, and its approvals as they stand today. */
export interface SetFacts {
  readonly latest: CheckRecord;
  readonly release: CheckRecord | undefined;
  readonly approvals: ApprovalState;
}

export async function decideStage(
  context: ChangeContext,
  { latest, release, approvals }: SetFacts,
): Promise<StageResult> {
  // `ran` is the stage by the cluster's evidence, or undefined if the set was never seen there. In a protected environment that is the
  // webhook's signed timeline. Elsewhere only admitted images tell.
  const ran = context.isProtected
    ? await stageFromTimelines(context, latest.set)
    : release && (await stageFromAdmissions(context, release));
  // `endedAt` is set once the set was replaced. A check after that time starts the change over, so the cluster's evidence is dropped.
  const current = (ran?.endedAt ?? Infinity) >= latest.time ? ran : undefined;
  if (current?.endedAt !== undefined) return current;
  const revoked = release && (current || latest.isAllow) ? revocationOf(context, release) : undefined;
  if (current !== undefined)
    return revoked ? { ...revoked, steps: [...(current.steps ?? []), ...(revoked.steps ?? [])] } : current;
  const result =
    revoked ??
    stageFromRequest(context, latest) ??
    (await stageFromCheck(context, { latest, release, approvals }));
  return ENDED_BY_NEWER.includes(result.stage)
    ? { ...result, successor: (await replacementOf(context, latest))?.set }
    : result;
}

/** A change in these stages keeps its stage when a newer check replaces it, but then gets a successor and no longer counts as blocked. */
const ENDED_BY_NEWER: readonly Stage[] = ['denied', 'rejected', 'revoked'];

/** The end of a change that `deploy` requested and the server never released. The ledger alone does not show it. */
function stageFromRequest(
  { requests }: ChangeContext,
  { set, isAllow }: CheckRecord,
): StageResult | undefined {
  const own = requests.get(set);
  if (isAllow || own === undefined) return undefined;
  if (own.state === 'revoked' || own.state === 'expired')
    return { stage: own.state, note: `${capitalised(own.note)}.` };
  if (own.state !== 'superseded') return undefined;
  const [next] = [...requests.values()]
    .filter((one) => one.application === own.application && one.set !== set && one.time >= own.time)
    .sort((a, b) => a.time.localeCompare(b.time));
  return {
    stage: 'superseded',
    note: 'A newer request has superseded it, so it is never released.',
    successor: next?.set,
    steps: [{ step: 'superseded', text: 'superseded', ...(next && { time: next.time }) }],
  };
}

async function stageFromCheck(
  context: ChangeContext,
  { latest, release, approvals }: SetFacts,
): Promise<StageResult> {
  if (latest.isAllow) return release === undefined ? UNVERIFIED : releasedStage(context, release);
  if (latest.decision.previous?.relation === 'revokes')
    return revokedStage('its record could not be delivered', isoTime(latest.time));
  return latest.indexed?.isPending ? pendingStage(context, latest, approvals) : deniedStage(latest);
}

const UNVERIFIED: StageResult = {
  stage: 'unverified',
  note: 'Its record says allow, but no trusted key has signed it.',
  remedy:
    'check it again with a key that trust.keys of the Project lists with the use "record" for this environment',
};

const revokedStage = (why: string, time: string | undefined): StageResult => ({
  stage: 'revoked',
  note: `Its release no longer counts: ${why}.`,
  remedy: 'check it again, or deploy another version',
  steps: [{ step: 'revoked', text: 'revoked', ...(time !== undefined && { time }) }],
});

function revocationOf(
  { timelines, published }: ChangeContext,
  { set, record }: CheckRecord,
): StageResult | undefined {
  const event = timelines.map(({ timeline }) => timeline.revoked.get(record)).find(Boolean);
  const why = event ?? published.bySet.get(set)?.find((one) => one.record === record)?.revoked;
  return why && revokedStage(why.message, event?.time);
}

const replacedStage = ({ set, time }: CheckRecord, note: string): StageResult => ({
  stage: 'superseded',
  note,
  successor: set,
  steps: [{ step: 'superseded', time: isoTime(time), text: 'superseded' }],
});

/** The stage of a release that the cluster has not seen: superseded, revoked, expired (after `startBy`), refused, or still released. */
async function releasedStage(context: ChangeContext, release: CheckRecord): Promise<StageResult> {
  const { isProtected, timelines, published, now, site } = context;
  // A newer release supersedes this one. In a protected environment, it must also have started in a cluster.
  const newer = await nearestOf(
    otherVersionsOf(context, release, { side: 'newer', isReleased: true }),
    ({ set }) => !isProtected || timelines.some(({ timeline }) => timeline.started.has(set)),
  );
  if (newer !== undefined)
    return replacedStage(newer, 'A newer change was released, and this one was never seen in the cluster.');
  const { record, set, decision } = release;
  const revoked = revokedBy(revokedSets(context.signed), { record, set, time: decision.time });
  if (revoked !== undefined) return revokedStage(revoked.message, undefined);
  if (!isProtected)
    return {
      stage: 'released',
      note: 'It may be applied. This ledger has no admission with its images yet.',
    };
  const bundle = published.bySet.get(release.set)?.find(({ record }) => record === release.record);
  const isLate = Date.parse(bundle?.startBy ?? release.decision.startBy ?? '') < now;
  // If some set is in force, the webhook reports to this ledger, so a missing start means that this set was not applied.
  const isWatched = timelines.some(({ timeline }) =>
    [...timeline.started.keys()].some((set) => isInForce(timeline, set)),
  );
  if (isLate) {
    const seen =
      isWatched || bundle
        ? 'It was not applied in time.'
        : 'Its time to start has passed, and this ledger does not show that it was applied.';
    return { stage: 'expired', note: seen, remedy: CHECK_AGAIN };
  }
  // `startRefusal`: the bundle is valid, but its set may not start, as after a rejection. `refusal`: the bundle itself is invalid.
  const refusal =
    bundle?.startRefusal ?? published.refused.find(({ record }) => record === release.record)?.refusal;
  if (refusal !== undefined)
    return {
      stage: 'refused',
      note: `The webhook refuses its change bundle: ${refusal.message}.`,
      remedy: refusal.remedy ?? CHECK_AGAIN,
    };
  if (bundle !== undefined)
    return { stage: 'released', note: 'Its change bundle is published, and nobody has applied it yet.' };
  if (site.server === undefined) return { stage: 'released', note: 'It may be published and applied.' };
  return {
    stage: 'released',
    note: 'No record source of this server has its change bundle yet.',
    remedy: 'run countersign publish with its change bundle, then apply it',
  };
}

/** The stage of a change whose latest check lacked only approvals, time or a lift. */
async function pendingStage(
  context: ChangeContext,
  latest: CheckRecord,
  approvals: ApprovalState,
): Promise<StageResult> {
  if (approvals.state === 'rejected') {
    const people = listedNames(approvals.rejections.map(({ person }) => person));
    return { stage: 'rejected', note: `It was rejected by ${people}.` };
  }
  // Only a newer request supersedes a requested change, and a check does not.
  const request = context.requests.get(latest.set);
  const isRequested = request !== undefined;
  const newer = isRequested ? undefined : await replacementOf(context, latest);
  if (newer !== undefined)
    return replacedStage(newer, 'A newer change was checked before this one was released.');
  const hold = holdOf(context.site, latest.decision, approvals, request);
  const ends = latest.decision.findings.flatMap(({ notBefore }) => (notBefore ? Date.parse(notBefore) : []));
  if (request?.state !== 'waiting' && context.now - Math.max(latest.time, ...ends) > WAIT_MS)
    return {
      stage: 'expired',
      note: `Nobody has checked it for ${WAIT_DAYS} days, so it no longer waits.`,
      remedy: 'check it again if it is still wanted',
    };
  const trouble = request?.trouble && ` Its check has failed, and is tried again: ${request.trouble}.`;
  if (approvals.state !== 'waiting' && hold === undefined)
    return isRequested
      ? {
          stage: 'approved',
          note: `It has its approvals, and the server releases it by itself.${trouble ?? ''}`,
        }
      : {
          stage: 'approved',
          note: 'It has its approvals, and needs a new check.',
          remedy: 'run the job with countersign check again',
        };
  const open = requiredRules(approvals.roles).filter(({ given, count }) => given.length < count);
  const needs = open.map(
    ({ role, given, count }) => `${plural(count - given.length, 'approval')} as ${role}`,
  );
  const sentences = [
    approvals.state === 'waiting' && `It needs ${needs.length === 0 ? 'approvals' : listedNames(needs)}.`,
    hold && `It ${hold.text}.`,
    approvals.trouble && `The count may be wrong: ${approvals.trouble}.`,
  ];
  return { stage: 'waiting', note: `${sentences.filter(Boolean).join(' ')}${trouble ?? ''}`, hold };
}

function deniedStage(latest: CheckRecord): StageResult {
  const rules = (latest.indexed?.failed ?? []).filter((rule) => !isApprovalRule(rule));
  const named = rules.length > 0 ? rules : (latest.indexed?.failed ?? []);
  const by = named.length > 4 || named.length === 0 ? plural(named.length, 'rule') : listedNames(named);
  const note =
    latest.decision.verdict === 'error' ? 'Its check ended with an error.' : `It was denied by ${by}.`;
  return { stage: 'denied', note };
}
