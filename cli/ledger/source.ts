// SPDX-License-Identifier: Apache-2.0
// The interface through which commands read records. records.ts implements it for a ledger, and served.ts for a server.
import { AttestError, type LedgerRow, type SearchQuery, type SigstoreBundle } from '../../attest/index.ts';
import type { FindList } from '../../engine/record/listing.ts';
import type { Server } from '../server/server.ts';

/** A statement with its index in the ledger. */
export type RecordRow = Pick<LedgerRow, 'number' | 'payload'>;

export interface Records {
  /** Absent for a ledger that is opened directly. */
  readonly server?: Server;
  /** The newest matches first. `next` is the value of `before` for the next page. */
  page(
    query: SearchQuery,
  ): Promise<{ readonly rows: readonly RecordRow[]; readonly next?: number | undefined }>;
  /** Rejects with {AttestError} RECORD_UNKNOWN */
  entry(index: number): Promise<RecordRow>;
  /** The record with its proof. By default the proof leads to the first checkpoint that holds it. */
  bundle(row: RecordRow, checkpoint?: 'newest' | { readonly file: string }): Promise<SigstoreBundle>;
  /** Finds the list of objects of a large record. */
  lists(row: RecordRow): Promise<FindList>;
}

export const unknownRecord = (message: string): AttestError =>
  new AttestError('RECORD_UNKNOWN', message, {
    hint: 'countersign records list shows the records; only checks with --record are stored',
  });
