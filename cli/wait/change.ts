// SPDX-License-Identifier: Apache-2.0
// Finds the change that `wait` follows: in a change bundle, in a record, or as the newest allow of the ledger.
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { environmentNamed } from '../../engine/config/project.ts';
import { readChangeContent } from '../../engine/delivery/bundle/files.ts';
import type { ChangeFiles, Refusal } from '../../engine/delivery/bundle/index.ts';
import { type AwaitedSet, awaitedObjects } from '../../engine/delivery/gitops/progress/ledger.ts';
import { EngineError } from '../../engine/index.ts';
import { objectsOf, writeListing } from '../../engine/record/listing.ts';
import { readDecision } from '../../engine/record/predicate.ts';
import { digestOfStatement } from '../../engine/record/revocation.ts';
import { isChangeArchive, readChange } from '../../project/changes/read.ts';
import { verifyChange } from '../../project/changes/verify.ts';
import { statementFiles } from '../../project/people/statements.ts';
import type { LoadedProject } from '../../project/project.ts';
import { type DecisionRecord, readRecorded, recordedFrom } from '../../reports/ledger/recorded.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import { withLocalRecords } from '../ledger/records.ts';
import { serverRecords } from '../ledger/served.ts';
import type { Records } from '../ledger/source.ts';
import type { Server } from '../server/server.ts';

/** The change that is followed, as its record states it. */
export interface FollowedChange extends AwaitedSet {
  /** The id of the decision. */
  readonly id: string;
  readonly listing: string; // the text of set.txt: each object with its digest
  readonly revision: string | undefined; // the commit, digest or chart version that Flux or Argo CD must reach
  /** Set if the record allows nothing. */
  readonly refusal: Refusal | undefined;
  /** Absent unless the change came as a change bundle. */
  readonly files: ChangeFiles | undefined;
}

type LoadedRecord = Pick<DecisionRecord, 'decision' | 'statement' | 'lists'> & {
  readonly files?: ChangeFiles;
};

/**
 * Reads the change from the argument, or else takes the newest allow of the ledger. Its record is not verified here.
 * @throws {UsageError} @throws {EngineError} INPUT_UNREADABLE | CHANGE_SHAPE | RECORD_* @throws {AttestError} LEDGER_*
 */
export async function findFollowedChange(
  args: Args,
  environment: string,
  io: Io,
  server?: Server,
): Promise<FollowedChange> {
  const [path, second] = args.positionals;
  if (second !== undefined)
    throw new UsageError('wait follows one change', 'name one change bundle or one record');
  const newest = (records: Records): Promise<LoadedRecord> => newestAllow(records, environment, io);
  if (path !== undefined) return followedChangeOf(readFrom(path), environment, args);
  const record = await (server === undefined
    ? withLocalRecords(args, io, newest)
    : newest(serverRecords(server)));
  return followedChangeOf(record, environment, args);
}

/** @throws {UsageError} if the record is about something else @throws {EngineError} RECORD_LIST */
export function followedChangeOf(
  { decision, statement, lists, files }: LoadedRecord,
  environment: string,
  args: Args,
): FollowedChange {
  const { id, time, verdict, phase, scope, set } = decision;
  if (phase !== 'check' || scope.environment !== environment)
    throw new UsageError(
      `record ${id} is not the check of a change for environment ${JSON.stringify(environment)}`,
      `name what countersign check --env ${environment} wrote with --record or --bundle`,
    );
  const listed = objectsOf(set, lists);
  return {
    ...{ environment, id, time, files },
    set: set.digest.sha256,
    record: digestOfStatement(statement),
    objects: awaitedObjects(listed),
    listing: writeListing(listed),
    revision: args.text('revision') ?? decision.change?.id,
    refusal: verdict === 'allow' ? undefined : { message: `its verdict is ${verdict}` },
  };
}

function readFrom(path: string): LoadedRecord {
  if (!isChangeArchive(path) && !statSync(path, { throwIfNoEntry: false })?.isDirectory())
    return readRecorded(path);
  const files = readChange(path);
  const { record, listing } = readChangeContent(files);
  const recorded = recordedFrom(record, () => listing);
  if (recorded !== undefined) return { ...recorded, files };
  throw new EngineError(
    'RECORD_SHAPE',
    `record.json in ${JSON.stringify(path)} is not the record of a decision`,
  );
}

async function newestAllow(records: Records, environment: string, io: Io): Promise<LoadedRecord> {
  const terms = Object.entries({ phase: 'check', verdict: 'allow', environment }).map(([name, value]) => [
    { name, value },
  ]);
  const [row] = (await records.page({ terms, limit: 1 })).rows;
  if (row === undefined)
    throw new UsageError(
      `the ledger has no allowed check for environment ${JSON.stringify(environment)}`,
      'name the change bundle or the record to wait for',
    );
  const decision = readDecision(row.payload);
  io.err(`note: following the newest allowed check, ${decision.id} of ${decision.time}\n`);
  return { decision, statement: row.payload, lists: await records.lists(row) };
}

/**
 * Verifies a change bundle as the webhook does, before `--receiver` tells Flux to deploy it. Returns the reason if it is not approved.
 * The list of policies is empty, because only the webhook knows which ones it has in force.
 * @throws {UsageError} without a change bundle or a Project
 */
export async function approvalRefusal(
  { files, environment }: Pick<FollowedChange, 'files' | 'environment'>,
  {
    found,
    cluster,
    now,
  }: { readonly found: LoadedProject | undefined; readonly cluster: string | undefined; readonly now: Date },
): Promise<Refusal | undefined> {
  if (files === undefined || found === undefined)
    throw new UsageError(
      '--receiver needs a change bundle and the Project, to verify the approvals first',
      'name the folder that countersign check --bundle wrote, and use --project FILE',
    );
  const folder = found.project.statements && resolve(found.directory, found.project.statements.directory);
  const set = await verifyChange(files, {
    ...{ found, cluster, now },
    environments: [environmentNamed(found.project, environment)],
    policies: new Map([[environment, []]]),
    statements: folder === undefined ? [] : statementFiles(folder, true),
  });
  if (set === undefined) return { message: 'it is for another environment' };
  const isLate = set.startBy !== undefined && Date.parse(set.startBy) < now.getTime();
  const late = isLate ? { message: `it had to be applied by ${set.startBy}` } : undefined;
  // The record never counts (`refusal`), was revoked, may not be applied for the first time (`startRefusal`), or is too old.
  return set.refusal ?? set.revoked ?? set.startRefusal ?? late;
}
