// SPDX-License-Identifier: Apache-2.0
// Gathers the evidence for a program that signs its own record, from the ledger that it shares with the server.
import { environmentAnywhere } from '../../engine/config/environments.ts';
import { joinProved } from '../../engine/process/evidence.ts';
import { type AppliedLedger, openApplied } from '../ledger/applied.ts';
import { hasLedgerFiles, type LedgerLocation } from '../ledger/location.ts';
import type { LoadedProject } from '../project.ts';
import { type EvidenceReader, provedAnswer, queryOf } from './exchange.ts';
import { readWithdrawals } from './revoked.ts';
import type { EvidenceSource } from './source.ts';

export interface LedgerEvidenceOptions {
  readonly found: LoadedProject;
  readonly place: LedgerLocation;
  readonly now: () => Date;
  /** The reader of an environment whose statements are elsewhere. Undefined: the ledger has them. */
  readonly readerOf?: (environment: string) => EvidenceReader | undefined;
}

/** Reads the evidence of each environment from a ledger, unless `readerOf` knows another place. */
export function ledgerEvidence({ found, place, now, readerOf }: LedgerEvidenceOptions): EvidenceSource {
  const search: AppliedLedger['evidence'] = async (query) => {
    // The first record creates the ledger.
    if (place.url === undefined && !hasLedgerFiles(place)) return { records: [], revoked: query.revoked };
    const ledger = await openApplied(place);
    return ledger.evidence(query).finally(ledger.close);
  };
  return async (name, images) => {
    const answers = await (readerOf?.(name) ?? ledgerReader(found, search, now))([{ name, images }]);
    return joinProved(answers.map((answer) => provedAnswer(answer, found.project, now())));
  };
}

/** Answers from a ledger, with the revocations in it and in the Project's folder. It does not know which sets are in force. */
export const ledgerReader =
  (found: LoadedProject, search: AppliedLedger['evidence'], now: () => Date): EvidenceReader =>
  async (questions) => {
    const withdrawals = readWithdrawals(found, [], now());
    const answers = [];
    for (const question of questions) {
      const environment = environmentAnywhere(found.project, question.name);
      const revoked = environment === undefined ? [] : await withdrawals(environment);
      answers.push({
        name: question.name,
        version: '',
        ...(await search(queryOf(found.project, question, revoked))),
      });
    }
    return answers;
  };
