// SPDX-License-Identifier: Apache-2.0
// The cause and fix of each error code of the engine. Only code that explains errors loads this file.
import type { ErrorHelp } from '../attest/error_help.ts';
import type { RefusalCode } from '../attest/verify/refusal.ts';
import type { ClaimRefusalCode } from './attestations/index.ts';
import type { EngineErrorCode } from './error.ts';

/** The errors of reading, rendering and evaluating. */
export const ENGINE_HELP = {
  INPUT_EMPTY: {
    cause: 'The files, namespaces or selected records contain nothing to evaluate.',
    fix: 'Name files that contain objects, or choose other namespaces, environments or dates.',
  },
  INPUT_UNREADABLE: {
    cause: 'A file or folder cannot be read or written.',
    fix: 'Check the path, its permissions and the free space.',
  },
  INPUT_SYNTAX: {
    cause: 'A file is invalid YAML or JSON, or has text that kubectl would silently drop.',
    fix: 'Correct the reported line. For a Helm template, name the folder of `Chart.yaml`.',
  },
  INPUT_ENCODING: {
    cause: 'A file is invalid UTF-8, or contains NUL or an unpaired surrogate.',
    fix: 'Save the file as UTF-8. Replace escapes such as `\\u0000` and `\\ud800`.',
  },
  INPUT_SHAPE: {
    cause: 'A document is not an object, or has a name that a record cannot list.',
    fix: 'Exclude files in other formats. For `--record`, give each object a final name, and pass `--namespace`.',
  },
  INPUT_TOO_LARGE: {
    cause: 'A file, folder or request exceeds its limit: 32 MiB for a manifest.',
    fix: 'Split the file, or check fewer objects.',
  },
  INPUT_TOO_DEEP: {
    cause: 'Values are nested more than 100 levels deep, or Lists more than 8.',
    fix: 'Reduce the nesting.',
  },
  INPUT_DUPLICATE_KEY: {
    cause: 'A mapping sets a key twice. kubectl would silently use the last value.',
    fix: 'Remove one key. Write overriding keys after a merge (`<<: *base`).',
  },
  INPUT_KEY: {
    cause: 'A key is a number, boolean or null, or begins or ends with an invisible character.',
    fix: 'Quote the key, as in `"on":`. Remove invisible characters.',
  },
  INPUT_ALIASES: {
    cause: 'A YAML document has more than 100 aliases.',
    fix: 'Replace aliases with their values.',
  },
  INPUT_NUMBER: {
    cause: 'A number exceeds 64 bits, or is infinite or `.nan`.',
    fix: 'Quote the value, or use a smaller number.',
  },
  INPUT_DUPLICATE_OBJECT: {
    cause: 'Two documents describe the same object.',
    fix: 'Remove one, or check them separately.',
  },
  RENDER_FAILED: {
    cause: 'Helm or Kustomize failed, or a feature is unsupported.',
    fix: 'Correct the reported line, and try it with `countersign render PATH`.',
  },
  RENDER_REMOTE: {
    cause: 'A chart, base or file is remote, and it is not in the cache.',
    fix: 'Add --fetch, or run countersign fetch and commit countersign.lock.',
  },
  RENDER_FETCH: {
    cause: 'A remote chart, base or file could not be downloaded, or its host is not allowed.',
    fix: 'Check the address, the version and your credentials. List a private host in the Project.',
  },
  RENDER_DIGEST: {
    cause: 'A remote chart, base or file has other content than countersign.lock pins.',
    fix: 'Find out why it changed. To accept the new content, remove its entry from countersign.lock and run countersign fetch.',
  },
  RENDER_SOURCE: {
    cause:
      'A Flux or Argo CD source has an unsupported field, or one folder is both chart and kustomization.',
    fix: 'Change the field (docs/reference/rendering.md), or use separate folders.',
  },
  RENDER_DEADLINE: {
    cause: 'Rendering took more than 60 seconds.',
    fix: 'Look for nested loops or a large `range`.',
  },
  RENDER_LIMIT: {
    cause: 'Rendering needed more than 1 GiB of memory.',
    fix: 'Look for a recursive template or a large `range`.',
  },
  RENDER_UNSTABLE: {
    cause:
      'The chart renders differently each time (`randAlphaNum`, `genCA`, `now`), so no record can approve it.',
    fix: 'Pass the changing value with `--set` or `--values`, or omit `--record`.',
  },
  POLICY_UNREADABLE: {
    cause: 'A policy, pack, policy bundle or schema cannot be read or written.',
    fix: 'Check the path. Files must be UTF-8, at most 4 MiB. `countersign policy packs` lists the packs.',
  },
  POLICY_EMPTY: {
    cause: 'No rule or test was found. By default, Conftest rules come only from the package `main`.',
    fix: 'Pass `--policy-namespace NAME` or `--all-policy-namespaces`. Give an environment `packs`.',
  },
  POLICY_FORMAT: {
    cause:
      'A policy would be ignored: it is for another engine or for combined files, in a hidden folder, ConfigMap or archive, or partly in a test file.',
    fix: 'Write the policy as Rego in a visible file, or move it out of the folder.',
  },
  POLICY_COMPILE: {
    cause: 'The Rego has a syntax, type or reference error.',
    fix: 'Correct it, and run `countersign policy check PATH`. Rego from before OPA 1.0 needs `--v0-compatible`.',
  },
  POLICY_METADATA: {
    cause: 'A native rule lacks metadata or uses a reserved package, or a named rule or control is unknown.',
    fix: 'Add what `countersign policy check PATH` reports as missing: docs/reference/rego.md.',
  },
  POLICY_BUILTIN: {
    cause: 'A rule calls an unavailable builtin, such as `http.send` or `rand.intn`.',
    fix: 'Pass the data with `--data FILE`, or use an alternative: docs/reference/rego.md.',
  },
  POLICY_MODULE: {
    cause: 'A `policy.wasm` lacks its entrypoint or function names, or differs from the recorded policy.',
    fix: 'Use the Rego source, or run `opa build -t wasm` again. For `replay`, restore `inputs.sqlite3`.',
  },
  POLICY_LIMIT: {
    cause: 'A rule exceeded its limit of steps, memory, recursion or data.',
    fix: 'Look for recursion or nested loops over large collections, or raise `limits` in `countersign.yaml`.',
  },
  POLICY_DEADLINE: {
    cause: 'Compiling or testing a policy took too long.',
    fix: 'Add CPU, simplify nested loops, or select tests with `countersign policy test --run REGEX`.',
  },
  POLICY_EVALUATION: {
    cause: 'A rule failed, usually because a builtin received the wrong type.',
    fix: 'Find the expression with `countersign policy eval --explain`, and test the type first.',
  },
  POLICY_RESULT: {
    cause: 'A rule did not return a set of messages.',
    fix: 'Return strings, or objects with `msg` and `path`.',
  },
  POLICY_PARAMETERS: {
    cause: 'Parameters are missing or invalid, or a setting names a rule that is not loaded.',
    fix: 'Set `parameters` in `countersign.yaml`. With `--policy`, pass `--parameters FILE`.',
  },
  POLICY_DATA: {
    cause: 'A data file is not a map, sets the reserved key `countersign`, or sets a value again.',
    fix: 'Set each value once. `--data` requires `--policy`; data for environments belongs under `policies`.',
  },
  BUNDLE_ARCHIVE: {
    cause: 'The policy bundle is not a valid `.tar.gz`.',
    fix: 'Run `countersign policy pull` or `countersign policy build --bundle` again.',
  },
  BUNDLE_ENTRY: {
    cause:
      'The policy bundle has a forbidden entry, such as a link, an absolute or duplicate path, or `patch.json`.',
    fix: 'Rebuild it with `countersign policy build --bundle`.',
  },
  BUNDLE_TOO_LARGE: {
    cause: 'The policy bundle exceeds 10,000 entries, 64 MiB, or a compression ratio of 100.',
    fix: 'Remove unused files, or split it.',
  },
  BUNDLE_MANIFEST: {
    cause: "The policy bundle's `.manifest` is malformed, has an unknown key, or names a missing file.",
    fix: 'Correct it: docs/guides/policy-bundles.md.',
  },
  BUNDLE_ROOTS: {
    cause: 'A policy bundle has content outside its `roots`, or two have overlapping roots.',
    fix: 'Give each its own: `countersign policy build --bundle --root NAME`.',
  },
  BUNDLE_SIGNATURE: {
    cause: 'No trusted key signed the policy bundle, or it changed afterwards.',
    fix: 'Run `countersign policy sign` with a key trusted for `policy`. For `--verification-key`, build with `--signing-key`.',
  },
  BUNDLE_UNPINNED: {
    cause: '`countersign.lock` has no digest for the policy bundle, or its tag has moved.',
    fix: 'Review it, run `countersign policy pull REFERENCE --update`, and commit the lock file.',
  },
  BUNDLE_ROLLBACK: {
    cause: 'The policy bundle is older than one already used, or reuses a version.',
    fix: 'Use the newest release. To go back deliberately, pass `--allow-bundle sha256:DIGEST`.',
  },
  BUNDLE_EXPIRED: {
    cause: 'The release of the policy bundle has expired.',
    fix: 'Run `countersign policy sign` with a later `--expires`, or pass `--allow-bundle sha256:DIGEST`.',
  },
  LOCK_SHAPE: {
    cause: '`countersign.lock` is malformed, unreadable or unwritable.',
    fix: 'Restore it, or run `countersign policy pull REFERENCE --update`.',
  },
  PROJECT_UNREADABLE: {
    cause: 'This code is reserved. An unreadable Project reports `INPUT_UNREADABLE`.',
    fix: 'Check the path of `--project`.',
  },
  PROJECT_SYNTAX: {
    cause: '`countersign.yaml` is invalid YAML, or has several documents.',
    fix: 'Correct the reported line. Keep one Project in a file.',
  },
  PROJECT_SCHEMA: {
    cause: '`countersign.yaml` has an unknown key, an invalid value or conflicting settings.',
    fix: 'Correct the reported lines: docs/reference/countersign-yaml.md. `countersign init` creates a working example.',
  },
  ENVIRONMENT_UNKNOWN: {
    cause: 'The Project has no such environment, or none for this cluster.',
    fix: 'Pass a name from the hint to `--env` or `--cluster`, or add the environment.',
  },
  ACCEPTED_SHAPE: {
    cause: 'The accepted findings have an unknown key or environment, a duplicate, or a future date.',
    fix: 'Correct the reported line, or restore the file.',
  },
  RECORD_SHAPE: {
    cause: 'A record or statement is malformed, or comes from a newer Countersign.',
    fix: 'Use the version that wrote it, or a newer one. `countersign report vsa` requires an allow.',
  },
  CHANGE_SHAPE: {
    cause: 'The change bundle has a missing, extra or oversized file.',
    fix: 'Write it again with `countersign check --record FILE --bundle DIR`, and leave it unchanged.',
  },
  RECORD_LIST: {
    cause: 'The object list of a large record is missing or was changed.',
    fix: 'Keep `FILE.set.txt` beside the record. For a ledger, copy it to `sets/SHA256.txt` in the state folder, using the reported digest.',
  },
  RECORD_TOO_LARGE: {
    cause: 'A record or statement exceeds 256 KiB. The number of objects does not matter.',
    fix: 'Use fewer rules and policies, or lock fewer artefacts.',
  },
  TOOLCHAIN_DIGEST: {
    cause: 'A program inside Countersign was modified.',
    fix: 'Reinstall Countersign.',
  },
  TOOLCHAIN_FAILED: {
    cause: 'A program inside Countersign crashed, ran out of memory, or is missing.',
    fix: 'Add memory, check fewer objects, or reinstall. Report a repeatable crash.',
  },
} as const satisfies Record<EngineErrorCode, ErrorHelp>;

