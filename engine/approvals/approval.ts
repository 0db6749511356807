// SPDX-License-Identifier: Apache-2.0
// Counts the signed approvals of a set of objects against the approval rules of an environment, and reports the missing ones as findings.
// This is the four-eyes rule: the requester and the authors of a change never count.

import { SKEW_MS } from '../../base/clock.ts';
import { bytewise } from '../../base/text.ts';
import { outOfDate } from '../config/out_of_date.ts';
import type { ApprovalRule, Person } from '../config/people.ts';
import type { Finding } from '../evaluate/decide/finding.ts';
import { readListing } from '../record/listing.ts';
import type { ObjectSet } from '../record/set.ts';
import type { ImportOrigin } from './imported.ts';
import {
  canLiftFreezes,
  chooseLifts,
  type Hindrances,
  type LiftingRole,
  liftingRoles,
  type RoleLift,
} from './lifts.ts';
import { type ApprovedOutline, differenceFrom } from './outline.ts';
import {
  REJECTED_RULE,
  type Rejection,
  rejectedText,
  rejectionRemedy,
  rejectionsOfSet,
} from './rejection.ts';
import { isSameSigner, isSignerAmong, type Signer, underOneName } from './signers.ts';

/** An approval with a valid signature, as plain values. */
export interface Approval extends Signer {
  /** The id of the approval's statement. */
  readonly id: string;
  readonly environment: string;
  readonly role: string;
  /** SHA-256 (hex) of what was approved: a set of objects or another statement. */
  readonly digest: string;
  readonly projectDigest: string;
  /** The digests of the environment's settings and policies. Absent if the approval binds the whole Project. */
  readonly binding?: { readonly settingsDigest: string; readonly policiesDigest: string };
  /** RFC 3339 in UTC. The approval is valid from `time` until just before `expires`. */
  readonly time: string;
  readonly expires: string;
  /** How the person was identified. `forge` (imported from GitLab or GitHub) is weaker: it covers a merge request, not these bytes. */
  readonly how: 'key' | 'login' | 'forge';
  /** For an approval from a forge: its origin, whether the rule of its role accepts it, and the people who wrote the change. */
  readonly imported?: ImportOrigin & {
    readonly isAccepted: boolean;
    readonly authorNames: readonly string[];
  };
  readonly isRevoked?: true;
  /** Only for a set of version 2. */
  readonly outline?: ApprovedOutline;
}

/** The requester and the authors of a change. A person whom the Project lists is given by the name in that list. */
export interface ChangeOrigin {
  readonly requester?: {
    readonly id: string;
    readonly how: 'key' | 'oidc' | 'flag';
    readonly trust: 'verified' | 'asserted';
    /** The subject at the login's issuer, unless the Project lists it. It stays the same when an address changes. */
    readonly account?: string;
    /** If `id` is the listed subject of a job: the person who started that job. They count as an author. */
    readonly starter?: string;
  };
  readonly authors: readonly string[];
  /** The people who have asked a server for the same objects before. They count as authors. */
  readonly askedBefore?: readonly Signer[];
}

/** The approvals that an environment requires, and the approvals that people have signed. */
export interface ApprovalRequirement {
  readonly rules: readonly ApprovalRule[];
  readonly people: readonly Person[];
  /** Whether the requester must be proved (`verified`), or a claimed name is enough (`asserted`). */
  readonly requester: 'verified' | 'asserted';
  /** Whether the environment lists deployers, who ask for changes with `deploy`. It only affects the advice. */
  readonly hasDeployers?: boolean;
  readonly projectDigest: string;
  readonly settingsDigest?: string;
  readonly given: readonly Approval[];
  /** The rejections in force. Absent if there are none. */
  readonly rejections?: readonly Rejection[];
}

/** Why an approval is not counted. */
export type Exclusion =
  | 'requester'
  | 'author'
  | 'set'
  | 'project'
  | 'policies'
  | 'revoked'
  | 'expired'
  | 'not-yet'
  | 'role'
  | 'imported'
  | 'before-freeze'
  | 'counted';

/** The result of counting, as a record has it. `got` has one valid approval a person, with the approval's id as `digest`. */
export interface ApprovalCount {
  /** The roles without `lifts`, and those that lift something for this set. */
  readonly required: readonly { readonly role: string; readonly count: number }[];
  readonly got: readonly (Pick<Approval, 'person' | 'role' | 'how'> & { readonly digest: string })[];
  readonly excluded: readonly { readonly person: string; readonly why: Exclusion }[];
  /** What the roles with `lifts` have lifted. Absent if they have lifted nothing. */
  readonly lifts?: readonly RoleLift[];
  /** The roles that could lift what still denies. `got` has their approvals so far. Absent if there are none. */
  readonly lifting?: readonly LiftingRole[];
}

