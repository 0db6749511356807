// SPDX-License-Identifier: Apache-2.0
// `countersign status`: the overview of the web UI in a terminal. It reads the ledger itself (local.ts) or calls a server (server.ts).
// text.ts prints the state now, and history.ts an earlier one; both use blocks.ts and drift.ts.

import { jsonText } from '../../base/escape/json.ts';
import { type Args, type Command, excluding, needing } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { LEDGER_FLAGS } from '../flags/ledger.ts';
import { flagChoice } from '../flags/values.ts';
import { type Io, mayColour } from '../io.ts';
import { paintFor } from '../output/text/paint.ts';
import { parseAtFlag } from '../verify/record.ts';
import { historyText } from './history.ts';
import { localHistory, localSummary } from './local.ts';
import { serverHistory, serverSummary } from './server.ts';
import { statusText } from './text.ts';

export const status: Command = {
  name: 'status',
  summary:
    'Shows for each environment what runs, what waits and for whom, with drift, denials, exceptions and health.',
  positionals: '',
  details: [
    'Reads the Project and its ledger, also while the server runs. Only a server knows the health of the webhook: name its web UI with --server.',
    'With --at it shows what ran in each protected environment then, who approved it, and with which records.',
    'Exit code: 0 the overview is complete, whatever it shows; 5 it is incomplete, or the server gave none.',
  ].join('\n'),
  flags: {
    env: { value: 'NAME', help: 'only this environment (default all)' },
    at: { value: 'TIME', help: 'show the state at this time in the past, such as 2026-11-24T12:00:00Z' },
    format: {
      value: 'text|json',
      help: 'json is the response of /v1/reports/summary or /history (default text)',
    },
    server: { value: 'URL', help: 'ask the web UI of countersign serve (--ui-listen) at this address' },
    ...needing(['server'], {
      'server-ca': { value: 'FILE', help: 'CA certificates (PEM) that prove the server' },
      'id-token': {
        value: 'ENV|FILE',
        help: 'id token of the job: an environment variable by its name, or a file',
      },
    }),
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
  const at = parseAtFlag(args.text('at'));
  if (at !== undefined) return showHistory(at, format, args, io);
  const summary = await (args.has('server') ? serverSummary : localSummary)(args, io);
  io.out(format === 'json' ? `${jsonText(summary, 2)}\n` : statusText(summary, paintFor(mayColour(io))));
  return summary.incomplete.length === 0 ? 0 : 5;
}

async function showHistory(at: Date, format: 'text' | 'json', args: Args, io: Io): Promise<ExitCode> {
  if (at > io.now())
    throw new UsageError(
      `--at ${at.toISOString()} is in the future`,
      `it is ${io.now().toISOString()} now; leave --at out for the present state`,
    );
  const history = await (args.has('server') ? serverHistory : localHistory)(args, io, at);
  io.out(format === 'json' ? `${jsonText(history, 2)}\n` : historyText(history, paintFor(mayColour(io))));
  return history.incomplete.length === 0 ? 0 : 5;
}
