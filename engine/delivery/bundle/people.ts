// SPDX-License-Identifier: Apache-2.0
// Compares the approvals, waivers and break-glass that a record names with the statements that people really signed. The record names each
// statement by its digest and is in the ledger, so no statement can have been made afterwards.

import { plural } from '../../../base/text.ts';
import {
  type Approval,
  canLiftFreezes,
  EXCLUSION_PHRASES,
  exclusionsOf,
  type GatheredStatements,
  onlyForText,
  rejectedText,
  rejectionsOfRecord,
  requiredRules,
  type StatementsInForce,
  waiverCovers,
} from '../../approvals/index.ts';
import type { Lift } from '../../process/state.ts';
import { policiesDigestOf } from '../../record/binding.ts';
import type { DecisionPredicate, RecordedFinding } from '../../record/predicate.ts';
import type { Check } from '../../record/prove.ts';
import { liftingGlasses } from './behind.ts';

/**
 * Returns one result (`holds` or not, with a text) for each kind of statement that the record (`decided`) rests on. `gathered.standing` has
 * the verified statements, and `gathered.notes` says why other files were not accepted. A further result fails if a file that could forbid
 * the change (a revocation, rejection or lock) does not verify.
 */
export function peopleChecks(decided: DecisionPredicate, gathered: GatheredStatements): readonly Check[] {
  const { unverified } = gathered.standing;
  const glasses = breakGlassChecks(decided, gathered.standing);
  // It is not enough that a record says break-glass: it must name a break-glass that holds.
  const isBroken = decided.basis === 'break-glass' && glasses.some(({ holds }) => holds);
  const counted = countedApprovals(decided, gathered);
  return [
    ...approvalChecks(decided, gathered.standing, counted, isBroken),
    ...liftChecks(decided, gathered.standing, counted),
    ...rejectionChecks(decided, gathered.standing),
    ...waiverChecks(decided, gathered),
    ...glasses,
    ...(unverified.length === 0
      ? []
      : [{ name: 'statements', holds: false, detail: unverified.slice(0, MOST).join('; ') }]),
  ];
}

/** The approvers and the number of exceptions that a record names, as text; undefined if it names none. */
export function peopleOf({ approvalRule, findings }: DecisionPredicate): string | undefined {
  const got = (approvalRule?.got ?? []).map(
    ({ person, role, how }) => `${person} as ${role}${identifiedBy(how)}`,
  );
  const exceptions = new Set(findings.flatMap(({ waiver }) => (waiver === undefined ? [] : [waiver]))).size;
  const parts = [
    ...(got.length + (approvalRule?.required.length ?? 0) === 0
      ? []
      : [`approved by ${got.join(', ') || 'nobody'}`]),
    ...(exceptions === 0 ? [] : [plural(exceptions, 'signed exception')]),
  ];
  return parts.length === 0 ? undefined : parts.join(', ');
}

/** How the approver is known. Imported approvals are marked. */
const identifiedBy = (how: Approval['how'] | undefined): string =>
  how === undefined
    ? ''
    : how === 'forge'
      ? ' (imported: it covers the change there, not exactly these objects)'
      : ` (by ${how})`;

/** The most reasons that are shown for one check. */
const MOST = 3;

/** An approval that a record has counted: verified (`given`) with the text for its signer, or else with its `fault`. */
interface Counted {
  readonly given?: Approval;
  readonly who?: string;
  readonly fault?: string;
}

