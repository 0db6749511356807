// SPDX-License-Identifier: Apache-2.0
// `waive ID [RULE]`: shows a denied change, and chooses the finding that the waiver is for.
import { oneLine } from '../../../base/escape/log.ts';
import { shellWord } from '../../../base/escape/shell.ts';
import { isWaivable } from '../../../engine/approvals/index.ts';
import { SEVERITIES } from '../../../engine/evaluate/decide/finding.ts';
import type { RecordedFinding } from '../../../engine/record/predicate.ts';
import { UsageError } from '../../exit.ts';
import { shortId } from '../context.ts';
import { fetchChange, requestText } from './change.ts';
import type { NamedChange } from './find.ts';

/** The only failing finding that fits the rule and `--object`, with the ticket of the change. @throws {UsageError} */
export async function findingToWaive(
  named: NamedChange,
  wanted: string | undefined,
): Promise<RecordedFinding & { readonly ticket: string | undefined }> {
  const { args, io } = named.context;
  const fetched = await fetchChange(named);
  io.out(`${requestText(fetched, named.change)}\n`);
  const id = shortId(fetched.set);
  // One waiver covers all findings of a rule in an object. The worst of them limits its length, and comes last so that the Map keeps it.
  const failing = fetched.predicate.findings
    .filter(({ result, rule }) => result === 'fail' && isWaivable(rule))
    .sort((a, b) => SEVERITIES.indexOf(b.severity) - SEVERITIES.indexOf(a.severity));
  const choices = [...new Map(failing.map((one) => [`${one.rule} ${one.object}`, one])).values()];
  if (choices.length === 0)
    throw new UsageError(
      `change ${id} has no finding to waive`,
      `countersign approve ${id} shows what it waits for`,
    );
  const fitting = choices.filter(
    ({ rule, object }) => rule === (wanted ?? rule) && object === (args.text('object') ?? object),
  );
  const [only, second] = fitting;
  if (only !== undefined && second === undefined)
    return { ...only, ticket: fetched.predicate.change?.ticket };
  for (const { rule, object } of only === undefined ? choices : fitting) {
    const isOnlyObject = choices.filter((one) => one.rule === rule).length === 1;
    io.out(
      `${oneLine(`countersign waive ${id} ${shellWord(rule)}${isOnlyObject ? '' : ` --object ${shellWord(object)}`} --reason TEXT`)}\n`,
    );
  }
  throw new UsageError(
    only === undefined
      ? `change ${id} has no such finding`
      : `change ${id} has ${fitting.length} findings, and a waiver covers one`,
    'run one of the commands above',
  );
}
