// SPDX-License-Identifier: Apache-2.0
// The steps that all commands for signed statements share: ask, sign (signer.ts), and send the statement to the server or write it to a file.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { AttestError } from '../../attest/index.ts';
import { isLogin } from '../../attest/login/index.ts';
import { codeOf, messageOf } from '../../base/error.ts';
import { oneLine } from '../../base/escape/log.ts';
import {
  type AnySignedStatement,
  isSigned,
  readSigned,
  type StatementKind,
} from '../../engine/approvals/index.ts';
import type { ChangeSummary } from '../../engine/delivery/request/view.ts';
import { readSource } from '../../project/files/read.ts';
import { write } from '../../project/ledger/state.ts';
import { acceptSigned, type Draft, draftBytes, signedName } from '../../project/people/draft.ts';
import type { DraftContext } from '../../project/people/drafts.ts';
import { keysBeforeVoucher } from '../../project/people/login.ts';
import { provedFile, statementsFolder, trustOf } from '../../project/people/standing.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Flags } from '../args.ts';
import { requireYes } from '../confirm.ts';
import { UsageError } from '../exit.ts';
import { PASSWORD_FLAG } from '../flags/signing.ts';
import { sendStatement } from '../server/changes.ts';
import { SERVER_FLAGS } from '../server/flags.ts';
import { asksFirst, type SigningContext, shortId, usesServer, withServer } from './context.ts';
import { openStatementSigner, type StatementSigner } from './signer.ts';
/** Flags of every command that signs. */
export const STATEMENT_FLAGS: Flags = {
  ...SERVER_FLAGS,
  env: {
    value: 'NAME',
    help: 'environment that the statement is for (default with a server: the only one that fits)',
  },
  key: {
    value: 'FILE|URI',
    help: 'SSH key or private key of a person in the Project, or URI of a key in a KMS (default with a server: your SSH key, or else the login)',
  },
  ...PASSWORD_FLAG,
  login: {
    value: 'browser|device',
    excludes: ['key'],
    help: 'sign with the login of your organisation instead (login in the Project), in a browser here or on another device',
  },
  project: {
    value: 'FILE',
    help: 'the Project (default countersign.yaml in this folder)',
  },
  out: {
    value: 'FILE',
    help: "file to write the statement to (default: it goes to the server, or to the Project's folder of statements)",
  },
  yes: { help: 'sign without the question, which is asked for an id and for your default key or login' },
};

/** Flags of the commands that only read the statements of an environment. */
export const READING_FLAGS: Flags = {
  env: { value: 'NAME', help: 'the environment' },
  project: STATEMENT_FLAGS['project'] ?? { help: '' },
  ...SERVER_FLAGS,
};

const UNITS_MS = { d: 86_400_000, h: 3_600_000, m: 60_000 } as const;
const TIME = /^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}(?:\.\d{1,3})?Z$/;

/** The future time that `14d`, `2h`, `30m` or an RFC 3339 time stands for. @throws {UsageError} */
export function parseEndTime(flag: string, text: string, now: Date): string {
  const match = /^([1-9]\d{0,3})([dhm])$/.exec(text);
  const unit = match?.[2] === 'd' || match?.[2] === 'h' || match?.[2] === 'm' ? match[2] : undefined;
  const end =
    unit !== undefined
      ? new Date(now.getTime() + Number(match?.[1]) * UNITS_MS[unit])
      : new Date(TIME.test(text) ? text : Number.NaN);
  if (Number.isFinite(end.getTime()) && end > now) return end.toISOString();
  throw new UsageError(
    `--${flag} ${JSON.stringify(text)} is not a time in the future`,
    'use days, hours or minutes (14d, 2h, 30m), or a time such as 2027-01-01T00:00:00Z',
  );
}

/** The Project, environment and time of a statement that is made now. */
export const draftOptions = ({ found, environment, io }: SigningContext): DraftContext => ({
  project: found.project,
  environment,
  now: io.now(),
});

export interface StoredStatement {
  readonly signed: AnySignedStatement;
  /** The argument that names it in other commands: its file, or its id if the server has it. */
  readonly name: string;
  readonly isSent: boolean;
  /** The change that it is about, after the server has checked that change again. */
  readonly change?: ChangeSummary | undefined;
}

interface SigningOptions {
  /** The signer, if the command has needed it earlier. */
  readonly signer?: StatementSigner;
  /** May refuse the statement because of who signs it. */
  readonly checkSigner?: Draft['checkSigner'];
  /** The question, if the command has shown the subject itself. By default the fields of the statement are shown. */
  readonly question?: string;
}

/**
 * Signs a statement, and sends it to the server or writes it to `--out` or the Project's folder.
 * Nothing is stored unless the Project trusts this signer for it (`acceptSigned`).
 * @param stated as a function, it is drafted again after the answer: a person may read for long, and a login must soon follow the draft's time
 * @throws {UsageError}
 * @throws {AttestError} KEY_* | SERVER_* | LEDGER_UNAVAILABLE (the file cannot be written)
 * @throws {EngineError} RECORD_SHAPE | RECORD_TOO_LARGE
 */
