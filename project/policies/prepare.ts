// SPDX-License-Identifier: Apache-2.0
// The entry point for loading policies. It turns the Project, an environment and the flags into the rules that the evaluator runs, from
// shipped packs, policy bundles and folders of Rego. Flags can add policies to an environment, but never weaken it.

import { isAbsolute, relative } from 'node:path';
import { declaredActorsOf } from '../../engine/delivery/actor/index.ts';
import { bindingOf } from '../../engine/evaluate/binding.ts';
import type { EnvironmentRules } from '../../engine/evaluate/index.ts';
import { EngineError } from '../../engine/index.ts';
import {
  type DataRead,
  DEFAULT_NAMESPACES,
  defaultOf,
  isBundlePath,
  type Policy,
  refuseUnknownRules,
  refuseUnmatched,
  unprovidedData,
} from '../../engine/policy/index.ts';
import { SCHEMA_RULES } from '../../engine/schema/index.ts';
import { openRegoBuiltins } from '../../engine/toolchain/builtins.ts';
import { openRegoToolchain, type RegoToolchain } from '../../engine/toolchain/rego.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import type { ReleasedBundle } from '../bundles/policies.ts';
import type { Installation } from '../installation.ts';
import type { BundlePolicies } from './bundles.ts';
import { chosenPacks } from './chosen.ts';
import { loadFolders } from './folders/folders.ts';
import { inEnvironment } from './missing.ts';
import { loadPacks } from './packs.ts';
import type { LoadMessages, PolicyEntry, PolicyRequest, Tools } from './request.ts';
import { settingsOf } from './settings.ts';

/** Rules that every check includes, even without policies. */
const BUILT_IN: ReadonlySet<string> = new Set(SCHEMA_RULES);

/** The loaded rules of an environment, with notes and warnings for standard error. */
export interface PreparedRules {
  readonly rules: EnvironmentRules;
  /** Assumptions that were made, such as the default pack. */
  readonly notes: readonly string[];
  /** Likely mistakes in the policies. */
  readonly warnings: readonly string[];
  /** The verified releases of the policy bundles. */
  readonly releases: readonly ReleasedBundle[];
}

/**
 * Loads every policy that the request names, in this order: the environment's packs, the packs of flags, policy bundles, and folders. Each
 * is compiled or taken from the cache, and its parameters are checked. The Rego compiler starts only if it is needed.
 */
export async function prepare(
  request: PolicyRequest,
  installation: Installation,
  reader: YamlReader,
): Promise<PreparedRules> {
  let toolchain: RegoToolchain | undefined;
  const open = (): RegoToolchain => {
    toolchain ??= openRegoToolchain({ directory: installation.toolchain });
    return toolchain;
  };
  try {
    const builtins = request.builtins ?? openRegoBuiltins(installation.toolchain);
    return await loadAll(request, { installation, reader, open, builtins });
  } finally {
    await toolchain?.close();
  }
}

async function loadAll(request: PolicyRequest, tools: Tools): Promise<PreparedRules> {
  const { environment, project } = request;
  const said = { notes: [], warnings: [] } satisfies LoadMessages;
  const notes: string[] = said.notes;
  const policies: Policy[] = [];
  const chosen = chosenPacks(request, tools.installation, notes);
  const extras = extrasOf(request);
  refuseWeakened(request);
  if (environment?.packs?.length)
    policies.push(
      await loadPacks(environment.packs, request, tools, notes).catch((error: unknown) => {
        throw inEnvironment(error, environment.name);
      }),
    );
  // The packs of flags are loaded without the environment, as a policy of their own, so that they cannot change what it requires. `flagged`
  // collects the policies whose parameters flags may set.
  const { environment: _required, ...ofFlags } = request;
  const flagged = chosen.length === 0 ? [] : [await loadPacks(chosen, ofFlags, tools, notes, policies)];
  policies.push(...flagged);
  const packs = policies.length;
  // A verification key makes every path a policy bundle, so that no unsigned folder is loaded beside the signed ones.
  const isBundle = ({ path }: PolicyEntry): boolean =>
    request.bundles.verificationKey !== undefined || path.startsWith('oci://') || isBundlePath(path);
  const bundles = await bundlesOf(extras.filter(isBundle), request, tools, notes);
  policies.push(...bundles.policies);
  flagged.push(...bundles.flagged);
  const folders = extras.filter((one) => !isBundle(one));
  for (const { policy, takesFlags } of await loadFolders(folders, request, tools, said)) {
    policies.push(policy);
    if (takesFlags) flagged.push(policy);
  }
  // A misspelt Rego package or rule code must be an error, because it would otherwise silently have no effect.
  refuseUnmatched(
    request.namespaces,
    policies.flatMap(({ rules }) => rules),
  );
  refuseUnknownRules([
    { where: '--parameters', codes: Object.keys(request.parameters), policies: flagged, loaded: policies },
    {
      where: `environment ${JSON.stringify(environment?.name)}: rules`,
      codes: Object.keys(environment?.rules ?? {}).filter((code) => !BUILT_IN.has(code)),
      policies,
    },
  ]);
  // `rules` is everything that the evaluator needs: the policies, and the Project's settings for applying them.
  const actors = project && declaredActorsOf(project);
  const own = policies.slice(packs).filter((policy) => !flagged.includes(policy));
  const binding = project && environment && bindingOf(project, environment, own);
  const rules: EnvironmentRules = {
    policies,
    ...(binding && { binding }),
    ...(actors && { actors }),
    ...settingsOf(request, tools),
    ...(project === undefined ? {} : { projectDigest: project.digest }),
    ...(project === undefined || project.inputs === 'none' ? {} : { storesInputs: true }),
    ...(project?.inventory === undefined ? {} : { inventorySettings: project.inventory }),
    ...(request.strictErrors || project?.strictErrors === true ? { strictErrors: true } : {}),
  };
  const warnings = [...said.warnings, ...policies.flatMap(unprovidedData).map(unprovidedText)];
  notes.push(...policies.flatMap(unsetParameters));
  return { rules, notes, warnings: [...new Set(warnings)], releases: bundles.releases };
}

