// SPDX-License-Identifier: Apache-2.0
// The worker thread behind `POST /v1/check`. It evaluates one set of manifests at a time, and loads the rules of an environment when they
// are first needed.
import { workerData } from 'node:worker_threads';
import { serveCalls } from '../../../base/threads/thread.ts';
import type { EnvironmentRules } from '../../../engine/evaluate/index.ts';
import { openRules, reusingPolicies } from '../../../engine/evaluate/packed.ts';
import type { EngineIdentity } from '../../../engine/record/statement.ts';
import { openRegoBuiltins } from '../../../engine/toolchain/builtins.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { ALL_ERRORS } from '../../admission/packed_error.ts';
import { WebhookError } from '../../error.ts';
import {
  type CheckFacts,
  type CheckPolicies,
  type CheckResult,
  checkSet,
  type PromotionQuestion,
} from './checking.ts';

/** The data that the thread is started with. */
export interface CheckThreadData {
  /** The folder of the toolchain's WebAssembly programs. */
  readonly toolchain: string;
  readonly engine: EngineIdentity;
}

/** One set to check. `policies` is present only if they have changed since the previous set. */
export interface SetToCheck {
  readonly policies?: CheckPolicies;
  readonly body: Uint8Array;
  readonly facts: CheckFacts;
}

const { toolchain, engine }: CheckThreadData = workerData;
const builtins = openRegoBuiltins(toolchain);
const reader = openYamlReader(toolchain);
const beginLoad = reusingPolicies();
let open = beginLoad();
let policies: CheckPolicies | undefined;
let ruleSets = new Map<string, EnvironmentRules>();

serveCalls<SetToCheck, CheckResult | PromotionQuestion>(
  async (set) => {
    if (set.policies !== undefined) {
      policies = set.policies;
      ruleSets = new Map();
      open = beginLoad();
    }
    return check(set);
  },
  { errors: ALL_ERRORS },
);

function check({ body, facts }: SetToCheck): Promise<CheckResult | PromotionQuestion> {
  const environment = policies?.environments.get(facts.environment);
  if (policies === undefined || environment === undefined)
    throw new WebhookError('REQUEST_ENVIRONMENT', 'the environment is not there any more');
  const rules = ruleSets.get(facts.environment) ?? openRules(environment.rules, builtins, open);
  ruleSets.set(facts.environment, rules);
  return checkSet(body, { rules, environment, customKinds: policies.customKinds, engine, reader }, facts);
}
