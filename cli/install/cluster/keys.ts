// SPDX-License-Identifier: Apache-2.0
// The keys of a server in a cluster. `install` creates them before the first start, so that the Project can name them and the pods start
// only once. They go straight into the server's Secret, and never onto this machine's disk.
import { createPublicKey, generateKeyPairSync, randomBytes } from 'node:crypto';
import { generateKeyPair } from '../../../attest/index.ts';
import { FIRST_LOG_KEY } from '../../../attest/ledger/files.ts';
import { originOf } from '../../../attest/ledger/identity.ts';
import { trustedRootOf } from '../../../attest/log/index.ts';
import { textAt } from '../../../base/json/fields.ts';
import { parseJson } from '../../../base/json/parse.ts';
import type { ClusterApi } from '../../../kube/index.ts';
import { type ReplicaReport, readReport, reportField } from '../../../project/installed.ts';
import { keyOf } from '../../../project/keys.ts';
import { NAME, type ServerKeys } from '../place.ts';
import { OWN_SECRET } from './chart.ts';

export const KEYS_SECRET = `${NAME}-keys`;

/** The decoded fields of a Secret. */
export type SecretFields = (name: string) => string | undefined;

export async function readSecret(
  api: ClusterApi,
  namespace: string,
  name = KEYS_SECRET,
): Promise<SecretFields> {
  const { value } = await api.ask({ path: `/api/v1/namespaces/${namespace}/secrets/${name}` });
  return (field) => Buffer.from(textAt(value, 'data', field) ?? '', 'base64').toString() || undefined;
}

export const reportOf = (secret: SecretFields, ordinal: number): ReplicaReport | undefined =>
  readReport(secret(reportField(`${NAME}-${ordinal}`)));

/** The public keys of a Secret: those that the first replica has reported, or else those that wait for its start. */
export function keysIn(secret: SecretFields, now: Date): ServerKeys | undefined {
  const certificates = ['ca.previous.crt', 'ca.pem', 'ca.next.pem'].map(
    (name) => /-----BEGIN CERTIFICATE-----[\s\S]*/.exec(secret(name) ?? '')?.[0],
  );
  const ca = [...new Set(certificates)].join('');
  const report = reportOf(secret, 0);
  if (report !== undefined) return { key: report.key, log: report.log, ca };
  const [record, ledger] = [secret('key.pem'), secret('ledger.key') ?? secret(FIRST_LOG_KEY)];
  if (record === undefined || ledger === undefined || ca === '') return undefined;
  const publicKey = createPublicKey(ledger);
  const log = trustedRootOf(originOf(publicKey.export({ type: 'spki', format: 'der' })), publicKey, now);
  return { key: keyOf(record).signer.publicKeyPem, log: parseJson(JSON.stringify(log)), ca };
}

/** The fields of the Secret of a new server. */
export async function newKeys(now: Date): Promise<Readonly<Record<string, string>>> {
  const { newCa, pemOf } = await import('../../../webhook/index.ts');
  return {
    'key.pem': generateKeyPair().privateKeyPem,
    [FIRST_LOG_KEY]: generateKeyPairSync('ed25519')
      .privateKey.export({ type: 'pkcs8', format: 'pem' })
      .toString(),
    'ca.pem': pemOf(await newCa(now)),
  };
}

/** Sets fields of a Secret, and creates it if it is missing. No later apply of the chart owns or removes these fields. */
export async function setFields(
  api: ClusterApi,
  namespace: string,
  name: string,
  stringData: object,
): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}/secrets`;
  const body = { metadata: { name, labels: { 'app.kubernetes.io/name': NAME } }, stringData };
  if ((await api.ask({ method: 'POST', path, body })).status === 409)
    await api.ask({
      method: 'PATCH',
      path: `${path}/${name}`,
      body,
      contentType: 'application/merge-patch+json',
    });
}

/** Stores the password of the database, and a secret for sessions unless there is one. */
export async function storeOwnSecret(
  api: ClusterApi,
  namespace: string,
  password: string | undefined,
): Promise<void> {
  const sessions =
    (await readSecret(api, namespace, OWN_SECRET))('sessions') ?? randomBytes(32).toString('hex');
  await setFields(api, namespace, OWN_SECRET, { sessions, postgres: password });
}
