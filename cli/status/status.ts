// SPDX-License-Identifier: Apache-2.0
// `countersign status`: the overview of the web UI in a terminal. It reads the ledger itself (local.ts) or calls a server (server.ts).
// text.ts prints the state now, and history.ts an earlier one; both use blocks.ts and drift.ts. process.ts prints ways and freezes.

import { jsonText } from '../../base/escape/json.ts';
import { type Args, type Command, excluding } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { LEDGER_FLAGS } from '../flags/ledger.ts';
import { environmentOf } from '../flags/project.ts';
import { flagChoice } from '../flags/values.ts';
import { type Io, mayColour } from '../io.ts';
import { findLedger } from '../ledger/locate.ts';
import { paintFor } from '../output/text/paint.ts';
import { askedProject, refuseServerFlags } from '../server/asked.ts';
import { ASKING_FLAGS } from '../server/flags.ts';
import { parseAtFlag } from '../verify/record.ts';
import { historyText } from './history.ts';
import { localHistory, localSummary } from './local.ts';
import { type ReportSource, serverHistory, serverSummary } from './server.ts';
import { statusText } from './text.ts';

export const status: Command = {
  name: 'status',
  summary:
    'Shows for each environment what runs, what waits and for whom, with drift, denials, exceptions and health.',
  positionals: '',
  details: [
    "Asks the Project's server, or the web UI that --server names. Without either it reads the ledger, which does not know the health of the webhook.",
    'With --at it shows what ran in each protected environment then, who approved it, and with which records.',
    'Exit code: 0 the overview is complete, whatever it shows; 5 it is incomplete, or the server gave none.',
  ].join('\n'),
  flags: {
    env: { value: 'NAME', help: 'only this environment (default all)' },
    at: {
      value: 'TIME',
      help: 'show the state at this time in the past: 2026-11-24T12:00:00Z, or 2026-11-24 for its start in UTC',
    },
    format: {
      value: 'text|json',
      help: 'json is the response of /v1/reports/summary or /history (default text)',
    },
    server: { value: 'URL', help: 'ask the web UI of countersign serve (--ui-listen) at this address' },
    'server-ca': { value: 'FILE', needs: ['server'], help: 'CA certificates (PEM) that prove the server' },
    ...ASKING_FLAGS,
    ...excluding('server', {
      ...LEDGER_FLAGS,
      trust: {
        value: 'FILE',
        help: "trust file with the webhook's keys (default: trust.json beside the ledger)",
      },
    }),
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  const [extra] = args.positionals;
  if (extra !== undefined)
    throw new UsageError(
      `unexpected argument ${JSON.stringify(extra)}`,
      'name an environment with --env NAME',
    );
  const format = flagChoice(args, 'format', ['text', 'json']) ?? 'text';
  const at = parseTime(args.text('at'));
  const loaded = args.has('server') ? undefined : findLedger(args).found;
  const found = askedProject(args, loaded);
  if (found === undefined) refuseServerFlags(args, args.has('server') ? ['id-token'] : []);
  else if (args.has('trust'))
    throw new UsageError(
      '--trust has no effect: the server makes the overview',
      'leave it out, or name a ledger with --state',
    );
  else if (args.has('env')) environmentOf(args, found.project);
  const source = found === undefined && !args.has('server') ? undefined : { found, args, io };
  if (at !== undefined) return showHistory(at, format, source, args, io);
  const summary = await (source === undefined ? localSummary(args, io, loaded) : serverSummary(source));
  io.out(
    format === 'json'
      ? `${jsonText(summary, 2)}\n`
      : statusText(summary, paintFor(mayColour(io)), found !== undefined),
  );
  return summary.incomplete.length === 0 ? 0 : 5;
}

/** A plain date stands for its first moment in UTC, as in /v1/reports/history. */
function parseTime(text: string | undefined): Date | undefined {
  const day = new Date(`${text}T00:00:00Z`);
  return text !== undefined && day.toJSON()?.slice(0, 10) === text ? day : parseAtFlag(text);
}

async function showHistory(
  at: Date,
  format: 'text' | 'json',
  source: ReportSource | undefined,
  args: Args,
  io: Io,
): Promise<ExitCode> {
  if (at > io.now())
    throw new UsageError(
      `--at ${at.toISOString()} is in the future`,
      `it is ${io.now().toISOString()} now; leave --at out for the present state`,
    );
  const history = await (source === undefined ? localHistory(args, io, at) : serverHistory(source, at));
  io.out(format === 'json' ? `${jsonText(history, 2)}\n` : historyText(history, paintFor(mayColour(io))));
  return history.incomplete.length === 0 ? 0 : 5;
}
