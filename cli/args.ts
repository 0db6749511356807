// SPDX-License-Identifier: Apache-2.0
// Defines a command of the CLI (help text, flags, a function to run), and parses its arguments.

import { parseArgs } from 'node:util';
import { codeOf, messageOf } from '../base/error.ts';
import { nearest } from '../engine/schema/suggest.ts';
import type { ExitCode } from './exit.ts';
import { UsageError } from './exit.ts';
import type { Io } from './io.ts';

/** One flag of a command. `value` is the placeholder for its value in the help; a switch has none. */
export interface Flag {
  readonly value?: string;
  /** The value of the flag when it stands alone: `--fix` means `--fix=write`. Any other value must follow a `=`. */
  readonly bare?: string;
  /** The value of the flag if it is the last argument or another flag follows. Unlike with `bare`, a value may follow after a space. */
  readonly alone?: string;
  readonly multiple?: true;
  /** One letter, such as `-o`. */
  readonly short?: string;
  /** Another name, for people who know it from other tools. */
  readonly alias?: string;
  /** Its values are paths to read, exactly as if they were given without the flag. */
  readonly isPath?: true;
  /** The heading in the help that the flag belongs to, such as `charts and overlays`. */
  readonly topic?: string;
  /** At least one of these flags must be given too, else this flag would have no effect. */
  readonly needs?: readonly string[];
  /** Flags that cannot be combined with this one. */
  readonly excludes?: readonly string[];
  readonly help: string;
}

export type Flags = Readonly<Record<string, Flag>>;

/** The same flags, each of which requires one of the flags in `needs`. */
export const needing = (needs: readonly string[], flags: Flags): Flags =>
  Object.fromEntries(Object.entries(flags).map(([name, flag]) => [name, { ...flag, needs }]));

/** The same flags, none of which can be combined with the flag `other`. */
export const excluding = (other: string, flags: Flags): Flags =>
  Object.fromEntries(
    Object.entries(flags).map(([name, flag]) => [
      name,
      { ...flag, excludes: [...(flag.excludes ?? []), other] },
    ]),
  );

/** The same flags below one heading of the help. */
export const withTopic = (topic: string, flags: Flags): Flags =>
  Object.fromEntries(Object.entries(flags).map(([name, flag]) => [name, { ...flag, topic }]));

/** One command: its help text, its flags, and what it does. */
export interface Command {
  /** As typed: `check`, `policy test`. */
  readonly name: string;
  readonly summary: string;
  readonly positionals: string;
  readonly details: string;
  readonly flags: Flags;
  /** The flags that people use first. The help shows only these, and `--help all` the others too. */
  readonly first?: readonly string[];
  /** Whether the arguments after `--` are a program to run, instead of paths. */
  readonly takesCommand?: true;
  readonly run: (args: Args, io: Io) => Promise<ExitCode>;
}

/** A command in the table of all commands, which loads it only when it runs. */
export interface CommandEntry<Task extends string = string> {
  readonly task: Task;
  /** One line for the overview. */
  readonly summary: string;
  readonly load: () => Promise<Command>;
}

/** A command's arguments, in any order on the command line. */
export interface Args {
  readonly positionals: readonly string[];
  /** The program and its arguments after `--`, for a command that takes one. */
  readonly command?: readonly string[];
  /** `42` if `--env review/42` was given for the environment `review/*`. */
  readonly instance?: string;
  text(name: string): string | undefined;
  list(name: string): readonly string[];
  has(name: string): boolean;
}

/** The usual short forms, such as `-o` for `--format`. A command that gives the letter to another flag overrides them. */
const LETTERS: Readonly<Record<string, string>> = {
  format: 'o',
  namespace: 'n',
  policy: 'p',
  data: 'd',
  all: 'v',
};

/** The letter of a flag, if it has one. */
export function letterOf({ flags }: Pick<Command, 'flags'>, name: string): string | undefined {
  const own = flags[name]?.short;
  const common = Object.hasOwn(LETTERS, name) ? LETTERS[name] : undefined;
  return own ?? (Object.values(flags).some(({ short }) => short === common) ? undefined : common);
}

/**
 * Parses a command's arguments. Unknown flags, missing values and repeated single flags are errors.
 * @throws {UsageError}
 */
export function parseCommand(command: Command, argv: readonly string[]): Args {
  const end = command.takesCommand ? argv.indexOf('--') : -1;
  if (end >= 0) return { ...parseCommand(command, argv.slice(0, end)), command: argv.slice(end + 1) };
  refuseSingleDash(command, argv);
  const { values, positionals } = parse(command, withBareValues(command, argv), optionsOf(command));
  const given = valuesByFlag(command, values);
  for (const [name, value] of given) {
    if (value.length > 1 && command.flags[name]?.multiple !== true)
      throw new UsageError(`--${name} is given ${value.length} times`, 'give it once');
    if (value.includes('')) throw new UsageError(`--${name} has an empty value`, helpHint(command));
  }
  refuseIneffective(command, new Set(given.keys()));
  const list = (name: string): readonly string[] =>
    (given.get(name) ?? []).filter((value) => typeof value === 'string');
  const paths = Object.keys(command.flags).filter((name) => command.flags[name]?.isPath === true);
  return {
    positionals: [...paths.flatMap(list), ...positionals],
    list,
    text: (name) => list(name)[0],
    has: (name) => given.has(name),
  };
}

