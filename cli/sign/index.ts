// SPDX-License-Identifier: Apache-2.0
// The commands that sign artefacts. sign.ts signs a file; attest.ts signs an attestation about an image, a file or a digest
// (subject.ts).
// identity.ts opens the signer, key.ts and prompt.ts unlock a private key, and artefact.ts reads and writes the files.
// ssh.ts finds a person's SSH key, and openssh.ts signs with it through ssh-keygen.
// login.ts signs and identifies with the organisation's login, with loopback.ts and token_cache.ts.
// cli/commands.ts loads the file of one command at a time.
export {};
