// SPDX-License-Identifier: Apache-2.0
// Collects every rule that a compliance report may mention, with its metadata. Rules come from today's policies, from the stored policies
// of past decisions, and from the engine itself.

import { AttestError } from '../../attest/error.ts';
import { type InputStore, openInputs } from '../../attest/index.ts';
import type { FindingCode } from '../../engine/error_help.ts';
import { EngineError } from '../../engine/index.ts';
import {
  hasSources,
  inVersion,
  type Namespaces,
  NO_NAMESPACES,
  type Rule,
  readLibraries,
  readShipped,
  readShippedSources,
  rulesOf,
  withoutTests,
} from '../../engine/policy/index.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { storedRulesOf } from '../../engine/replay/policy.ts';
import { SCHEMA_RULES } from '../../engine/schema/index.ts';
import { openRegoToolchain, type RegoSource, type RegoToolchain } from '../../engine/toolchain/rego.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import type { BundleSettings } from '../../project/bundles/settings.ts';
import type { Installation } from '../../project/installation.ts';
import { readPolicies } from '../../project/policies/sources.ts';
import type { LoadedProject } from '../../project/project.ts';
import { ownPolicies } from './own.ts';
import type { RecordedRules } from './recorded.ts';

/** Reads Conftest rules from every Rego package, which Conftest calls a namespace. With `all`, no names are needed. */
const ALL_NAMESPACES: Namespaces = { names: [], all: true };

/** Rules of the engine itself, which are in no policy. */
export const OWN_RULES: readonly string[] = [
  ...SCHEMA_RULES,
  'approval.missing',
  'approval.rejected',
  'approval.requester',
  'lock.changed',
  'lock.role',
  'statement.unverified',
  'environment.namespace',
  'environment.unmapped',
  'manifest.implied-type',
  'manifest.kind',
  'manifest.encrypted',
  'manifest.unchecked',
  'manifest.unread',
  'policy.inventory-missing',
  'process.freeze',
  'process.metric',
  'process.soak',
  'record.revoked',
  'set.test-hook',
  'set.unpinned',
  'set.unprotected',
] satisfies readonly FindingCode[];

/** The metadata of a rule that reports use. */
export type RuleMetadata = Pick<
  Rule,
  'title' | 'controls' | 'evidenceFrom' | 'actsAt' | 'fileTypes' | 'effectiveOn' | 'isSeverityAssumed'
> &
  Partial<Pick<Rule, 'severity'>>;

/** The rules of one policy, and the files that define them. */
export interface RulesWithSources {
  readonly rules: readonly Rule[];
  readonly sources: readonly RegoSource[];
}

export interface KnownRules {
  readonly codes: ReadonlySet<string>;
  /** By code. Today's metadata wins over that of stored policies, which wins over the controls that findings name. */
  readonly metadata: ReadonlyMap<string, RuleMetadata>;
  /** The codes of the shipped rules. */
  readonly shipped: ReadonlySet<string>;
  /** The policies of the Project and of `--policy`. */
  readonly own: readonly RulesWithSources[];
  /** Whether a rule acts only at admission, according to a decision's stored policies or to today's. */
  readonly actsAtAdmission: (decision: DecisionPredicate, rule: string) => boolean;
}

/** The places to look for rules. */
export interface FindRulesOptions {
  /** Policies besides those of the Project, as `--policy` names them. */
  readonly policies: readonly string[];
  /** The `--policy` of a server. As with the Project's policies, one that cannot be read only warns. */
  readonly served?: readonly string[];
  readonly bundles: BundleSettings;
  /** Receives a warning about a policy of the Project that cannot be read. */
  readonly warn: (text: string) => void;
  readonly installation: Installation;
  readonly reader: YamlReader;
  readonly found: LoadedProject | undefined;
  /** The state folder, which stores the policies of past decisions. */
  readonly state: string;
  readonly recorded: RecordedRules;
}

/**
 * Merges the rules from four origins: the engine's built-in checks, today's policies (shipped, and the user's `own`), the `stored` policies
 * of past decisions, and the codes that records name (`recorded`).
 * @throws {EngineError} if `--policy` cannot be read
 */
export async function findRules(options: FindRulesOptions): Promise<KnownRules> {
  const { state, recorded } = options;
  const { shipped, own } = await rulesOfToday(options);
  const today = new Map([...shipped, ...own.flatMap(({ rules }) => rules)].map((rule) => [rule.code, rule]));
  const stored = storedPolicyRules(state, recorded.policies);
  const isAtAdmission = (rule: Rule | undefined): boolean => rule?.actsAt === 'admission';
  return {
    codes: new Set([
      ...OWN_RULES,
      ...today.keys(),
      ...[...stored.values()].flatMap((rules) => [...rules.keys()]),
      ...recorded.codes,
    ]),
    metadata: new Map<string, RuleMetadata>([
      ...[...recorded.controls].map(([rule, controls]) => [rule, { title: rule, controls }] as const),
      ...[...stored.values()].flatMap((rules) => [...rules]),
      ...today,
    ]),
    shipped: new Set(shipped.map(({ code }) => code)),
    own,
    actsAtAdmission: ({ policies }, code) =>
      isAtAdmission(today.get(code)) ||
      policies.some(({ digest }) => isAtAdmission(stored.get(digest.sha256)?.get(code))),
  };
}

