// SPDX-License-Identifier: Apache-2.0
// Gives a command the remote charts and bases that its files refer to. Only rendering finds out what those are, and a download may refer
// to more. So the files are read, everything that was missing is downloaded, and they are read again.
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { oneLine } from '../../base/escape/log.ts';
import { plural } from '../../base/text.ts';
import { EngineError } from '../../engine/error.ts';
import { addressOf, type Fetched, type FindRemote, type RemoteChart } from '../../engine/render/remote.ts';
import { shownPath, workTreeOf } from '../../engine/render/root.ts';
import type { LoadedProject } from '../../project/project.ts';
import { openRemotes, type RemoteOptions, type Remotes } from '../../project/remote/index.ts';
import type { Args } from '../args.ts';
import { bundleSettings } from '../flags/bundles.ts';
import { hostOf, type Io } from '../io.ts';

export interface FetchingOptions {
  readonly args: Args;
  readonly io: Io;
  readonly found: LoadedProject | undefined;
  /** Whether somebody signs what is read. Then only pinned content is used, and the lock file never changes. */
  readonly isSigned?: boolean;
  /** Whether to download. Absent: with `--fetch`, or if a person at the terminal agrees. */
  readonly isWanted?: boolean;
  /** For an earlier state of the repository: gives the path that a file had then. Its lock file counts, and none is written. */
  readonly earlier?: (path: string) => string;
}

/** The remotes of one run of a command. */
export interface Fetching {
  readonly find: FindRemote;
  /** Calls `read` until it misses nothing that can be downloaded, and gives its last result. */
  reading<T>(read: () => Promise<T>): Promise<T>;
  /** Gets a chart that the command line names, which needs neither `--fetch` nor a pin. Rejects as `find` throws */
  named(chart: RemoteChart): Promise<Fetched>;
  /** Removes the pins that nothing asked for, and tells how the lock file has changed in this run. */
  finish(how: { readonly prune: boolean }): { lock: string; added: number; removed: number };
}

/** Bases may refer to further bases, but not without end. */
const ROUNDS_MAX = 20;

/** Nothing is read or downloaded until a remote is asked for. */
export function openFetching({ args, io, found, isSigned = false, ...how }: FetchingOptions): Fetching {
  const present = lockOf(args, found);
  const lock = [how.earlier?.(present)].find((path) => path !== undefined && existsSync(path)) ?? present;
  const settings = { ...bundleSettings(args, io, found), lock };
  const options: RemoteOptions = { ...settings, isSigned, update: args.has('update') };
  const remotes = openRemotes(options);
  const warned = new Set<string>();
  let isWanted = how.isWanted ?? (args.has('fetch') || undefined);
  let added = 0;
  const warn = (from: Remotes): void => {
    for (const text of from.warnings()) if (!warned.has(text) && warned.add(text)) hostOf(io).warn(text);
  };
  const save = (from: Remotes): void => {
    if (how.earlier === undefined) added += from.saveLock({ prune: false }).added;
  };
  const download = (from: Remotes): Promise<void> =>
    from.download((done, total, name) => io.err(`fetch ${done}/${total}: ${oneLine(name)}\n`));
  return {
    find: remotes.find,
    async reading(read) {
      for (let round = 0; round < ROUNDS_MAX; round++) {
        const result = read();
        await result.catch(() => undefined);
        const missing = remotes.missing();
        if (missing.length > 0) isWanted ??= await isAgreed([...new Set(missing.map(addressOf))], args, io);
        if (missing.length === 0 || isWanted !== true) {
          warn(remotes);
          return result;
        }
        await download(remotes);
        save(remotes);
      }
      throw new EngineError(
        'RENDER_FETCH',
        `remotes refer to further remotes more than ${ROUNDS_MAX} times`,
        {
          hint: 'look for a base or source that refers to a new one each time',
        },
      );
    },
    async named(chart) {
      const host = URL.parse(chart.repository)?.host ?? [];
      const own = openRemotes({
        ...options,
        isSigned: false,
        privateHosts: settings.privateHosts.concat(host),
      });
      try {
        own.find(chart);
      } catch (error) {
        if (own.missing().length === 0) throw error;
        await download(own);
      }
      const fetched = own.find(chart);
      warn(own);
      if (!isSigned && (args.has('fetch') || how.isWanted === true)) save(own);
      return fetched;
    },
    finish: ({ prune }) => ({
      lock: shownPath(settings.lock),
      added,
      // A lock file in another folder also has the pins of files that were not read.
      removed:
        prune && dirname(resolve(settings.lock)) === resolve('.') ? remotes.saveLock({ prune }).removed : 0,
    }),
  };
}

/** Runs one reading in the loop, for a command that has no other use for its remotes. */
export function withFetching<T>(
  options: FetchingOptions,
  read: (find: FindRemote) => Promise<T>,
): Promise<T> {
  const { find, reading } = openFetching(options);
  return reading(() => read(find));
}

/** The lock file is beside the Project. Without one, it is in this folder, unless the top of the repository already has one. */
function lockOf(args: Args, found: LoadedProject | undefined): string {
  const beside = (folder: string): string => join(folder, 'countersign.lock');
  const stated = args.text('lock') ?? (found && beside(found.directory));
  if (stated !== undefined) return stated;
  const top = workTreeOf('.');
  return top !== undefined && !existsSync(beside('')) && existsSync(beside(top)) ? beside(top) : beside('');
}

const NAMES_MAX = 3;

/** Offers the download to a person at the terminal. Silence is no yes. */
async function isAgreed(names: readonly string[], args: Args, io: Io): Promise<boolean> {
  const { stdinLine, lendTerminal = (ask) => ask() } = io;
  const isPerson = io.inIsTerminal === true && io.errIsTerminal && io.env['CI'] === undefined;
  if (!isPerson || stdinLine === undefined || args.has('watch') || args.positionals.includes('-'))
    return false;
  const more = names.length > NAMES_MAX ? `, and ${names.length - NAMES_MAX} more` : '';
  return lendTerminal(async () => {
    io.err(`not fetched: ${oneLine(names.slice(0, NAMES_MAX).join(', '))}${more}\n`);
    io.err(`fetch ${plural(names.length, 'remote')} now? [y/N] `);
    return /^y(?:es)?$/i.test((await stdinLine())?.trim() ?? '');
  });
}
