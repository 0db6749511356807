// SPDX-License-Identifier: Apache-2.0
// Lets every command take `--env review/42` for the environment `review/*`.
import { readFileSync, statSync } from 'node:fs';
import { orUndefined } from '../../base/error.ts';
import { findEnvironment } from '../../engine/config/environments.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject, PROJECT_FILE } from '../../project/project.ts';
import type { Args, Command } from '../args.ts';
import { UsageError } from '../exit.ts';

/** The end of a name such as `review/*`. Most Projects have none, and need not be loaded here. */
const PATTERN_END = /\/\*(?![\w./*])/;

/** These commands create an environment, or take a namespace for another purpose than objects. */
const AS_TYPED: readonly string[] = ['protect', 'init', 'serve'];

/** The statements of these commands hold in a whole environment. */
const FOR_ALL: readonly string[] = ['break-glass', 'lock', 'unlock'];

/**
 * Replaces an instance by its environment, and makes its namespace the default. The command itself reports an invalid Project.
 * @throws {UsageError} if the command would affect the other instances too
 */
export function withInstance(command: Command, args: Args): Args {
  const [name = '', more] = args.list('env');
  const file = args.text('project') ?? PROJECT_FILE;
  if (more !== undefined || AS_TYPED.includes(command.name)) return args;
  const environment = orUndefined(() => {
    if (!statSync(file).isFile() || !PATTERN_END.test(readFileSync(file, 'utf8'))) return undefined;
    const found = findProject(file, openYamlReader(findInstallation().toolchain));
    return found && findEnvironment(found.project, name);
  });
  if (environment?.instance === undefined) return args;
  if (FOR_ALL.includes(command.name))
    throw new UsageError(
      `${command.name} holds for every instance of ${JSON.stringify(environment.name)}, not only for ${name}`,
      `to sign it for all of them, write --env '${environment.name}'`,
    );
  const { name: instance, namespace } = environment.instance;
  const list = (flag: string): readonly string[] => {
    if (flag === 'env') return [environment.name];
    const isDefault = flag === 'namespace' && flag in command.flags && !args.has(flag);
    return isDefault && namespace !== undefined ? [namespace] : args.list(flag);
  };
  return { ...args, instance, list, text: (flag) => list(flag)[0] };
}
