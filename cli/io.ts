// SPDX-License-Identifier: Apache-2.0
// The interface through which commands reach the terminal and the process, so that tests can replace both.

import { jsonText } from '../base/escape/json.ts';
import { oneLine } from '../base/escape/log.ts';
import type { Host, Notifier } from '../project/host.ts';

/** The outside world as a command sees it. stdout carries the result, stderr everything else. */
export interface Io extends Host {
  readonly out: (text: string) => void;
  /** Like `out`, but throws if the text cannot be written, so that the caller can undo its work. If absent, `out` is used. */
  readonly outOrThrow?: (text: string) => void;
  readonly err: (text: string) => void;
  readonly stdin: () => Promise<Uint8Array>;
  /** Reads one line of standard input; undefined at its end. If absent, the first line of `stdin` is used. */
  readonly stdinLine?: () => Promise<string | undefined>;
  /**
   * Asks for a password at the terminal without showing the input; undefined if nobody is there. Absent if there never is a
   * terminal.
   */
  readonly askPassword?: (question: string) => Promise<string | undefined>;
  /** Whether a person can answer a program that this one starts. Absent means no. */
  readonly inIsTerminal?: boolean;
  /** Runs a program that may ask a person at the terminal, and shows no progress meanwhile. Absent if none is shown. */
  readonly lendTerminal?: <T>(run: () => Promise<T>) => Promise<T>;
  /** Whether standard input is a pipe. Absent means no. */
  readonly inIsPipe?: boolean;
  readonly outIsTerminal: boolean;
  readonly errIsTerminal: boolean;
  /** How many characters a line of the terminal at stdout has. Absent if there is none. */
  readonly columns?: () => number | undefined;
  /** The memory limit of the process in bytes; absent if it is not known. */
  readonly memory?: number;
  /** Whether this Node.js can hand a connection to another thread. Absent means no. */
  readonly movesSockets?: boolean;
  /** Waits between two requests to another service. Absent means that it really waits. */
  readonly wait?: (ms: number) => Promise<void>;
  /** The program and the first arguments that start this CLI again. Absent if it cannot be started. */
  readonly self?: readonly string[];
  /** Sends a signal to another process, and says whether there is one. The signal 0 only asks. */
  readonly signal?: (pid: number, signal: 'SIGTERM' | 0) => boolean;
  /** Calls back once when the process is asked to stop (SIGTERM, SIGINT, SIGHUP). */
  readonly onStop: (callback: () => void) => void;
}

/** Whether text on stdout may be coloured (https://no-color.org: any non-empty value says no). */
export function mayColour(io: Io): boolean {
  return io.outIsTerminal && (io.env['NO_COLOR'] ?? '') === '' && io.env['TERM'] !== 'dumb';
}

/** An event as one line of a server's log. It names foreign objects, so it is escaped by `jsonText`. */
export const logLine = (event: object): string => `${jsonText(event)}\n`;

/** Adapts `Io` for `project/` and `webhook/`: notes and warnings go to stderr, each on one line. */
export const hostOf = (io: Io): Host & Notifier => ({
  now: io.now,
  env: io.env,
  homeDirectory: io.homeDirectory,
  userId: io.userId,
  note: (text) => io.err(`note: ${oneLine(text)}\n`),
  warn: (text, hint) =>
    io.err(`warning: ${oneLine(text)}\n${hint === undefined ? '' : `hint: ${oneLine(hint)}\n`}`),
});

/** Writes the log of a server to stderr, one event on each line. Admission events of the same tick share one write, for speed. */
export function logOf(io: Pick<Io, 'err'>): (event: object) => void {
  let lines = '';
  const write = (): void => {
    const text = lines;
    lines = '';
    if (text !== '') io.err(text);
  };
  return (event) => {
    const isFirst = lines === '';
    lines += logLine(event);
    if (!('event' in event && event.event === 'admission')) write();
    else if (isFirst) queueMicrotask(write);
  };
}

/** Caches standard input, which can be read only once, so that several readers each get all of it. */
export function sharingInput(io: Io): Io {
  let stdin: Promise<Uint8Array> | undefined;
  return {
    ...io,
    stdin: () => {
      stdin ??= io.stdin();
      return stdin;
    },
  };
}
