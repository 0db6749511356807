// SPDX-License-Identifier: Apache-2.0
// Reads public SSH keys, and verifies the signatures that `ssh-keygen -Y sign` makes. Nothing here signs or starts a program.
// - key.ts reads a key, signature.ts verifies a signature, and wire.ts reads the binary encoding of both.

export { isSshKeyLine, keyObjectOf, parseSshKey, publicHalfOf, type SshKey } from './key.ts';
export { STATEMENT_NAMESPACE, verifySshSignature } from './signature.ts';
export { unarmour } from './wire.ts';
