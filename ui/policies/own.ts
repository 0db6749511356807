// SPDX-License-Identifier: Apache-2.0
// Reads the rules of the Project's own policies. Parsing Rego takes a while, so a thread does it.
import { AttestError } from '../../attest/index.ts';
import { EngineError } from '../../engine/index.ts';
import { DEFAULT_NAMESPACES } from '../../engine/policy/index.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { type OwnPolicy, ownPolicies, type PlacedRule, rulesOfPolicies } from '../../reports/rules/own.ts';
import { bundlesOf, type PolicySetting } from './setting.ts';

/** The user's rules, or the reason why they are unknown. */
export type OwnRules = readonly PlacedRule[] | string;

export const policiesOf = ({ found, policies }: PolicySetting): readonly OwnPolicy[] => [
  ...policies.map((path) => ({ path, namespaces: DEFAULT_NAMESPACES, regoVersion: undefined })),
  ...ownPolicies(found?.project),
];

export async function readOwnRules(setting: PolicySetting): Promise<OwnRules> {
  const { installation } = setting;
  const tools = { installation, reader: openYamlReader(installation.toolchain), bundles: bundlesOf(setting) };
  try {
    return await rulesOfPolicies(policiesOf(setting), tools);
  } catch (error) {
    if (error instanceof EngineError || error instanceof AttestError) return error.message;
    throw error;
  }
}
