// SPDX-License-Identifier: Apache-2.0
// Loads the policy bundles among the policies of a check. The Project's policy bundles stay separate from those that flags add.

import { isBound } from '../../engine/evaluate/binding.ts';
import {
  type Policy,
  readLibraries,
  refuseUnknownRules,
  refuseUnmatched,
} from '../../engine/policy/index.ts';
import { type LoadedBundles, loadBundles, type ReleasedBundle } from '../bundles/policies.ts';
import { compile } from './load.ts';
import { ownData } from './maps.ts';
import { policyName } from './names.ts';
import type { PolicyEntry, PolicyRequest, Tools } from './request.ts';

/** The policies from all policy bundles of a run. */
export interface BundlePolicies {
  readonly policies: readonly Policy[];
  /** The policies among them whose parameters and data can be set by flags. */
  readonly flagged: readonly Policy[];
  readonly releases: readonly ReleasedBundle[];
}

/**
 * Loads bundles in two groups. The bundles that an environment requires form one policy, as in one OPA: each owns its part of `data`
 * and may read the others'. All others, such as those of `--policy`, form a second policy, so that their data and the flags cannot affect
 * the first.
 * @throws {EngineError} BUNDLE_… | LOCK_SHAPE | POLICY_EMPTY | POLICY_PARAMETERS
 */
export async function loadBundleGroups(
  extras: readonly PolicyEntry[],
  request: PolicyRequest,
  tools: Tools,
  notes: string[],
): Promise<BundlePolicies> {
  // `asked` are the bundles that the environment requires; `brought` are all others, which flags may configure.
  const [asked, brought] = [false, true].map((wanted) =>
    extras.filter(({ takesFlags }) => takesFlags === wanted),
  );
  const first = await loadGroup(asked ?? [], request, tools, notes);
  const second = await loadGroup(brought ?? [], request, tools, notes);
  return {
    policies: [...first.policies, ...second.policies],
    flagged: second.policies,
    releases: [...first.releases, ...second.releases],
  };
}

/** Loads one group of bundles together, with their parameters and data merged. Adds to `notes` the Rego packages that are ignored. */
async function loadGroup(
  extras: readonly PolicyEntry[],
  request: PolicyRequest,
  tools: Tools,
  notes: string[],
): Promise<Omit<LoadedBundles, 'unread'>> {
  const [first] = extras;
  if (first === undefined) return { policies: [], releases: [] };
  const { project, environment } = request;
  // `flags` and `given` are the parameters and data from the command line. `stated` are the Project's parameters, which win.
  const [flags, given] = first.takesFlags ? [request.parameters, request.data] : [{}, {}];
  // The group shares one `data` document, as in OPA, so every policy in it sees the data files of the others.
  const files = [...new Set(extras.flatMap(({ data }) => data))];
  const stated: Record<string, unknown> = Object.assign({}, ...extras.map(({ parameters }) => parameters));
  const loaded = await loadBundles(
    {
      isBound: isBound(environment),
      references: extras.map(({ path }) => path),
      name: [...new Set(extras.map(({ path }) => path))].map((path) => policyName(path, request)).join('+'),
      versions: new Map(extras.map(({ path, regoVersion }) => [path, regoVersion])),
      namespaces: {
        names: [...new Set(extras.flatMap(({ namespaces }) => namespaces.names))],
        all: extras.some(({ namespaces }) => namespaces.all),
      },
      parameters: { ...flags, ...stated },
      takesFlags: first.takesFlags,
      data: ownData(files, given, tools.reader),
      builtins: tools.builtins,
      ...(project?.limits === undefined ? {} : { limits: project.limits }),
      settings: {
        ...request.bundles,
        ...(environment === undefined ? {} : { environment: environment.name }),
      },
    },
    {
      yaml: () => tools.reader,
      libraries: (sources) => readLibraries(tools.installation.policies, sources),
      compile: (wanted) => compile(wanted, request, tools),
    },
  );
  // A policy namespace selects Rego packages, as in Conftest. One that the Project names must match a package with rules. Entries from
  // `--policy` share `request.namespaces`, which the caller checks against all policies.
  for (const { namespaces } of extras.filter((extra) => extra.namespaces !== request.namespaces))
    refuseUnmatched(
      namespaces,
      loaded.policies.flatMap(({ rules }) => rules),
    );
  const name = extras.map(({ path }) => JSON.stringify(path)).join(', ');
  for (const unread of loaded.unread)
    notes.push(
      `rules of package ${JSON.stringify(unread)} in ${name} are not read: name it with --policy-namespace`,
    );
  refuseUnknownRules([
    { where: `policies ${name}: parameters`, codes: Object.keys(stated), policies: loaded.policies },
  ]);
  return loaded;
}
