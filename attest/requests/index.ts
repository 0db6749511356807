// SPDX-License-Identifier: Apache-2.0
// The formats with which a command and a server prove to each other who they are.
// - proof.ts: the server signs its CAs together with the caller's nonce.
// - signature.ts: a person signs a request with an SSH key, or binds a login to the server.
// - server.ts: a server signs a request to another one with its record key.

export { isProofNonce, PROOF_PATH, provenAuthorities, signProof } from './proof.ts';
export { SERVER_SCHEME, serverOfRequest, signServerRequest } from './server.ts';
export {
  bodyDigest,
  isRead,
  loginPrefix,
  READ_VALID_MS,
  REQUEST_NAMESPACE,
  readRequestSignature,
  requestMessage,
  signatureHeader,
  WRITE_VALID_MS,
} from './signature.ts';
