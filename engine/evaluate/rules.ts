// SPDX-License-Identifier: Apache-2.0
// Everything that the evaluator needs to know about one environment: its policies, their enforcement, exemptions and signed statements. The
// rules of several environments can be combined for objects that affect all of them.

import { restrictionsOfAll, type StatementsInForce } from '../approvals/apply.ts';
import { type Exemption, exemptionsIn } from '../config/exemptions.ts';
import type { Project } from '../config/project.ts';
import type { InventorySettings } from '../config/sections.ts';
import { type DeclaredActors, declaredActorsOf } from '../delivery/actor/index.ts';
import type { Inventory } from '../inventory/inventory.ts';
import type { Policy } from '../policy/policy.ts';
import type { ProcessRules } from '../process/state.ts';
import type { ObjectSchema } from '../schema/index.ts';
import type { EnvironmentBinding } from './binding.ts';
import type { Phase } from './decide/decision.ts';
import {
  ALL_RULES,
  type Enforce,
  type Enforcement,
  type Enforcements,
  enforcementAt,
  enforceOf,
  strictestEnforce,
} from './decide/enforcement.ts';
import { strictestLimit } from './decide/fail_on.ts';
import type { Finding, Severity } from './decide/finding.ts';
import type { ProtectedObjects } from './decide/notices.ts';

/** The environment whose rules are applied. */
export interface EvaluatedEnvironment {
  readonly name: string;
  readonly tier: string;
  /** The version of Kubernetes that the environment states, such as `1.34`. */
  readonly kubernetes?: string;
  /** The cluster that an allow of a check is limited to. `namespaces` limits the allow further. */
  readonly cluster?: string;
  /** Names and patterns. Absent if the environment has none, or if the cluster can add namespaces to it. */
  readonly namespaces?: readonly string[];
  /** Replaces `namespaces` if labels or a ConfigMap can add namespaces: the names and patterns that the Project itself lists. */
  readonly named?: readonly string[];
  /** The names and patterns of other environments that take namespaces away from this one. */
  readonly elsewhere?: readonly string[];
  /** How many seconds after an allow its set may be applied for the first time. */
  readonly startWithin?: number;
  /** Set if the environment requires a record. Absent in stored inputs of earlier versions, whose checks named no unprotected objects. */
  readonly protects?: ProtectedObjects;
}

/** The rules, people and settings of one environment. `environment` is absent if there is no Project. */
export interface EnvironmentRules {
  readonly policies: readonly Policy[];
  /** Whether each rule denies, only warns or is only recorded (`audit`), by rule code. */
  readonly enforcement: Enforcements;
  /** Set if an update is denied only for the findings that it adds. */
  readonly existing?: 'warn';
  /** The Project's temporary exceptions for users, kinds, names or namespaces. */
  readonly exemptions?: readonly Exemption[];
  /** Set in a replay of a record from a version of Countersign that had no exceptions for Kubernetes' controllers and no `wouldDeny`. */
  readonly isEvaluatedAsBefore?: true;
  /** The severity from which denials of rules block. Absent: all of them block. */
  readonly failOn?: Severity;
  readonly environment?: EvaluatedEnvironment;
  /** Absent if the environment has neither `promotion` nor `freezes`. */
  readonly process?: ProcessRules;
  readonly projectDigest?: string;
  /** What checks and approvals are bound to. Absent: the whole Project. */
  readonly binding?: EnvironmentBinding;
  /** On a server: when it loaded this version of the Project and policies, as Unix time in milliseconds. */
  readonly loadedMs?: number;
  /** SHA-256 (hex) of the trust settings that people's signatures were verified against. Absent if the Project has no signed statements. */
  readonly trustDigest?: string;
  /** The schema of Kubernetes. Absent if it is switched off, and at admission, where the API server has already checked the object. */
  readonly schema?: ObjectSchema;
  /** Set if a failing builtin is an error in Conftest rules too. In native rules it always is. */
  readonly strictErrors?: true;
  /** Set if the inputs of each evaluation are stored beside the records. */
  readonly storesInputs?: true;
  /** Set if the objects come from stored inputs, which contain no secret values. Findings then need no redaction. */
  readonly isMasked?: true;
  /** The signed statements that are in force in this environment: waivers, release locks, approvals and break-glass. */
  readonly standing?: StatementsInForce;
  /** The deliverers and operators of the Project. Set only if it uses deliveries, and records then have an actor. */
  readonly actors?: DeclaredActors;
  /** The inventory that the Project asks for, and the inventory itself if a cluster supplies it. */
  readonly inventorySettings?: InventorySettings;
  readonly inventory?: Inventory;
}