export async function signAndStore<K extends StatementKind>(
  stated: Draft<K> | (() => Draft<K>),
  context: SigningContext,
  options: SigningOptions = {},
): Promise<StoredStatement> {
  const { found, environment, args, io } = context;
  const draftNow = (): Draft<K> => (typeof stated === 'function' ? stated() : stated);
  const first = draftNow();
  // A statement that breaks its schema is refused before the question.
  draftBytes(first);
  const named = args.text('out');
  const isSent = named === undefined && usesServer(context);
  // Checked before anybody is asked for a password or a login.
  if (named !== undefined) refuseExisting(named);
  else if (!isSent) fileFor(first.kind, found);
  const signer = options.signer ?? (await openStatementSigner(context));
  if (asksFirst(context)) await ask(first, context, { ...options, signer });
  const draft = draftNow();
  const text = await signer.sign(draftBytes(draft));
  const own = signedName(draft.kind, text);
  const file = named ?? (isSent ? own : fileFor(own, found));
  refuseExisting(file);
  const signed = await acceptSigned(draft, { name: file, text }, { project: found.project, now: io.now() });
  options.checkSigner?.(signed);
  if (isSent)
    try {
      const { change } = await withServer(context, (server) => sendStatement(server, environment.name, text));
      return { signed, name: shortId(signed.id), isSent, change };
    } catch (error) {
      // In an emergency the server may be what is broken.
      if (draft.kind !== 'break-glass' || codeOf(error) === 'SERVER_REFUSED') throw error;
      io.err(
        `warning: the server does not have the break-glass yet, so it is kept as ${file}: ${oneLine(messageOf(error))}\nhint: if the webhook is down and blocks the cluster, see docs/operate/recovery.md\n`,
      );
    }
  write(file, text, 0o644);
  if (isLogin(Buffer.from(text)) && keysBeforeVoucher(found.project) !== undefined)
    io.err(
      `note: a signature by login counts only when the server has it: countersign publish ${oneLine(file)}\n`,
    );
  return { signed, name: file, isSent: false };
}

/** Refuses a signer whose statement would not count, if the person is known already. Then shows the statement and waits for a yes. */
async function ask<K extends StatementKind>(
  { kind, subject, predicate, checkSigner: checkDraft }: Draft<K>,
  context: SigningContext,
  { signer: { person }, checkSigner, question }: SigningOptions & { readonly signer: StatementSigner },
): Promise<void> {
  if (person !== undefined)
    for (const check of [checkDraft, checkSigner])
      check?.({ person: person.name, groups: person.groups ?? [], how: 'key' });
  if (question === undefined) context.io.out(fieldsText(kind, { subject, predicate }));
  const as = person === undefined ? '' : ` as ${person.name}`;
  await requireYes(oneLine(`${question ?? `sign this ${kind}`}${as}?`), 'nothing was signed', context);
}

/** A heading, and below it the changes that a statement is about and each of its fields. */
function fieldsText(heading: string, { subject, predicate }: Pick<Draft, 'subject' | 'predicate'>): string {
  const sets = subject.filter(({ name }) => name === 'set.txt').map(({ digest }) => shortId(digest.sha256));
  const fields = Object.entries({ ...(sets.length > 0 && { change: sets.join(', ') }), ...predicate });
  return `${[heading, ...fields.map(([name, value]) => `    ${name}: ${JSON.stringify(value)}`)].map(oneLine).join('\n')}\n`;
}

/** A signed statement with its signer and each field. */
export const statementText = ({ kind, person, id, statement }: AnySignedStatement): string =>
  fieldsText(`${kind} of ${person}, sha256:${id}`, statement);

/** Begins the line that reports a stored statement: its file, or its kind and id. */
export const storedLabel = ({ signed, name, isSent }: StoredStatement): string =>
  isSent ? `${signed.kind} ${name}` : oneLine(name);

/** The arguments with which another person names a stored statement. */
export const storedArguments = ({ name, isSent }: StoredStatement, { environment }: SigningContext): string =>
  oneLine(isSent ? name : `${name} --env ${environment.name}`);

function refuseExisting(file: string): void {
  if (existsSync(file))
    throw new UsageError(`${JSON.stringify(file)} exists`, 'nothing was written: name another file');
}

function fileFor(name: string, found: LoadedProject): string {
  const folder = statementsFolder(found);
  if (folder !== undefined) return join(folder, name);
  throw new UsageError(
    'the Project names no folder of statements',
    'choose a file with --out FILE, or set statements: {directory: signed} in the Project',
  );
}

/** Reads a signed statement, and verifies its key or login and its environment. @throws {AttestError} BUNDLE_SHAPE if it does not hold */
export async function readVerifiedStatement(
  file: string,
  { found, environment, io }: SigningContext,
): Promise<AnySignedStatement> {
  const source = await provedFile({ ...readSource(file), isOwn: true }, found.project, io.now());
  const read = readSigned(source, {
    trust: trustOf(found.project),
    people: found.project.people ?? [],
    at: io.now(),
  });
  if (!isSigned(read))
    throw new AttestError('BUNDLE_SHAPE', `${JSON.stringify(file)} does not hold: ${read.reason}`);
  const { environment: own } = read.statement.predicate;
  if (own === environment.name) return read;
  throw new UsageError(
    `${JSON.stringify(file)} is for environment ${JSON.stringify(own)}`,
    `use --env ${own} if you mean that environment`,
  );
}

/** Quotes foreign text for one line of output. */
export const shown = (text: string): string => oneLine(JSON.stringify(text));
