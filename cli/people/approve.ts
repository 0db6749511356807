// SPDX-License-Identifier: Apache-2.0
// `countersign approve`: shows a set of objects, or another person's statement, and signs its approval.

import { oneLine } from '../../base/escape/log.ts';
import type { AnySignedStatement } from '../../engine/approvals/index.ts';
import { approvalDraft, SECOND_ROLES, secondDraft } from '../../project/people/drafts.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import type { ShownSet } from './sets/set.ts';
import { roleFor, SET_FLAGS, showSet, singleFile } from './sets/shown.ts';
import {
  draftOptions,
  parseEndTime,
  readVerifiedStatement,
  type SigningContext,
  shown,
  signAndWrite,
  signingContext,
} from './signing.ts';

export const approve: Command = {
  name: 'approve',
  summary:
    'Shows what is to be approved, and signs the approval of exactly these objects for one environment.',
  positionals: 'PATH…|RECORD|STATEMENT',
  first: [
    'env',
    'key',
    'login',
    'role',
    'comment',
    'expires',
    'namespace',
    'application',
    'listing',
    'previous',
  ],
  details: [
    'PATH is manifests, charts and folders: the same as for check --record, with the same flags for rendering. RECORD is a decision record, which is verified first. STATEMENT is a waiver, a break-glass or a lock',
    'that another person signed. Without --key or --login nothing is signed. The requester and the authors of a change cannot approve it, and\neach person counts once.',
    'Exit code: 0 signed, or shown; 1 the record does not hold; 4 the objects could not be evaluated, and nothing is signed.',
  ].join('\n'),
  flags: {
    role: {
      value: 'ROLE',
      help: 'role that the approval counts for (default: the only role that the environment requires)',
    },
    comment: { value: 'TEXT', help: 'comment that is signed with the approval' },
    expires: { value: 'TIME', help: 'when the approval ends (default 7d)' },
    ...SET_FLAGS,
  },
  run,
};

/** A statement gets its second signature. Manifests or a record are shown as a set, which is approved if a key or login is given. */
async function run(args: Args, io: Io): Promise<ExitCode> {
  const file = singleFile(args, 'approve', 'countersign approve PATH… --env NAME --key FILE');
  const context = signingContext(args, io);
  if (file?.kind === 'statement') return approveStatement(file.path, context);
  const set = await showSet(file?.path, context);
  if (set === undefined) return 1;
  if (set.verdict === 'error') {
    io.err('countersign: the objects could not be evaluated, so nothing is signed\n');
    return 4;
  }
  if (set.verdict === 'deny')
    io.err(
      'note: these objects are denied: an approval does not lift findings, but a waiver does (countersign waive)\n',
    );
  if (!args.has('key') && !args.has('login')) {
    io.err('note: nothing is signed without --key or --login\n');
    return 0;
  }
  return sign(set, context);
}

async function sign(set: ShownSet, context: SigningContext): Promise<ExitCode> {
  const { io, environment } = context;
  const options = draftOptions(context);
  const parts = {
    set: set.digest,
    outline: set.outline,
    role: roleFor(context),
    ...optionalParts(context.args, options.now),
  };
  const { file, signed } = await signAndWrite(
    approvalDraft({ ...parts, policiesDigest: set.policiesDigest }, options),
    context,
  );
  io.out(`${file}: ${signed.person} approves sha256:${set.digest} for ${shown(environment.name)}\n`);
  return 0;
}

function optionalParts(args: Args, now: Date) {
  const end = args.text('expires');
  return {
    comment: args.text('comment'),
    expires: end === undefined ? undefined : parseEndTime('expires', end, now),
  };
}

/**
 * Why `--expires` is refused, by role; only the approval of a waiver may expire. An opened lock that closed by itself would leave an
 * unclear state.
 */
const NO_EXPIRY_HINTS = {
  waiver: '',
  review: 'a review does not end',
  lock: 'to lock the artefact again, use countersign lock',
} as const;
/** Flags that apply only to sets of objects. */
const IDLE = ['role', 'previous', 'state'] as const;

/**
 * Signs another person's statement. A waiver, or the opening of a release lock, counts only with this second signature. For a break-glass
 * (emergency override) the signature is its review.
 */
async function approveStatement(path: string, context: SigningContext): Promise<ExitCode> {
  const { args, io } = context;
  const target = await readVerifiedStatement(path, context);
  if (target.kind === 'approval' || target.kind === 'revocation')
    throw new UsageError(
      `${JSON.stringify(path)} is ${target.kind === 'approval' ? 'an approval' : 'a revocation'}`,
      'approve the objects or the statement that it refers to',
    );
  if (target.kind === 'rejection')
    throw new UsageError(
      'a rejection takes no approval',
      `to lift it, ${target.person} runs countersign revoke ${path}`,
    );
  if (target.kind === 'set-revocation' || target.kind === 'rollback' || target.kind === 'reinstatement')
    throw new UsageError(
      `a ${target.kind} takes no approval`,
      target.kind === 'reinstatement'
        ? `sign it too: countersign reinstate ${path}`
        : 'one signature is enough',
    );
  const role = SECOND_ROLES[target.kind];
  const idle = [...IDLE, ...(role === 'waiver' ? [] : ['expires'])].find((flag) => args.has(flag));
  if (idle !== undefined)
    throw new UsageError(
      `--${idle} has no effect on a ${target.kind}`,
      idle === 'expires' ? NO_EXPIRY_HINTS[role] : `its role is ${role}`,
    );
  io.out(`${statementText(target)}\n`);
  if (!args.has('key') && !args.has('login')) {
    io.err('note: nothing is signed without --key or --login\n');
    return 0;
  }
  const options = draftOptions(context);
  const { file, signed } = await signAndWrite(
    secondDraft(target, optionalParts(args, options.now), options),
    context,
  );
  io.out(`${file}: ${signed.person} approves the ${target.kind} of ${target.person}\n`);
  return 0;
}

function statementText({ kind, person, id, statement: { predicate } }: AnySignedStatement): string {
  const lines = Object.entries(predicate).map(
    ([name, value]) => `    ${oneLine(name)}: ${shown(String(plain(value)))}`,
  );
  return [`${kind} of ${person}, sha256:${id}`, ...lines].join('\n');
}

const plain = (value: unknown): unknown => (typeof value === 'string' ? value : JSON.stringify(value));
