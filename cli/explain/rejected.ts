// SPDX-License-Identifier: Apache-2.0
// For `countersign explain`: explains a rejection, which is a person's signed veto against a set of objects, and prints the command that
// lifts it. A record has no messages, so signer and reason come from the Project's folder of signed statements.
import { relative } from 'node:path';
import { oneLine } from '../../base/escape/log.ts';
import { commandLine } from '../../base/escape/shell.ts';
import { REJECTED_RULE, rejectedText, rejectionsOfRecord } from '../../engine/approvals/index.ts';
import { EngineError } from '../../engine/index.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { gatherFor } from '../../project/people/standing.ts';
import type { DeniedChange } from './ways.ts';

const isRejected = ({ findings }: DecisionPredicate): boolean =>
  findings.some(({ rule, result }) => rule === REJECTED_RULE && result === 'fail');

const RULE =
  'Only the person who rejected the change can lift that. Changed objects are a new set, which nobody has rejected.';

/** The paragraphs about the rejections of a denied change. Empty if it was not rejected. */
export async function rejectionPart(denied: DeniedChange): Promise<readonly string[]> {
  const { decision, found, environment, signingOf, project, now } = denied;
  if (!isRejected(decision)) return [];
  // `folders` is empty, because `explain` has no `--approvals`: only the Project's own folder is read.
  const gathered = await gatherFor({ found, environment, folders: [], now }).catch((error: unknown) => {
    if (error instanceof EngineError) return error;
    throw error;
  });
  if (gathered instanceof EngineError)
    return [RULE, `The rejection cannot be shown: ${oneLine(gathered.message)}.`];
  const rejections = rejectionsOfRecord(gathered.standing.approvals, decision.set);
  if (rejections.length === 0)
    return [
      RULE,
      "The Project's folder has no rejection of these objects in force. It was revoked, or it is in a record source; the denial itself names the person.",
    ];
  return [
    RULE,
    ...rejections.flatMap((one) => {
      const file =
        gathered.signed.find(({ id, person }) => id === one.id && person === one.person)?.file ?? 'FILE';
      const words = [
        'countersign',
        'revoke',
        relative('.', file),
        '--reason',
        'REASON',
        '--env',
        environment.name,
      ];
      return [
        oneLine(rejectedText(one, 'it')),
        ['```sh', commandLine([...words, ...signingOf(one.person), ...project]), '```'].join('\n'),
      ];
    }),
  ];
}
