// SPDX-License-Identifier: Apache-2.0
// Packs an evaluator into plain values that can be sent to a worker thread, and opens the same evaluator there.

import { isDeepStrictEqual } from 'node:util';
import { keepNumberText, parseJson } from '../../base/json/parse.ts';
import type { Project } from '../config/project.ts';
import { EngineError } from '../error.ts';
import { loadWasmPolicy } from '../policy/bundle/wasm.ts';
import { inventoryReadOf } from '../policy/inventory.ts';
import { loadPolicy, type Policy, type PolicySnapshot } from '../policy/policy.ts';
import type { BuiltinServer, RegoLimits } from '../rego/index.ts';
import type { Evaluator } from './change.ts';
import { openEvaluator, openProjectEvaluator } from './evaluator.ts';
import type { EnvironmentRules } from './rules.ts';

/**
 * A policy as plain values: `parts` has its module and settings. Its data is JSON text, because numbers that keep their original spelling
 * cannot be sent to another thread as values.
 */
export interface PackedPolicy {
  /** SHA-256 (hex) of the module and the data. */
  readonly digest: string;
  readonly parts: PolicySnapshot;
  readonly data: string;
}

/** The rules of an environment with packed policies. */
export type PackedRules = Omit<EnvironmentRules, 'policies'> & { readonly policies: readonly PackedPolicy[] };

/** A packed evaluator: the rules of one environment, or a Project with the rules of each environment. */
export type PackedEvaluator =
  | { readonly rules: PackedRules }
  | { readonly project: Project; readonly environments: ReadonlyMap<string, PackedRules> };

/** The rules of each environment of an evaluator. */
export const ruleSetsOf = (parts: PackedEvaluator): readonly PackedRules[] =>
  'rules' in parts ? [parts.rules] : [...parts.environments.values()];

export function packEnvironmentRules(rules: EnvironmentRules): PackedRules {
  return { ...rules, policies: rules.policies.map(packPolicy) };
}

type OpenPolicy = (packed: PackedPolicy, builtins: BuiltinServer) => Policy;

/** Opens equal policies once. Each loaded policy has a memory of its own, and one that reads the inventory holds a copy of it. */
function sharing(open: OpenPolicy): OpenPolicy {
  const shared = new Map<string, Policy>();
  return (packed, builtins) => {
    const key = `${packed.digest} ${JSON.stringify(packed.parts.facts)}`;
    const policy = shared.get(key) ?? open(packed, builtins);
    shared.set(key, policy);
    return policy;
  };
}

/**
 * Each signed statement gives a server new rules with the same policies, and loading those again would delay the change that it releases.
 * Each call of the result begins a load, which takes over the unchanged policies of the load before.
 */
export function reusingPolicies(open: OpenPolicy = openPolicy): () => OpenPolicy {
  let latest: { readonly packed: PackedPolicy; readonly policy: Policy }[] = [];
  return () => {
    const earlier = latest;
    latest = [];
    return sharing((packed, builtins) => {
      // A policy that reads the inventory has got more data since it was loaded.
      if (inventoryReadOf(packed.parts) !== undefined) return open(packed, builtins);
      const index = earlier.findIndex((one) => isDeepStrictEqual(one.packed, packed));
      const [same] = index < 0 ? [] : earlier.splice(index, 1);
      const policy = same?.policy ?? open(packed, builtins);
      latest.push({ packed, policy });
      return policy;
    });
  };
}

/**
 * Loads every policy and opens the evaluator.
 * @param open loads one policy
 * @throws {EngineError} POLICY_BUILTIN | POLICY_MODULE | POLICY_DATA
 */
export function openPackedEvaluator(
  parts: PackedEvaluator,
  builtins: BuiltinServer,
  open: OpenPolicy = openPolicy,
): Evaluator {
  const openOnce = sharing(open);
  const rulesOf = (rules: PackedRules): EnvironmentRules => ({
    ...rules,
    policies: rules.policies.map((policy) => openOnce(policy, builtins)),
  });
  if ('rules' in parts) return openEvaluator(rulesOf(parts.rules));
  const environments = new Map(
    [...parts.environments].map(([name, rules]) => [name, rulesOf(rules)] as const),
  );
  return openProjectEvaluator(parts.project, environments);
}

/**
 * Loads every policy of an environment, and returns the rules instead of an evaluator (`openPackedEvaluator`).
 * @throws {EngineError} POLICY_BUILTIN | POLICY_MODULE | POLICY_DATA
 */
export function openRules(rules: PackedRules, builtins: BuiltinServer, open: OpenPolicy): EnvironmentRules {
  return { ...rules, policies: rules.policies.map((policy) => open(policy, builtins)) };
}

export function packPolicy({ parts, reference: { digest } }: Policy): PackedPolicy {
  const data = JSON.stringify(parts.facts.data);
  // The branches are equal. They only keep the two members of the union apart for TypeScript.
  return parts.kind === 'compiled'
    ? { digest, data, parts: { ...parts, facts: { ...parts.facts, data: {} } } }
    : { digest, data, parts: { ...parts, facts: { ...parts.facts, data: {} } } };
}

/** The same policy with other limits for its evaluation. */
export const withRegoLimits = (parts: PolicySnapshot, limits: RegoLimits): PolicySnapshot =>
  parts.kind === 'compiled'
    ? { ...parts, facts: { ...parts.facts, limits } }
    : { ...parts, facts: { ...parts.facts, limits } };

/** Parses data and keeps the spelling of each number, so that the policy has the same bytes of data and the same digest. */
const exact = (text: string): Record<string, unknown> => parseJson(text, keepNumberText);

/** @throws {EngineError} POLICY_BUILTIN | POLICY_MODULE | POLICY_DATA */
export function openPolicy({ parts, data: text }: PackedPolicy, builtins: BuiltinServer): Policy {
  const data = exact(text);
  if (parts.kind === 'compiled') return loadPolicy(parts.compiled, { ...parts.facts, data, builtins });
  const policy = loadWasmPolicy(parts.file, { ...parts.facts, data, builtins });
  if (policy !== undefined) return policy;
  throw new EngineError('POLICY_EMPTY', `${JSON.stringify(parts.facts.name)} has no rule`);
}
