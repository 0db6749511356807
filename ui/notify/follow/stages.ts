// SPDX-License-Identifier: Apache-2.0
// Notes that a change has reached a stage, and words the message about it.
import { isApprovalRule } from '../../../engine/approvals/approval.ts';
import { ID_DIGITS } from '../../../engine/delivery/request/view.ts';
import type { CheckRecord } from '../../changes/checks.ts';
import { changeNameOf, listedNames } from '../../changes/names.ts';
import { ADDRESSES, type Change, type Stage } from '../../site/index.ts';
import { missingOf } from './missing.ts';
import type { Pass } from './pass.ts';

/** The notes of the web UI can quote a refusal, so messages have their own words. */
const WORDS: Readonly<Record<Stage, string>> = {
  denied: 'was denied',
  waiting: 'is waiting',
  rejected: 'was rejected',
  approved: 'has its approvals',
  unverified: 'has a record that no trusted key has signed',
  released: 'is released',
  refused: 'is refused by the webhook',
  expired: 'has expired',
  applying: 'is being applied',
  admitted: 'was admitted, but not confirmed',
  applied: 'was applied',
  superseded: 'was superseded',
  'rolled-back': 'was rolled back',
  revoked: 'was revoked',
};

/** A stage that a change has reached. The change may be further by now. */
export interface Step {
  readonly change: Change;
  readonly stage: Stage;
  readonly time: string;
  /** Tells this step from another one of the change to the same stage, such as the digest of a record. */
  readonly cause: string;
  /** The check that has led to the stage. */
  readonly check?: CheckRecord;
}

export async function reach(pass: Pass, step: Step): Promise<void> {
  const { change, stage, time, cause, check } = step;
  const { environment, set, application } = change;
  const id = pass.idOf(environment, set, stage, cause);
  const failed = check?.indexed?.failed ?? pass.known(environment, set)?.rules ?? [];
  pass.remember({ environment, set, stage, rules: failed, id });
  if (!pass.wants(environment, stage)) return;
  const isBlocked = stage === 'waiting' || stage === 'denied';
  const decision = isBlocked
    ? (check?.decision ?? (await pass.site.changes.detailOf(change))?.decision)
    : undefined;
  const missing =
    decision && missingOf(pass.keys.project, decision, await pass.site.people.approvalsOf(decision));
  pass.add(
    {
      ...{ id, event: stage, time, environment, application, set },
      title: `${environment}: ${check === undefined ? change.name : changeNameOf(check)} ${WORDS[stage]}`,
      requester: decision?.requester?.id ?? change.requester,
      missing: missing ?? [],
      rules: stage === 'denied' ? failed.filter((rule) => !isApprovalRule(rule)) : [],
      details: detailsOf(step),
      path: ADDRESSES.change(environment, set.slice(0, ID_DIGITS)),
    },
    stage === 'denied' ? [stage, environment, set, failed] : undefined,
  );
}

function detailsOf({ change: { approvals }, stage, check }: Step): readonly string[] {
  const by = (words: string, people: readonly { readonly person: string }[]): readonly string[] =>
    people.length === 0
      ? []
      : [`${words} by ${listedNames([...new Set(people.map(({ person }) => person))])}.`];
  if (stage === 'rejected') return by('Rejected', approvals.rejections);
  if (stage === 'denied')
    return check?.decision.verdict === 'error' ? ['Its check ended with an error.'] : [];
  return stage === 'waiting'
    ? []
    : by(
        'Approved',
        approvals.roles.flatMap(({ given }) => given),
      );
}