/** Verifies each approval that the record counted (`approvalRule.got`). */
function countedApprovals(
  decided: DecisionPredicate,
  { standing, notes }: GatheredStatements,
): readonly Counted[] {
  const { approvalRule, requester, time, set, scope } = decided;
  const { approvals: requirement } = standing;
  if (requirement === undefined || approvalRule === undefined) return [];
  const { got, excluded } = approvalRule;
  const authors = excluded.filter(({ why }) => why === 'author').map(({ person }) => person);
  // `exclude` says why an approval must not count, for example because its signer requested or wrote the change.
  const exclude = exclusionsOf(requirement, {
    environment: scope.environment ?? '',
    setDigest: set.digest.sha256,
    time: new Date(time),
    policiesDigest: policiesDigestOf(decided),
    origin: { ...(requester && { requester }), authors },
  });
  return got.map(({ digest, person, role, how }, index) => {
    const given = requirement.given.find(
      (one) => one.id === digest.sha256 && one.person === person && one.role === role,
    );
    if (given === undefined)
      return {
        fault: `there is no valid approval of ${person} with sha256:${digest.sha256}${becauseOf(notes)}`,
      };
    const why = got.findIndex((one) => one.person === person) < index ? 'counted' : exclude(given);
    return why === undefined
      ? { given, who: `${person}${identifiedBy(how)}` }
      : { fault: `${person} ${EXCLUSION_PHRASES[why]}` };
  });
}

function quorumOf(
  { role, count }: { readonly role: string; readonly count: number },
  counted: readonly Counted[],
) {
  const held = counted.flatMap(({ given, who }) => (given?.role === role ? [who] : []));
  const by = held.length === 0 ? '' : ` by ${held.join(', ')}`;
  return { isMet: held.length >= count, text: `${held.length} of ${count} as ${JSON.stringify(role)}${by}` };
}

/** Whether all counted approvals are valid, and each required role has enough. `isBroken`: a break-glass holds. */
function approvalChecks(
  { approvalRule, verdict, phase }: DecisionPredicate,
  { approvals: requirement }: StatementsInForce,
  counted: readonly Counted[],
  isBroken: boolean,
): readonly Check[] {
  if (requirement === undefined && approvalRule === undefined) return [];
  if (requirement === undefined || approvalRule === undefined)
    return phase === 'check'
      ? [{ name: 'approvals', holds: false, detail: 'the record was made under other rules for approvals' }]
      : [];
  const roles = requiredRules(requirement.rules).map((rule) => quorumOf(rule, counted));
  const faults = counted.flatMap(({ fault }) => (fault === undefined ? [] : [fault]));
  // A denial, or a change under break-glass, may lack approvals.
  const isMet = verdict !== 'allow' || isBroken || roles.every((one) => one.isMet);
  return [
    {
      name: 'approvals',
      holds: faults.length === 0 && isMet,
      detail: [...roles.map(({ text }) => text), ...faults].join('; ') || 'none are required',
    },
  ];
}

/** One result for each lift that names no break-glass: the Project must let its role lift this, and the role must have its count. */
function liftChecks(
  { process }: DecisionPredicate,
  { approvals }: StatementsInForce,
  counted: readonly Counted[],
): readonly Check[] {
  const check = ({ what, role }: Lift): Check => {
    const rules = (approvals?.rules ?? []).filter((one) => one.role === role && one.lifts?.includes(what));
    const freezes = what === 'freezes' ? (process?.freezes ?? []) : [];
    const timely = counted.filter(({ given }) => given !== undefined && canLiftFreezes(given, freezes));
    const quorums = rules.map((rule) => quorumOf(rule, timely));
    return {
      name: 'lifts',
      holds: quorums.length > 0 && quorums.every(({ isMet }) => isMet),
      detail: `${what}: ${quorums.map(({ text }) => text).join('; ') || `role ${JSON.stringify(role ?? '')} cannot lift this`}`,
    };
  };
  return (process?.lifted ?? []).filter(({ breakGlass }) => breakGlass === undefined).map(check);
}

/** A person's signed rejection of the set invalidates a record only if that record is a pipeline's check with the verdict allow. */
function rejectionChecks(
  { verdict, phase, set }: DecisionPredicate,
  { approvals }: StatementsInForce,
): readonly Check[] {
  const rejections = rejectionsOfRecord(approvals, set);
  if (rejections.length === 0 || phase !== 'check') return [];
  const detail = rejections
    .slice(0, MOST)
    .map((one) => rejectedText(one, 'the set'))
    .join('; ');
  return [{ name: 'rejections', holds: verdict !== 'allow', detail }];
}