/**
 * Whether a denial that `warn` or `audit` enforcement lets pass is marked with `wouldDeny`. A check needs no mark: it prints the warning.
 */
export const marksMilder = ({ isEvaluatedAsBefore }: EnvironmentRules, phase: Phase): boolean =>
  phase !== 'check' && isEvaluatedAsBefore !== true;

/** How strictly an environment enforces the rules that have no setting of their own. */
export const generalEnforcement = ({ enforcement }: EnvironmentRules, time: Date): Enforcement =>
  enforcementAt(enforceOf(enforcement, ALL_RULES), time);

const codes = new WeakMap<EnvironmentRules['policies'], readonly string[]>();

/** The sorted codes of all rules. The result is cached for each list of policies. */
export function codesOf({ policies }: Pick<EnvironmentRules, 'policies'>): readonly string[] {
  const known = codes.get(policies);
  if (known !== undefined) return known;
  const found = policies.flatMap(({ rules }) => rules.map(({ code }) => code)).sort();
  codes.set(policies, found);
  return found;
}

/**
 * Combines the rules of several environments. Each policy occurs once, and each rule is enforced as in its strictest environment. Only
 * exemptions that name no environment hold, and no waivers, break-glass or approvals (`restrictionsOfAll`). Settings that are not combined
 * here are taken from the first environment. An empty list gives rules without policies.
 */
export function unionOf(
  environments: readonly EnvironmentRules[],
  project: Pick<Project, 'digest' | 'exemptions' | 'deliverers' | 'derived'> &
    Partial<Pick<Project, 'environments'>>,
): EnvironmentRules {
  const policies = new Map(
    environments
      .flatMap((rules) => rules.policies)
      .map((policy) => [policy.reference.digest, policy] as const),
  );
  const {
    environment: _none,
    standing: _own,
    process: _process,
    binding: _binding,
    trustDigest: _trustDigest,
    failOn: _limit,
    existing: _existing,
    exemptions: _exemptions,
    ...common
  }: EnvironmentRules = environments[0] ?? { policies: [], enforcement: {} };
  const failOn = strictestLimit(environments.map((rules) => rules.failOn));
  const isLenient = environments.length > 0 && environments.every(({ existing }) => existing === 'warn');
  const exemptions = exemptionsIn(project, undefined);
  const actors = declaredActorsOf(project);
  return {
    ...common,
    ...(actors && { actors }),
    policies: [...policies.values()],
    enforcement: strictestOfAll(environments),
    projectDigest: project.digest,
    standing: restrictionsOfAll(environments.map((rules) => rules.standing)),
    ...(failOn === undefined ? {} : { failOn }),
    ...(isLenient ? { existing: 'warn' } : {}),
    ...(exemptions.length === 0 ? {} : { exemptions }),
  };
}

/** For each rule, the strictest enforcement among the environments that have the rule. */
function strictestOfAll(environments: readonly EnvironmentRules[]): Enforcements {
  const codes = environments.flatMap((rules) =>
    Object.hasOwn(rules.enforcement, ALL_RULES) ? codesOf(rules) : Object.keys(rules.enforcement),
  );
  const strictest = (code: string): Enforce =>
    strictestEnforce(
      environments.filter((rules) => hasRule(rules, code)).map((rules) => enforceOf(rules.enforcement, code)),
    );
  return Object.fromEntries([...new Set(codes)].map((code) => [code, strictest(code)]));
}

const hasRule = (rules: EnvironmentRules, code: string): boolean =>
  rules.policies.some((policy) => policy.rules.some((rule) => rule.code === code));

export const UNMAPPED_RULE = 'environment.unmapped';
const UNMAPPED_RESULTS = { deny: 'fail', warn: 'warn', allow: 'skip' } as const;

/** The finding for a namespace without an environment. It puts the reason into the record. */
export function unmappedFinding(
  namespace: string | undefined,
  unmapped: Project['unmapped'],
): Omit<Finding, 'object'> {
  const isNamespaced = namespace !== undefined;
  return {
    rule: UNMAPPED_RULE,
    result: UNMAPPED_RESULTS[unmapped],
    message: isNamespaced
      ? `namespace ${JSON.stringify(namespace)} belongs to no environment`
      : 'cluster-scoped objects belong to no environment',
    severity: 'high',
    controls: [],
    remedy: isNamespaced
      ? 'add the namespace to an environment of the Project'
      : 'set clusterScoped: true in one environment of the Project',
  };
}
