// SPDX-License-Identifier: Apache-2.0
// The two steps that packs and policy folders share: compile Rego to Wasm, then load it with its parameters and data.

import { isBound } from '../../engine/evaluate/binding.ts';
import { digestSources } from '../../engine/policy/compile.ts';
import { rulesDigest } from '../../engine/policy/content.ts';
import {
  type CompileRequest,
  checkOnce,
  checkParameters,
  compileCached,
  loadPolicy,
  type Policy,
} from '../../engine/policy/index.ts';
import { isChosen } from '../../engine/policy/namespaces/namespaces.ts';
import { unreadPackages } from '../../engine/policy/style.ts';
import { UsageError } from '../usage.ts';
import type { PolicyRequest, Tools } from './request.ts';

type CompilationResult = Awaited<ReturnType<typeof compileCached>>;

/** Compiles a policy or takes it from the cache. @throws {UsageError} if `--namespace` names a policy package */
export function compile(
  wanted: CompileRequest,
  request: PolicyRequest,
  tools: Tools,
): Promise<CompilationResult> {
  refuseMistakenNamespace(request.objectNamespace, wanted);
  const run = (): Promise<CompilationResult> => compileCached(wanted, tools.open, request.cache);
  if (request.compilations === undefined) return run();
  const { name, sources, namespaces, codes = null } = wanted;
  return request.compilations.get(JSON.stringify([name, digestSources(sources), namespaces, codes]), run);
}

export interface LoadFacts {
  readonly name: string;
  /** The version of the policy that reports and records show. Empty for folders, which have none. */
  readonly revision: string;
  /** The texts whose digest identifies the rules on every machine: the Rego of a folder, or the name and rule codes of a pack. */
  readonly texts: readonly string[];
  /** Parameters from the Project and from flags. Those from flags may be for other policies. */
  readonly parameters: Readonly<Record<string, unknown>>;
  /** Parameters that the Project states for this policy. Each must belong to one of its rules. */
  readonly stated: Readonly<Record<string, unknown>>;
  readonly data: Readonly<Record<string, unknown>>;
  /** Whether flags may set the policy's parameters. */
  readonly takesFlags: boolean;
}

/** Loads a compiled policy with the parameters that belong to its rules. @throws {EngineError} POLICY_PARAMETERS */
export async function load(
  compiled: CompilationResult,
  facts: LoadFacts,
  request: PolicyRequest,
  { builtins }: Tools,
): Promise<Policy> {
  const { name, revision, stated, data, takesFlags } = facts;
  const own = new Set(compiled.entries.map(({ rule }) => rule.code));
  const parameters = Object.fromEntries(
    Object.entries(facts.parameters).filter(([code]) => own.has(code) || Object.hasOwn(stated, code)),
  );
  const limits = request.project?.limits ?? {};
  // The webhook and the approvers must recognise the pipeline's policies, so they get a digest that is equal on every machine.
  const portable = isBound(request.environment) ? { rulesDigest: rulesDigest(facts.texts) } : {};
  const options = { name, revision, parameters, data, limits, ...portable };
  const shared = sharedBy(request);
  const rules = compiled.entries.map(({ key, rule }) => [key, rule.severity]);
  const key = shared && JSON.stringify([options, takesFlags, compiled.sources, rules]);
  const known = shared?.get(key ?? '');
  if (known !== undefined) return known;
  const policy = loadPolicy(compiled, { ...options, builtins });
  // Compiling the schemas of parameters takes longer than a whole small check, so `checkOnce` caches that these parameters passed.
  const schemas = policy.rules.flatMap((rule) =>
    rule.parameters === undefined ? [] : [[rule.code, rule.parameters]],
  );
  const cache = schemas.length === 0 ? undefined : request.cache;
  checkOnce([schemas, parameters], cache, () => checkParameters(policy.rules, parameters, takesFlags));
  shared?.set(key ?? '', policy);
  return policy;
}

const loaded = new WeakMap<object, Map<string, Policy>>();

/** The policies of a server's present load. Its environments share equal ones, because each has a memory of its own. */
function sharedBy({ compilations }: PolicyRequest): Map<string, Policy> | undefined {
  if (compilations === undefined) return undefined;
  const policies = loaded.get(compilations) ?? new Map<string, Policy>();
  loaded.set(compilations, policies);
  return policies;
}

/**
 * Refuses `--namespace security` if `security` is a policy package, as in Conftest's flag of that name. Otherwise the rules of the
 * package would be ignored, and everything would be allowed.
 * @throws {UsageError}
 */
function refuseMistakenNamespace(
  name: string | undefined,
  { sources, namespaces }: Pick<CompileRequest, 'sources' | 'namespaces'>,
): void {
  if (name === undefined || isChosen(namespaces, name) || !unreadPackages(sources, []).includes(name)) return;
  throw new UsageError(
    `--namespace ${JSON.stringify(name)} names a policy package, but no object is in a namespace of that name`,
    `--policy-namespace ${name} selects the rules of the package; --namespace sets where objects are applied`,
  );
}
