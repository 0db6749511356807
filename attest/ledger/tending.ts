// SPDX-License-Identifier: Apache-2.0
import { setTimeout } from 'node:timers/promises';
import type { ArchiveTo } from './archive/index.ts';
import {
  archiveParts,
  closeParts,
  type Hold,
  openKeeping,
  type Retention,
  retainParts,
} from './parts/index.ts';
import type { TermsOf } from './search/terms.ts';

/** What is done with old records. */
export interface Tending {
  readonly now: Date;
  readonly termsOf: TermsOf;
  readonly closeAfterMs: number;
  readonly archive?: ArchiveTo;
  readonly retention: readonly Retention[];
  readonly holds: readonly Hold[];
}

/** Between two steps, so that those who add records get their turn. */
const PAUSE_MS = 50;

/**
 * Does the work on a ledger that nobody waits for. It copies the records of an earlier format into today's tables, closes parts, removes
 * records that need not be kept, and archives the rest. It may be interrupted at any time, and goes on the next time.
 * Rejects with {AttestError} LEDGER_* | ARCHIVE_* | RETENTION_CLOCK | KEY_UNREADABLE
 */
export async function tendLedger(directory: string, tending: Tending): Promise<void> {
  const { now, termsOf, closeAfterMs, archive } = tending;
  const keeping = await openKeeping(directory);
  try {
    while (keeping.store.takeOver()) await setTimeout(PAUSE_MS);
    await closeParts(keeping, { now, termsOf, afterMs: closeAfterMs });
    try {
      const removals = retainParts(keeping, { ...tending, isDryRun: false, isConfirmed: false });
      while (!(await removals.next()).done) await setTimeout(PAUSE_MS);
    } finally {
      // Retention may wait for a person. The disk must not fill up meanwhile.
      if (archive !== undefined) await archiveParts(keeping, archive);
    }
  } finally {
    await keeping.close();
  }
}
