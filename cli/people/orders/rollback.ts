// SPDX-License-Identifier: Apache-2.0
// `countersign rollback`: signs that the webhook may admit an earlier approved set again, without new approvals.
import { oneLine } from '../../../base/escape/log.ts';
import { durationMs } from '../../../engine/config/delivery.ts';
import { startSeconds } from '../../../engine/config/project.ts';
import { isThere } from '../../../project/project.ts';
import { type Args, type Command, onlyArgument } from '../../args.ts';
import { type ExitCode, UsageError } from '../../exit.ts';
import type { Io } from '../../io.ts';
import { signingContext } from '../context.ts';
import { STATEMENT_FLAGS, shown, signAndStore, storedLabel } from '../signing.ts';
import { hintToPublish, refuseUnprotected } from './effect.ts';
import { approvedSetNamed, namedSetLine, setSubject } from './named.ts';

export const rollback: Command = {
  name: 'rollback',
  summary:
    'Allows an environment to return to a set that was in force there before. One signature is enough.',
  positionals: 'BUNDLE|RECORD|sha256:…',
  details: [
    'BUNDLE is a change bundle. For a change of countersign deploy, countersign deploy --rollback does all steps.',
    'This command applies nothing. Publish the statement unless it was sent to the server, then apply the old objects within startWithin of the environment. The set must have',
    'ended within rollback.within, must still be in a record source, and must not be revoked.',
    'The key or login must be trusted for approval, break-glass or record in the environment.',
  ].join('\n'),
  flags: {
    reason: { value: 'TEXT', help: 'why the environment goes back' },
    ...STATEMENT_FLAGS,
    key: {
      value: 'FILE|URI',
      help: 'private key of a person or of a pipeline, or URI of a key in a KMS (default with a server: your SSH key, or else the login)',
    },
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  const text = onlyArgument(
    args,
    'exactly one set is required',
    'to undo the last deploy, run countersign deploy --rollback; otherwise countersign rollback BUNDLE --env NAME --key FILE',
  );
  if (/^[0-9a-f]{12}$/.test(text) && !isThere(text))
    throw new UsageError(
      `${text} is the id of a change, and this command takes a bundle`,
      `run countersign deploy --rollback=${text}`,
    );
  const context = signingContext(args, io);
  const { environment } = context;
  refuseUnprotected(context, 'a rollback');
  if (environment.rollback !== undefined && durationMs(environment.rollback.within) === 0)
    throw new UsageError(
      `environment ${JSON.stringify(environment.name)} allows no rollback`,
      'have the old objects approved again, or raise rollback.within in the Project',
    );
  const set = approvedSetNamed(text, context);
  const [now, reason] = [io.now(), args.text('reason')];
  const until = new Date(now.getTime() + startSeconds(environment) * 1000).toISOString();
  const predicate = {
    environment: environment.name,
    time: now.toISOString(),
    until,
    ...(reason === undefined ? {} : { reason }),
  };
  const stored = await signAndStore({ kind: 'rollback', subject: [setSubject(set)], predicate }, context);
  io.out(
    `${storedLabel(stored)}: ${oneLine(stored.signed.person)} allows ${shown(environment.name)} to return to this set, until ${until}\n${namedSetLine(set)}`,
  );
  if (stored.isSent) io.out('next: a deliverer applies the objects of this set\n');
  hintToPublish(stored, context);
  return 0;
}
