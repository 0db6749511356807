// SPDX-License-Identifier: Apache-2.0
// Dispatches a command line: handles help and `--version`, then loads the command, parses its flags and runs it.

import { withProxies } from '../base/proxy.ts';
import { findInstallation } from '../project/installation.ts';
import { parseCommand } from './args.ts';
import { COMMANDS, familyOf, nameOf } from './commands.ts';
import { type ExitCode, reportError, UsageError } from './exit.ts';
import { parseHelpRequest } from './help/request.ts';
import type { Io } from './io.ts';
import { withCommandProgress } from './output/progress.ts';

/** Runs one command line against the world in `io` and returns its exit code. Never throws. */
export async function run(argv: readonly string[], io: Io): Promise<ExitCode> {
  try {
    return await withProxies(io.env, () => dispatch(argv, io));
  } catch (error) {
    return reportError(error, io);
  }
}

async function dispatch(argv: readonly string[], io: Io): Promise<ExitCode> {
  const [first] = argv;
  if (first === undefined) return (await import('./help/print.ts')).printOverview(io);
  const help = parseHelpRequest(argv);
  if (help !== undefined) return (await import('./help/print.ts')).printHelp(help, io);
  if (argv.length === 1 && VERSION_WORDS.includes(first)) return printVersion(io);
  const name = nameOf(argv);
  const entry = Object.hasOwn(COMMANDS, name) ? COMMANDS[name] : undefined;
  const rest = argv.slice(name.split(' ').length);
  const isKnown = entry !== undefined || familyOf(name).length > 0;
  if (isKnown && rest.length === 1 && rest[0] === '--version') return printVersion(io);
  if (entry === undefined) throw (await import('./help/unknown.ts')).unknownCommand(argv);
  refuseVersion(rest);
  const command = await entry.load();
  const typed = parseCommand(command, rest);
  const isBelow = typed.text('env')?.includes('/') === true;
  const args = isBelow ? (await import('./flags/instance.ts')).withInstance(command, typed) : typed;
  return withCommandProgress(io, name, async (shown) => command.run(args, shown));
}

const VERSION_WORDS: readonly string[] = ['--version', '-v', 'version'];

/**
 * Refuses the version flag among other arguments, because its exit code is 0. In `check *` a file may be called `--version`, and
 * then nothing would be checked.
 */
function refuseVersion(rest: readonly string[]): void {
  const end = rest.indexOf('--');
  const flags = end < 0 ? rest : rest.slice(0, end);
  const aside = flags.find((flag) => /^--version(?:=|$)/.test(flag));
  // Beside a remote chart, the flag has a value, as in Helm.
  if (aside === undefined || flags.some((flag) => /^(?:--repo(?:=|$)|oci:\/\/)/.test(flag))) return;
  throw new UsageError(
    `${JSON.stringify(aside)} cannot be combined with other arguments`,
    `countersign --version prints the version; for a file of that name write ./${aside}`,
  );
}

function printVersion(io: Io): ExitCode {
  const { version, opa } = findInstallation();
  io.out(`countersign ${version} (OPA ${opa})\n`);
  return 0;
}
