// SPDX-License-Identifier: Apache-2.0
// For `publish`: reads a change bundle or a signed statement, and verifies it as the webhook will, so that a mistake is noticed before it
// is published.

import type { Project } from '../../engine/config/project.ts';
import { notAChangeBundle, readChangeContent } from '../../engine/delivery/bundle/files.ts';
import {
  type ApprovedSet,
  type ChangeFiles,
  claimedRecord,
  RECORD_FILE,
  type Refusal,
} from '../../engine/delivery/bundle/index.ts';
import { changeItem, type Item, itemOf, MAX_ITEM_BYTES } from '../../project/changes/items.ts';
import { readChange } from '../../project/changes/read.ts';
import { claimOf, signerOf, UNKNOWN_STATEMENT } from '../../project/changes/statement.ts';
import { verifyChange } from '../../project/changes/verify.ts';
import { readLarge } from '../../project/files/read.ts';
import { keysBeforeVoucher } from '../../project/people/login.ts';
import { statementsFolder } from '../../project/people/standing.ts';
import { statementFiles } from '../../project/people/statements.ts';
import type { LoadedProject } from '../../project/project.ts';
import { UsageError } from '../exit.ts';

interface VerifyItemOptions {
  /** Without a Project, only the format and the digests are checked. */
  readonly found: LoadedProject | undefined;
  readonly now: Date;
  /** Set by `--earlier`: accepts a change that may no longer be applied for the first time, for clusters that already run it. */
  readonly isEarlier: boolean;
  /** Whether only the server gets the item. It adds the voucher that a signature by login may still lack. */
  readonly isForServer?: boolean;
}

/** An item, and the reason if clusters would not accept it. */
export interface VerifiedItem {
  readonly item: Item;
  readonly refusal: Refusal | undefined;
}

/**
 * Reads a `.json` file as a statement, and any other path as a change bundle.
 * Rejects with {EngineError} CHANGE_SHAPE | INPUT_UNREADABLE | INPUT_TOO_LARGE; {UsageError}
 */
export async function readVerifiedItem(path: string, options: VerifyItemOptions): Promise<VerifiedItem> {
  if (!/\.json$/i.test(path)) {
    const files = readChange(path);
    return { refusal: await changeRefusal(files, options), item: changeItem(files) };
  }
  if (options.isEarlier) throw new UsageError('--earlier has no effect: this is a statement', 'leave it out');
  const item = itemOf('statement', readLarge(path, MAX_ITEM_BYTES.statement).bytes);
  return { item, refusal: await statementRefusal(item.bytes, options) };
}

/** Why clusters would ignore a statement: its format, environment or signer. Undefined if they would accept it. */
async function statementRefusal(
  bytes: Uint8Array,
  { found, now, isForServer }: VerifyItemOptions,
): Promise<Refusal | undefined> {
  const claimed = claimOf(bytes);
  if (claimed === undefined)
    return claimedRecord(bytes) === undefined
      ? { message: UNKNOWN_STATEMENT }
      : {
          message: 'a record travels only with its objects',
          remedy: 'publish the folder that check --bundle writes',
        };
  if (found === undefined) return undefined;
  if (!hasEnvironment(found.project, claimed.environment)) return unknownEnvironment(claimed.environment);
  const file = { name: '', bytes, isOwn: false };
  const stored = await signerOf(file, found.project, now);
  const keyring = typeof stored === 'string' && isForServer ? keysBeforeVoucher(found.project) : undefined;
  const signer = keyring ? await signerOf(file, found.project, now, keyring) : stored;
  // A string is the reason why the Project does not accept the signer.
  return typeof signer === 'string' ? { message: signer } : undefined;
}

/** Why clusters would refuse a change bundle; undefined if they would accept it. `mismatch`: its objects differ from its record. */
async function changeRefusal(files: ChangeFiles, options: VerifyItemOptions): Promise<Refusal | undefined> {
  const { found, now } = options;
  const { record, mismatch } = readChangeContent(files);
  const claimed = claimedRecord(record);
  if (claimed === undefined) throw notAChangeBundle(`${RECORD_FILE} is not a signed record`);
  if (found === undefined) return mismatch === undefined ? undefined : { message: mismatch };
  const environment = found.project.environments.find(({ name }) => name === claimed.environment);
  const folder = statementsFolder(found);
  const set =
    environment &&
    (await verifyChange(files, {
      found,
      environments: [environment],
      cluster: environment.cluster,
      // The empty list skips the comparison of policies, because only a cluster knows which ones it has in force.
      policies: new Map([[environment.name, []]]),
      statements: folder === undefined ? [] : statementFiles(folder, true),
      now,
    }));
  if (set === undefined) return unknownEnvironment(claimed.environment);
  // `refusal`: the record never counts. `revoked`: somebody has revoked it, or a statement that it needs.
  return set.refusal ?? set.revoked ?? (options.isEarlier ? undefined : lateRefusal(set, now));
}

/** Why the change may not be applied for the first time: a passed deadline, or `startRefusal` (a rejection, a changed Project…). */
function lateRefusal({ startRefusal, startBy = '' }: ApprovedSet, now: Date): Refusal | undefined {
  if (startRefusal?.rule !== undefined) return startRefusal;
  const isLate = Date.parse(startBy) < now.getTime();
  const message = startRefusal?.message ?? (isLate ? `it had to be applied by ${startBy}` : undefined);
  const remedy = 'approve and check the change again; if clusters already run it, add --earlier';
  return message === undefined ? undefined : { message, remedy };
}

const hasEnvironment = ({ environments }: Project, wanted: string): boolean =>
  environments.some(({ name }) => name === wanted);

const unknownEnvironment = (name: string | undefined): Refusal => ({
  message:
    name === undefined
      ? 'its record names no environment'
      : `it is for environment ${JSON.stringify(name)}, which the Project does not have`,
  remedy: 'name the Project of the cluster with --project FILE',
});
