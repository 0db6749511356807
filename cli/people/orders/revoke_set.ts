// SPDX-License-Identifier: Apache-2.0
// `countersign revoke` for a set of objects: signs that its records and approvals no longer count, so that the webhook denies it.
import { oneLine } from '../../../base/escape/log.ts';
import { setRevocationDraft } from '../../../project/people/drafts.ts';
import type { ExitCode } from '../../exit.ts';
import { requiredFlag } from '../../flags/values.ts';
import { type SigningContext, shortId } from '../context.ts';
import { draftOptions, shown, signAndStore, storedLabel } from '../signing.ts';
import { hintToPublish } from './effect.ts';
import { type NamedSet, namedSetLine } from './named.ts';

/** The record of the set need not verify, because a revocation only restricts. */
export async function revokeSet(set: NamedSet, context: SigningContext): Promise<ExitCode> {
  const { args, environment, io } = context;
  const stored = await signAndStore(
    setRevocationDraft(
      { set: set.digest, record: set.record, reason: requiredFlag(args, 'reason') },
      draftOptions(context),
    ),
    context,
    context.isById && { question: `revoke change ${shortId(set.digest)} and its approvals` },
  );
  io.out(
    `${storedLabel(stored)}: ${oneLine(stored.signed.person)} revokes this set in ${shown(environment.name)}, with its records and approvals\n${namedSetLine(set)}`,
  );
  io.err('note: objects that already run are not removed; apply another approved change, or roll back\n');
  if (stored.change?.state === 'waiting')
    io.out(
      `next: it can be approved again; to forbid that, run countersign reject ${shortId(set.digest)} --reason TEXT\n`,
    );
  else if (stored.isSent)
    io.out('next: if it runs, a deployer runs countersign deploy --rollback, or deploys another change\n');
  hintToPublish(stored, context);
  return 0;
}
