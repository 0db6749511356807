// SPDX-License-Identifier: Apache-2.0
// The cause and fix of each error code of this layer. Only code that explains errors loads this file.
import type { AttestErrorCode } from './error.ts';
import type { RefusalCode } from './verify/refusal.ts';

/** The explanation of one code, as whole sentences in Markdown. */
export interface ErrorHelp {
  readonly cause: string;
  /** The next step for the user, with the command or the key of `countersign.yaml` if there is one. */
  readonly fix: string;
}

/** The errors of signing, the ledger, tokens, trust, registries and forges. */
export const ATTEST_HELP = {
  KEY_UNREADABLE: {
    cause: 'A key or the file of registry credentials cannot be read, or `ssh-keygen` cannot sign.',
    fix: 'Check the path and permissions. `countersign init` creates a key; `ssh-add` loads an SSH key; `docker login` rewrites credentials.',
  },
  KEY_KIND: {
    cause: 'The key is of the wrong kind, such as public instead of private.',
    fix: 'Sign records with a private ECDSA P-256 key. `countersign init` creates one.',
  },
  KEY_MISMATCH: {
    cause: "`ledger.key` belongs to another ledger, or the Project does not accept a person's key.",
    fix: "Restore ledger and key from one backup. List a person's key under `people[].ssh`, or under `trust.keys` and `people`.",
  },
  KEY_PASSWORD: {
    cause: "The key's password is missing or wrong.",
    fix: 'Set `COUNTERSIGN_PASSWORD`, or pass `--key-password-file FILE`, which takes precedence. Unlock an SSH key with `ssh-add`.',
  },
  IDENTITY_TOKEN: {
    cause: 'The id token for `--keyless` is missing, expired or unusable.',
    fix: 'GitLab: add `id_tokens: {SIGSTORE_ID_TOKEN: {aud: sigstore}}`. GitHub: add `permissions: {id-token: write}`. Elsewhere: pass `--id-token FILE`.',
  },
  SIGSTORE_REFUSED: {
    cause: 'Fulcio, Rekor or the timestamp authority rejected the request.',
    fix: 'Check the URL, and that the token has a trusted issuer and the audience `sigstore`.',
  },
  SIGSTORE_UNAVAILABLE: {
    cause: 'Fulcio, Rekor or the timestamp authority gave no usable response.',
    fix: 'Check the network and `--fulcio`, `--rekor` or `--timestamp`. For a private CA, set `NODE_EXTRA_CA_CERTS`.',
  },
  KMS_URI: {
    cause: 'The URI of `--key` names an unknown KMS, or no key.',
    fix: 'Use `awskms://`, `gcpkms://`, `azurekms://` or `hashivault://`: docs/reference/records.md.',
  },
  KMS_PACKAGE: {
    cause: 'The KMS client package is missing or incompatible.',
    fix: 'Install the reported package beside Countersign.',
  },
  KMS_REFUSED: {
    cause: 'The KMS does not know the key, or denied access.',
    fix: "Check the key's name, and the permissions to sign and read the public key.",
  },
  KMS_UNAVAILABLE: {
    cause: 'The KMS is unreachable, or the key was rotated.',
    fix: 'Check the network and credentials. Vault needs `VAULT_ADDR` (https) and `VAULT_TOKEN`. Restart after a rotation.',
  },
  PREDICATE_SHAPE: {
    cause: 'The predicate or `--type` of `countersign attest` is invalid.',
    fix: 'Pass one JSON object of at most 10 MiB without duplicate keys. Use a URI or short name as type.',
  },
  LEDGER_UNAVAILABLE: {
    cause: 'The ledger cannot be opened or written. Another process may hold it.',
    fix: 'Check `--state` or `--ledger`. Several servers need PostgreSQL: docs/operate/ledger.md.',
  },
  LEDGER_CORRUPT: {
    cause: 'Entries of the ledger are missing or changed. Issued records stay valid.',
    fix: 'Stop all writers, and restore a backup. `countersign records verify` lists the damage.',
  },
  LEDGER_FULL: {
    cause: "The ledger's volume is full. Written records are safe.",
    fix: 'Free space, and retry.',
  },
  ARCHIVE_PACKAGE: {
    cause: "The S3 client for the ledger's archive is missing or too old.",
    fix: 'Run `npm install @aws-sdk/client-s3@3` beside Countersign.',
  },
  ARCHIVE_UNAVAILABLE: {
    cause: "The ledger's archive is unreachable, lacks a part, or refused the request.",
    fix: 'Check the mount and free space, or the endpoint, region and permissions to read, write and delete.',
  },
  ARCHIVE_CONTENT: {
    cause: 'An archived part of the ledger was changed.',
    fix: 'Restore it from a backup or an earlier version.',
  },
  ARCHIVE_SHARED: {
    cause: 'The state folder was copied, moved or restored, so the original may still need the archive.',
    fix: 'If this folder replaces the original, run `countersign records retain --adopt-archive`. Otherwise apply retention there.',
  },
  RETENTION_CLOCK: {
    cause: 'The clock jumped more than two days between retention runs. Affected records are kept.',
    fix: 'Correct the clock, or confirm it with `countersign records retain --today YYYY-MM-DD`.',
  },
  INPUTS_UNAVAILABLE: {
    cause:
      'The stored inputs for `countersign replay` are missing, unreadable or unwritable. A decision that must store them fails.',
    fix: 'Check `--state` and its free space, or set `inputs: none`.',
  },
  INPUTS_CORRUPT: {
    cause: 'A stored input differs from its recorded digest. Records are unaffected.',
    fix: 'Restore `inputs.sqlite3` from a backup.',
  },
  CHECKPOINT_SHAPE: {
    cause: 'The file is not a checkpoint that this ledger signed.',
    fix: 'Pass the output of `countersign records checkpoint`, or a published checkpoint.',
  },
  CHECKPOINT_UNPUBLISHED: {
    cause: 'A destination or witness did not accept the checkpoint.',
    fix: 'Check access, then run `countersign records publish`. If a witness saw a longer log, run `countersign records verify` first: the ledger may be truncated.',
  },
  RECORD_UNWRITABLE: {
    cause: 'The file of `--record` is unwritable, or holds something else. Nothing was signed.',
    fix: 'Name a new file in a writable folder.',
  },
  RECORD_UNKNOWN: {
    cause: 'The ledger has no record with this index or id.',
    fix: 'Look it up with `countersign records list`.',
  },
  TRUST_UNREADABLE: {
    cause:
      'A trust file, trusted root or certificate is unreadable, or a required trusted root is not configured.',
    fix: 'Check `--trust` or `--trusted-root`, or set `trustedRoot` or `tuf` under `attestations`.',
  },
  TRUST_SHAPE: {
    cause: 'A trust file, trusted root or signer list is malformed, or a pattern matches too much.',
    fix: 'Correct the reported field: docs/reference/records.md, docs/reference/attestations.md.',
  },
  TOKEN_UNREADABLE: {
    cause: '`--id-token` or `--token` names no variable or readable file, or the token is empty.',
    fix: "Pass the variable's name without `$`. In GitLab, define it under `id_tokens`.",
  },
  TOKEN_KEYS: {
    cause: "An issuer's public keys cannot be fetched or read.",
    fix: 'Check its `jwks` under `issuers`. A file needs no network.',
  },
  TOKEN_REFUSED: {
    cause: 'The id token is invalid, expired, or has the wrong issuer or audience.',
    fix: "Use this job's token, and compare it with `issuers` in `countersign.yaml`.",
  },
  TOKENS_UNAVAILABLE: {
    cause: 'The server cannot store used id tokens, so it accepts none.',
    fix: "Check `tokens.sqlite3`, and the state folder's permissions and free space.",
  },
  SERVER_UNAVAILABLE: {
    cause: 'The server is unreachable, has an untrusted certificate, or returned a 5xx status.',
    fix: "Check the URL, pass `--server-ca FILE`, or read the server's log.",
  },
  SERVER_REFUSED: {
    cause: 'The server rejected the request.',
    fix: "Look up the server's code in the message.",
  },
  SERVER_ANSWER: {
    cause:
      "The server's response is too large, covers other objects, or has an untrusted signature. Or the server has another key than `server.key`.",
    fix: "Check the URL and proxies. Pass the server's `trust.json` to `--trust`.",
  },
  LOGIN_UNAVAILABLE: {
    cause: 'The identity provider is unreachable, or does not support this login.',
    fix: 'Check `login` and `issuers`. Try `--login browser` or `--key FILE`.',
  },
  LOGIN_REFUSED: {
    cause: 'The login was rejected or timed out. Nothing was signed.',
    fix: 'Retry, and log in within five minutes.',
  },
  TRUST_EXPIRED: {
    cause: 'The stored trusted root has expired.',
    fix: 'Retry without `--offline`, or pass `--trusted-root FILE`.',
  },
  TRUST_UNAVAILABLE: {
    cause: 'The trusted root cannot be fetched, and no cached copy is usable.',
    fix: 'Check the network, or pass `--trusted-root FILE`. `COUNTERSIGN_CACHE` must be private to this user.',
  },
  BUNDLE_SHAPE: {
    cause: 'A signed statement is malformed, exceeds 256 KiB, or fails verification.',
    fix: 'Sign the statement again.',
  },
  REFERENCE_SHAPE: {
    cause: 'The registry reference is invalid.',
    fix: 'Use the form `oci://registry.example/team/policies:v1`. A push requires a tag.',
  },
  REGISTRY_ADDRESS: {
    cause: 'The host has a private or reserved address, or the URL is not https.',
    fix: 'Check the host. Allow it with `--allow-private HOST`, or `private: true` under `registries`.',
  },
  REGISTRY_UNAVAILABLE: {
    cause: 'The registry is unreachable, too slow, or returned an unexpected status.',
    fix: 'Check its name and the network. For a private CA, set `NODE_EXTRA_CA_CERTS`.',
  },
  REGISTRY_REFUSED: {
    cause: 'The registry denied access (401, 403), or lacks the artifact (404).',
    fix: 'Check the name and tag, and run `docker login`. Follow any hint about credentials, immutable tags or `tokenServices`.',
  },
  REGISTRY_CONTENT: {
    cause:
      'Content is malformed, too large or differs from its digest, or an image has too many attachments.',
    fix: 'Push the artifact again, or remove unrelated attachments.',
  },
  PROMETHEUS_UNAVAILABLE: {
    cause: 'The Prometheus of a promotion is unreachable, too slow, or requires a credential.',
    fix: 'Check its address, or set a `COUNTERSIGN_PROMETHEUS_…` variable.',
  },
  PROMETHEUS_ANSWER: {
    cause: 'Prometheus refused a query, or its answer is incomplete or has more than 100 series.',
    fix: 'Try the query in Prometheus. It must return a vector or a scalar, without warnings.',
  },
  FORGE_UNAVAILABLE: {
    cause:
      'GitLab or GitHub is unreachable, rate-limited or sent an unreadable response. Nothing was signed.',
    fix: 'Check the network and `api` under `forges`, then retry.',
  },
  FORGE_REFUSED: {
    cause: "GitLab or GitHub rejected the token or a control's status, or hides the requested item.",
    fix: "Check the number, the approval rule's `project`, and that `--token` can read it. For controls, check `--gitlab-secret`.",
  },
} as const satisfies Record<AttestErrorCode, ErrorHelp>;