/** Why a verified statement about an image is not used. `attest` explains the codes that both layers have. */
export const CLAIM_HELP = {
  SIZE: {
    cause: 'The attestation exceeds 4 MiB.',
    fix: 'Attach a smaller one.',
  },
  PREDICATE: {
    cause: "The attestation's content does not match its type.",
    fix: 'Create it with a tool that supports the type: docs/reference/attestations.md.',
  },
} as const satisfies Record<Exclude<ClaimRefusalCode, RefusalCode>, ErrorHelp>;

/** Findings of the engine itself. No policy contains these rules. */
export const FINDING_HELP = {
  'approval.missing': {
    cause: 'Required approvals of exactly these objects are missing.',
    fix: 'Run `countersign deploy`, which asks the approvers. Without a server, ask a person with the role to run `countersign approve PATH --env NAME --key FILE`. Requesters and authors do not count.',
  },
  'approval.rejected': {
    cause: 'An approver has rejected exactly these objects.',
    fix: 'Change the objects, or ask that person to run `countersign revoke ID --reason TEXT`. Without a server, they name the rejection file, `--env` and `--key`. Approvals, waivers and break-glass do not lift a rejection.',
  },
  'approval.requester': {
    cause: 'The requester is unverified, and so could also be the approver.',
    fix: "Run `countersign deploy`. Without a server, sign with a person's key (`--record FILE --key FILE`), or set `requester: asserted` for the environment.",
  },
  'environment.namespace': {
    cause: "The object's namespace does not belong to this environment.",
    fix: "Pass the right `--env`, or add the namespace to the environment's `namespaces`.",
  },
  'environment.unmapped': {
    cause: "No environment covers the object's namespace, or objects without a namespace.",
    fix: 'Add the namespace to an environment, or set `clusterScoped: true` in one.',
  },
  'lock.changed': {
    cause: 'The image or object differs from the one locked for a release.',
    fix: 'Deploy the locked version, or run `countersign unlock NAME --release RELEASE`. A second person must approve that.',
  },
  'lock.role': {
    cause: 'Changing this locked image or object requires a role.',
    fix: 'Ask a person with that role to run `countersign approve ID`, or without a server `countersign approve PATH --env NAME --key FILE`.',
  },
  'manifest.encrypted': {
    cause: 'SOPS encrypted the file, so rules cannot evaluate its values.',
    fix: 'Run `sops decrypt FILE | countersign check -`. With Flux, pass the decrypting Kustomization to `--from`.',
  },
  'manifest.implied-type': {
    cause: 'YAML reads a value as a surprising type: `yes` as true, `017` as 15.',
    fix: 'Quote the value if it is text.',
  },
  'manifest.kind': {
    cause: 'The document lacks `apiVersion` or `kind`.',
    fix: 'Add both fields, or exclude the file.',
  },
  'manifest.unchecked': {
    cause: 'A chart, release or source was not rendered, or not wholly, so its objects were not checked.',
    fix: 'Add `--fetch` if it is remote. Otherwise follow the hint, or leave it out with `--exclude PATH`.',
  },
  'manifest.unread': {
    cause: 'A file, chart or overlay cannot be read or rendered, so the check ends with an error.',
    fix: 'Fix it, or leave it out with `--exclude PATH` or `exclude` in the Project.',
  },
  'policy.inventory-missing': {
    cause: 'A policy reads `data.inventory`, which a pipeline check does not have.',
    fix: "Supply `inventory` in the policy's data, or leave these rules to the webhook: docs/guides/rules.md.",
  },
  'policy.not-applicable': {
    cause: 'No rule evaluated the request: Conftest rules see only created or changed objects.',
    fix: 'Nothing is required. To evaluate deletions, write a native rule: docs/reference/rego.md.',
  },
  'process.freeze': {
    cause: 'The environment is frozen, so no change starts.',
    fix: 'Wait for the time in the message, as `countersign deploy` does. A role with `lifts: [freezes]` can approve an exception.',
  },
  'process.metric': {
    cause: 'A metric of an earlier environment is beyond its limit, is NaN, or has no value.',
    fix: 'Fix the version or the query, and let it soak again. A role with `lifts: [promotion]` can approve an exception.',
  },
  'process.soak': {
    cause: 'A new image has no digest, or has not run long enough in an earlier environment.',
    fix: 'Deploy the same digest there, and wait for the soak. A role with `lifts: [promotion]` can approve an exception.',
  },
  'record.revoked': {
    cause: 'An allow was recorded but could not be delivered, so this record revokes it.',
    fix: 'Run the check again.',
  },
  'render.unstable': {
    cause: 'The chart renders this object differently each time, so it cannot be approved.',
    fix: 'Pass the changing value with `--set` or `--values`, or keep it in a Secret.',
  },
  'schema.kind': {
    cause: 'The kind is unknown in this `apiVersion`, or its definition is missing.',
    fix: 'Correct `apiVersion` or `kind`, or pass CustomResourceDefinitions with `--crds PATH`.',
  },
  'schema.type': {
    cause: 'A field has a value of the wrong type.',
    fix: 'Correct the value.',
  },
  'schema.unknown-field': {
    cause: 'Kubernetes does not know this field, so it would have no effect.',
    fix: 'Correct its spelling or indentation, or remove it.',
  },
  'schema.value': {
    cause: 'The schema does not allow this value.',
    fix: 'Correct the value.',
  },
  'schema.version': {
    cause: 'This Kubernetes version does not serve the `apiVersion`, or has deprecated it.',
    fix: 'Use the `apiVersion` in the hint, or correct `kubernetes` in the environment.',
  },
  'set.test-hook': {
    cause: 'A Helm test hook has a random name, so the set leaves it out. Rules still check it.',
    fix: 'Nothing is required. To run the test in a protected environment, give it a fixed name.',
  },
  'set.unpinned': {
    cause:
      'A checksum annotation or a `caBundle` differs in each rendering, so the set leaves its value open.',
    fix: 'Nothing is required. To pin it, pass the password or certificate with `--set` or `--values`.',
  },
  'set.unprotected': {
    cause: 'The webhook never compares this object with the approved one, so only drift detection covers it.',
    fix: 'Nothing is required. Limit who may write it with RBAC. For a kind such as ClusterRole, set `clusterScoped: true`.',
  },
  'statement.unverified': {
    cause: 'A signed statement of the Project is unreadable or fails verification.',
    fix: 'Restore the file from version control. Remove it only if you know what it was.',
  },
} as const satisfies Readonly<Record<string, ErrorHelp>>;

