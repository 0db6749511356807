// SPDX-License-Identifier: Apache-2.0
// The database file of a ledger: its tables, how rows are packed, and how ledgers of the first format become ledgers of today's.
//
// - schema.ts has the tables, and statements.ts prepares statements for them.
// - packed.ts packs records, with dictionaries that dictionary.ts chooses; notes.ts packs checkpoints.
// - writer.ts adds rows, and packed_rows.ts reads them. nodes.ts computes the small nodes of the tree, which are not stored.
// - source.ts joins rows of several files, and ledger_rows.ts makes one ledger of them. parts.ts opens the other files,
//   which part_file.ts writes and part_table.ts lists. upkeep_tables.ts says who may delete them.
// - first_format.ts reads the first format, and migration/ replaces it.

export { FIRST_FORMAT, firstFormatRows } from './first_format.ts';
export { type LedgerRows, ledgerRows } from './ledger_rows.ts';
export { hasFirstFormat, replaceFirstFormat, takeOver } from './migration/index.ts';
export { type PartWriter, type WrittenPart, writePart } from './part_file.ts';
export { type PartTable, partTable, type StoredPart } from './part_table.ts';
export { isRemote, PartAway, type Parts } from './parts.ts';
export type { FileRows } from './rows.ts';
export { FORMAT, SCHEMA } from './schema.ts';
export { asBytes, asNumber, asText, statementOf } from './statements.ts';
export { type ClockReading, type UpkeepTables, upkeepTables } from './upkeep_tables.ts';
export { type Writer, writerInto } from './writer.ts';