/** Why a record, signature or attestation was not accepted. */
export const REFUSAL_HELP = {
  SHAPE: {
    cause: 'The Sigstore bundle is malformed or too large.',
    fix: 'Pass the file unchanged. For a record that was spooled, run `countersign records prove ID`.',
  },
  PAYLOAD_TYPE: {
    cause: 'The signed content is not an in-toto statement.',
    fix: 'Pass a Sigstore bundle from `countersign attest`, `cosign attest` or `countersign check --record`.',
  },
  KEY_UNKNOWN: {
    cause: 'The signing key is not trusted.',
    fix: 'If you trust the signer, add the key to the trust file or `trust.keys`.',
  },
  KEY_USE: {
    cause: 'The key is not trusted for this purpose.',
    fix: "Add the purpose to the key's `uses`.",
  },
  KEY_ENVIRONMENT: {
    cause: 'The key is not trusted for this environment.',
    fix: 'Add it to the key\'s `environments`; `["*"]` means all.',
  },
  SIGNATURE: {
    cause: 'The content was changed, or another key signed it.',
    fix: 'Fetch the file again. If it still fails, do not use it.',
  },
  KEY_TIME: {
    cause: 'The key was not yet valid, expired or revoked at that time.',
    fix: 'Sign with a valid key. For an old record, pass when it was applied: `--at TIME`.',
  },
  LOG_ENTRY: {
    cause: 'The log entry belongs to another signature.',
    fix: 'Sign again, or get the original Sigstore bundle.',
  },
  LOG_UNKNOWN: {
    cause: 'The transparency log is not trusted.',
    fix: 'If you trust it, add the output of `countersign records trusted-root` to `logs`. For Sigstore, pass `--trusted-root FILE`.',
  },
  LOG_TIME: {
    cause: 'The log was not valid at signing time, or that time is unproved.',
    fix: "Check the clock and the log's `validFor`. Replace a future start using `countersign records trusted-root`: docs/operate/ledger.md.",
  },
  LOG_CHECKPOINT: {
    cause: 'The named log did not sign the checkpoint.',
    fix: 'Run `countersign records prove ID`, or fetch the Sigstore bundle again.',
  },
  LOG_PROOF: {
    cause: 'The proof that the log contains the signature is missing or invalid.',
    fix: 'Run `countersign records prove ID`. `verify bundle` and `verify image` accept unlogged signatures with `--no-log`.',
  },
  STATEMENT: {
    cause: 'The in-toto statement is invalid, or says nothing about an image.',
    fix: 'Create it again with `countersign attest`.',
  },
  PREDICATE_TYPE: {
    cause: 'The statement is not of the requested type.',
    fix: 'Correct `--type`. Omit it for a plain signature.',
  },
  ARTIFACT: {
    cause: 'This digest is not enough to verify the signature.',
    fix: 'Pass the file itself.',
  },
  CERTIFICATE: {
    cause: "The signer's certificate has no trusted issuer, or does not name exactly one identity.",
    fix: "Pass the issuing instance's `--trusted-root FILE`.",
  },
  TIMESTAMP: {
    cause: 'The timestamp is invalid, in the future, or from an unknown authority.',
    fix: 'Check the clock. Pass a `--trusted-root` that contains the authority.',
  },
  SIGNER: {
    cause: 'The signature is valid, but from another signer.',
    fix: 'The signer must exactly match `--identity` and `--issuer`, `--key`, or `trust` in `countersign.yaml`.',
  },
  SUBJECT: {
    cause: 'The signature is valid, but for another file or image.',
    fix: 'Check what was signed. Use a digest, because tags move.',
  },
  AGE: {
    cause: 'The signature is too old, or its age is unproved. No command sets such a limit.',
    fix: 'Sign again with a timestamp or transparency log.',
  },
} as const satisfies Record<RefusalCode, ErrorHelp>;
