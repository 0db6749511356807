// SPDX-License-Identifier: Apache-2.0
import type { Project } from '../context/project.ts';
import { strictestLimit } from '../decide/fail_on.ts';
import type { Finding, Severity } from '../decide/finding.ts';
import type { Enforcement } from '../decide/findings.ts';
import { type Standing, strictestOf } from '../people/standing.ts';
import type { Policy } from '../policy/policy.ts';
import type { ObjectSchema } from '../schema/index.ts';

/** The environment whose rules are applied. */
export interface JudgedEnvironment {
  readonly name: string;
  readonly tier: string;
  /** The version of Kubernetes that the environment states, such as `1.34`. */
  readonly kubernetes?: string;
  /** The cluster that an allow of a check is limited to. `namespaces` limits the allow further. */
  readonly cluster?: string;
  readonly namespaces?: readonly string[];
  /** How many seconds after an allow its set may be applied for the first time. */
  readonly startWithin?: number;
}

/** The rules, people and settings of one environment. `environment` is absent if there is no Project. */
export interface EnvironmentRules {
  readonly policies: readonly Policy[];
  readonly enforcement: Readonly<Record<string, Enforcement>>;
  /** The severity from which denials of rules block. Absent: all of them block. */
  readonly failOn?: Severity;
  readonly environment?: JudgedEnvironment;
  readonly projectDigest?: string;
  /** SHA-256 (hex) of the trust settings that people's signatures were verified against. Absent if the Project has no signed statements. */
  readonly trustDigest?: string;
  /** The schema of Kubernetes. Absent if it is switched off, and at admission, where the API server has already checked the object. */
  readonly schema?: ObjectSchema;
  /** Set if a failing builtin is an error in Conftest rules too. In native rules it always is. */
  readonly strictErrors?: true;
  /** Set if the inputs of each evaluation are stored beside the records. */
  readonly keepsInputs?: true;
  /** Set if the objects come from stored inputs, which contain no secret values. Findings then need no redaction. */
  readonly isMasked?: true;
  /** The signed statements that are in force in this environment. */
  readonly standing?: Standing;
}

const codes = new WeakMap<EnvironmentRules['policies'], readonly string[]>();

/** The sorted codes of all rules. The result is cached for each list of policies. */
export function codesOf({ policies }: Pick<EnvironmentRules, 'policies'>): readonly string[] {
  const known = codes.get(policies);
  if (known !== undefined) return known;
  const found = policies.flatMap(({ rules }) => rules.map(({ code }) => code)).sort();
  codes.set(policies, found);
  return found;
}

const STRICTNESS = { audit: 0, warn: 1, deny: 2 } as const satisfies Record<Enforcement, number>;

/** Combines the rules of several environments. Each policy occurs once, and each rule is enforced as in its strictest environment. */
export function unionOf(environments: readonly EnvironmentRules[], projectDigest: string): EnvironmentRules {
  const policies = new Map(
    environments
      .flatMap((rules) => rules.policies)
      .map((policy) => [policy.reference.digest, policy] as const),
  );
  const enforcement: Record<string, Enforcement> = {};
  for (const code of new Set(environments.flatMap((rules) => Object.keys(rules.enforcement)))) {
    // An environment that has a rule without its own setting enforces the rule fully.
    const said = environments
      .filter((rules) => hasRule(rules, code))
      .map((rules) => rules.enforcement[code] ?? 'deny');
    enforcement[code] = said.reduce((a, b) => (STRICTNESS[a] < STRICTNESS[b] ? b : a), 'audit');
  }
  const {
    environment: _none,
    standing: _own,
    trustDigest: _whom,
    failOn: _limit,
    ...common
  }: EnvironmentRules = environments[0] ?? { policies: [], enforcement };
  const standing = strictestOf(environments.map((rules) => rules.standing));
  const failOn = strictestLimit(environments.map((rules) => rules.failOn));
  return {
    ...{ ...common, policies: [...policies.values()], enforcement, projectDigest, standing },
    ...(failOn === undefined ? {} : { failOn }),
  };
}

const hasRule = (rules: EnvironmentRules, code: string): boolean =>
  rules.policies.some((policy) => policy.rules.some((rule) => rule.code === code));

const UNMAPPED_RESULTS = { deny: 'fail', warn: 'warn', allow: 'skip' } as const;

/** The finding for a namespace without an environment. It puts the reason into the record. */
export function unmappedFinding(
  namespace: string | undefined,
  unmapped: Project['unmapped'],
): Omit<Finding, 'object'> {
  const isNamespaced = namespace !== undefined;
  return {
    rule: 'environment.unmapped',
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
