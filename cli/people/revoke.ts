// SPDX-License-Identifier: Apache-2.0
// `countersign revoke`: signs the revocation of a statement, or of an approved set of objects (orders/revoke_set.ts).

import { oneLine } from '../../base/escape/log.ts';
import { type AnySignedStatement, keyUsesById } from '../../engine/approvals/index.ts';
import { readSource } from '../../project/files/read.ts';
import { revocationDraft } from '../../project/people/drafts.ts';
import { statementsFolder } from '../../project/people/standing.ts';
import { type Args, type Command, onlyArgument } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { requiredFlag } from '../flags/values.ts';
import type { Io } from '../io.ts';
import { readChange } from '../server/changes.ts';
import { hasServer } from '../server/find.ts';
import {
  asksFirst,
  namesSigner,
  preferringServer,
  projectContext,
  type SigningContext,
  withEnvironment,
  withServer,
} from './context.ts';
import { fetchChange, requestText } from './ids/change.ts';
import { findById, idArgument, type NamedChange, type NamedStatement, unknownId } from './ids/find.ts';
import { progressText } from './ids/progress.ts';
import { hintToPublish } from './orders/effect.ts';
import { namesSet, setNamed } from './orders/named.ts';
import { revokeSet } from './orders/revoke_set.ts';
import {
  draftOptions,
  readVerifiedStatement,
  STATEMENT_FLAGS,
  type StoredStatement,
  signAndStore,
  statementText,
  storedLabel,
} from './signing.ts';

export const revoke: Command = {
  name: 'revoke',
  summary:
    'Revokes a signed statement or an approved change. The revocation is signed, so that a copy of the old file cannot undo it.',
  positionals: 'ID|STATEMENT|BUNDLE|RECORD|sha256:…',
  details:
    'ID is at least 12 digits of the digest of an approval, a waiver, a break-glass, a rejection or a change on the server. The command\nshows it, asks, signs with your SSH key or the login, and sends the revocation.\nEverybody who may sign such a statement in its environment may also revoke one. For the approval of a waiver, a lock or a break-glass,\nthat is everybody with a key for these. To open a lock, use countersign unlock instead. Only its signer may revoke a rejection.\nBUNDLE (a change bundle), RECORD and sha256:… name a set of objects. Its records and approvals then no longer count, and the webhook denies it.\nThis needs a key or login that is trusted for approval, break-glass or record in the environment.',
  flags: { reason: { value: 'TEXT', help: 'why it is revoked' }, ...STATEMENT_FLAGS },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  const path = onlyArgument(
    args,
    'exactly one statement is required',
    'countersign revoke FILE --reason TEXT --env NAME --key FILE',
  );
  const project = projectContext(args, io);
  // A whole digest needs no server, if the flags say who signs and the statement goes to a file.
  const isDigest = /^sha256:[0-9a-f]{64}$/.test(path);
  const isOffline =
    isDigest &&
    (!hasServer(project.found.project) ||
      (namesSigner(args) && (args.has('out') || statementsFolder(project.found) !== undefined)));
  const id = isOffline ? undefined : idArgument(project);
  if (id !== undefined) {
    requiredFlag(args, 'reason');
    const named = await findById(id, project);
    if (named !== undefined) return revokeNamed(named);
    if (!isDigest) throw unknownId(id);
  }
  const context = preferringServer(withEnvironment(project));
  if (namesSet(path)) return revokeSet(setNamed(path, context), context);
  await revokeStatement(await readVerifiedStatement(path, context), [readSource(path)], context);
  return 0;
}

async function revokeNamed(named: NamedChange | NamedStatement): Promise<ExitCode> {
  const { context, files } = named;
  if ('statement' in named) {
    const { statement, changes } = named;
    const stored = await revokeStatement(statement, files, context);
    const about = changes.find(({ set }) => set === statement.statement.subject[0]?.digest.sha256);
    if (stored.isSent && about !== undefined)
      context.io.out(
        progressText(
          await withServer(context, (server) =>
            readChange(server, about.set, { environment: about.environment }),
          ),
        ),
      );
    return 0;
  }
  const fetched = await fetchChange(named);
  context.io.out(requestText(fetched, named.change));
  return revokeSet({ digest: fetched.set }, context);
}

/** @param files include the file of the statement */
async function revokeStatement(
  target: AnySignedStatement,
  files: readonly { readonly bytes: Uint8Array }[],
  context: SigningContext,
): Promise<StoredStatement> {
  const { args, io } = context;
  if (target.kind === 'set-revocation')
    throw new UsageError(
      'the revocation of a set cannot be revoked',
      'have the objects approved and checked again',
    );
  if (target.kind === 'revocation' || target.kind === 'release-lock')
    throw new UsageError(
      `a ${target.kind} cannot be revoked`,
      'sign a new lock instead: countersign lock, or countersign unlock',
    );
  const draft = revocationDraft(target, requiredFlag(args, 'reason'), draftOptions(context));
  const what = `the ${target.kind} of ${target.person}`;
  if (asksFirst(context)) io.out(statementText(target));
  // `uses` says what a key must be trusted for to revoke this statement.
  const stored = await signAndStore({ ...draft, uses: keyUsesById(files) }, context, {
    question: `revoke ${what}`,
  });
  io.out(
    `${storedLabel(stored)}: ${oneLine(`${stored.signed.person} revokes ${what}`)}, sha256:${target.id}\n`,
  );
  hintToPublish(stored, context);
  return stored;
}
