// SPDX-License-Identifier: Apache-2.0
// `approve ID` and `reject ID`: show a change of the server, ask, sign and send.
import { oneLine } from '../../../base/escape/log.ts';
import { requiredRules } from '../../../engine/approvals/lifts.ts';
import { settingsDigestOf } from '../../../engine/config/binding.ts';
import { isAmong, type Person } from '../../../engine/config/people.ts';
import type { Liftable } from '../../../engine/config/process.ts';
import { isOpenRole } from '../../../engine/delivery/request/roles.ts';
import { shortTime } from '../../../engine/process/findings.ts';
import { freezesAt } from '../../../engine/process/freeze.ts';
import { freezeObstacle, LIFT_SCOPE, liftsFor, liftsText } from '../../../engine/process/waiting.ts';
import type { DecisionPredicate } from '../../../engine/record/predicate.ts';
import { APPROVAL_DAYS, approvalDraft, rejectionDraft } from '../../../project/people/drafts.ts';
import { type ExitCode, UsageError } from '../../exit.ts';
import { type SigningContext, shortId } from '../context.ts';
import { roleFor } from '../sets/shown.ts';
import { openStatementSigner } from '../signer.ts';
import { draftOptions, signAndStore, storedLabel } from '../signing.ts';
import { changeText, fetchChange } from './change.ts';
import type { NamedChange } from './find.ts';
import { progressText, reportChange } from './progress.ts';

/** Exit code 0 also if the change needs nothing from this person, and 1 if it can no longer be approved. */
export async function approveChange(
  named: NamedChange,
  extras: { readonly comment: string | undefined; readonly expires: string | undefined },
): Promise<ExitCode> {
  const { change, context } = named;
  const { io } = context;
  const id = shortId(change.set);
  const fetched = await fetchChange(named);
  io.out(changeText(fetched, named));
  if (change.state !== 'waiting' && change.state !== 'denied') {
    io.err(`countersign: nothing was signed: change ${id} is ${change.state}\n`);
    return change.state === 'released' ? 0 : 1;
  }
  const { set, outline, predicate } = fetched;
  const signer = await openStatementSigner(context);
  const checkSigner = refusingRequester(
    predicate,
    change.approvals.flatMap(({ missing }) => missing),
  );
  const name = signer.person?.name;
  if (name !== undefined) checkSigner({ person: name });
  else if (change.state === 'waiting' && !change.isForCaller)
    throw new UsageError(
      `change ${id} does not wait for you: you requested it, have approved it, or have no role that it lacks`,
      `nothing was signed: ${change.note}`,
    );
  if (
    change.approvals.some(({ approvedBy }) => name !== undefined && approvedBy.includes(name)) &&
    !context.args.has('role')
  ) {
    io.out(`${oneLine(`${name} has approved it already`)}\n${progressText(change)}`);
    return 0;
  }
  refuseOtherSettings(predicate, context);
  if (change.state === 'denied')
    io.err(`note: an approval does not lift findings, but a waiver does: countersign waive ${id}\n`);
  const role = roleOf(signer.person, named);
  const lifts = liftsOf(role, named, predicate);
  if (lifts?.length === 0) {
    io.out(
      `nothing was signed: the role ${JSON.stringify(role)} only makes exceptions, and change ${id} needs none\n${progressText(change)}`,
    );
    return 0;
  }
  const endMs = Date.parse(extras.expires ?? '') || io.now().getTime() + APPROVAL_DAYS * 86_400_000;
  if (lifts !== undefined)
    io.err(
      `warning: this is an exception: as ${JSON.stringify(role)} you lift ${liftsText(lifts)} for change ${id}; ${LIFT_SCOPE}\n`,
    );
  else if (change.notBefore !== undefined && Date.parse(change.notBefore) > endMs)
    io.err(
      `note: your approval expires before the change can pass at ${oneLine(shortTime(change.notBefore))}; --expires makes it last longer\n`,
    );
  const parts = { set, outline, role, policiesDigest: predicate.policiesDigest?.sha256 };
  const question = `${lifts ? `lift ${liftsText(lifts)} for` : 'approve'} change ${id} of ${predicate.requester?.id ?? 'an unknown requester'} for ${context.environment.name}`;
  const draft = () => approvalDraft({ ...parts, ...extras }, draftOptions(context));
  const stored = await signAndStore(draft, context, { signer, checkSigner, question });
  io.out(
    `${storedLabel(stored)}: ${oneLine(stored.signed.person)} ${lifts ? `lifts ${liftsText(lifts)} for` : 'approves'} change ${id}\n`,
  );
  reportChange(stored, io);
  return 0;
}

