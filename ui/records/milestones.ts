// SPDX-License-Identifier: Apache-2.0
// Reads the milestones of a statement for the figures about delivery, verifies its signature once, and keeps both in the index's table
// `milestone`. Which keys are trusted can change with the Project, so the table has the signer and no verdict about it.
import type { IndexFile } from '../../attest/ledger/indexes/file.ts';
import type { LedgerRow } from '../../attest/ledger/reading/rows.ts';
import { at, listAt, textAt } from '../../base/json/fields.ts';
import { parseJson } from '../../base/json/parse.ts';
import { APPROVAL_RULE } from '../../engine/approvals/approval.ts';
import { isSignedBy } from '../../project/ledger/timeline.ts';
import type { CheckMilestone, IndexedRecord, Milestone, SignedMilestones } from '../site/index.ts';

/** The milestones of a statement, given its columns. The statement is not verified here, so any shape is accepted. */
export function milestonesOf(record: IndexedRecord, predicate: unknown): readonly Milestone[] {
  const { environment, kind, phase } = record;
  if (environment === undefined) return [];
  const found =
    kind === 'delivery-event'
      ? startsIn(predicate, environment)
      : kind === 'drift'
        ? driftIn(predicate, environment)
        : phase === 'check'
          ? checkIn(record, predicate, environment)
          : glassIn(record, predicate, environment);
  return found.filter((one) => !Number.isNaN(one.at));
}

const timeAt = (value: unknown, name: string): number => Date.parse(textAt(value, name) ?? '');

/** A snapshot only repeats earlier events. Adopted and reinstated sets ran before, so they change nothing. */
const startsIn = (predicate: unknown, environment: string): readonly Milestone[] =>
  (at(predicate, 'snapshot') === undefined ? listAt(predicate, 'events') : []).flatMap((event) => {
    const [set, record, how, application] = ['set', 'record', 'how', 'application'].map((name) =>
      textAt(event, name),
    );
    if (at(event, 'kind') !== 'started' || set === undefined || record === undefined) return [];
    if (how !== 'applied' && how !== 'rolled-back') return [];
    const start = { environment, at: timeAt(event, 'time'), set, record, isRollback: how === 'rolled-back' };
    return { kind: 'start', ...start, ...(application !== undefined && { application }) };
  });

const driftIn = (predicate: unknown, environment: string): readonly Milestone[] =>
  listAt(predicate, 'began').map((drift) => {
    const [object = '', set] = [textAt(drift, 'id'), textAt(drift, 'set')];
    return {
      kind: 'drift',
      environment,
      at: timeAt(drift, 'since'),
      object,
      ...(set !== undefined && { set }),
    };
  });

/** The ids of the waivers (`skip`) or break-glass statements (`warn`) that lifted a denial. */
const signedIn = (predicate: unknown, result: 'skip' | 'warn'): readonly string[] => [
  ...new Set(
    listAt(predicate, 'findings').flatMap((one) =>
      at(one, 'result') === result ? (textAt(one, 'waiver') ?? []) : [],
    ),
  ),
];

function glassIn(record: IndexedRecord, predicate: unknown, environment: string): readonly Milestone[] {
  const { phase, basis, verdict, approval, team } = record;
  if (phase !== 'admission' || basis !== 'break-glass' || verdict !== 'allow' || approval !== undefined)
    return [];
  const place = { environment, at: timeAt(predicate, 'time'), ...(team !== undefined && { team }) };
  return signedIn(predicate, 'warn').map((id) => ({ kind: 'break-glass', id, ...place }));
}

function checkIn(record: IndexedRecord, predicate: unknown, environment: string): readonly Milestone[] {
  const { digest, set, application, team, verdict, basis, previous, failed } = record;
  const lacksApproval = failed.includes(APPROVAL_RULE);
  const approvals = listAt(predicate, 'approvalRule', 'got').flatMap(
    (one) => textAt(one, 'digest', 'sha256') ?? [],
  );
  if (set === undefined || (verdict !== 'allow' && !lacksApproval && approvals.length === 0)) return [];
  const used = {
    waivers: basis === 'waiver' || signedIn(predicate, 'skip').length > 0,
    breakGlass: basis === 'break-glass',
    // A break-glass lifts too, and counts as itself.
    lifts: listAt(predicate, 'process', 'lifted').some((one) => at(one, 'breakGlass') === undefined),
  };
  return [
    {
      ...{ kind: 'check', environment, at: timeAt(predicate, 'time'), record: digest, set },
      ...(application !== undefined && { application }),
      ...(team !== undefined && { team }),
      ...{ isAllow: verdict === 'allow', isRollback: previous?.relation === 'rollback-to' },
      ...{ lacksApproval, approvals, images: verdict === 'allow' ? imagesIn(predicate) : [] },
      exceptions: (['waivers', 'breakGlass', 'lifts'] as const).filter((name) => used[name]),
    },
  ];
}

function imagesIn(predicate: unknown): CheckMilestone['images'] {
  const promoted = new Map(
    listAt(predicate, 'process', 'promotion', 'images').map((one) => [textAt(one, 'digest'), one]),
  );
  const digests = listAt(predicate, 'images').flatMap((one) => textAt(one, 'digest', 'sha256') ?? []);
  return [...new Set(digests)].map((digest) => {
    const own = promoted.get(`sha256:${digest}`);
    const starts = listAt(own, 'soaks').flatMap((soak) => timeAt(soak, 'from') || []);
    return {
      digest,
      ...(starts.length > 0 && { since: Math.min(...starts) }),
      ...(at(own, 'known') !== undefined && { isKnown: true }),
    };
  });
}

/** Equal public keys share one array, because `isSignedBy` caches the parsed key by that array. */
const signers = new Map<string, Uint8Array>();
const MOST_SIGNERS = 1_000;

/** The public key of a row in base64, if its signature is valid. */
export function signerOf(row: LedgerRow): string | undefined {
  const name = Buffer.from(row.publicKey).toString('base64');
  const key = signers.get(name) ?? Uint8Array.from(row.publicKey);
  if (signers.size >= MOST_SIGNERS) signers.clear();
  signers.set(name, key);
  try {
    return isSignedBy(row, [key]) ? name : undefined;
  } catch {
    // A key that cannot be read has signed nothing.
    return undefined;
  }
}

export function insertMilestones({ sql }: IndexFile, { entry, signer, milestones }: SignedMilestones): void {
  const latest = Math.max(...milestones.map((one) => one.at));
  sql('INSERT OR IGNORE INTO milestone VALUES (?, ?, ?, ?)').run(
    entry,
    latest,
    signer ?? null,
    JSON.stringify(milestones),
  );
}

/** Only `insertMilestones` writes the column, and each version of its content has a file of its own. */
const isMilestones = (value: unknown): value is readonly Milestone[] => Array.isArray(value);

/** Up to `limit` entries above `after` that have a milestone at `from` or later, the oldest first. */
export const selectMilestones = (
  { sql }: IndexFile,
  { from, after, limit }: { readonly from: number; readonly after: number; readonly limit: number },
): readonly SignedMilestones[] =>
  sql('SELECT entry, signer, list FROM milestone WHERE entry > ? AND at >= ? ORDER BY entry LIMIT +?')
    .all(after, from, limit)
    .map(({ entry, signer, list }) => {
      const milestones: unknown = parseJson(String(list));
      return {
        entry: Number(entry),
        signer: textAt(signer),
        milestones: isMilestones(milestones) ? milestones : [],
      };
    });
