// SPDX-License-Identifier: Apache-2.0
// Writes docs/errors.md from the tables of causes and cures beside the error codes: `npm run errors`.
// test/errors.test.ts fails where the page is out of date.
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ATTEST_HELP, type ErrorHelp, REFUSAL_HELP } from '../attest/error_help.ts';
import { SYSTEM_HELP } from '../cli/error_help.ts';
import { ATTEST_EXITS, ENGINE_EXITS, type ExitCode, WEBHOOK_EXITS } from '../cli/exit.ts';
import { ADMISSION_HELP, CLAIM_HELP, ENGINE_HELP, FINDING_HELP } from '../engine/error_help.ts';
import { UI_STATUS } from '../ui/site/error.ts';
import { UI_HELP } from '../ui/site/error_help.ts';
import { statusOf } from '../webhook/checking/endpoint.ts';
import { PAGE_STATUS, REQUEST_STATUS, type ServerErrorCode, WebhookError } from '../webhook/error.ts';
import { WEBHOOK_HELP } from '../webhook/error_help.ts';

const PAGE = join(resolve(import.meta.dirname, '..'), 'docs/errors.md');

const EXITS = {
  0: 'The objects are allowed, or the command succeeded.',
  1: 'The answer is no: denied, not verified, or a test failed.',
  2: 'The command line is wrong. Most of these messages have no code, only a hint.',
  3: 'The input cannot be used: manifests, charts, records or `countersign.yaml`.',
  4: 'The policies cannot be used or evaluated.',
  5: 'Something that must be trusted is missing or out of reach: keys, signatures, the ledger, a registry or a server.',
  6: 'Only `wait`: the change is partly applied, or its deliverer has failed.',
  7: 'Only `wait`: the time is up, and the change is not applied.',
  70: 'Countersign has a bug, ran out of memory, or could not deliver its answer.',
} as const satisfies Record<ExitCode, string>;

/** The exit code or HTTP status of each code that has one. */
const RESULTS: ReadonlyMap<string, number> = new Map([
  ...Object.entries({ ...ENGINE_EXITS, ...ATTEST_EXITS, ...WEBHOOK_EXITS }),
  ...Object.entries({ ...REQUEST_STATUS, ...PAGE_STATUS, ...UI_STATUS }),
]);

type Table = Readonly<Record<string, ErrorHelp>>;

interface Group {
  readonly title: string;
  readonly about: string;
  /** What the number of each code is; absent where the codes have none. */
  readonly result?: 'exit code' | 'HTTP status';
  readonly table: Table;
}

/** What a caller of `POST /v1/check` gets. */
const statusFor = (code: ServerErrorCode): string =>
  `${statusOf(new WebhookError(code, ''))} for \`${code}\``;

const ERRORS: Table = { ...ENGINE_HELP, ...ATTEST_HELP, ...WEBHOOK_HELP };

const errorsLike = (pattern: RegExp): Table =>
  Object.fromEntries(Object.entries(ERRORS).filter(([code]) => pattern.test(code)));

