// SPDX-License-Identifier: Apache-2.0
// `countersign waivers`: lists the waivers of an environment with their state. `records waivers` prints the same list, with uses from the
// ledger.

import { jsonText } from '../../base/escape/json.ts';
import { oneLine } from '../../base/escape/log.ts';
import { at } from '../../base/json/fields.ts';
import { parseFile } from '../../base/json/strict.ts';
import { plural } from '../../base/text.ts';
import { type AnySignedStatement, tooLongFor, type Waiver } from '../../engine/approvals/index.ts';
import { readSource } from '../../project/files/read.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { formatOf } from '../flags/values.ts';
import type { Io } from '../io.ts';
import { gatherStatements, signingContext } from './context.ts';
import { READING_FLAGS } from './signing.ts';

const SOON_MS = 14 * 86_400_000;

export const waivers: Command = {
  name: 'waivers',
  summary: 'Lists the waivers of an environment: in force, expiring, expired, unused, too broad.',
  positionals: '[DECISION…]',
  details:
    'DECISION is the output of check --format json. A waiver is unused if no DECISION used it, expiring in its last 14 days, and too broad if\nit covers every object of a kind in a namespace.',
  flags: {
    ...READING_FLAGS,
    approvals: {
      value: 'DIR',
      multiple: true,
      help: 'folder of signed statements, in addition to those of the Project',
    },
    format: { value: 'text|json', help: 'how to print them' },
  },
  run,
};

/** How often each waiver was used, by its id, in the decisions that were searched. */
export type UseCounts = ReadonlyMap<string, number>;

/** A waiver's id and its start. The ledger is searched for uses from then on, because the approval may be newer than the first use. */
export interface WaiverSince {
  readonly id: string;
  readonly since: string;
}

interface WaiverListing extends Waiver {
  readonly state: 'in force' | 'expiring' | 'expired' | 'not yet';
  readonly uses?: number;
  readonly isUnused?: boolean;
  /** The severities for which the waiver lasts too long. */
  readonly tooLongFor: readonly string[];
  readonly isTooBroad: boolean;
}

async function run(args: Args, io: Io): Promise<ExitCode> {
  return listWaivers(args, io, async () =>
    args.positionals.length === 0 ? undefined : countUses(args.positionals.flatMap(usedBy)),
  );
}

/** Counts how often each id occurs. `ids` has one entry for each decision that used a waiver. */
export function countUses(ids: readonly string[]): UseCounts {
  const uses = new Map<string, number>();
  for (const id of ids) uses.set(id, (uses.get(id) ?? 0) + 1);
  return uses;
}

/** Lists the waivers of the environment that the flags name. `usesOf` counts how often each was used, if that is known. */
export async function listWaivers(
  args: Args,
  io: Io,
  usesOf: (requested: readonly WaiverSince[], environment: string) => Promise<UseCounts | undefined>,
): Promise<ExitCode> {
  const format = formatOf(args, ['text', 'json']);
  const context = { ...signingContext(args, io), prefersServer: true };
  const { standing, signed, notes } = await gatherStatements(context);
  const { longestDays } = standing;
  const uses = await usesOf(waiversWithStart(standing.waivers, signed), context.environment.name);
  const listed = [...standing.waivers]
    .sort((a, b) => Date.parse(a.expires) - Date.parse(b.expires) || (a.id < b.id ? -1 : 1))
    .map((waiver) => listedOf(waiver, { uses, longestDays, now: io.now() }));
  io.out(format === 'json' ? `${jsonText(listed, 2)}\n` : waiversText(listed));
  for (const note of notes) io.err(`note: ${oneLine(note)}\n`);
  return 0;
}

function waiversWithStart(
  waivers: readonly Waiver[],
  signed: readonly AnySignedStatement[],
): readonly WaiverSince[] {
  const ids = new Set(waivers.map(({ id }) => id));
  return signed.flatMap((one) =>
    one.kind === 'waiver' && ids.has(one.id)
      ? [{ id: one.id, since: one.statement.predicate.notBefore }]
      : [],
  );
}

interface ListingContext {
  readonly uses: UseCounts | undefined;
  readonly longestDays: Parameters<typeof tooLongFor>[1];
  readonly now: Date;
}

function listedOf(waiver: Waiver, { uses, longestDays, now }: ListingContext): WaiverListing {
  const left = Date.parse(waiver.expires) - now.getTime();
  const begun = now.getTime() >= Date.parse(waiver.notBefore);
  const state = left <= 0 ? 'expired' : !begun ? 'not yet' : left <= SOON_MS ? 'expiring' : 'in force';
  return {
    ...waiver,
    state,
    ...(uses === undefined ? {} : { uses: uses.get(waiver.id) ?? 0 }),
    ...(uses === undefined || state === 'expired' ? {} : { isUnused: !uses.has(waiver.id) }),
    tooLongFor: tooLongFor(waiver, longestDays),
    isTooBroad: waiver.object.endsWith('/*'),
  };
}

/** The waivers that a Decision names, once each. */
function usedBy(file: string): readonly string[] {
  const used = waiversIn(parseFile(readSource(file).bytes)?.value);
  if (used !== undefined) return used;
  throw new UsageError(`${JSON.stringify(file)} is not a Decision`, 'use the output of check --format json');
}

/** The ids of waivers in a Decision, or in the predicate of its record, once each; undefined if the value is neither. */
export function waiversIn(decision: unknown): readonly string[] | undefined {
  const findings: unknown = at(decision, 'findings');
  if (!Array.isArray(findings)) return undefined;
  const used = findings.flatMap((finding: unknown) => {
    const waiver: unknown = at(finding, 'waiver');
    return typeof waiver === 'string' ? [waiver] : [];
  });
  return [...new Set(used)];
}

function waiversText(listed: readonly WaiverListing[]): string {
  const lines = listed.flatMap((one) => {
    const marks = [
      one.state,
      ...(one.isUnused === true ? ['unused'] : []),
      ...(one.isTooBroad ? ['too broad'] : []),
    ];
    const uses = one.uses === undefined ? '' : `, used by ${plural(one.uses, 'decision')}`;
    return [
      `${marks.join(', ')}: ${oneLine(one.rule)} for ${oneLine(one.object)}, until ${one.expires}`,
      `    ${oneLine(one.ticket)}, requested by ${one.requester}, approved by ${one.approver}: ${oneLine(one.reason)}`,
      `    sha256:${one.id}${uses}`,
    ];
  });
  const count = plural(listed.length, 'waiver');
  return `${[...lines, count].join('\n')}\n`;
}
