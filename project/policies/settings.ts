// SPDX-License-Identifier: Apache-2.0
// Turns the Project's settings for an environment into the form that the evaluator takes: whether each rule denies or only warns, which
// exemptions apply, and which namespaces the environment has.

import { isProtected } from '../../engine/config/delivery.ts';
import { exemptionsIn } from '../../engine/config/exemptions.ts';
import { hasDynamicNamespaces, takenFrom } from '../../engine/config/namespaces.ts';
import { type Environment, type Project, startSeconds } from '../../engine/config/project.ts';
import { ALL_RULES, type Enforcements, strictestEnforce } from '../../engine/evaluate/decide/enforcement.ts';
import type { EnvironmentRules, EvaluatedEnvironment } from '../../engine/evaluate/index.ts';
import { readPack } from '../../engine/policy/index.ts';
import { processRulesOf } from '../../engine/process/state.ts';
import type { PolicyRequest, Tools } from './request.ts';

type Settings = Pick<
  EnvironmentRules,
  'enforcement' | 'failOn' | 'environment' | 'existing' | 'exemptions' | 'process'
>;
type PackTools = Pick<Tools, 'installation' | 'reader'>;

/** How strictly the rules of a request are applied, and in which environment. */
export function settingsOf({ environment, project, onlyWarns }: PolicyRequest, tools: PackTools): Settings {
  if (environment === undefined) return { enforcement: onlyWarns === true ? { [ALL_RULES]: 'warn' } : {} };
  const exemptions = exemptionsIn(project ?? {}, environment.name);
  const process = processRulesOf(environment);
  return {
    enforcement: enforcementsOf(environment, tools),
    ...(environment.failOn === undefined ? {} : { failOn: environment.failOn }),
    environment: evaluatedEnvironment(environment, project),
    ...(environment.existing === 'warn' ? { existing: 'warn' } : {}),
    ...(exemptions.length === 0 ? {} : { exemptions }),
    ...(process && { process }),
  };
}

/**
 * The enforcement of each rule in an environment. `rules` overrides a pack, and a pack overrides the environment. A rule of several packs
 * is enforced as in the strictest of them.
 */
export function enforcementsOf(environment: Environment, { installation, reader }: PackTools): Enforcements {
  const { enforce, packs = [], rules = {} } = environment;
  const general = enforce === undefined ? {} : { [ALL_RULES]: enforce };
  if (packs.every((pack) => pack.enforce === undefined)) return { ...general, ...rules };
  const stated = packs.flatMap((pack) =>
    readPack(installation.policies, pack, reader).rules.map((code) => ({
      code,
      enforce: pack.enforce ?? enforce ?? 'deny',
    })),
  );
  const ofPacks = [...Map.groupBy(stated, ({ code }) => code)].map(([code, all]) => [
    code,
    strictestEnforce(all.map((one) => one.enforce)),
  ]);
  return { ...general, ...Object.fromEntries(ofPacks), ...rules };
}

/**
 * Describes the environment to the evaluator. Its namespaces go into `named` if the cluster can add more, such as by labels. `elsewhere`
 * lists namespaces that other environments take away, and `startWithin` the seconds in which an allowed set must first be applied.
 */
function evaluatedEnvironment(environment: Environment, project: Project | undefined): EvaluatedEnvironment {
  const { name, tier, kubernetes, cluster, namespaces } = environment;
  const elsewhere = project === undefined ? [] : takenFrom(environment, project);
  return {
    name,
    tier,
    ...(kubernetes === undefined ? {} : { kubernetes }),
    ...(cluster === undefined ? {} : { cluster }),
    ...(namespaces === undefined
      ? {}
      : hasDynamicNamespaces(environment)
        ? { named: namespaces }
        : { namespaces }),
    ...(elsewhere.length === 0 ? {} : { elsewhere }),
    startWithin: startSeconds(environment),
    ...(isProtected(environment) && {
      protects: {
        ...(!hasDynamicNamespaces(environment) && { namespaces: namespaces ?? [] }),
        ...(environment.clusterScoped === true && { clusterScoped: true }),
      },
    }),
  };
}
