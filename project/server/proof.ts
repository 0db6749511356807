// SPDX-License-Identifier: Apache-2.0
// Makes a server prove the key that the Project pins, before any credential is sent. That key also vouches for a new CA.
import { randomBytes } from 'node:crypto';
import { AttestError } from '../../attest/error.ts';
import { PROOF_PATH, provenAuthorities } from '../../attest/requests/index.ts';
import { errorField } from '../../base/error.ts';
import { parseStrict } from '../../base/json/strict.ts';
import { type Connection, openConnection, type ServerAddress, socketErrorOf } from './connection.ts';

const TIMEOUT_MS = 30_000;
/** OpenSSL's codes for a chain that the CAs do not verify. A wrong host name is not among them, because no other CA would help. */
const UNTRUSTED = /^(?:UNABLE_TO_|SELF_SIGNED_|DEPTH_ZERO_|CERT_|INVALID_CA$)/;

/**
 * Returns a verified connection to the holder of `key` (PEM), and whether the CA of `address` had to be replaced.
 * Rejects with {AttestError} SERVER_UNAVAILABLE | SERVER_REFUSED | SERVER_ANSWER
 */
export async function provenConnection(
  address: ServerAddress,
  key: string,
): Promise<{ readonly connection: Connection; readonly hasNewCa: boolean }> {
  const pinned = openConnection(address);
  try {
    await prove(pinned, key);
    return { connection: pinned, hasNewCa: false };
  } catch (error) {
    if (!UNTRUSTED.test(String(errorField(socketErrorOf(error), 'code')))) throw error;
  }
  // Anybody on the network may relay this proof. It only yields the CAs, which the next connection must then satisfy.
  const unverified = openConnection(address, false);
  const ca = await prove(unverified, key);
  unverified.close();
  const connection = openConnection({ ...address, ca });
  await prove(connection, key);
  return { connection, hasNewCa: true };
}

/** Returns the CAs that the key has signed. A failure closes the connection. */
async function prove(connection: Connection, key: string): Promise<string> {
  const nonce = randomBytes(32).toString('hex');
  try {
    const body = await connection.send({
      path: `${PROOF_PATH}?nonce=${nonce}`,
      resultName: 'proof of its key',
      timeoutMs: TIMEOUT_MS,
    });
    const ca = provenAuthorities(parseStrict(body)?.value, nonce, key);
    // An empty list would make Node trust its own CAs.
    if (ca?.includes('-----BEGIN CERTIFICATE-----')) return ca;
    throw new AttestError(
      'SERVER_ANSWER',
      `the server ${JSON.stringify(connection.host)} has another key than server.key in the Project, so nothing was sent to it`,
      {
        hint: 'check the address and the context; if the server was installed anew, get the countersign.yaml that countersign install has written',
      },
    );
  } catch (error) {
    connection.close();
    throw error;
  }
}
