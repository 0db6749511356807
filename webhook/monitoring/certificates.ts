// SPDX-License-Identifier: Apache-2.0
import { X509Certificate } from 'node:crypto';
import type { Series } from '../gauges.ts';

/**
 * When a certificate and its CA expire, in seconds of Unix time.
 * @param caCert one or more CAs. During a change of the CA, the one that signed the certificate counts
 */
export function expiriesOf({
  cert,
  caCert = '',
}: {
  readonly cert: string;
  readonly caCert?: string;
}): readonly Series[] {
  const server = new X509Certificate(cert);
  const cas = (caCert.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).map(
    (pem) => new X509Certificate(pem),
  );
  const ca = cas.find((one) => server.verify(one.publicKey));
  const series = (name: string, { validToDate }: X509Certificate): Series => [
    name,
    validToDate.getTime() / 1000,
  ];
  return [series('server', server), ...(ca === undefined ? [] : [series('ca', ca)])];
}
