// SPDX-License-Identifier: Apache-2.0
// The steps that all commands for signed statements share: find the Project and the environment, sign with a key or a login, and write the
// file.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { AttestError } from '../../attest/index.ts';
import { oneLine } from '../../base/escape/log.ts';
import {
  type AnySignedStatement,
  isSigned,
  readSigned,
  type StatementKind,
} from '../../engine/approvals/index.ts';
import { type Environment, environmentNamed } from '../../engine/config/project.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { readSource } from '../../project/files/read.ts';
import { findInstallation } from '../../project/installation.ts';
import { write } from '../../project/ledger/state.ts';
import { acceptSigned, type Draft, draftBytes, signedName } from '../../project/people/draft.ts';
import type { DraftContext } from '../../project/people/drafts.ts';
import { gatherFor, provedFile, statementsFolder, trustOf } from '../../project/people/standing.ts';
import type { LoadedProject } from '../../project/project.ts';
import { findProject } from '../../project/project.ts';
import type { Args, Flags } from '../args.ts';
import { UsageError } from '../exit.ts';
import { keyRequest, PASSWORD_FLAG } from '../flags/signing.ts';
import { requiredFlag } from '../flags/values.ts';
import type { Io } from '../io.ts';
import { signWithKey } from '../sign/key.ts';
import { logIn } from './login.ts';

/** Flags of every command that signs. */
export const STATEMENT_FLAGS: Flags = {
  env: { value: 'NAME', help: 'environment that the statement is for' },
  key: { value: 'FILE|URI', help: 'private key of a person in the Project, or URI of a key in a KMS' },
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
    help: "file to write the statement to (default: a new file in the Project's folder of statements)",
  },
};

export interface SigningContext {
  readonly found: LoadedProject;
  readonly environment: Environment;
  readonly args: Args;
  readonly io: Io;
}

/** @throws {UsageError} if there is no Project, or if no environment is named */
export function signingContext(args: Args, io: Io): SigningContext {
  const found = findProject(args.text('project'), openYamlReader(findInstallation().toolchain));
  if (found === undefined)
    throw new UsageError(
      'there is no Project',
      'create one with countersign init, or name one with --project FILE',
    );
  return { found, environment: environmentNamed(found.project, requiredFlag(args, 'env')), args, io };
}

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

export interface WrittenStatement {
  readonly file: string;
  readonly signed: AnySignedStatement;
}

/**
 * Signs a statement with `--key` or `--login`, and writes it to `--out` or to the Project's folder of statements. It is written only if the
 * Project trusts this signer for it (`acceptSigned`), because it would not count otherwise.
 * `checkSigner` may refuse the statement because of who signed it, before anything is written.
 * @throws {UsageError}
 * @throws {AttestError} KEY_* | LEDGER_UNAVAILABLE (the file cannot be written)
 * @throws {EngineError} RECORD_SHAPE | RECORD_TOO_LARGE
 */
export async function signAndWrite<K extends StatementKind>(
  draft: Draft<K>,
  { found, args, io }: SigningContext,
  checkSigner?: (signed: AnySignedStatement) => void,
): Promise<WrittenStatement> {
  const bytes = draftBytes(draft);
  const named = args.text('out');
  // Checked before anybody is asked for a password or a login.
  if (named === undefined) fileFor(draft.kind, found);
  else refuseExisting(named);
  const text = args.has('login') ? await logIn(bytes, { found, args, io }) : await signByKey(bytes, args, io);
  const file = named ?? fileFor(signedName(draft.kind, text), found);
  refuseExisting(file);
  const signed = await acceptSigned(draft, { name: file, text }, { project: found.project, now: io.now() });
  checkSigner?.(signed);
  write(file, text, 0o644);
  return { file, signed };
}

async function signByKey(bytes: Uint8Array, args: Args, io: Io): Promise<string> {
  requiredFlag(args, 'key');
  return signWithKey(bytes, keyRequest(args), io);
}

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

/** Reads the environment's statements: `signed` has all that verify, `standing` those in force, and `notes` explains the rest. */
export const gatherStatements = ({
  found,
  environment,
  args,
  io,
}: SigningContext): ReturnType<typeof gatherFor> =>
  gatherFor({ found, environment, folders: args.list('approvals'), now: io.now() });

/** Quotes foreign text for one line of output. */
export const shown = (text: string): string => oneLine(JSON.stringify(text));