/** Refuses `-policy`, which would mean `-p olicy`. */
function refuseSingleDash(command: Command, argv: readonly string[]): void {
  const end = argv.indexOf('--');
  const flags = end < 0 ? argv : argv.slice(0, end);
  const single = flags.find((word) => /^-[^-=]{2}/.test(word) && Object.hasOwn(command.flags, word.slice(1)));
  if (single === undefined) return;
  throw new UsageError(`unknown flag ${JSON.stringify(single)}`, `did you mean -${single}?`);
}

interface Option {
  readonly type: 'boolean' | 'string';
  readonly multiple: true;
  readonly short?: string;
}

/** The flags of a command and their other names, as `parseArgs` wants them. */
function optionsOf(command: Command): Readonly<Record<string, Option>> {
  const options = Object.entries(command.flags).flatMap(([name, { value, alias }]) => {
    const type = value === undefined ? ('boolean' as const) : ('string' as const);
    const option = { type, multiple: true as const };
    const short = letterOf(command, name);
    return [
      [name, short === undefined ? option : { ...option, short }] as const,
      ...(alias === undefined ? [] : [[alias, option] as const]),
    ];
  });
  return Object.fromEntries(options);
}

/** The given values by the name of each flag. Values given under an alias count for its flag. */
function valuesByFlag(command: Command, values: object): ReadonlyMap<string, readonly (string | boolean)[]> {
  const given = new Map<string, readonly (string | boolean)[]>();
  for (const [name, value] of Object.entries(values)) {
    if (!Array.isArray(value)) continue;
    const first = Object.keys(command.flags).find((flag) => command.flags[flag]?.alias === name) ?? name;
    given.set(first, [...(given.get(first) ?? []), ...value]);
  }
  return given;
}

/** Writes out the value of each flag that may stand alone. Arguments after `--` are paths. */
function withBareValues({ flags }: Command, argv: readonly string[]): readonly string[] {
  const end = argv.indexOf('--');
  return argv.map((argument, index) => {
    const flag = end >= 0 && index > end ? undefined : ownFlag(flags, argument);
    const bare = flag?.bare ?? ((argv[index + 1] ?? '-').startsWith('-') ? flag?.alone : undefined);
    return bare === undefined ? argument : `${argument}=${bare}`;
  });
}

const ownFlag = (flags: Flags, argument: string): Flag | undefined => {
  const name = argument.startsWith('--') ? argument.slice(2) : '';
  return Object.hasOwn(flags, name) ? flags[name] : undefined;
};

/** Refuses flags that would have no effect, because the user expects one. */
function refuseIneffective(command: Command, given: ReadonlySet<string>): void {
  for (const name of given) {
    const { needs, excludes = [] } = command.flags[name] ?? {};
    const other = excludes.find((flag) => given.has(flag));
    if (other !== undefined)
      throw new UsageError(`--${name} and --${other} exclude each other`, 'give one of them');
    if (needs === undefined || needs.some((flag) => given.has(flag))) continue;
    const missing = needs.map((flag) => `--${flag}`).join(' or ');
    throw new UsageError(
      `--${name} needs ${missing}`,
      `without it --${name} has no effect; ${helpHint(command)}`,
    );
  }
}

function parse(
  command: Command,
  argv: readonly string[],
  options: Readonly<Record<string, Option>>,
): { values: object; positionals: readonly string[] } {
  try {
    return parseArgs({ args: [...argv], options, allowPositionals: true, strict: true });
  } catch (error) {
    if (!codeOf(error).startsWith('ERR_PARSE_ARGS')) throw error;
    throw new UsageError(usageMessage(error, argv), flagHint(command, flagIn(error, argv)));
  }
}

/** Suggests the flag that was most likely meant, and points to the help. */
function flagHint(command: Command, flag: string): string {
  const names = Object.entries(command.flags).flatMap(([name, { alias }]) => [name, alias ?? []].flat());
  const word = flag.replace(/^-+/, '');
  const meant = names.includes(word) ? undefined : nearest(word, names);
  return meant === undefined ? helpHint(command) : `did you mean --${meant}? ${helpHint(command)}`;
}

const helpHint = (command: Command): string => `see countersign ${command.name} --help`;

/** A message that names the flag. Node's own message gives advice about "--" that does not fit. */
function usageMessage(error: unknown, argv: readonly string[]): string {
  const flag = flagIn(error, argv);
  if (codeOf(error) === 'ERR_PARSE_ARGS_UNKNOWN_OPTION') return `unknown flag ${JSON.stringify(flag)}`;
  return `${flag} ${messageOf(error).includes('does not take an argument') ? 'takes no value' : 'needs a value'}`;
}

/** The flag that an error of `parseArgs` is about. */
const flagIn = (error: unknown, argv: readonly string[]): string =>
  /'(?:-\w, )?(-[^' ]+)/.exec(messageOf(error))?.[1] ??
  argv.find((argument) => argument.startsWith('-')) ??
  '';

/** The only positional argument. @throws {UsageError} with this message and hint, if there is none or more than one */
export function onlyArgument({ positionals }: Args, message: string, hint: string): string {
  const [only, more] = positionals;
  if (only === undefined || more !== undefined) throw new UsageError(message, hint);
  return only;
}
