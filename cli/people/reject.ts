// SPDX-License-Identifier: Apache-2.0
// `countersign reject`: shows a set of objects and signs its rejection, which outweighs all approvals.

import { oneLine } from '../../base/escape/log.ts';
import { rejectionDraft } from '../../project/people/drafts.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { requiredFlag } from '../flags/values.ts';
import type { Io } from '../io.ts';
import { namesSigner, optionalProject, signingContext } from './context.ts';
import { changeById, idArgument } from './ids/find.ts';
import { rejectChange } from './ids/verdict.ts';
import { hintToPublish } from './orders/effect.ts';
import { refuseBesideId, refuseFlags, roleFor, SET_FLAGS, showSet, singleFile } from './sets/shown.ts';
import { draftOptions, shown, signAndStore, storedLabel } from './signing.ts';

export const reject: Command = {
  name: 'reject',
  summary: 'Shows a change, and signs the rejection of exactly these objects for one environment.',
  positionals: 'ID|PATH…|RECORD',
  first: ['reason', 'yes', 'all', 'role', 'key', 'login', 'env'],
  details: [
    'ID, PATH and RECORD are the same as for approve. Everybody who has the role may reject. The objects are then denied, whatever approvals',
    'they have. A rejection does not expire: only its signer can lift it, with countersign revoke.',
    'For PATH and RECORD, nothing is signed without --key or --login.',
    'Exit code: 0 signed, or shown; 1 the record does not hold; 2 you did not answer yes, or may not reject.',
  ].join('\n'),
  flags: {
    reason: { value: 'TEXT', help: 'why the change is rejected; each denial quotes it (required)' },
    role: {
      value: 'ROLE',
      help: 'role in which you reject (default: the only role that the environment requires, or that you have)',
    },
    ...SET_FLAGS,
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  const project = optionalProject(args, io);
  const id = project && idArgument(project);
  if (project === undefined || id === undefined) return rejectFiles(args, io);
  refuseBesideId(args, 'an id');
  const reason = requiredFlag(args, 'reason');
  return rejectChange(await changeById(id, project, 'waiting'), reason);
}

async function rejectFiles(args: Args, io: Io): Promise<ExitCode> {
  const file = singleFile(args, 'reject', 'countersign reject PATH… --reason TEXT --env NAME --key FILE');
  refuseFlags(args, ['yes', 'all'], 'files, which are signed only with --key or --login');
  const context = signingContext(args, io);
  const [reason, role] = [requiredFlag(args, 'reason'), roleFor(context)];
  if (file?.kind === 'statement')
    throw new UsageError(
      `${JSON.stringify(file.path)} is a signed statement, and only a set of objects can be rejected`,
      'to end a statement, use countersign revoke',
    );
  const set = await showSet(file?.path, context, true);
  if (set === undefined) return 1;
  if (!namesSigner(args)) {
    io.err('note: nothing is signed without --key or --login\n');
    return 0;
  }
  const draft = rejectionDraft(
    { set: set.digest, role, reason, outline: set.outline },
    draftOptions(context),
  );
  const stored = await signAndStore(draft, context);
  io.out(
    `${storedLabel(stored)}: ${oneLine(stored.signed.person)} rejects sha256:${set.digest} for ${shown(context.environment.name)}\n`,
  );
  hintToPublish(stored, context);
  return 0;
}