const GROUPS: readonly Group[] = [
  {
    title: 'Input files',
    about: 'Countersign cannot read what it should evaluate. [manifests.md](manifests.md) shows examples.',
    result: 'exit code',
    table: errorsLike(/^INPUT_/),
  },
  {
    title: 'Charts, overlays and GitOps sources',
    about: 'A Helm chart, a Kustomize folder, or a source of Flux or Argo CD cannot be rendered.',
    result: 'exit code',
    table: errorsLike(/^RENDER_/),
  },
  {
    title: 'The Project',
    about:
      'The file `countersign.yaml`, the environment chosen from it, or its file of accepted findings cannot be used.',
    result: 'exit code',
    table: errorsLike(/^(?:PROJECT|ENVIRONMENT|ACCEPTED)_/),
  },
  {
    title: 'Policies',
    about:
      "Rules cannot be loaded or evaluated. Codes in lower case, such as `rego_type_error` and `eval_conflict_error`, are OPA's own: they mark the single problems of `POLICY_COMPILE` and `POLICY_EVALUATION`.",
    result: 'exit code',
    table: errorsLike(/^POLICY_/),
  },
  {
    title: 'Policy bundles',
    about: 'An archive of policies, its release or the lock file was refused.',
    result: 'exit code',
    table: errorsLike(/^(?:BUNDLE_(?!SHAPE$)|LOCK_)/),
  },
  {
    title: 'Keys, signing and login',
    about: 'Countersign cannot use a key, or cannot sign.',
    result: 'exit code',
    table: errorsLike(/^(?:KEY|KMS|IDENTITY|SIGSTORE|PREDICATE|LOGIN)_/),
  },
  {
    title: 'Records and the ledger',
    about: 'A record, the ledger, or an input kept for `countersign replay` cannot be read or written.',
    result: 'exit code',
    table: errorsLike(/^(?:(?:RECORD|CHANGE|LEDGER|ARCHIVE|RETENTION|INPUTS|CHECKPOINT)_|BUNDLE_SHAPE$)/),
  },
  {
    title: 'Trust and id tokens',
    about: 'Countersign does not know whom to trust, or an id token is not valid.',
    result: 'exit code',
    table: errorsLike(/^(?:TRUST|TOKENS?)_/),
  },
  {
    title: 'Registries, GitLab and GitHub',
    about: 'An OCI registry or a forge did not deliver what was asked for.',
    result: 'exit code',
    table: errorsLike(/^(?:REFERENCE|REGISTRY|FORGE)_/),
  },
  {
    title: 'Checks by a server',
    about: '`countersign check --server` received no decision that it can use.',
    result: 'exit code',
    table: errorsLike(/^SERVER_(?:UNAVAILABLE|REFUSED|ANSWER)$/),
  },
  {
    title: 'Audits of a cluster',
    about: '`countersign audit` cannot find out what runs in the cluster.',
    result: 'exit code',
    table: errorsLike(/^CLUSTER_/),
  },
  {
    title: 'Start of the server',
    about: '`countersign serve` cannot start, or cannot print its configuration.',
    result: 'exit code',
    table: errorsLike(/^(?:STATE|HOST|CERTIFICATE|LISTEN|URL)_/),
  },
  {
    title: 'Requests without a decision',
    about: `The server accepted the request, but could not decide. An admission is then denied with \`status.code\` 500. The HTTP status of a check by the server is ${statusFor('DEADLINE')}, ${statusFor('NOT_READY')}, and 500 for the others.`,
    table: errorsLike(
      /^(?:DEADLINE|OVERLOADED|NOT_READY|CLAIMS_PENDING|CLAIMS_UNAVAILABLE|NAMESPACE_UNKNOWN|SET_OVERTAKEN|INTERNAL)$/,
    ),
  },
  {
    title: 'Refused requests',
    about: 'The server did not accept the HTTP request.',
    result: 'HTTP status',
    table: errorsLike(/^(?:REQUEST_|CALLER_|SERVER_(?:MEMORY|BUSY)$)/),
  },
  {
    title: 'Pages and their API',
    about:
      'The port of the pages refused a request. The status of any other error there is 503 or 500, and the log has its cause.',
    result: 'HTTP status',
    table: UI_HELP,
  },
  {
    title: 'The installation',
    about: 'A program that is part of Countersign does not work.',
    result: 'exit code',
    table: errorsLike(/^TOOLCHAIN_/),
  },
  {
    title: 'The operating system',
    about: 'The system refused access to a file. The exit code is 5.',
    table: SYSTEM_HELP,
  },
  {
    title: 'Signatures that are not accepted',
    about:
      'These codes are answers, not errors. The `verify` commands print them and end with exit code 1. `countersign check` ignores an attestation that has such a code, and a note says why.',
    table: { ...REFUSAL_HELP, ...CLAIM_HELP },
  },
  {
    title: 'Findings without a policy',
    about:
      'Countersign itself makes these findings, whatever the policies are. Other findings have the code of a rule, such as `images.digest`: [the shipped rules](../policies/README.md).',
    table: { ...FINDING_HELP, ...ADMISSION_HELP },
  },
];