const becauseOf = (notes: readonly string[]): string =>
  notes.length === 0 ? '' : ` (${notes.slice(0, MOST).join('; ')})`;

/** The findings that a statement let through: a waiver makes them `skip`, a break-glass `warn`. `waiver` has the id of either. */
function exceptionsOf(
  { findings }: DecisionPredicate,
  result: RecordedFinding['result'],
): readonly RecordedFinding[] {
  return findings.filter((one) => one.result === result && one.waiver !== undefined);
}

/** Verifies that each waived finding has a valid waiver that covered it when the record was made. `waiverCovers` ignores the message. */
function waiverChecks(decided: DecisionPredicate, { standing, notes }: GatheredStatements): readonly Check[] {
  const waived = exceptionsOf(decided, 'skip');
  if (waived.length === 0) return [];
  const { waivers, longestDays } = standing;
  const context = { environment: decided.scope.environment ?? '', time: new Date(decided.time), longestDays };
  const faults = waived.flatMap((finding) => {
    const waiver = waivers.find(({ id }) => id === finding.waiver);
    if (waiver === undefined) return [`there is no valid waiver sha256:${finding.waiver}${becauseOf(notes)}`];
    return waiverCovers(waiver, { ...finding, message: '', object: objectOf(finding.object) }, context)
      ? []
      : [`the waiver of ${finding.rule} does not cover ${finding.object}, or not at that time`];
  });
  const used = waivers.filter(({ id }) => waived.some(({ waiver }) => waiver === id));
  const who = used.map(({ rule, requester, approver }) => `${rule} by ${requester} and ${approver}`);
  return [
    {
      name: 'waivers',
      holds: faults.length === 0,
      detail: [`${waived.length} waived`, ...who, ...new Set(faults)].join(', '),
    },
  ];
}

/** Whether a record's requester is a named user, or a controller that acts for an owner. A check must have verified its requester. */
function isAmongUsers(
  { phase, requester, actor }: DecisionPredicate,
  users: readonly string[] | undefined,
): boolean {
  if (users === undefined || actor?.type === 'controller' || actor?.type === 'node') return true;
  return (
    requester !== undefined &&
    users.includes(requester.id) &&
    (phase === 'admission' || requester.trust === 'verified')
  );
}

/** An object by its id. The version of its API group does not matter. */
function objectOf(id: string): { apiVersion: string; kind: string; namespace: string; name: string } {
  const [group = '', kind = '', namespace = '', name = ''] = id.split('/');
  return { apiVersion: group === '' ? 'v1' : `${group}/v1`, kind, namespace, name };
}

/** One result for each break-glass that the record names: it must have been active when the record was made, and hold for its requester. */
function breakGlassChecks(decided: DecisionPredicate, { breakGlass }: StatementsInForce): readonly Check[] {
  const ids = new Set([
    ...exceptionsOf(decided, 'warn').map(({ waiver }) => waiver),
    ...liftingGlasses(decided.process),
  ]);
  const time = Date.parse(decided.time);
  return [...ids].map((id) => {
    const glass = breakGlass.find((one) => one.id === id);
    const holds = glass !== undefined && time >= Date.parse(glass.from) && time < Date.parse(glass.until);
    if (holds && !isAmongUsers(decided, glass.users))
      return {
        name: 'break-glass',
        holds: false,
        detail: `${JSON.stringify(glass.incident)}${onlyForText(glass)}, does not cover the requester`,
      };
    return {
      name: 'break-glass',
      holds,
      detail: holds
        ? `${JSON.stringify(glass.incident)} by ${glass.people.join(', ')}, until ${glass.until}${onlyForText(glass)}`
        : `there is no valid break-glass sha256:${id}`,
    };
  });
}