/** Reads the shipped rules and the user's `own`. An unreadable `--policy` throws; one of the server or the Project only warns. */
async function rulesOfToday(
  options: FindRulesOptions,
): Promise<{ readonly shipped: readonly Rule[]; readonly own: readonly RulesWithSources[] }> {
  const { policies, served = [], warn, installation, found } = options;
  const toolchain = openRegoToolchain({ directory: installation.toolchain });
  try {
    const shipped = await shippedRules({ toolchain, installation });
    const own: RulesWithSources[] = [];
    const read = async (path: string, namespaces: Namespaces, version?: 'v0' | 'v1'): Promise<void> => {
      const sources = inVersion(await sourcesAt(path, options), version);
      own.push({ sources, rules: await rulesFrom(sources, namespaces, { toolchain, installation }) });
    };
    for (const path of policies) await read(path, ALL_NAMESPACES);
    const optional = [
      ...served.map((path) => ({ path, namespaces: ALL_NAMESPACES, regoVersion: undefined })),
      ...ownPolicies(found?.project),
    ];
    for (const { path, namespaces, regoVersion } of optional)
      try {
        await read(path, namespaces, regoVersion);
      } catch (error) {
        // A report about the past must not need a registry, nor policies of today that compile.
        if (!(error instanceof EngineError || error instanceof AttestError)) throw error;
        warn(`cannot read the rules of ${JSON.stringify(path)}: ${error.message}`);
      }
    return { shipped, own };
  } finally {
    await toolchain.close();
  }
}

interface Tools {
  readonly toolchain: RegoToolchain;
  readonly installation: Installation;
}

/** The shipped rules, from the build. They are parsed from their Rego instead if there is no build, or if a source was edited since. */
async function shippedRules({ toolchain, installation }: Tools): Promise<readonly Rule[]> {
  const sources = readShippedSources(installation.policies);
  const built = readShipped(installation.built);
  if (built === undefined || !hasSources(built, sources)) return rulesOf(sources, NO_NAMESPACES, toolchain);
  return [...new Map(built.entries.map(({ rule }) => [rule.code, rule])).values()];
}

/** Parses the rules of one policy. The shipped libraries that it imports are added, unless it `brings` its own copies. */
async function rulesFrom(
  sources: readonly RegoSource[],
  namespaces: Namespaces,
  { toolchain, installation }: Tools,
): Promise<readonly Rule[]> {
  const own = withoutTests(sources);
  if (own.length === 0) return [];
  const brings = own.some(({ text }) => /^package countersign\.lib\./m.test(text));
  const libraries = brings ? [] : readLibraries(installation.policies, own);
  return rulesOf([...own, ...libraries], namespaces, toolchain);
}

async function sourcesAt(
  path: string,
  { bundles, reader }: FindRulesOptions,
): Promise<readonly RegoSource[]> {
  // In reports, `--trust` is about records and `--env` is a pattern, so neither applies to policy bundles. `isAnyAge` accepts superseded
  // and expired releases, because a report lets nothing be deployed.
  const { trustFile: _trust, environment: _environment, ...settings } = bundles;
  const ofAnyAge = { ...settings, isAnyAge: true as const };
  return (await readPolicies([path], () => ofAnyAge, { yaml: () => reader })).sources;
}

/** The rules of stored policies, by the digest of the policy and the code of the rule. */
function storedPolicyRules(
  state: string,
  digests: ReadonlySet<string>,
): ReadonlyMap<string, ReadonlyMap<string, Rule>> {
  const inputs = inputsOf(state);
  try {
    return new Map(
      [...digests].flatMap((digest) => {
        const bytes = inputs?.get('policy', digest);
        return bytes === undefined
          ? []
          : [[digest, new Map(storedRulesOf(bytes).map((rule) => [rule.code, rule]))] as const];
      }),
    );
  } finally {
    inputs?.close();
  }
}

/** Opens the stored inputs of a state folder. Undefined if it has none. */
export function inputsOf(state: string): InputStore | undefined {
  try {
    return openInputs(state, { create: false });
  } catch (error) {
    if (error instanceof AttestError && error.code === 'INPUTS_UNAVAILABLE') return undefined;
    throw error;
  }
}
