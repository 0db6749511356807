// SPDX-License-Identifier: Apache-2.0
// Stores each check of a requested change beside the ledger, where all replicas find it. The server signs what it stores, because somebody
// who could edit a request could name another requester and then approve the change themselves.
import { createPublicKey, hash, verify } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { AttestError } from '../../../attest/error.ts';
import { openPublished, type PublishedFiles } from '../../../attest/ledger/postgres/published.ts';
import { preAuthEncoding } from '../../../attest/sign/envelope.ts';
import type { Signer } from '../../../attest/sign/key.ts';
import { sharedRuns } from '../../../base/async.ts';
import { codeOf } from '../../../base/error.ts';
import { parseJson, parseJsonBytes } from '../../../base/json/parse.ts';
import { MIB } from '../../../base/units.ts';
import type { RequestContent, RequestedChange } from '../../../engine/delivery/request/request.ts';
import { writeWhole, writing } from '../../../project/files/whole.ts';
import type { LedgerLocation } from '../../../project/ledger/location.ts';

export interface RequestStore {
  /** The latest check of each change, with the newest request first. */
  changes(): readonly RequestedChange[];
  /** Reads the checks that other replicas have stored. */
  catchUp(): Promise<void>;
  put(change: RequestedChange, content: RequestContent): Promise<void>;
  /** Rejects with {AttestError} LEDGER_CORRUPT if the content was changed or removed */
  contentOf(change: RequestedChange): Promise<RequestContent>;
  /** Deletes the checks that are spent. Each replica calls it, and so forgets them too. */
  prune(isSpent: (check: RequestedChange) => boolean): Promise<void>;
  close(): Promise<void>;
}

/** `content` is the SHA-256 of the file with the large parts. */
type StoredChange = RequestedChange & { readonly content: string };
type Files = Omit<PublishedFiles, 'mayPut'>;

const TYPE = 'application/vnd.countersign.request+json';
const MAX_BYTES = 256 * MIB;

export function openRequestStore(
  { state, url }: LedgerLocation,
  signer: Signer,
  ignored: (name: string) => void,
): RequestStore {
  const files = url === undefined ? folderFiles(join(state, 'requests')) : openPublished(url);
  const key = createPublicKey(signer.publicKeyPem);
  const seen = new Set<string>();
  const checks = new Map<string, StoredChange>();
  const latest = new Map<string, StoredChange>();
  let sorted: readonly StoredChange[] | undefined;
  const keyOf = ({ environment, set }: RequestedChange): string => `${set} ${environment}`;
  const keep = (name: string, change: StoredChange): void => {
    checks.set(name, change);
    if (change.check > (latest.get(keyOf(change))?.check ?? 0)) latest.set(keyOf(change), change);
    sorted = undefined;
  };
  /** A file is the signature in base64, a line end, and the signed JSON. */
  const take = (name: string, bytes: Uint8Array = new Uint8Array()): void => {
    const [signature = '', json = ''] = Buffer.from(bytes).toString().split('\n');
    const signed = preAuthEncoding(TYPE, Buffer.from(json));
    const digest = signer.algorithm === 'ed25519' ? null : 'sha256';
    if (verify(digest, signed, key, Buffer.from(signature, 'base64'))) keep(name, parseJson(json));
    else ignored(name);
    seen.add(name);
  };
  const catchUp = async (): Promise<void> => {
    for (const name of (await files.names()) ?? [])
      if (/^request-[0-9a-f]{64}$/.test(name) && !seen.has(name)) take(name, await files.get(name, MIB));
  };
  return {
    changes: () => (sorted ??= [...latest.values()].sort((a, b) => b.order - a.order)),
    catchUp: sharedRuns(catchUp),
    put: async (change, content) => {
      const large = Buffer.from(JSON.stringify(content));
      const stored: StoredChange = { ...change, content: hash('sha256', large) };
      const json = JSON.stringify(stored);
      const signature = await signer.sign(preAuthEncoding(TYPE, Buffer.from(json)));
      const name = `request-${hash('sha256', json)}`;
      await files.put(`content-${stored.content}`, large);
      await files.put(name, Buffer.from(`${signature.toString('base64')}\n${json}`));
      seen.add(name);
      keep(name, stored);
    },
    contentOf: async (change) => {
      const digest = 'content' in change ? change.content : latest.get(keyOf(change))?.content;
      const bytes = await files.get(`content-${digest}`, MAX_BYTES);
      if (bytes !== undefined && hash('sha256', bytes) === digest) return parseJsonBytes(bytes);
      throw new AttestError('LEDGER_CORRUPT', 'the stored objects of this change were changed or removed', {
        hint: 'find out who can write beside the ledger, and ask again with deploy --revision TEXT',
      });
    },
    prune: async (isSpent) => {
      // The earliest check goes first, so that an interruption brings no earlier state of a change back.
      const spent = [...checks].filter(([, one]) => isSpent(one)).sort(([, a], [, b]) => a.check - b.check);
      for (const [name, one] of spent) {
        if (latest.get(keyOf(one)) === one) latest.delete(keyOf(one));
        sorted = undefined;
        await files.delete(`content-${one.content}`);
        await files.delete(name);
        checks.delete(name);
        seen.delete(name);
      }
    },
    close: files.close,
  };
}

function folderFiles(folder: string): Files {
  const unlessMissing = (error: unknown): undefined => {
    if (codeOf(error) !== 'ENOENT') throw error;
  };
  return {
    names: () => readdir(folder).catch(unlessMissing),
    get: (name) => readFile(join(folder, name)).catch(unlessMissing),
    put: async (name, bytes) =>
      writing(folder, () => {
        mkdirSync(folder, { recursive: true, mode: 0o700 });
        writeWhole(join(folder, name), bytes);
      }),
    delete: (name) => rm(join(folder, name), { force: true }),
    close: async () => undefined,
  };
}
