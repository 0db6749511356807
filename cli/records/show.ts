// SPDX-License-Identifier: Apache-2.0
// `countersign records show`: prints one record of the ledger as text, as a Sigstore bundle, as its statement, or as its list of objects.

import { orUndefined } from '../../base/error.ts';
import { jsonText } from '../../base/escape/json.ts';
import { oneLine, visible } from '../../base/escape/log.ts';
import { parseJson } from '../../base/json/parse.ts';
import { EngineError } from '../../engine/index.ts';
import { describeSetSize, isLarge, listingOf } from '../../engine/record/listing.ts';
import {
  type DecisionPredicate,
  decisionOf,
  isDecisionType,
  readDecision,
} from '../../engine/record/predicate.ts';
import { relationsOf } from '../../engine/record/relations.ts';
import { summarizeStatement } from '../../engine/record/summary.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { LEDGER_FLAGS } from '../flags/ledger.ts';
import { formatOf } from '../flags/values.ts';
import type { Io } from '../io.ts';
import type { RecordRow } from '../ledger/source.ts';
import { ASKING_FLAGS } from '../server/flags.ts';
import { appliedLines } from './applied.ts';
import { recordName, withRecord } from './named.ts';

export const recordsShow: Command = {
  name: 'records show',
  summary: 'Shows one record of the ledger: what it says, and that the log holds it.',
  positionals: 'INDEX|ID',
  details:
    'To check who signed the record, and whether that key is trusted, use verify record with a trust file.',
  flags: {
    format: {
      value: 'text|json|statement|set',
      help: 'text (default); json: its Sigstore bundle; statement: the signed bytes; set: the list of its objects (set.txt)',
    },
    ...LEDGER_FLAGS,
    ...ASKING_FLAGS,
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  const name = recordName(args, 'records show');
  const format = formatOf(args, ['text', 'json', 'statement', 'set']);
  const { row, bundle, lists, applied } = await withRecord(name, { args, io }, async (found, records) => ({
    row: found,
    applied: format === 'text' ? await appliedLines(found, records) : [],
    bundle: await records.bundle(found),
    lists: format === 'set' ? await records.lists(found) : () => undefined,
  }));
  if (format === 'json') io.out(`${jsonText(bundle)}\n`);
  else if (format === 'statement') io.out(`${Buffer.from(row.payload).toString('utf8')}\n`);
  else if (format === 'set') io.out(listingOf(decisionIn(row, name).set, lists));
  else io.out(recordText(row, bundle.verificationMaterial.publicKey.hint, applied));
  return 0;
}

/** @throws {UsageError} for a record that is not about a set of objects */
function decisionIn({ payload }: RecordRow, name: string): DecisionPredicate {
  if (isDecisionType(summarizeStatement(payload).predicateType)) return readDecision(payload);
  throw new UsageError(
    `record ${JSON.stringify(name)} is not a decision, so it lists no objects`,
    'leave --format set out',
  );
}

/** How many objects a decision is about, and its relations to other records. */
function detailsOf({ payload }: RecordRow): readonly (readonly [string, string])[] {
  const decided = isDecisionType(summarizeStatement(payload).predicateType) ? decisionOf(payload) : undefined;
  if (decided === undefined || decided instanceof EngineError) return [];
  const where = isLarge(decided.set) ? ', listed by --format set' : '';
  return [['objects', `${describeSetSize(decided.set)}${where}`], ...relationsOf(decided)];
}

function recordText(row: RecordRow, keyId: string, applied: readonly string[]): string {
  const { rules, ...summary } = summarizeStatement(row.payload);
  const lines = [
    ['index', String(row.number)],
    ...Object.entries(summary),
    ...detailsOf(row),
    ...applied.map((text) => ['applied', text]),
    ...rules.map((rule) => ['failed', rule]),
    ['key id', keyId],
  ].map(([name = '', value = '']) => `${name.padEnd(14)} ${oneLine(value)}`);
  return `${lines.join('\n')}\n\n${visible(pretty(row.payload))}\n`;
}

/** Indents the statement for a reader. `--format statement` prints the signed bytes themselves. */
function pretty(payload: Uint8Array): string {
  const text = Buffer.from(payload).toString('utf8');
  return orUndefined(() => JSON.stringify(parseJson(text), null, 2)) ?? text;
}
