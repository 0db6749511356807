// SPDX-License-Identifier: Apache-2.0
// The cause and fix of each error code of the server. Only code that explains errors loads this file.

import type { ErrorHelp } from '../attest/error_help.ts';
import type { ClusterErrorCode } from '../kube/error.ts';
import type { PageErrorCode, WebhookErrorCode } from './error.ts';

/** The errors of the webhook, of `check --server` on the side of the server, and of `audit`. */
export const WEBHOOK_HELP = {
  REQUEST_METHOD: {
    cause: 'The request is not a POST.',
    fix: 'Use POST.',
  },
  REQUEST_CONTENT_TYPE: {
    cause: 'The body is not declared as JSON.',
    fix: 'Send `content-type: application/json`.',
  },
  REQUEST_ENCODING: {
    cause: 'The body is compressed.',
    fix: 'Send it without `content-encoding`.',
  },
  REQUEST_TOO_LARGE: {
    cause: 'The body exceeds 7 MiB for an admission, or 32 MiB for a check.',
    fix: 'Send fewer objects. Servers with less than 2 GiB of memory accept smaller checks.',
  },
  REQUEST_TIMEOUT: {
    cause: 'The request arrived too slowly.',
    fix: 'Check the network and proxies, then retry.',
  },
  REQUEST_HEADERS: {
    cause: 'The headers are too large.',
    fix: 'Shorten them, and check what proxies add.',
  },
  REQUEST_EMPTY: {
    cause: 'The request has no body.',
    fix: 'Send an AdmissionReview or CheckRequest.',
  },
  REQUEST_SYNTAX: {
    cause: 'The request is not valid HTTP or JSON.',
    fix: 'Send one UTF-8 JSON value by HTTP/1.1 over TLS.',
  },
  REQUEST_DUPLICATE_KEY: {
    cause: 'An object in the body has a duplicate key.',
    fix: 'Remove one.',
  },
  REQUEST_SHAPE: {
    cause: 'The body is not an AdmissionReview v1 or CheckRequest.',
    fix: 'Use `/v1/admit` for admissions, `/v1/check` for `countersign check --server`, and matching Countersign versions.',
  },
  REQUEST_FORBIDDEN: {
    cause: 'Remote callers need a token for `/metrics`.',
    fix: 'Set `--metrics-token-file FILE`, and let Prometheus send that bearer token.',
  },
  REQUEST_PATH: {
    cause: 'The server has no such path.',
    fix: 'Check the URL. The webhook is at `/v1/admit`.',
  },
  SERVER_MEMORY: {
    cause: "The server's memory for requests is full.",
    fix: 'Retry after a second. If this recurs, add replicas.',
  },
  CALLER_REFUSED: {
    cause:
      "The caller's id token or SSH signature is missing, invalid or already used, or the caller has no role. For `/v1/admit`, its client certificate is missing or refused.",
    fix: "Pass a fresh `--id-token` for each check. The server's `issuers` must list its issuer and audience, or its `people` your key. With `--client-ca`, the API server must send its certificate.",
  },
  REQUEST_ENVIRONMENT: {
    cause: 'The server has no such environment, or no Project.',
    fix: 'Check `--env` against the file of `countersign serve --project`.',
  },
  REQUEST_SET: {
    cause: 'Server and caller computed different digests. Nothing was signed.',
    fix: 'Use the same Countersign version and `customKinds` on both sides.',
  },
  CHANGE_UNKNOWN: {
    cause: 'The server has no change with this id, or the id has fewer than 12 digits.',
    fix: 'Run `countersign approve` to list the changes that wait.',
  },
  CHANGE_REFUSED: {
    cause:
      'An id is ambiguous, a signed statement would not count, or a rollback is not possible. Nothing was stored.',
    fix: 'The message gives the reason. `countersign approvers` shows who can sign what.',
  },
  SERVER_BUSY: {
    cause: 'The server is starting, stopping or running too many checks.',
    fix: 'Retry after some seconds.',
  },
  DEADLINE: {
    cause: 'The server did not decide in time.',
    fix: 'Retry. If this recurs, add replicas, raise `serve --webhook-timeout`, or check fewer objects.',
  },
  OVERLOADED: {
    cause: 'The server is evaluating too many admissions.',
    fix: 'Retry. If this recurs, add replicas.',
  },
  NOT_READY: {
    cause: 'The server is stopping, or still loading its policies, key or ledger.',
    fix: '`/readyz` lists what is missing, and the log says why.',
  },
  CLAIMS_PENDING: {
    cause: "An image's attestations are still being fetched.",
    fix: 'Retry after some seconds, as controllers do. To wait instead, set `fetch: live` under `attestations`.',
  },
  CLAIMS_UNAVAILABLE: {
    cause: 'Attestations cannot be verified: the registry is unreachable, or the trusted root expired.',
    fix: '`countersign verify image IMAGE` shows why. The next request tries again.',
  },
  INTERNAL: {
    cause: 'The server failed unexpectedly.',
    fix: 'Search its log for `"event":"failure"`. Add memory if it ran out; otherwise report a bug.',
  },
  STATE_UNUSABLE: {
    cause: 'The state folder is unwritable, or its `ca.pem` or `server.pem` is damaged.',
    fix: 'Pass a writable `--state`. If damaged, remove both files, restart, and apply the output of `serve --print-manifest`.',
  },
  HOST_NAME: {
    cause: 'A certificate name is neither a host name nor an IP address.',
    fix: 'Pass `--host` without scheme, port or path.',
  },
  CERTIFICATE_UNUSABLE: {
    cause: 'The server cannot use its TLS key and certificate.',
    fix: 'Remove `server.pem` from the state folder, and restart.',
  },
  LISTEN_FAILED: {
    cause: 'The server cannot listen: the port may be taken or privileged.',
    fix: 'Pass another `--listen HOST:PORT`.',
  },
  URL_UNUSABLE: {
    cause: 'The API server would not accept this `--url`.',
    fix: 'Use https without user, query or fragment.',
  },
  NAMESPACE_UNKNOWN: {
    cause: 'The ConfigMap of `namespacesFrom` is missing, or several environments select the namespace.',
    fix: "Create the ConfigMap, or change the namespace's labels.",
  },
  SET_OVERTAKEN: {
    cause: 'Another approved set came into force at the same moment.',
    fix: 'Apply the object again to learn whether its set still counts.',
  },
  CLUSTER_CONFIG: {
    cause: 'The kubeconfig or its credential plugin is unusable, or the server has no cluster connection.',
    fix: 'Test with `kubectl get namespaces`. Check `--kubeconfig` and `--context`.',
  },
  CLUSTER_UNAVAILABLE: {
    cause: 'The API server gave no usable response.',
    fix: 'Check the connection with `kubectl cluster-info`.',
  },
  CLUSTER_REFUSED: {
    cause: 'The API server denied access to a resource.',
    fix: 'Grant the reported permission, or run `countersign audit --without RESOURCE`.',
  },
  CLUSTER_EXPIRED: {
    cause: 'The cluster changed too fast to finish a listing.',
    fix: 'Retry, or limit the audit with `--namespaces`.',
  },
  CLUSTER_TOO_LARGE: {
    cause: 'A listed object exceeds 32 MiB.',
    fix: 'Skip its resource with `--without RESOURCE`.',
  },
  CLUSTER_RESOURCE: {
    cause: '`--without` names a resource that audits do not read.',
    fix: 'Use a name from the hint, such as `configmaps`.',
  },
} as const satisfies Record<WebhookErrorCode | ClusterErrorCode | PageErrorCode, ErrorHelp>;
