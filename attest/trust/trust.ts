// SPDX-License-Identifier: Apache-2.0
// Reads the trust file, which lists the keys, identities and ledgers whose signatures a verifier accepts.
import { createPublicKey, hash, type KeyObject } from 'node:crypto';
import { decodeBase64 } from '../../base/base64.ts';
import { errorField } from '../../base/error.ts';
import { isRecord, withoutNulls } from '../../base/json/fields.ts';
import { parseFile } from '../../base/json/strict.ts';
import { AttestError } from '../error.ts';
import { isOrigin, noteKeyId, type TrustedRootLog } from '../log/index.ts';
import { ALGORITHMS, readPublicKey } from '../sign/index.ts';
import { isSshKeyLine, keyObjectOf, parseSshKey } from '../ssh/index.ts';
import { checkDate, checkOrder } from './dates.ts';
import { readKeptCheckpoint, type TrustedLog } from './finals.ts';
import { isTrustFileJson, type KeyUse, type TrustedKey, trustFileFaults } from './shape.ts';
import { keylessSigner, type LoadedKey, type Trust } from './signers.ts';

/**
 * Reads a trust file (`kind: Trust`, schema `trust.schema.json`). These are errors: an unknown field; two keys or identities with the same
 * name; one key under two names, because it would be unclear which limits hold; an identity that is neither an exact text nor a narrow
 * pattern; a log whose id does not belong to its key.
 * @throws {AttestError} TRUST_SHAPE
 */
export function readTrust(stated: unknown): Trust {
  // In `logs`, null means absent, as in Sigstore's protobuf JSON. Elsewhere null is refused, because it could hide a forgotten limit.
  const value = isRecord(stated) ? { ...stated, logs: withoutNulls(stated['logs']) } : stated;
  if (!isTrustFileJson(value))
    throw malformed(`the trust file is malformed: ${trustFileFaults(value).join('; ')}`);
  const logs = withFinals(
    value.logs.flatMap(({ tlogs }) => tlogs.map(loadLog)),
    value.finals ?? [],
  );
  const keys = value.keys.map((key) => loadKey(key, logs));
  const identities = value.identities ?? [];
  // Only validates: throws for an identity or pattern that is too wide.
  identities.forEach(keylessSigner);
  refuseTwice(
    [...keys, ...identities].map(({ name }) => name),
    'two keys or identities with the name',
  );
  refuseTwice(
    keys
      .filter((key, index) => !isForFurtherEnvironments(key, keys.slice(0, index)))
      .map(({ der }) => hash('sha256', der, 'base64')),
    'the same key twice, with the id',
  );
  refuseTwice(
    identities.map(({ issuer, identity }) => JSON.stringify([issuer, identity])),
    'the same identity twice:',
  );
  return { keys, identities, logs };
}

/**
 * Reads the bytes of a trust file. A duplicate field in a JSON object is an error: another program could show the verifier one value while
 * this program uses the other.
 * @throws {AttestError} TRUST_SHAPE
 */
export function parseTrust(bytes: Uint8Array): Trust {
  const json = parseFile(bytes);
  if (json === undefined)
    throw malformed('the trust file is not valid JSON, or one of its objects has a key twice');
  return readTrust(json.value);
}

/** A person's SSH key may be listed again with other uses, if no environment has two entries. */
function isForFurtherEnvironments(key: LoadedKey, earlier: readonly LoadedKey[]): boolean {
  if (key.person === undefined || !isSshKeyLine(key.publicKey)) return false;
  const same = earlier.filter(({ id }) => id === key.id);
  const names = [...same, key].flatMap(({ environments }) => environments);
  const isApart = !names.includes('*') && new Set(names).size === names.length;
  return same.length > 0 && isApart && same.every(({ person }) => person === key.person);
}

function refuseTwice(texts: readonly string[], what: string): void {
  const twice = texts.find((text, index) => texts.indexOf(text) !== index);
  if (twice !== undefined) throw malformed(`the trust file has ${what} ${JSON.stringify(twice)}`);
}

const malformed = (message: string, cause?: unknown): AttestError =>
  new AttestError('TRUST_SHAPE', message, { cause, hint: 'docs/reference/records.md shows a trust file' });