export async function rejectChange(named: NamedChange, reason: string): Promise<ExitCode> {
  const { context } = named;
  const fetched = await fetchChange(named);
  context.io.out(changeText(fetched, named));
  const { set, outline } = fetched;
  const signer = await openStatementSigner(context);
  const role = roleOf(signer.person, named, true);
  const draft = () => rejectionDraft({ set, outline, role, reason }, draftOptions(context));
  const question = `reject change ${shortId(set)} for ${context.environment.name}`;
  const stored = await signAndStore(draft, context, { signer, question });
  context.io.out(
    `${storedLabel(stored)}: ${oneLine(stored.signed.person)} rejects change ${shortId(set)}\n` +
      `to lift it: countersign revoke ${oneLine(stored.name)} --reason TEXT\n`,
  );
  return 0;
}

/** Returns a check that refuses the person whom the record names as the requester. */
const refusingRequester =
  ({ requester }: DecisionPredicate, missing: readonly string[]) =>
  ({ person }: { readonly person: string }): void => {
    if (person !== requester?.id) return;
    throw new UsageError(
      `${person} requested this change, and nobody approves their own change`,
      `nothing was signed: ask ${missing.length === 0 ? 'another approver' : [...new Set(missing)].join(' or ')}`,
    );
  };

/** An approval binds the settings of the local Project, so it counts only if the server has checked the change under the same ones. */
function refuseOtherSettings(
  { settingsDigest, policiesDigest, projectDigest }: DecisionPredicate,
  { found, environment }: SigningContext,
): void {
  const isSame =
    policiesDigest === undefined
      ? projectDigest?.sha256 === found.project.digest
      : settingsDigest?.sha256 === settingsDigestOf(found.project, environment.name);
  if (isSame) return;
  throw new UsageError(
    `your countersign.yaml has other settings for ${JSON.stringify(environment.name)} than the server, so your approval would not count`,
    'nothing was signed: get the current file, such as with git pull; if yours is the newer one, countersign install puts it in force',
  );
}

/**
 * What an approval in this role would lift, by the record, the local Project and the server. Undefined for a required role.
 */
function liftsOf(
  role: string,
  { change, context }: NamedChange,
  { findings }: DecisionPredicate,
): readonly Liftable[] | undefined {
  const rule = context.environment.approvals?.find((one) => one.role === role);
  const frozen = freezesAt(context.environment.freezes, context.io.now()).map(freezeObstacle);
  return rule?.lifts && liftsFor(rule, [...findings, ...frozen, ...(change.waitsFor ?? [])]);
}

/** The role of `--role`, or the only one that this person has, or the only one of theirs that still lacks approvals. */
function roleOf(person: Person | undefined, { change, context }: NamedChange, isAnyEnough = false): string {
  const rules = context.environment.approvals ?? [];
  if (context.args.has('role') || rules.length < 2) return roleFor(context);
  const own = rules.filter(({ from }) => person === undefined || isAmong(person, from));
  if (person !== undefined && own.length === 0)
    throw new UsageError(
      `${person.name} has no role in ${JSON.stringify(context.environment.name)}`,
      `these may: ${[...new Set(rules.flatMap(({ from }) => from))].join(', ')}`,
    );
  const open = own.filter(({ role }) => change.approvals.some((one) => one.role === role && isOpenRole(one)));
  // A person who also has a required role makes an exception only by naming it.
  const usual = requiredRules(own);
  const lifting =
    usual.length > 0 && !isAnyEnough ? open.find(({ lifts }) => lifts !== undefined) : undefined;
  if (lifting !== undefined)
    throw new UsageError(
      `change ${shortId(change.set)} can be approved or be given an exception, and you count in one role only`,
      `choose one: ${[...usual.map(({ role }) => `--role ${role} approves it`), `--role ${lifting.role} lifts ${liftsText(liftsFor(lifting, change.waitsFor ?? []))}`].join(', and ')}`,
    );
  const [only] =
    [own, usual, open].find((some) => some.length === 1) ?? (isAnyEnough && person !== undefined ? own : []);
  return only?.role ?? roleFor(context);
}
