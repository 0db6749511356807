// SPDX-License-Identifier: Apache-2.0
// Turns policy bundles into loaded policies: joins them as OPA would, compiles their Rego, and loads their precompiled Wasm modules.

import { EngineError } from '../../engine/index.ts';
import { type JoinedBundles, joinBundles, loadWasmPolicy } from '../../engine/policy/bundle/index.ts';
import { rulesDigest } from '../../engine/policy/content.ts';
import {
  type CompiledPolicy,
  type CompileRequest,
  checkParameters,
  inVersion,
  loadPolicy,
  type Namespaces,
  type Policy,
  type RegoVersion,
  unreadPackages,
  withoutTests,
} from '../../engine/policy/index.ts';
import type { Release } from '../../engine/policy/release/index.ts';
import type { BuiltinServer, RegoLimits } from '../../engine/rego/index.ts';
import type { RegoSource } from '../../engine/toolchain/rego.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { openReferences } from './open.ts';
import type { BundleSettings } from './settings.ts';

/** The policy bundles of one run, with the settings for reading them. */
export interface BundleRequest {
  readonly references: readonly string[];
  /** The name of the joined bundles in reports and records. */
  readonly name: string;
  /** The Rego version for each reference, used if a bundle's manifest states none. */
  readonly versions?: ReadonlyMap<string, RegoVersion | undefined>;
  /** The Rego packages whose rules are evaluated, as in Conftest. These are not Kubernetes namespaces. */
  readonly namespaces: Namespaces;
  readonly parameters: Readonly<Record<string, unknown>>;
  /** Whether command-line flags may set the parameters. Here it only chooses the hint of an error. */
  readonly takesFlags: boolean;
  readonly data: Readonly<Record<string, unknown>>;
  readonly settings: BundleSettings;
  /** Whether the environment has approvals or is protected. The policies then get a digest that is the same on every machine. */
  readonly isBound?: boolean;
  readonly limits?: Partial<RegoLimits>;
  /** Runs the Rego built-in functions that a Wasm module does not contain. */
  readonly builtins: BuiltinServer;
}

export interface BundleTools {
  readonly yaml: () => YamlReader;
  /** Returns the shipped Rego libraries that these sources use. */
  readonly libraries: (sources: readonly RegoSource[]) => readonly RegoSource[];
  readonly compile: (wanted: CompileRequest) => Promise<CompiledPolicy>;
}

/** The policies of a run's bundles, with their releases. */
export interface LoadedBundles {
  readonly policies: readonly Policy[];
  readonly releases: readonly ReleasedBundle[];
  /** Rego packages whose rules are ignored, because no policy namespace (`--policy-namespace`, as in Conftest) selects them. */
  readonly unread: readonly string[];
}

/** A reference and the verified release that it stood for. */
export interface ReleasedBundle {
  readonly reference: string;
  readonly release: Release;
}

/**
 * Loads all bundles of a run. Their Rego becomes one policy. Each Wasm module with rules that the Rego lacks becomes a further policy.
 * @throws {EngineError} POLICY_EMPTY if the bundles have no rule
 */
export async function loadBundles(request: BundleRequest, tools: BundleTools): Promise<LoadedBundles> {
  const opened = await openReferences(request.references, request.settings, tools.yaml);
  const bundles = opened.map((bundle) => ({
    ...bundle,
    sources: inVersion(bundle.sources, request.versions?.get(bundle.name)),
  }));
  const joined = joinBundles(bundles, request.data);
  const compiled = await compiledOf(joined, request, tools);
  const policies: Policy[] = [];
  if (compiled !== undefined) policies.push(await load(compiled, joined, request));
  // The rules that the Rego already provides. A Wasm module that adds no others is skipped.
  const answered = new Set((compiled?.entries ?? []).map(({ path }) => path.join('/')));
  for (const file of joined.modules) {
    const policy = loadWasmPolicy(file, { ...joined, ...request, data: joined.data, answered });
    if (policy !== undefined) policies.push(policy);
  }
  const releases = bundles.flatMap(({ name, release }) =>
    release === undefined ? [] : [{ reference: name, release }],
  );
  const unread = compiled === undefined ? [] : unreadPackages(withoutTests(joined.sources), compiled.entries);
  if (policies.length > 0) return { policies, releases, unread };
  throw new EngineError('POLICY_EMPTY', `${JSON.stringify(joined.name)} has no rule`, {
    hint: 'name the package of its rules with --policy-namespace; a Wasm module requires entrypoints such as main/deny',
  });
}

/** Compiles the Rego of the bundles. Returns undefined if only the Wasm modules have rules, since `opa build -t wasm` moves them there. */
async function compiledOf(
  joined: JoinedBundles,
  request: BundleRequest,
  tools: BundleTools,
): Promise<CompiledPolicy | undefined> {
  const own = withoutTests(joined.sources);
  if (own.length === 0) return undefined;
  // Countersign's shipped Rego libraries are added if the rules use them, unless a bundle brings its own copy.
  const needs = own.some(({ text }) => text.includes('data.countersign.lib.'));
  const brings = own.some(({ text }) => /^package countersign\.lib\./m.test(text));
  const sources = needs && !brings ? [...own, ...tools.libraries(own)] : own;
  try {
    return await tools.compile({ name: joined.name, sources, namespaces: request.namespaces });
  } catch (error) {
    const isModule =
      joined.modules.length > 0 && error instanceof EngineError && error.code === 'POLICY_EMPTY';
    if (isModule) return undefined;
    throw error;
  }
}

/** Loads the compiled Rego with its data, and with only those parameters that belong to its rules. Parameters are keyed by rule code. */
async function load(
  compiled: CompiledPolicy,
  joined: JoinedBundles,
  request: BundleRequest,
): Promise<Policy> {
  const own = new Set(compiled.entries.map(({ rule }) => rule.code));
  const parameters = Object.fromEntries(Object.entries(request.parameters).filter(([code]) => own.has(code)));
  const { revision, data } = joined;
  const policy = loadPolicy(compiled, {
    name: request.name,
    revision,
    parameters,
    data,
    builtins: request.builtins,
    ...(request.isBound === true && {
      rulesDigest: rulesDigest(withoutTests(joined.sources).map(({ text }) => text)),
    }),
    ...(request.limits === undefined ? {} : { limits: request.limits }),
  });
  checkParameters(policy.rules, parameters, request.takesFlags);
  return policy;
}
