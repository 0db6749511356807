// SPDX-License-Identifier: Apache-2.0
// `countersign approve`: shows a change, a set of objects or another person's statement, and signs its approval. Alone, it lists what waits.

import { oneLine } from '../../base/escape/log.ts';
import type { AnySignedStatement } from '../../engine/approvals/index.ts';
import { approvalDraft, SECOND_ROLES, secondDraft } from '../../project/people/drafts.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import { hasServer } from '../server/find.ts';
import {
  namesSigner,
  optionalProject,
  projectContext,
  type SigningContext,
  signingContext,
} from './context.ts';
import { idArgument, namedById } from './ids/find.ts';
import { reportChange } from './ids/progress.ts';
import { approveChange } from './ids/verdict.ts';
import { listWaiting } from './ids/waiting.ts';
import type { ShownSet } from './sets/set.ts';
import { refuseBesideId, refuseFlags, roleFor, SET_FLAGS, showSet, singleFile } from './sets/shown.ts';
import {
  draftOptions,
  parseEndTime,
  readVerifiedStatement,
  shown,
  signAndStore,
  statementText,
  storedLabel,
} from './signing.ts';

export const approve: Command = {
  name: 'approve',
  summary: 'Shows a change and signs its approval. Without arguments, lists what waits for you.',
  positionals: '[ID|PATH…|RECORD|STATEMENT]',
  first: ['yes', 'all', 'comment', 'role', 'key', 'login', 'env', 'format'],
  details: [
    'ID is at least 12 digits of the digest of a change, a waiver, a break-glass or a lock on the server. The command shows who asks and why,',
    'the findings and the difference from what runs. It then asks, signs with your SSH key or the login, and sends the approval.',
    'The answer may come from standard input. The requester and the authors of a change cannot approve it, and each person counts once.',
    'PATH is manifests, charts and folders: the same as for check --record, with the same flags for rendering. RECORD is a decision record,',
    'which is verified first. STATEMENT is the file of a waiver, a break-glass or a lock that another person signed. For these three, nothing',
    'is signed without --key or --login.',
    'Exit code: 0 signed, or shown; 1 the record does not hold, or the change no longer waits; 2 you did not answer yes, or may not approve;',
    '4 the objects could not be evaluated; 5 the server cannot be reached or verified.',
  ].join('\n'),
  flags: {
    role: {
      value: 'ROLE',
      help: 'role that the approval counts for (default: the only role that the environment requires, or that you have)',
    },
    comment: { value: 'TEXT', help: 'comment that is signed with the approval' },
    expires: { value: 'TIME', help: 'when the approval ends (default 7d)' },
    format: { value: 'text|json', help: 'how to print the list of what waits for you' },
    ...SET_FLAGS,
  },
  run,
};

const OF_SIGNING = ['role', 'comment', 'expires', 'out', 'yes', 'all'];

async function run(args: Args, io: Io): Promise<ExitCode> {
  const project = optionalProject(args, io);
  const isAlone = args.positionals.length === 0 && !args.has('from') && !args.has('delete');
  if (project !== undefined && isAlone && hasServer(project.found.project)) {
    refuseBesideId(args, 'the list', OF_SIGNING);
    return listWaiting(project);
  }
  const id = project && idArgument(project);
  if (project === undefined || id === undefined) return approveFiles(args, io);
  refuseBesideId(args, 'an id', ['format']);
  const extras = optionalParts(args, io.now());
  const named = await namedById(id, project, 'waiting');
  return 'change' in named
    ? approveChange(named, extras)
    : approveStatement(named.statement, id, named.context);
}

/** A statement gets its second signature. Manifests or a record are shown as a set, which is approved if a key or login is given. */
async function approveFiles(args: Args, io: Io): Promise<ExitCode> {
  const file = singleFile(args, 'approve', 'countersign approve PATH… --env NAME --key FILE');
  // In the wrong folder an id looks like a file, so the missing Project is reported first.
  projectContext(args, io);
  refuseFlags(args, ['yes', 'all', 'format'], 'files, which are signed only with --key or --login');
  const context = signingContext(args, io);
  if (file?.kind === 'statement')
    return approveStatement(await readVerifiedStatement(file.path, context), file.path, context);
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
  if (!namesSigner(args)) {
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
  const stored = await signAndStore(
    approvalDraft({ ...parts, policiesDigest: set.policiesDigest }, options),
    context,
  );
  io.out(
    `${storedLabel(stored)}: ${oneLine(stored.signed.person)} approves sha256:${set.digest} for ${shown(environment.name)}\n`,
  );
  reportChange(stored, io);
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
async function approveStatement(
  target: AnySignedStatement,
  path: string,
  context: SigningContext,
): Promise<ExitCode> {
  const { args, io } = context;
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
  io.out(statementText(target));
  if (context.isById !== true && !namesSigner(args)) {
    io.err('note: nothing is signed without --key or --login\n');
    return 0;
  }
  const options = draftOptions(context);
  const what = `the ${target.kind} of ${target.person}`;
  const draft = secondDraft(target, optionalParts(args, options.now), options);
  const stored = await signAndStore(draft, context, { question: `approve ${what}` });
  io.out(`${storedLabel(stored)}: ${oneLine(`${stored.signed.person} approves ${what}`)}\n`);
  reportChange(stored, io);
  if (stored.isSent && stored.change === undefined && role !== 'review')
    io.out(`next: ${oneLine(target.person)} runs countersign deploy again\n`);
  return 0;
}