/** Notes about Gatekeeper rules that work without parameters, and may allow more then. Native rules state good defaults. */
const unsetParameters = ({ rules, parts }: Policy): readonly string[] =>
  rules
    .filter(
      (rule) =>
        rule.style === 'gatekeeper' &&
        defaultOf(rule) !== undefined &&
        !hasParameters(parts.facts, rule.code),
    )
    .map(
      ({ code }) =>
        `rule ${code} runs without parameters, and may check less than it could: set them with --parameters or in a Project`,
    );

const hasParameters = (facts: Policy['parts']['facts'], code: string): boolean =>
  'parameters' in facts && Object.hasOwn(facts.parameters, code);

/** The warning for a rule that reads data or input that nothing provides. Such a rule may silently never fire. */
function unprovidedText({ file, line, reference }: DataRead): string {
  const place = `${isAbsolute(file) ? relative('.', file) : file}${line === undefined ? '' : `:${line}`}`;
  if (reference.startsWith('data'))
    return `${place}: ${JSON.stringify(reference)} is not defined, so expressions that read it are undefined: add the data, or the folder whose rules define it`;
  const way =
    line === undefined
      ? 'load the Rego that the Wasm module was built from'
      : `write ${reference} in the rule itself`;
  return `${place}: rules may read ${JSON.stringify(reference)}, but their input is the object itself: ${way}`;
}

/** Loads policy bundles. Their code is imported only if one is named, so that checks with plain folders start faster. */
async function bundlesOf(
  extras: readonly PolicyEntry[],
  request: PolicyRequest,
  tools: Tools,
  notes: string[],
): Promise<BundlePolicies> {
  if (extras.length === 0) return { policies: [], flagged: [], releases: [] };
  const { loadBundleGroups } = await import('./bundles.ts');
  return loadBundleGroups(extras, request, tools, notes);
}

/** Refuses an environment without policies of its own, where `--policy` alone would decide. Also refuses `--data` without `--policy`. */
function refuseWeakened({ environment, project, policies, data }: PolicyRequest): void {
  if (environment === undefined) return;
  const name = JSON.stringify(environment.name);
  if ((environment.packs ?? []).length === 0 && (project?.policies ?? []).length === 0)
    throw new EngineError(
      'POLICY_EMPTY',
      `environment ${name} requires no policies: it lists no packs, and the Project lists no policies`,
      {
        hint: 'list a pack, such as baseline, or policies in the Project; --policy alone is not enough for an environment',
      },
    );
  if (policies.length === 0 && Object.keys(data).length > 0)
    throw new EngineError(
      'POLICY_DATA',
      `--data applies only to policies from --policy, never to those of environment ${name}`,
      {
        hint: 'name policies with --policy, or remove --data',
      },
    );
}

/** The policies beside the packs: the folders and policy bundles that the Project lists, then those of `--policy`. */
function extrasOf(request: PolicyRequest): readonly PolicyEntry[] {
  const named = (request.project?.policies ?? []).map(
    (policy): PolicyEntry => ({
      path: policy.path,
      isOfFlag: false,
      namespaces:
        policy.namespaces === undefined ? DEFAULT_NAMESPACES : { names: policy.namespaces, all: false },
      ...(policy.regoVersion === undefined ? {} : { regoVersion: policy.regoVersion }),
      parameters: policy.parameters ?? {},
      data: policy.data ?? [],
      takesFlags: request.environment === undefined,
    }),
  );
  return [
    ...named,
    ...request.policies.map((path) => ({
      path,
      isOfFlag: true,
      namespaces: request.namespaces,
      ...(request.regoVersion === undefined ? {} : { regoVersion: request.regoVersion }),
      parameters: {},
      data: [],
      takesFlags: true,
    })),
  ];
}
