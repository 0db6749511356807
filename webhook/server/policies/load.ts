// SPDX-License-Identifier: Apache-2.0
// Loads and compiles the policies of a server, at the start and at each refresh. With `--env` or without a Project, one set of rules
// evaluates every request. Otherwise each environment has its own rules, and the namespace of a request selects the environment. A load
// also gathers each environment's signed statements and required attestations.

import { statSync } from 'node:fs';
import { firstFew } from '../../../base/text.ts';
import type { StatementFile } from '../../../engine/approvals/index.ts';
import { settingsDigestOf } from '../../../engine/config/binding.ts';
import { environmentOfNamespace } from '../../../engine/config/namespaces.ts';
import { environmentNamed, type Project } from '../../../engine/config/project.ts';
import { trustDigest } from '../../../engine/config/trust.ts';
import { type Load, withLoad } from '../../../engine/delivery/bundle/stale.ts';
import { policiesInForce } from '../../../engine/evaluate/binding.ts';
import { packEnvironmentRules } from '../../../engine/evaluate/packed.ts';
import type { LockFile } from '../../../engine/policy/release/index.ts';
import type { BuiltinServer } from '../../../engine/rego/index.ts';
import { openYamlReader, type YamlReader } from '../../../engine/toolchain/yaml.ts';
import type { BundleSettings } from '../../../project/bundles/settings.ts';
import type { Host, Notifier } from '../../../project/host.ts';
import type { Installation } from '../../../project/installation.ts';
import { gatherFor } from '../../../project/people/standing.ts';
import { Compilations } from '../../../project/policies/compilations.ts';
import { type PreparedRules, prepare } from '../../../project/policies/prepare.ts';
import type { StatedPolicies } from '../../../project/policies/request.ts';
import { findProject, type LoadedProject, PROJECT_FILE } from '../../../project/project.ts';
import { UsageError } from '../../../project/usage.ts';
import type { AttestationRequirements } from '../../admission/attestations/scope.ts';
import { type CheckServerSettings, checkSettingsOf } from '../../api/check/settings.ts';
import type { LoadedEvaluator } from './loaded.ts';
import type { StatementCache } from './statement_cache.ts';
import { rereadStatements } from './statements.ts';

/** The settings for policies from the server's command line. Each load calls the functions again, because files may have changed. */
export interface PolicySettings {
  readonly installation: Installation;
  /** Runs the Rego built-in functions that only OPA implements. All loads share it, because each instance is a thread. */
  readonly builtins: BuiltinServer;
  /** The Project that was named. Without it, `countersign.yaml` of the working folder counts. */
  readonly projectFile: string | undefined;
  /** Whether there was a Project when the server started. */
  readonly hasProject: boolean;
  /** The environment that evaluates every request. Undefined: the namespace of a request decides. */
  readonly environment: string | undefined;
  /** Whether every rule only warns. Only a server without a Project can have this. */
  readonly onlyWarns?: boolean;
  /** The Project without the environments of other clusters. */
  readonly inCluster: (found: LoadedProject | undefined) => LoadedProject | undefined;
  readonly policies: (reader: YamlReader) => StatedPolicies;
  readonly bundles: (found: LoadedProject | undefined) => BundleSettings;
}

/**
 * Returns the function that loads the policies at the start and at each refresh, and prints notes and warnings. If a Project existed once,
 * it must exist at every refresh. Otherwise the default policies would silently replace it. The argument `memory` has the versions of the
 * signed policy bundles (releases) that were loaded before, so that older ones are refused.
 */
export function policyLoader(
  settings: PolicySettings,
  { now, note, warn }: Pick<Host, 'now'> & Notifier,
  published: LoadContext['published'] = () => [],
): (memory: LockFile) => Promise<LoadedEvaluator> {
  const reader = openYamlReader(settings.installation.toolchain);
  let isKnown = settings.hasProject;
  let compilations: Compilations | undefined;
  let lastLoads: ReadonlyMap<string, readonly Load[]> = new Map();
  return async (memory) => {
    const file = settings.projectFile ?? (isKnown ? PROJECT_FILE : undefined);
    const found = settings.inCluster(findProject(file, reader));
    isKnown = found !== undefined;
    const notes: string[] = [];
    const warnings = new Set<string>();
    const bundles = { ...settings.bundles(found), memory };
    compilations = new Compilations(compilations);
    const loads = new Map(lastLoads);
    const loaded = await loadEvaluator({
      settings,
      notes,
      warnings,
      reader,
      found,
      bundles,
      now,
      published,
      compilations,
      loads,
      writtenMs: lastWritten([file ?? PROJECT_FILE, ...(found?.project.teamFiles ?? [])]),
    });
    lastLoads = loads;
    for (const warning of warnings) warn(warning);
    for (const text of notes) note(text);
    return loaded;
  };
}