/** The page as it is committed. */
export const committedPage = (): string => readFileSync(PAGE, 'utf8');

/** The page as the tables have it. */
export function errorsPage(): string {
  refuseLost();
  return `${[
    '<!-- Generated by npm run errors. -->',
    '# Errors',
    '',
    'This page lists every code that Countersign prints in brackets, as in `cannot read "web.yaml" [INPUT_UNREADABLE]`, with its cause and what to do. Each code is an anchor: `errors.md#INPUT_UNREADABLE`.',
    '',
    '`countersign serve` has the same codes in its answers, in its log, and in the metric `countersign_errors_total`.',
    '',
    '## Exit codes',
    '',
    'Exit code 1 means *no*. Exit codes 2 and above mean that there is no answer. Let both stop a pipeline.',
    '',
    ...tableOf(['exit code', 'meaning'], Object.entries(EXITS)),
    '',
    '## Where to find a code',
    '',
    ...tableOf(
      ['code', 'section'],
      GROUPS.map((group) => [labelsOf(group).join(', '), `[${group.title}](#${anchorOf(group.title)})`]),
    ),
    ...GROUPS.flatMap(sectionOf),
  ].join('\n')}\n`;
}

/** Each code of the tables stands in exactly one section. */
function refuseLost(): void {
  const listed = GROUPS.flatMap(({ table }) => Object.keys(table));
  const lost = Object.keys(ERRORS).filter((code) => !listed.includes(code));
  const twice = listed.filter((code, index) => listed.indexOf(code) !== index);
  if (lost.length > 0) throw new Error(`no section of scripts/errors.ts has ${lost.join(', ')}`);
  if (twice.length > 0) throw new Error(`two sections of scripts/errors.ts have ${twice.join(', ')}`);
}

function sectionOf({ title, about, result, table }: Group): readonly string[] {
  const rows = Object.entries(table)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([code, { cause, cure }]) => [
      `<a id="${code}"></a>\`${code}\``,
      ...(result === undefined ? [] : [resultOf(code)]),
      linked(cause),
      linked(cure),
    ]);
  const head = ['code', ...(result === undefined ? [] : [result]), 'cause', 'what to do'];
  return ['', `## ${title}`, '', about, '', ...tableOf(head, rows)];
}

function resultOf(code: string): string {
  const result = RESULTS.get(code);
  if (result === undefined) throw new Error(`${code} has neither an exit code nor an HTTP status`);
  return String(result);
}

const tableOf = (head: readonly string[], rows: readonly (readonly string[])[]): readonly string[] =>
  [head, head.map(() => '---'), ...rows].map(
    (cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`,
  );

/** `INPUT_…` for codes whose first word only one section has, else the code itself. */
function labelsOf({ table }: Group): readonly string[] {
  const labels = Object.keys(table).map((code) => {
    const [word] = /^[A-Za-z]+[_.]/.exec(code) ?? [];
    const elsewhere = GROUPS.filter((other) => other.table !== table).flatMap((other) =>
      Object.keys(other.table),
    );
    const isOwn = word !== undefined && !elsewhere.some((other) => other.startsWith(word));
    const isShared = Object.keys(table).some((other) => other !== code && other.startsWith(word ?? code));
    return isOwn && isShared ? `\`${word}…\`` : `[\`${code}\`](#${code})`;
  });
  return [...new Set(labels)].sort((a, b) => (a.replace('[', '') < b.replace('[', '') ? -1 : 1));
}

/** Pages that a text names are links here. */
const linked = (text: string): string => text.replaceAll(/\bdocs\/([a-z-]+\.md)/g, '[$1]($1)');

/** The anchor that a heading gets. */
const anchorOf = (title: string): string =>
  title
    .toLowerCase()
    .replaceAll(/[^a-z0-9 -]/g, '')
    .replaceAll(' ', '-');

if (import.meta.main) writeFileSync(PAGE, errorsPage());
