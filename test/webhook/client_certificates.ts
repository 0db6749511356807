// SPDX-License-Identifier: Apache-2.0
// CAs and client certificates for the tests of `--client-ca`.
import { generateKeyPairSync, randomInt } from 'node:crypto';
import { Integer, Utf8String } from 'asn1js';
import { AttributeTypeAndValue, Certificate, Time } from 'pkijs';
import { issueCertificate } from '../../webhook/registration/tls/x509.ts';

const CURVE = { name: 'ECDSA', namedCurve: 'P-256' };
const DAY_MS = 86_400_000;

export interface ClientCa {
  /** The CA's certificate as PEM. */
  readonly ca: string;
  /** A key and its certificate as PEM. The certificate ends this many days from now. */
  issue(commonName: string, days?: number): Promise<{ readonly key: string; readonly cert: string }>;
}

const nameOf = (value: string) =>
  new AttributeTypeAndValue({ type: '2.5.4.3', value: new Utf8String({ value }) });
const inDays = (days: number): Date => new Date(Date.now() + days * DAY_MS);

export async function openClientCa(): Promise<ClientCa> {
  const { publicKey, privateKey } = generateKeyPairSync('ec', CURVE);
  const ca = await issueCertificate(
    { commonName: 'clients', notBefore: inDays(-2), notAfter: inDays(2), publicKey },
    { commonName: 'clients', privateKey },
  );
  return {
    ca,
    async issue(commonName, days = 1) {
      const own = generateKeyPairSync('ec', CURVE);
      const certificate = new Certificate();
      certificate.serialNumber = new Integer({ value: randomInt(1, 2 ** 30) });
      certificate.subject.typesAndValues.push(nameOf(commonName));
      certificate.issuer.typesAndValues.push(nameOf('clients'));
      certificate.notBefore = new Time({ value: inDays(-2) });
      certificate.notAfter = new Time({ value: inDays(days) });
      await certificate.subjectPublicKeyInfo.importKey(own.publicKey.toCryptoKey(CURVE, true, ['verify']));
      await certificate.sign(privateKey.toCryptoKey(CURVE, false, ['sign']), 'SHA-256');
      const lines = Buffer.from(certificate.toSchema(true).toBER(false))
        .toString('base64')
        .match(/.{1,64}/g);
      return {
        key: own.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
        cert: `-----BEGIN CERTIFICATE-----\n${lines?.join('\n')}\n-----END CERTIFICATE-----\n`,
      };
    },
  };
}