function lastWritten(files: readonly string[]): number | undefined {
  const times = files.flatMap((file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? []);
  return times.length === 0 ? undefined : Math.max(...times);
}

/** The inputs of one load, and the messages that it collects. */
interface LoadContext {
  readonly settings: PolicySettings;
  readonly reader: YamlReader;
  /** Assumptions that were made. */
  readonly notes: string[];
  /** Likely mistakes, each once for all environments. */
  readonly warnings: Set<string>;
  readonly bundles: BundleSettings;
  /** Reuses what the previous load compiled, if the sources are unchanged. */
  readonly compilations: Compilations;
  /** The versions that the server has had, by environment. This load adds its own. */
  readonly loads: Map<string, readonly Load[]>;
  /** When a file of the Project was last written. */
  readonly writtenMs: number | undefined;
  readonly found: LoadedProject | undefined;
  readonly now: () => Date;
  /** Gives the signed statements of the record sources. */
  readonly published: () => readonly StatementFile[];
}

/**
 * Performs one load: compiles the rules, and prepares the attestations that images require. The first `return` is for one set of rules, and
 * the second for one per environment. In the result, `parts` are the compiled rules as plain values for threads, `attestations` gives the
 * requirements of a namespace, and `reread` refreshes only the signed statements.
 */
async function loadEvaluator(load: LoadContext): Promise<LoadedEvaluator> {
  const { found, now, settings, published } = load;
  const { environment: name } = settings;
  const project = found?.project;
  const cache: StatementCache = new Map();
  const signed: Pick<LoadedEvaluator, 'reread'> =
    found === undefined || !hasStatements(found.project)
      ? {}
      : { reread: (before) => rereadStatements(before, { found, now, cache, published }) };
  if (project === undefined && name !== undefined)
    throw new UsageError('--env requires a Project, but there is none', 'name one with --project FILE');
  if (project !== undefined && settings.onlyWarns === true)
    throw new UsageError(
      '--warn is for a server without a Project, and a flag must not weaken a Project',
      'set "enforce: warn" in the environments of the Project instead',
    );
  if (settings.onlyWarns === true) load.notes.push('--warn: rules only warn, and deny nothing');
  if (project !== undefined) load.notes.push(describeProject(project, settings));
  if (project === undefined || name !== undefined) {
    const of = project === undefined || name === undefined ? {} : { project, environment: name };
    const { rules, releases } = await rulesFor(load, of);
    const environments = (project?.environments ?? []).filter((environment) => environment.name === name);
    const { requirements, ...roots } = await prepareAttestations(environments, load);
    const only = environments.find((environment) => requirements.has(environment.name))?.name;
    const parts = packEnvironmentRules(rules);
    const ruleSets = new Map(name === undefined ? [] : [[name, parts]]);
    return {
      parts: { rules: parts },
      releases,
      attestations: only === undefined ? undefined : () => requirements.get(only),
      ...signed,
      ...protectionOf(load, new Map(name === undefined ? [] : [[name, rules]])),
      ...(found === undefined
        ? {}
        : checkSettings(() => checkSettingsOf(found, ruleSets, requirements), roots)),
    };
  }
  const loaded = await Promise.all(
    project.environments.map(async ({ name: environment }) => ({
      environment,
      ...(await rulesFor(load, { project, environment })),
    })),
  );
  const ruleSets = new Map(
    loaded.map(({ environment, rules }) => [environment, packEnvironmentRules(rules)] as const),
  );
  const { requirements, ...roots } = await prepareAttestations(project.environments, load);
  return {
    parts: { project, environments: ruleSets },
    releases: loaded.flatMap(({ releases }) => releases),
    // This must choose the same environment as the evaluator. A `placement` is one that labels or a list in the cluster assign.
    attestations:
      requirements.size === 0
        ? undefined
        : (namespace, placement) =>
            requirements.get(
              (placement ? placement.environment : environmentOfNamespace(project, namespace)?.name) ?? '',
            ),
    ...signed,
    ...protectionOf(load, new Map(loaded.map(({ environment, rules }) => [environment, rules]))),
    ...(found === undefined
      ? {}
      : checkSettings(() => checkSettingsOf(found, ruleSets, requirements), roots)),
  };
}

/** Whether signed statements can reach the server, in a folder or through a record source. */
const hasStatements = ({ statements, recordSources }: Project): boolean =>
  statements !== undefined || recordSources !== undefined;

/** The settings for comparing writes with approved sets. They name the policies in force, under which a new record must have been made. */
function protectionOf(
  { found, settings, loads }: LoadContext,
  rules: ReadonlyMap<string, PreparedRules['rules']>,
): Pick<LoadedEvaluator, 'protection'> {
  if (found === undefined) return {};
  const policies = new Map([...rules].map(([name, one]) => [name, policiesInForce(one)]));
  return { protection: { found, only: settings.environment, policies, loads } };
}

/**
 * The settings for `/v1/check`. They contain copies of Sigstore's trusted roots, so they are rebuilt after each fetch of the roots, even if
 * the fetch failed for some environments.
 */
function checkSettings(
  checksOfNow: () => CheckServerSettings,
  { refreshRoots }: Pick<RequiredAttestations, 'refreshRoots'>,
): Pick<LoadedEvaluator, 'checks' | 'refreshRoots'> {
  const checks = checksOfNow();
  if (refreshRoots === undefined) return { checks };
  return {
    checks,
    refreshRoots: (useChecks) => refreshRoots().finally(() => useChecks(checksOfNow())),
  };
}

/** The attestations that environments require, by environment name. Environments without requirements are left out. */
interface RequiredAttestations {
  readonly requirements: ReadonlyMap<string, AttestationRequirements>;
  /** Fetches the trusted roots again. Absent if none are fetched. */
  readonly refreshRoots?: () => Promise<void>;
}

/** Loads each environment's trusted signers, roots and registry access (`proverParts`). Only roots from TUF can be refreshed. */
async function prepareAttestations(
  environments: Project['environments'],
  { found, bundles }: Pick<LoadContext, 'found' | 'bundles'>,
): Promise<RequiredAttestations> {
  const requiring = environments.flatMap(({ name, attestations }) =>
    attestations === undefined ? [] : [{ name, attestations }],
  );
  if (found === undefined || requiring.length === 0) return { requirements: new Map() };
  const { proverParts, rootDigest } = await import('../../../project/attestations/claims.ts');
  const requirements = new Map<string, AttestationRequirements>();
  const prepareOne = async (environment: (typeof requiring)[number]): Promise<void> => {
    const { registries, fetch } = environment.attestations;
    const parts = await proverParts(environment, bundles);
    const digest = trustDigest(found.project, rootDigest(parts));
    requirements.set(environment.name, { parts, registries, isLive: fetch === 'live', trustDigest: digest });
  };
  await Promise.all(requiring.map(prepareOne));
  const fetched = requiring.filter(({ attestations: { tuf } }) => tuf !== undefined && tuf.offline !== true);
  return {
    requirements,
    ...(fetched.length === 0 ? {} : { refreshRoots: () => runAll(fetched, prepareOne) }),
  };
}

/** Runs a function for all items, even if one fails. Rejects with the first error. */
async function runAll<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  const settled = await Promise.allSettled(items.map(work));
  const failed = settled.find((one) => one.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
}

/** Describes the Project and its environments. The user may not know that the working folder contains a Project. */
function describeProject(project: Project, { projectFile, environment: name }: PolicySettings): string {
  const file = projectFile ?? PROJECT_FILE;
  if (name !== undefined)
    return `Project ${JSON.stringify(file)}: environment ${JSON.stringify(name)} evaluates every request`;
  const environments = project.environments.map(({ name: environment, namespaces = [], ...more }) => {
    const objects = [
      ...namespaces,
      ...(more.namespaceSelector ? ['namespaces by label'] : []),
      ...(more.namespacesFrom ? ['namespaces from a list'] : []),
      ...(more.clusterScoped ? ['cluster-scoped objects'] : []),
    ];
    return `${JSON.stringify(environment)} (${objects.length === 0 ? 'nothing' : objects.join(', ')})`;
  });
  return `Project ${JSON.stringify(file)}: environments ${firstFew(environments, 30) || 'none'}; unmapped: ${project.unmapped}`;
}

/** Compiles the rules of one environment, and adds its valid signed statements, such as waivers and approvals (`standing`). */
async function rulesFor(
  load: LoadContext,
  of: { project?: Project; environment?: string },
): Promise<PreparedRules> {
  const environment =
    of.project === undefined || of.environment === undefined
      ? undefined
      : environmentNamed(of.project, of.environment);
  const prepared = await prepare(
    {
      ...(of.project === undefined ? {} : { project: of.project }),
      ...(environment === undefined ? {} : { environment }),
      ...load.settings.policies(load.reader),
      onlyWarns: load.settings.onlyWarns === true,
      bundles: load.bundles,
      compilations: load.compilations,
      builtins: load.settings.builtins,
    },
    load.settings.installation,
    load.reader,
  );
  load.notes.push(...prepared.notes);
  for (const warning of prepared.warnings) load.warnings.add(warning);
  if (load.found === undefined || environment === undefined) return prepared;
  const loadedMs = noteLoad(load, load.found.project, environment.name, prepared.rules);
  // An environment that requires approvals needs a `standing` even without statements, because only then are the approvals found missing.
  if (!hasStatements(load.found.project) && environment.approvals === undefined) return prepared;
  const { standing, notes } = await gatherFor({
    found: load.found,
    environment,
    folders: [],
    now: load.now(),
  });
  load.notes.push(...notes);
  const digest = trustDigest(load.found.project);
  return { ...prepared, rules: { ...prepared.rules, standing, trustDigest: digest, loadedMs } };
}

/** Remembers this version of an environment, and returns when the server first loaded it. */
function noteLoad(
  { loads, writtenMs, now }: LoadContext,
  project: Project,
  name: string,
  rules: PreparedRules['rules'],
): number {
  const timeMs = now().getTime();
  const digests = [project.digest, settingsDigestOf(project, name) ?? project.digest];
  const all = withLoad(loads.get(name) ?? [], {
    timeMs,
    writtenMs,
    digests,
    policies: policiesInForce(rules),
  });
  loads.set(name, all);
  return all.at(-1)?.timeMs ?? timeMs;
}
