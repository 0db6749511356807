// SPDX-License-Identifier: Apache-2.0
// Gives all replicas the same keys through their shared Secret: the key that signs records, and the key of a ledger in PostgreSQL. The
// first replica stores its keys there, and the others copy them into their state folders.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { AttestError, generateKeyPair } from '../../attest/index.ts';
import { FIRST_LOG_KEY } from '../../attest/ledger/files.ts';
import type { Notifier } from '../../project/host.ts';
import { keyOf, type OpenedKey } from '../../project/keys.ts';
import type { LedgerLocation } from '../../project/ledger/location.ts';
import { damagedFieldError, type SharedSecret } from './secret.ts';
import { createStateFile, readStateFile } from './tls/certificate.ts';

const RECORD_KEY = 'key.pem';
const LEDGER_KEY = 'ledger.key';
/** How long a replica waits for the ledger's key, which the replica that created the ledger shares a moment later. */
const LEDGER_KEY_SECONDS = 30;

export interface SharedKeys {
  /** Returns the record key from the Secret. If the Secret has none, the key of the state folder or a new one is stored there first. */
  recordKey(): Promise<OpenedKey>;
  /** Copies the shared ledger key to the state folder and calls `open`. Retries while the key is missing. Rejects as `open` does */
  withLedgerKey<T>(open: () => Promise<T>): Promise<T>;
  /** Writes this replica's keys to the Secret if they are missing there, and fetches a ledger key that was shared late. */
  restore(): Promise<void>;
}

/** `state` is the state folder. `url` is the ledger's PostgreSQL; without it, no ledger key is shared. */
export function openSharedKeys(
  secret: SharedSecret,
  { state, url }: LedgerLocation,
  { warn }: Pick<Notifier, 'warn'>,
): SharedKeys {
  const [recordFile, ledgerFile] = [join(state, RECORD_KEY), join(state, LEDGER_KEY)];
  const firstFile = join(state, FIRST_LOG_KEY);
  let inUse: string | undefined;
  const fetchLedgerKey = async (): Promise<void> => {
    if ((await readStateFile(ledgerFile)) !== undefined) return;
    const shared = (await secret.read()).field(LEDGER_KEY);
    if (shared !== undefined) await createStateFile(ledgerFile, shared);
  };
  const restore = async (): Promise<void> => {
    const content = await secret.read();
    const ledgerKey = url === undefined ? undefined : await readStateFile(ledgerFile);
    for (const [name, own] of [
      [RECORD_KEY, inUse],
      [LEDGER_KEY, ledgerKey],
    ] as const)
      if (own !== undefined && content.field(name) === undefined) await secret.share(name, async () => own);
    if (url !== undefined) await fetchLedgerKey();
    // The ledger exists now. If it is ever lost, a new one must not continue under its key and name.
    if (content.field(FIRST_LOG_KEY) !== undefined)
      await (await secret.read()).write({ [FIRST_LOG_KEY]: undefined });
  };
  return {
    restore,
    recordKey: async () => {
      const own = await readStateFile(recordFile);
      // A damaged file must not reach the other replicas.
      const ownKey = own === undefined ? undefined : keyOf(own);
      inUse = await secret.share(RECORD_KEY, async () => own ?? generateKeyPair().privateKeyPem);
      const key = parsedKey(inUse, secret.title);
      if (ownKey === undefined) await createStateFile(recordFile, inUse);
      if (ownKey === undefined || ownKey.signer.publicKeyPem === key.signer.publicKeyPem)
        await createStateFile(join(state, 'key.pub'), key.signer.publicKeyPem);
      else
        warn(
          `${secret.title} has another record key than ${JSON.stringify(recordFile)}: the key of the Secret signs from now on`,
          'keep key.pub for the earlier records, then remove key.pem, key.pub and trust.json from the state folder',
        );
      return key;
    },
    withLedgerKey: async (open) => {
      for (let waited = 0; ; waited += 1) {
        if (url !== undefined) await fetchLedgerKey();
        const first = (await secret.read()).field(FIRST_LOG_KEY);
        if (first !== undefined) await createStateFile(firstFile, first);
        try {
          // This replica shares its own ledger key only later, in `restore`, when the database has accepted that key.
          return await open().finally(() => rm(firstFile, { force: true }));
        } catch (error) {
          const lacksKey =
            url !== undefined && error instanceof AttestError && error.code === 'KEY_UNREADABLE';
          if (!lacksKey || waited >= LEDGER_KEY_SECONDS) throw error;
        }
        await sleep(1000);
      }
    },
  };
}

function parsedKey(pem: string, title: string): OpenedKey {
  try {
    return keyOf(pem);
  } catch {
    throw damagedFieldError(title, RECORD_KEY, 'an unencrypted private key in PEM');
  }
}
