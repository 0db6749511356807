// SPDX-License-Identifier: Apache-2.0
// For `records export --vsa`: signs a SLSA verification summary attestation (VSA) for each of many records.

import { refuseForRecords, type SigstoreBundle, signStatement } from '../../attest/index.ts';
import { oneLine } from '../../base/escape/log.ts';
import { verificationSummaryOf } from '../../engine/record/vsa.ts';
import { listsIn } from '../../project/ledger/lists.ts';
import { openLedgerForSigning } from '../../project/ledger/state.ts';
import type { TrustAtTime } from '../../reports/ledger/ended.ts';
import { recordedIn } from '../../reports/ledger/recorded.ts';
import { checksOf } from '../../reports/ledger/verify.ts';
import type { Args } from '../args.ts';
import { keyRequest } from '../flags/signing.ts';
import type { Io } from '../io.ts';
import { findLedger } from '../ledger/locate.ts';
import { trustFromFlags } from '../ledger/trust.ts';
import { openKey } from '../sign/key.ts';

export interface Summaries {
  /**
   * Returns a summary for each record that held as an allow when it was signed, and adds it to the ledger. Other records are named
   * on stderr.
   */
  of(bundles: readonly SigstoreBundle[]): Promise<readonly SigstoreBundle[]>;
  /** The keys and logs that records are verified against. */
  readonly trusted: TrustAtTime;
  /** The number of records without a summary. */
  refused(): number;
  close(): Promise<void>;
}

/** Opens key and ledger. Rejects with {AttestError} KEY_… | LEDGER_… | TRUST_… */
export async function openSummaries(args: Args, io: Io): Promise<Summaries> {
  const { place, found } = findLedger(args);
  const trusted = trustFromFlags(args, { found, state: place.state, now: io.now() });
  const { signer } = await openKey(keyRequest(args), io);
  refuseForRecords(signer); // the ledger accepts only ECDSA P-256 keys
  const ledger = await openLedgerForSigning(place, signer, io);
  let refused = 0;

  async function summarise(bundle: SigstoreBundle): Promise<readonly SigstoreBundle[]> {
    const record = recordedIn(bundle, listsIn(place.state));
    if (record === undefined) return [];
    const failed = checksOf(record, trusted).find(({ holds }) => !holds);
    if (failed === undefined) {
      const statement = verificationSummaryOf(record.decision, record.statement);
      return [await ledger.append(await signStatement(statement, signer), signer)];
    }
    refused++;
    io.err(`no  ${record.decision.id} has no summary: ${failed.name}: ${oneLine(failed.detail)}\n`);
    return [];
  }

  return {
    // All at once, so that they share a commit.
    of: async (bundles) => (await Promise.all(bundles.map(summarise))).flat(),
    trusted,
    refused: () => refused,
    close: () => ledger.close(),
  };
}
