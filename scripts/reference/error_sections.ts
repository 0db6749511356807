// SPDX-License-Identifier: Apache-2.0
// The sections of docs/reference/errors.md, and the codes in each.
import { ATTEST_HELP, type ErrorHelp, REFUSAL_HELP } from '../../attest/error_help.ts';
import { SYSTEM_HELP } from '../../cli/error_help.ts';
import { ADMISSION_HELP, CLAIM_HELP, ENGINE_HELP, FINDING_HELP } from '../../engine/error_help.ts';
import { UI_HELP } from '../../ui/site/error_help.ts';
import { httpStatusOf } from '../../webhook/api/check/endpoint.ts';
import { type ServerErrorCode, WebhookError } from '../../webhook/error.ts';
import { WEBHOOK_HELP } from '../../webhook/error_help.ts';

type HelpByCode = Readonly<Record<string, ErrorHelp>>;

export interface ErrorSection {
  readonly title: string;
  readonly introduction?: string;
  /** The kind of number that each code has. Absent if the codes have none. */
  readonly status?: 'exit code' | 'HTTP status';
  readonly codes: HelpByCode;
}

/** The errors that are divided among the sections by their codes. */
export const ERRORS: HelpByCode = { ...ENGINE_HELP, ...ATTEST_HELP, ...WEBHOOK_HELP };

const matching = (pattern: RegExp): HelpByCode =>
  Object.fromEntries(Object.entries(ERRORS).filter(([code]) => pattern.test(code)));

/** Says which HTTP status a caller of `POST /v1/check` gets for a code. */
const checkStatus = (code: ServerErrorCode): string =>
  `${httpStatusOf(new WebhookError(code, ''))} for \`${code}\``;

export const ERROR_SECTIONS: readonly ErrorSection[] = [
  { title: 'Input files', status: 'exit code', codes: matching(/^INPUT_/) },
  { title: 'Charts, overlays and GitOps sources', status: 'exit code', codes: matching(/^RENDER_/) },
  { title: 'The Project', status: 'exit code', codes: matching(/^(?:PROJECT|ENVIRONMENT|ACCEPTED)_/) },
  {
    title: 'Policies and policy bundles',
    introduction:
      "Lower-case codes such as `rego_type_error` are OPA's own, for single problems of `POLICY_COMPILE` and `POLICY_EVALUATION`.",
    status: 'exit code',
    codes: matching(/^(?:POLICY_|BUNDLE_(?!SHAPE$)|LOCK_)/),
  },
  {
    title: 'Keys, trust and id tokens',
    status: 'exit code',
    codes: matching(/^(?:KEY|KMS|IDENTITY|SIGSTORE|PREDICATE|LOGIN|TRUST|TOKENS?)_/),
  },
  {
    title: 'Records and the ledger',
    status: 'exit code',
    codes: matching(/^(?:(?:RECORD|CHANGE|LEDGER|ARCHIVE|RETENTION|INPUTS|CHECKPOINT)_|BUNDLE_SHAPE$)/),
  },
  {
    title: 'Registries, forges, servers and clusters',
    status: 'exit code',
    codes: matching(
      /^(?:(?:REFERENCE|REGISTRY|FORGE|PROMETHEUS|CLUSTER)_|SERVER_(?:UNAVAILABLE|REFUSED|ANSWER)$)/,
    ),
  },
  {
    title: 'Installation and start of the server',
    status: 'exit code',
    codes: matching(/^(?:TOOLCHAIN|STATE|HOST|CERTIFICATE|LISTEN|URL)_/),
  },
  { title: 'The operating system', introduction: 'The exit code is 5.', codes: SYSTEM_HELP },
  {
    title: 'Requests without a decision',
    introduction: `An admission is denied with \`status.code\` 500. A check gets HTTP status ${checkStatus('DEADLINE')}, ${checkStatus('NOT_READY')}, and otherwise 500.`,
    codes: matching(
      /^(?:DEADLINE|OVERLOADED|NOT_READY|CLAIMS_PENDING|CLAIMS_UNAVAILABLE|NAMESPACE_UNKNOWN|SET_OVERTAKEN|INTERNAL)$/,
    ),
  },
  {
    title: 'Refused requests',
    status: 'HTTP status',
    codes: matching(/^(?:REQUEST_|CALLER_|SERVER_(?:MEMORY|BUSY)$)/),
  },
  {
    title: 'The web UI and its API',
    introduction: 'Any other error has status 500 or 503, and the log has its cause.',
    status: 'HTTP status',
    codes: UI_HELP,
  },
  {
    title: 'Signatures that are not accepted',
    introduction:
      'These are results, not errors: `verify` commands exit with 1, and `check` ignores the attestation with a note.',
    codes: { ...REFUSAL_HELP, ...CLAIM_HELP },
  },
  {
    title: 'Findings without a policy',
    introduction:
      'Countersign itself reports these. Other findings come from [rules](../../policies/README.md).',
    codes: { ...FINDING_HELP, ...ADMISSION_HELP },
  },
];