/** Adds to each retired log its last checkpoint. Records that this checkpoint proves stay valid after the log's key has ended. */
function withFinals(logs: readonly TrustedLog[], finals: readonly string[]): readonly TrustedLog[] {
  const kept = finals.map((note) => readKeptCheckpoint('finals', note, { logs, shape: malformed }));
  refuseTwice(
    kept.map(({ origin, logId }) => `${origin} ${logId}`),
    'two final checkpoints of',
  );
  return logs.map((log) => {
    const final = kept.find(({ origin, logId }) => origin === log.origin && logId === log.id);
    if (final !== undefined && log.validUntil === undefined)
      throw malformed(
        `log ${JSON.stringify(log.origin)} has a final checkpoint but no end: add validFor.end`,
      );
    return final === undefined ? log : { ...log, final };
  });
}

function loadKey(stated: TrustedKey, logs: readonly TrustedLog[]): LoadedKey {
  const what = `key ${JSON.stringify(stated.name)}`;
  for (const time of [stated.notBefore, stated.notAfter, stated.revokedAt]) checkDate(what, time, malformed);
  checkOrder(what, stated.notBefore, stated.notAfter, malformed);
  if (stated.until !== undefined && stated.notAfter === undefined && stated.revokedAt === undefined)
    throw malformed(`${what} has a checkpoint but no end: add notAfter or revokedAt`);
  const kept =
    stated.until === undefined
      ? undefined
      : readKeptCheckpoint(what, stated.until, { logs, shape: malformed });
  try {
    const read = isSshKeyLine(stated.publicKey) ? readSshKey(stated) : readPemKey(stated);
    return { ...stated, ...read, ...(kept === undefined ? {} : { kept }) };
  } catch (cause) {
    const reason = errorField(cause, 'message');
    throw malformed(`${what} is not a public key that its uses allow: ${String(reason)}`, cause);
  }
}

type KeyMaterial = Pick<LoadedKey, 'key' | 'der' | 'id'>;

function readPemKey({ uses, publicKey }: TrustedKey): KeyMaterial {
  const isForRecords = uses.some((use) => use === 'record' || use === 'policy');
  const { key, keyId, publicKeyDer } = isForRecords
    ? readPublicKey(publicKey)
    : readPublicKey(publicKey, ALGORITHMS);
  return { key, der: publicKeyDer, id: keyId };
}

/** An SSH key signs only what a person says. It never signs records, policies, provenance or imports. */
const SSH_USES: readonly KeyUse[] = ['approval', 'waiver', 'break-glass', 'lock'];

function readSshKey({ uses, publicKey }: TrustedKey): KeyMaterial {
  const other = uses.find((use) => !SSH_USES.includes(use));
  if (other !== undefined) throw new Error(`an SSH key cannot have the use ${other}`);
  const ssh = parseSshKey(publicKey);
  const key = keyObjectOf(ssh);
  return { key, der: key.export({ type: 'spki', format: 'der' }), id: ssh.fingerprint };
}

function loadLog({ baseUrl, logId, publicKey }: TrustedRootLog): TrustedLog {
  const what = `log ${JSON.stringify(baseUrl)}`;
  const origin = baseUrl.replace(/^https:\/\//, '');
  const key = readLogPublicKey(publicKey.rawBytes);
  if (!isOrigin(origin.replace(/:\d+$/, '')) || key === undefined)
    throw malformed(`${what} needs an Ed25519 key and a host name as baseUrl`);
  const id = Buffer.from(noteKeyId(origin, key)).toString('base64');
  if (logId.keyId !== id) throw malformed(`${what} has an id that does not belong to its key and name`);
  const { start, end } = publicKey.validFor;
  checkDate(what, start, malformed);
  checkDate(what, end, malformed);
  checkOrder(what, start, end, malformed);
  return { origin, id, key, validFrom: start, ...(end === undefined ? {} : { validUntil: end }) };
}

function readLogPublicKey(rawBytes: string): KeyObject | undefined {
  const der = decodeBase64(rawBytes);
  if (der === undefined) return undefined;
  try {
    const key = createPublicKey({ key: der, format: 'der', type: 'spki' });
    return key.asymmetricKeyType === 'ed25519' ? key : undefined;
  } catch {
    return undefined;
  }
}
