// SPDX-License-Identifier: Apache-2.0
// The stateful side of `POST /v1/check`: it holds the current settings and the used id tokens, and writes each result to the ledger. The
// signed record is read back with its inclusion proof, so that the CI job can verify it without the server.
import {
  AttestError,
  type InputWriter,
  openLedgerReader,
  type SigstoreBundle,
  storeLists,
} from '../../../attest/index.ts';
import { sharedUses } from '../../../attest/ledger/postgres/index.ts';
import { openUses } from '../../../attest/tokens/uses.ts';
import { statementsBehind } from '../../../engine/delivery/bundle/index.ts';
import { keepChange } from '../../../project/changes/keep.ts';
import { signedChange } from '../../../project/changes/unsigned.ts';
import { type LedgerLocation, openStoredRows } from '../../../project/ledger/location.ts';
import { storeInputAndRecord } from '../../recording/inputs.ts';
import type { ServerRecorder } from '../../recording/recording.ts';
import type { CheckService, Recordable } from './endpoint.ts';
import { type PromotionSources, withPromotion } from './promotion.ts';
import type { CheckServerSettings } from './settings.ts';
import type { CheckThread } from './thread.ts';

/** The location of the ledger (`place`), its writer (`recording`), and the store of inputs for replays (`keeper`). */
interface RecordStores {
  readonly place: LedgerLocation;
  readonly recording: Pick<ServerRecorder, 'record' | 'settle'>;
  readonly keeper: Pick<InputWriter, 'store'>;
  /** Returns the signed approvals and waivers that the server has fetched from the Project's record sources. */
  readonly published?: () => readonly { readonly bytes: Uint8Array }[];
  readonly heldSets?: CheckService['heldSets'];
  readonly askedBefore?: CheckService['askedBefore'];
  readonly serverKey: CheckService['serverKey'];
  readonly promotion: PromotionSources;
}

/** The state behind `POST /v1/check`, which outlives reloads of the Project. */
export interface CheckServer {
  /** Replaces the settings after a load of the Project; undefined if there are no environments. */
  use(settings: CheckServerSettings | undefined): void;
  settings(): CheckServerSettings | undefined;
  /** Returns the functions that the HTTP endpoint calls. The ledger opens after the policies, so it is passed here. */
  service(records: RecordStores): CheckService;
  close(): Promise<void>;
}

/**
 * Opens the state; `thread` evaluates the sets. An id token is valid for one check, so used ones are noted: in PostgreSQL (`url`) if
 * replicas share a ledger, otherwise in the state folder.
 */
export function openCheckServer(
  { state, url }: Pick<RecordStores['place'], 'state' | 'url'>,
  thread: CheckThread,
): CheckServer {
  const uses = url === undefined ? openUses(state) : sharedUses(url);
  let current: CheckServerSettings | undefined;
  /**
   * The signed approvals and waivers with these ids, from the Project's folder and from the record sources, to put into a change bundle.
   */
  const statementFiles = (ids: readonly string[], { published }: RecordStores): readonly Uint8Array[] => [
    ...(current?.statementsBehind(ids) ?? []),
    ...statementsBehind(new Set(ids), published?.() ?? []).map(({ bytes }) => bytes),
  ];
  const record = async (
    { change, evidence = [], ...evaluated }: Recordable,
    records: RecordStores,
  ): Promise<SigstoreBundle> => {
    const statements = change === undefined ? [] : [...statementFiles(change.restsOn, records), ...evidence];
    const signed = await recordAndRead(evaluated, records);
    // `change` is a change bundle that lacks only its record. It is stored beside the ledger, where the webhook finds it.
    if (change !== undefined) await keepChange(signedChange(change, signed, statements), records.place);
    return signed;
  };
  return {
    use: (settings) => {
      if (settings !== undefined) thread.use(settings.policies);
      current = settings;
    },
    settings: () => current,
    service: (records) => ({
      check: withPromotion(thread, records.promotion),
      callerRules: () => current?.callerRules,
      requesterOf: (environment, identity) => current?.requesterOf(environment, identity),
      askedBefore: records.askedBefore,
      statementsBehind: (ids, evidence = []) => [...statementFiles(ids, records), ...evidence],
      uses,
      serverKey: records.serverKey,
      heldSets: records.heldSets,
      record: (evaluated) => record(evaluated, records),
    }),
    close: async () => {
      await thread.close();
      await uses.close();
    },
  };
}

/**
 * Records a statement and reads its record back, with its proof. Rejects with {AttestError} LEDGER_UNAVAILABLE if the statement went to the
 * spool (the local queue for a ledger that is down), because it has no proof there. Rejects also with the errors of the recorder and the
 * ledger.
 */
export async function recordAndRead(
  { statement, lists, storedInput }: Recordable,
  { place, recording, keeper }: Omit<RecordStores, 'serverKey' | 'promotion'>,
): Promise<SigstoreBundle> {
  // The record of a large set holds only the digests of its lists of objects and images, so the lists are stored first.
  if (lists.length > 0) await storeLists(place.state, lists);
  const { recordId } = await storeInputAndRecord(statement, storedInput, { recording, keeper });
  // The id is the record's index in the ledger, or `spooled-…`.
  if (!/^\d+$/.test(recordId))
    throw new AttestError('LEDGER_UNAVAILABLE', 'the record waits in the spool and has no proof yet', {
      hint: 'check again when the ledger is available',
    });
  // A record is durable before it has its inclusion proof. `settle` waits for the proof.
  await recording.settle();
  const rows = await openStoredRows(place);
  try {
    const index = Number(recordId);
    const [row] = await rows.entries(index, index + 1);
    if (row === undefined || Buffer.compare(row.payload, Buffer.from(statement)) !== 0)
      throw new AttestError(
        'LEDGER_CORRUPT',
        `entry ${index} of the ledger differs from the recorded statement`,
        { hint: 'countersign records verify shows where the ledger was changed' },
      );
    return await (await openLedgerReader(rows)).bundle(row);
  } finally {
    await rows.close();
  }
}
