// SPDX-License-Identifier: Apache-2.0
// Gathers the evidence for a command that signs its own record: from the Project's servers, or else from the command's ledger.
import { environmentAnywhere } from '../../engine/config/environments.ts';
import type { LedgerLocation } from '../../project/ledger/location.ts';
import { askServer, type EvidenceReader } from '../../project/process/exchange.ts';
import { ledgerEvidence } from '../../project/process/local.ts';
import type { EvidenceSource } from '../../project/process/source.ts';
import type { CallerContext } from './credential.ts';
import { hasServer } from './find.ts';
import { openServer } from './open.ts';

export function commandEvidence(context: CallerContext, place: LedgerLocation): EvidenceSource {
  const { found, io } = context;
  const readerOf = (name: string): EvidenceReader | undefined => {
    const environment = environmentAnywhere(found.project, name);
    if (environment === undefined || !hasServer(found.project, environment)) return undefined;
    return async (questions) => {
      const server = await openServer({ ...context, environment });
      return askServer(questions, server.call).finally(server.close);
    };
  };
  return ledgerEvidence({ found, place, now: io.now, readerOf });
}