/** The objects, environment, time and people that approvals are counted for. */
export interface ApprovalContext {
  readonly environment: string;
  readonly setDigest: string;
  readonly time: Date;
  readonly origin: ChangeOrigin;
  /** The set itself, so that a finding can say how the sets of other approvals differ. */
  readonly set?: ObjectSet | undefined;
  /** The digest of the policies that the Project lists. Without it, only approvals that bind the whole Project count. */
  readonly policiesDigest?: string | undefined;
  /** On a server: when it loaded its Project and policies, as Unix time in milliseconds. */
  readonly loadedMs?: number | undefined;
  /** In an evaluation: what needs a lift. `got` then has a role with `lifts` only if it is of use, and otherwise every such role. */
  readonly hindrances?: Hindrances | undefined;
}

/** An `ApprovalContext` that needs only the name of the requester. */
type ExclusionContext = Omit<ApprovalContext, 'origin'> & {
  readonly origin: Omit<ChangeOrigin, 'requester'> & {
    readonly requester?: { readonly id: string; readonly account?: string };
  };
};

const MAX_EXCLUDED = 64;

/** A requester in the form in which signers are compared. */
export const signerOfRequester = ({
  id,
  account,
}: NonNullable<ExclusionContext['origin']['requester']>): Signer => ({
  person: id,
  ...(account !== undefined && { account }),
});

/**
 * Counts approvals by person. Each person counts once and in one role, no matter how many keys or approvals they have. The requester
 * and the authors of the change never count. Their names need no proof, because a claimed name can only exclude a person.
 */
export function countApprovals(requirement: ApprovalRequirement, context: ApprovalContext): ApprovalCount {
  const excluded: { person: string; why: Exclusion }[] = [];
  const eligible: Approval[] = [];
  const exclude = exclusionsOf(requirement, context);
  for (const approval of inOrder(requirement.given)) {
    if (approval.environment !== context.environment) continue;
    const why = exclude(approval);
    if (why === undefined) eligible.push(approval);
    // Expired approvals of other sets are not reported: every folder collects them over time.
    else if (why !== 'set' || !isExpired(approval, context)) excluded.push({ person: approval.person, why });
  }
  const { rules } = requirement;
  const { hindrances } = context;
  const named = underOneName(eligible);
  const { lifts, open, usable: distinct, chosen } = chooseLifts(named, rules, hindrances);
  const isRequired = ({ role, lifts: liftable }: ApprovalRule): boolean =>
    liftable === undefined || lifts.some((one) => one.role === role);
  const isTooEarly = (one: Approval): boolean =>
    rules.some(({ role, lifts: liftable }) => role === one.role && liftable?.includes('freezes')) &&
    !canLiftFreezes(one, hindrances?.freezes ?? []);
  // The approvals in a role that lifts nothing are left out, so that the record does not rest on them.
  const idle = named.filter((one) => !distinct.includes(one));
  for (const { person } of idle.filter(isTooEarly)) excluded.push({ person, why: 'before-freeze' });
  // `left`: people beyond the required number, who are listed once too. `twice`: further approvals of people who already count.
  const left = distinct.filter(({ person }) => !chosen.some((one) => one.person === person));
  const twice = eligible.filter((one) => ![chosen, left, idle].some((list) => list.includes(one)));
  return {
    required: rules.filter(isRequired).map(({ role, count }) => ({ role, count })),
    got: [...chosen, ...left.filter(isFirst)]
      .sort((a, b) => bytewise(a.person, b.person))
      .map(({ id, person, role, how }) => ({ digest: id, person, role, how })),
    excluded: [...excluded, ...twice.map(({ person }) => ({ person, why: 'counted' as const }))].slice(
      0,
      MAX_EXCLUDED,
    ),
    ...(lifts.length > 0 && { lifts }),
    ...(open.length > 0 && { lifting: liftingRoles(open, rules) }),
  };
}

/** Returns a function that says why an approval of this environment is not counted, or undefined if it is counted. */
export function exclusionsOf(
  requirement: ApprovalRequirement,
  context: ExclusionContext,
): (approval: Approval) => Exclusion | undefined {
  const authors = [...context.origin.authors, ...importedAuthors(requirement, context)];
  return (approval) =>
    exclusionOf(approval, requirement, { ...context, origin: { ...context.origin, authors } });
}

/**
 * Sorts approvals so that the preferred one of each person comes first: signed before imported, then the latest expiry. The order of
 * the files has no influence, so the same approvals always give the same record.
 */
const inOrder = (given: readonly Approval[]): readonly Approval[] =>
  [...given].sort(
    (a, b) =>
      Number(a.how === 'forge') - Number(b.how === 'forge') ||
      bytewise(a.person, b.person) ||
      Date.parse(b.expires) - Date.parse(a.expires) ||
      bytewise(a.id, b.id),
  );

