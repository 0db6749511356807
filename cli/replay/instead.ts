// SPDX-License-Identifier: Apache-2.0
// The policies that replace the recorded ones: those of flags alone, or the environments of a Project, as in `check`.

import type { BuiltinServer } from '../../engine/rego/index.ts';
import type { Instead } from '../../engine/replay/replay.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { oneLine } from '../../pages/escape/log.ts';
import type { Installation } from '../../project/installation.ts';
import { prepare } from '../../project/policies/prepare.ts';
import { findProject } from '../../project/project.ts';
import type { Args } from '../args.ts';
import { bundleSettings } from '../flags/bundles.ts';
import { policiesAsked } from '../flags/policies.ts';
import type { Io } from '../io.ts';

const say = (warnings: readonly string[], io: Io): void => {
  for (const warning of warnings) io.err(`warning: ${oneLine(warning)}\n`);
};

/**
 * Opens what decides for an environment; undefined if nothing does. Policies are compiled anew: a cache must never decide about
 * signed records.
 */
export async function openInstead(
  args: Args,
  io: Io,
  { installation, builtins }: { readonly installation: Installation; readonly builtins: BuiltinServer },
): Promise<(environment: string | undefined) => Instead | undefined> {
  const reader = openYamlReader(installation.toolchain);
  const file = args.text('instead');
  const found = file === undefined ? undefined : findProject(file, reader);
  const bundles = { ...bundleSettings(args, io, found), isAnyAge: true as const };
  const asked = { ...policiesAsked(args, reader), bundles, builtins };
  if (found === undefined) {
    const { rules, warnings } = await prepare(asked, installation, reader);
    say(warnings, io);
    return () => ({ policies: rules.policies });
  }
  const { project } = found;
  const ruleSets = new Map<string, Instead>();
  for (const environment of project.environments) {
    const { rules, warnings } = await prepare({ ...asked, project, environment }, installation, reader);
    say(warnings, io);
    ruleSets.set(environment.name, { policies: rules.policies, settings: rules });
  }
  return (environment) => (environment === undefined ? undefined : ruleSets.get(environment));
}