export type FindingCode = keyof typeof FINDING_HELP;

/** The findings that only the webhook makes. */
export const ADMISSION_HELP = {
  'environment.moved': {
    cause: 'New labels would move a namespace out of its environment, or into another.',
    fix: 'Keep the labels, or exempt the user from this rule.',
  },
  'delivery.derived': {
    cause: 'A controller or operator wrote an object that does not follow from its owner.',
    fix: 'Change the owner instead, or declare the operator: docs/reference/delivery.md.',
  },
  'delivery.candidates': {
    cause: 'The environment requires a record, and none lists this object.',
    fix: 'Run `countersign deploy PATH`, or without a server approve, check and publish the change: docs/reference/delivery.md#without-a-server. `countersign approvers --env NAME` lists the approvers.',
  },
  'delivery.record': {
    cause: "The object's record fails verification, or its set is not in force and may not start.",
    fix: 'Read the reported reason. Checking the change again usually helps: docs/reference/delivery.md.',
  },
  'delivery.content': {
    cause: 'The object differs from the approved one.',
    fix: 'Apply the approved object, or have this one approved. Allow changes by the cluster under `mutations`: docs/reference/delivery.md.',
  },
  'delivery.secret': {
    cause: "The Secret's keys or type differ from the approved ones.",
    fix: 'Apply the approved Secret, or have this one approved.',
  },
  'delivery.images': {
    cause: 'The object uses an image that its record does not list.',
    fix: 'Use the approved images, or have this one approved.',
  },
  'delivery.delete': {
    cause: 'No record lists this deletion, and no newer set dropped the object.',
    fix: 'Have the deletion approved, with `countersign check --delete`.',
  },
  'delivery.on-call': {
    cause: 'The user is on call, but the request goes beyond the act that `onCall` allows.',
    fix: 'Use a listed debug image or an approved workload, or break the glass: docs/guides/waivers.md.',
  },
  'delivery.sync': {
    cause: 'Argo CD is syncing a revision without a record in force.',
    fix: 'Approve and check the revision, then sync again: docs/guides/delivery.md#deploy-with-argo-cd.',
  },
  'delivery.drift': {
    cause: 'An audit found an object of a protected environment that is changed, missing or unapproved.',
    fix: 'Apply the approved set again, or have the change approved: docs/reference/delivery.md#drift.',
  },
  'delivery.promotion': {
    cause: 'The promoted Rollout differs from the approved one.',
    fix: 'Have its revision approved, then promote again: docs/reference/delivery.md#a-promotion-of-argo-rollouts.',
  },
} as const satisfies Record<string, ErrorHelp>;