/**
 * The authors of this set according to a forge. They never count, even if the import itself is not accepted, or is for the same objects under
 * another heading.
 */
function importedAuthors({ given }: ApprovalRequirement, context: ExclusionContext): readonly string[] {
  const imports = given.filter(
    (one) => one.imported !== undefined && one.environment === context.environment,
  );
  const differenceOf =
    imports.length > 0 && context.set?.entries.some(({ digest }) => digest !== undefined)
      ? differenceFrom(context.set)
      : undefined;
  return imports
    .filter((one) => one.digest === context.setDigest || differenceOf?.(one) !== undefined)
    .flatMap(({ imported }) => imported?.authorNames ?? []);
}

const isFirst = ({ person }: Approval, index: number, all: readonly Approval[]): boolean =>
  all.findIndex((one) => one.person === person) === index;

const isExpired = ({ expires }: Approval, { time }: Pick<ApprovalContext, 'time'>): boolean =>
  time.getTime() >= Date.parse(expires);

/** The first reason not to count an approval. It may be dated up to `SKEW_MS` ahead, because clocks differ. */
function exclusionOf(
  approval: Approval,
  requirement: ApprovalRequirement,
  context: ExclusionContext,
): Exclusion | undefined {
  if (approval.digest !== context.setDigest) return 'set';
  const other = versionExclusion(approval, requirement, context);
  if (other !== undefined) return other;
  if (approval.isRevoked === true) return 'revoked';
  if (isExpired(approval, context)) return 'expired';
  if (Date.parse(approval.time) > context.time.getTime() + SKEW_MS) return 'not-yet';
  const { requester, authors, askedBefore = [] } = context.origin;
  if (requester !== undefined && isSameSigner(approval, signerOfRequester(requester))) return 'requester';
  if (authors.includes(approval.person) || askedBefore.some((one) => isSameSigner(approval, one)))
    return 'author';
  if (rulesFor(approval, requirement).length === 0) return 'role';
  // An imported approval does not cover the content of the objects, so it counts only if the rule accepts imports.
  const isBound = approval.how !== 'forge' && approval.imported === undefined;
  return isBound || approval.imported?.isAccepted === true ? undefined : 'imported';
}

/** Whether an approval was given under other settings or policies. One without a `binding` requires the very same Project. */
function versionExclusion(
  { binding, projectDigest }: Approval,
  requirement: ApprovalRequirement,
  { policiesDigest }: Pick<ApprovalContext, 'policiesDigest'>,
): Exclusion | undefined {
  if (binding === undefined) return projectDigest === requirement.projectDigest ? undefined : 'project';
  if (binding.settingsDigest !== requirement.settingsDigest) return 'project';
  return binding.policiesDigest === policiesDigest ? undefined : 'policies';
}

/** Whether somebody approved this set under other settings or policies after the server had loaded its own. */
function isServerBehind(requirement: ApprovalRequirement, context: ApprovalContext): boolean {
  const { setDigest, loadedMs = Number.POSITIVE_INFINITY } = context;
  return requirement.given.some(
    (one) =>
      one.digest === setDigest &&
      Date.parse(one.time) > loadedMs &&
      versionExclusion(one, requirement, context) !== undefined,
  );
}

/** The rules that this approval can satisfy. */
const rulesFor = (approval: Approval, { rules, people }: ApprovalRequirement): readonly ApprovalRule[] =>
  rules.filter(({ role, from }) => role === approval.role && isSignerAmong(approval, people, from));

/** The name in the field `rule` of findings about missing approvals. Such names are unrelated to the environment's approval rules. */
export const APPROVAL_RULE = 'approval.missing';
/** The rule of findings about an unproved requester, who could be the same person as the approver. */
const REQUESTER_RULE = 'approval.requester';

const DEPLOY_REMEDY =
  'run countersign deploy in place of check: it proves who asks, waits for the approvals and applies the change';

/** Why an approval is not counted, as a phrase that follows the name of the person. */
export const EXCLUSION_PHRASES = {
  requester: 'requested the change',
  author: 'wrote the change',
  set: 'approved other objects',
  project: 'approved for another version of the Project',
  policies: 'approved for another version of the policies',
  revoked: 'revoked the approval',
  expired: 'gave an approval that has expired',
  'not-yet': 'gave an approval that is dated in the future',
  role: 'does not have the role',
  imported: 'approved in a forge, which this rule does not accept',
  'before-freeze': 'approved before a freeze without an end began',
  counted: 'is counted only once',
} as const satisfies Record<Exclusion, string>;

