// SPDX-License-Identifier: Apache-2.0
// Adds to samples and evidence packs the change bundle of each allow with a promotion or a freeze. It has the statements of the earlier
// environments, which may be in another cluster's ledger, so `verify change` shows the version's way from the pack alone.
import { join } from 'node:path';
import { markdownCode as code } from '../../base/escape/markdown.ts';
import { shellWord } from '../../base/escape/shell.ts';
import { claimedRecord, RECORD_FILE } from '../../engine/delivery/bundle/index.ts';
import { EngineError } from '../../engine/index.ts';
import { unpackChange } from '../../project/changes/read.ts';
import { besideLedger, openLedgerStore } from '../../project/changes/stores/index.ts';
import type { LedgerLocation } from '../../project/ledger/location.ts';
import type { DecisionRecord } from '../ledger/recorded.ts';
import { type OutFile, orReason } from './proofs.ts';

/** The change bundles of a pack, and the Markdown section that says how to verify each. Both are empty if no record has a process. */
export interface PackedChanges {
  readonly files: readonly OutFile[];
  readonly lines: readonly string[];
}

const folderOf = ({ decision }: DecisionRecord): string => join('bundles', decision.id);

/** Finds the change bundles beside the ledger. Rejects as reading that store does */
export async function packChanges(
  records: readonly DecisionRecord[],
  place: LedgerLocation,
): Promise<PackedChanges> {
  const wanted = records.filter(
    ({ decision }) => decision.process !== undefined && decision.verdict === 'allow',
  );
  if (wanted.length === 0) return { files: [], lines: [] };
  const found = await bundlesOf(wanted, place);
  const lineOf = (record: DecisionRecord): string => {
    const { id, time, scope } = record.decision;
    const command = `countersign verify change ${folderOf(record)} --env ${shellWord(scope.environment ?? '')} --at ${time} --project countersign.yaml`;
    return `- ${found.has(record) ? code(command) : `${id}: its change bundle is not beside the ledger; take it from the record source`}`;
  };
  return {
    files: [...found.values()].flat(),
    lines: [
      ...['', '## Promotions and freezes', ''],
      'Each command verifies the soaks, metrics, freezes and lifts of one change against your copy of the Project.',
      ...['', ...wanted.map(lineOf)],
    ],
  };
}

async function bundlesOf(
  records: readonly DecisionRecord[],
  place: LedgerLocation,
): Promise<ReadonlyMap<DecisionRecord, readonly OutFile[]>> {
  const digestOf = (bytes: Uint8Array | undefined): string | undefined =>
    bytes && claimedRecord(bytes)?.digest;
  const byDigest = new Map(records.map((one) => [digestOf(Buffer.from(JSON.stringify(one.bundle))), one]));
  const found = new Map<DecisionRecord, readonly OutFile[]>();
  const store = openLedgerStore(besideLedger(place));
  try {
    for (const entry of ((await store.list()) ?? []).filter(({ kind }) => kind === 'change')) {
      // Anybody may have written to the store. A damaged bundle shows as a missing one.
      const item = await entry.read().catch((error: unknown) => {
        if (error instanceof EngineError) return undefined;
        throw error;
      });
      const files = item && orReason(() => unpackChange(item.bytes, entry.name));
      if (files === undefined || files instanceof EngineError) continue;
      const record = byDigest.get(digestOf(files.get(RECORD_FILE)));
      if (record === undefined) continue;
      found.set(
        record,
        [...files].map(([path, bytes]) => ({
          path: join(folderOf(record), path),
          text: Buffer.from(bytes).toString(),
        })),
      );
    }
  } finally {
    await store.close();
  }
  return found;
}
