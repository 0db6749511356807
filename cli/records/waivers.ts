// SPDX-License-Identifier: Apache-2.0
// `countersign records waivers`: the list of `countersign waivers`, with the uses of each waiver counted from the ledger.
import type { Args, Command } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { LEDGER_FLAGS } from '../flags/ledger.ts';
import type { Io } from '../io.ts';
import { usesInLedger } from '../people/uses.ts';
import { listWaivers, waivers } from '../people/waivers.ts';

export const recordsWaivers: Command = {
  name: 'records waivers',
  summary: 'Lists the waivers of an environment, and how often records of the ledger used them.',
  positionals: '',
  details:
    'Counts the decisions since the start of the oldest waiver, also those of serve. A waiver is unused if none of them used it.\nEverything else is as for countersign waivers.',
  flags: { ...waivers.flags, ...LEDGER_FLAGS },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  if (args.positionals.length > 0)
    throw new UsageError(
      `unexpected argument ${JSON.stringify(args.positionals[0])}`,
      'countersign waivers takes Decisions; this command reads the ledger',
    );
  return listWaivers(args, io, (requested, environment) => usesInLedger(requested, environment, args, io));
}