/** The findings about rejections, missing approvals and an unproved requester. They deny; they are never errors. */
export function approvalFindings(
  count: ApprovalCount,
  requirement: ApprovalRequirement,
  context: ApprovalContext,
): readonly Finding[] {
  const { setDigest, origin } = context;
  const { requester } = origin;
  const finding = (rule: string, message: string, remedy: string): Finding => ({
    rule,
    result: 'fail',
    message,
    severity: 'high',
    controls: [],
    remedy,
    object: { apiVersion: '', kind: '', name: 'set.txt' },
  });
  const near = nearMisses(count, requirement, context);
  const phrases = count.excluded.map(
    ({ person, why }) => `${person} ${(why === 'set' && near.get(person)) || EXCLUSION_PHRASES[why]}`,
  );
  const why = [...new Set(phrases)];
  const isBeforeDeploy = requirement.hasDeployers === true && requester === undefined;
  const missing = count.required.flatMap(({ role, count: wanted }) => {
    const got = count.got.filter((one) => one.role === role).length;
    if (got >= wanted) return [];
    const message = `role ${JSON.stringify(role)} has ${got} of ${wanted} approvals of sha256:${setDigest}`;
    const usual = {
      message: why.length === 0 ? message : `${message} (${why.join(', ')})`,
      remedy: isBeforeDeploy
        ? DEPLOY_REMEDY
        : near.size > 0
          ? 'give approve and check the same --application, --revision and --delete, or approve the set of this check: countersign approve PATH --listing RECORD.set.txt'
          : 'ask a person who neither requested nor wrote the change to run countersign approve',
    };
    const advice = isServerBehind(requirement, context) ? outOfDate(usual) : usual;
    return [finding(APPROVAL_RULE, advice.message, advice.remedy)];
  });
  // Nobody has to approve if the only roles are those with `lifts`, and none of them lifts anything.
  const isKnown =
    (count.required.length === 0 && requirement.rules.length > 0) ||
    (requester !== undefined && (requester.trust === 'verified' || requirement.requester === 'asserted'));
  const listed = requirement.rejections && context.set && readListing(context.set.listing);
  const rejected = rejectionsOfSet(requirement, setDigest, listed).map((one) =>
    finding(REJECTED_RULE, rejectedText(one, `sha256:${setDigest}`), rejectionRemedy(one)),
  );
  // The missing approvals already deny, and `deploy` will prove the requester.
  if (isKnown || (isBeforeDeploy && missing.length > 0)) return [...rejected, ...missing];
  return [
    ...rejected,
    ...missing,
    finding(
      REQUESTER_RULE,
      requester === undefined
        ? 'the requester is not known, so requester and approver could be the same person'
        : `requester ${JSON.stringify(requester.id)} is only claimed, not proved`,
      requester?.how === 'oidc'
        ? unknownAccountRemedy(requester.starter ?? requester.id, requirement)
        : isBeforeDeploy
          ? DEPLOY_REMEDY
          : 'sign the record with the key of a person in the Project (--record, --key), or set requester: asserted for the environment',
    ),
  ];
}

/** The token is valid, but its holder could be one of the approvers. `id` is a listed name, an address, or an issuer and a subject. */
function unknownAccountRemedy(id: string, { people }: ApprovalRequirement): string {
  if (people.some(({ name }) => name === id))
    return `an address can change, so list this person's account at the provider: add ${id}=login:SUBJECT to countersign protect --deployers, and run countersign install`;
  const [issuer, subject] = id.split(/ (.*)/s);
  const entry =
    subject === undefined
      ? `email: ${JSON.stringify(id)}`
      : `identities: [{issuer: ${JSON.stringify(issuer)}, subject: ${JSON.stringify(subject)}}]`;
  return `list this account under people with ${entry}; a person's email must be the address of their login, so list the account as an identity if the job has another one; jobs of unlisted people count only if each approver has an identity at the job's issuer`;
}

/** For each person who does not count but has approved the same objects in another set: how the latest such set differs. */
function nearMisses(
  { got, excluded }: ApprovalCount,
  { given }: ApprovalRequirement,
  context: ApprovalContext,
): ReadonlyMap<string, string> {
  if (context.set === undefined || !excluded.some(({ why }) => why === 'set')) return new Map();
  const differenceOf = differenceFrom(context.set);
  const others = given
    .filter((one) => one.environment === context.environment && !isExpired(one, context) && !one.isRevoked)
    .filter((one) => !got.some(({ person }) => person === one.person))
    .sort((a, b) => Date.parse(a.time) - Date.parse(b.time) || bytewise(a.id, b.id));
  return new Map(
    others.flatMap((one) => {
      const difference = differenceOf(one);
      return difference === undefined ? [] : [[one.person, difference] as const];
    }),
  );
}

/** Whether a finding's `rule` is about approvals. Such findings concern the signatures, not the objects. */
export const isApprovalRule = (rule: string): boolean =>
  rule === APPROVAL_RULE || rule === REQUESTER_RULE || rule === REJECTED_RULE;
