// SPDX-License-Identifier: Apache-2.0
// HTTPS servers on loopback for the services of an organisation, such as its login and its GitLab.
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { createServer } from 'node:https';
import { issueCertificate } from '../../../webhook/registration/tls/x509.ts';
import { freePort } from '../process.ts';

/** A key, its certificate for 127.0.0.1, and the CA, each as PEM. */
export type TlsIdentity = Readonly<Record<'key' | 'cert' | 'ca', string>>;

const DAY_MS = 86_400_000;

export async function newTlsIdentity(): Promise<TlsIdentity> {
  const newKey = () => generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const [root, leaf] = [newKey(), newKey()];
  const valid = { notBefore: new Date(Date.now() - DAY_MS), notAfter: new Date(Date.now() + DAY_MS) };
  const issuer = { commonName: 'the shop', privateKey: root.privateKey };
  const own = { commonName: 'a service', publicKey: leaf.publicKey, hosts: ['127.0.0.1'] };
  return {
    key: leaf.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    cert: await issueCertificate({ ...valid, ...own }, issuer),
    ca: await issueCertificate(
      { ...valid, commonName: issuer.commonName, publicKey: root.publicKey },
      issuer,
    ),
  };
}

export async function serveTls(
  { key, cert }: TlsIdentity,
  listener: RequestListener,
): Promise<{ readonly url: string; close(): void }> {
  const [port, server] = [await freePort(), createServer({ key, cert }, listener)];
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return { url: `https://127.0.0.1:${port}`, close: () => server.close().closeAllConnections() };
}
