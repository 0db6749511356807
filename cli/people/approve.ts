// SPDX-License-Identifier: Apache-2.0

import { statSync } from 'node:fs';
import { parseFile } from '../../attest/json.ts';
import { isAmong } from '../../engine/context/people.ts';
import type { Signed } from '../../engine/people/index.ts';
import { oneLine } from '../../pages/escape/log.ts';
import { readSource } from '../../project/files/read.ts';
import { type Args, about, type Verb } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { SEARCH_FLAGS } from '../flags/search.ts';
import { DELETE_FLAG } from '../inputs/deletes.ts';
import { RENDER_FLAGS, refuseIdle } from '../inputs/render_flags.ts';
import { SCHEMA_FLAGS } from '../inputs/schema.ts';
import type { Io } from '../io.ts';
import { allowedBefore } from './sets/effective.ts';
import { listedBefore, type ShownSet, setOfManifests, setOfRecord, textOfSet } from './sets/set.ts';
import {
  endOf,
  readHolding,
  SIGNING_FLAGS,
  type SigningContext,
  shown,
  signAndWrite,
  signingContext,
} from './signing.ts';

export const approve: Verb = {
  name: 'approve',
  summary:
    'Shows what is to be approved, and signs the approval of exactly these objects for one environment.',
  positionals: 'PATH…|RECORD|STATEMENT',
  first: ['env', 'key', 'login', 'role', 'comment', 'expires', 'namespace', 'previous'],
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
    previous: {
      value: 'SET.txt',
      help: "listing of an earlier set, to show what is new, changed or gone (default: what the Project's ledger allowed last)",
    },
    state: { value: 'DIR', help: 'folder of the ledger that knows what was allowed last' },
    ...DELETE_FLAG,
    ...SIGNING_FLAGS,
    ...SEARCH_FLAGS,
    crds: SCHEMA_FLAGS.crds,
    ...about('charts, overlays and GitOps sources', RENDER_FLAGS),
  },
  run,
};

const FOR_EVER = '9999-12-31T23:59:59Z';

async function run(args: Args, io: Io): Promise<ExitCode> {
  const [path, second] = args.positionals;
  const hasMore = args.has('from') || args.has('delete');
  if (path === undefined && !hasMore)
    throw new UsageError('nothing is named to approve', 'countersign approve PATH… --env NAME --key FILE');
  const context = signingContext(args, io);
  const file = second === undefined && !hasMore ? path : undefined;
  const kind = file === undefined ? 'manifests' : kindOfFile(file);
  // Nothing is rendered for a record or a statement.
  if (kind !== 'manifests') refuseIdle(args, { hasChart: false, hasSource: false, namesObjects: false });
  if (file !== undefined && kind === 'statement') return approveStatement(file, context);
  const set =
    file !== undefined && kind === 'record' ? setOfRecord(file, context) : await setOfManifests(context);
  if (typeof set === 'string') {
    io.err(`countersign: ${oneLine(set)}\n`);
    return 1;
  }
  const previous = args.text('previous');
  const before =
    previous === undefined
      ? await allowedBefore(
          set.objects.map(({ id }) => id),
          context,
        )
      : listedBefore(previous, set);
  io.out(textOfSet(set, before));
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
  const { args, io, environment, found } = context;
  const comment = args.text('comment');
  const now = io.now();
  const role = roleFor(context);
  const from = environment.approvals?.find((rule) => rule.role === role)?.from ?? [];
  const { file, signed } = await signAndWrite(
    {
      kind: 'approval',
      subject: [{ name: 'set.txt', digest: { sha256: set.digest } }],
      predicate: {
        environment: environment.name,
        role,
        projectDigest: { sha256: found.project.digest },
        time: now.toISOString(),
        expires: endOf('expires', args.text('expires') ?? '7d', now),
        ...(comment === undefined ? {} : { comment }),
      },
    },
    context,
    ({ person }) => refuseOthers(person, from, { context, what: `approve as ${JSON.stringify(role)}` }),
  );
  io.out(`${file}: ${signed.person} approves sha256:${set.digest} for ${shown(environment.name)}\n`);
  return 0;
}

/** Refuses to sign an approval that would not count. @throws {UsageError} */
function refuseOthers(
  name: string,
  from: readonly string[],
  { context, what }: { readonly context: SigningContext; readonly what: string },
): void {
  const person = context.found.project.people?.find((one) => one.name === name);
  if (person !== undefined && isAmong(person, from)) return;
  throw new UsageError(
    `${name} may not ${what} for ${JSON.stringify(context.environment.name)}`,
    from.length === 0 ? 'the Project allows nobody to do this' : `these may: ${from.join(', ')}`,
  );
}

/** The role from `--role`, or the only one that the environment requires. @throws {UsageError} */
function roleFor({ args, environment }: SigningContext): string {
  const roles = [...new Set((environment.approvals ?? []).map(({ role }) => role))];
  const name = JSON.stringify(environment.name);
  if (roles.length === 0)
    throw new UsageError(
      `environment ${name} requires no approvals`,
      'set "approvals" for it in the Project',
    );
  const role = args.text('role') ?? (roles.length === 1 ? roles[0] : undefined);
  if (role !== undefined && roles.includes(role)) return role;
  throw new UsageError(
    role === undefined
      ? `environment ${name} requires several roles`
      : `environment ${name} does not require role ${JSON.stringify(role)}`,
    `choose one with --role ${roles.join(' or ')}`,
  );
}

/** Why such an approval has no end. If an opened lock closed by itself, nobody could tell what holds afterwards. */
const ENDLESS = {
  waiver: '',
  review: 'a review does not end',
  lock: 'to lock the artefact again, use countersign lock',
} as const;
/** Flags that apply only to sets of objects. */
const IDLE = ['role', 'previous', 'state'] as const;
const ROLES = { waiver: 'waiver', 'break-glass': 'review', 'release-lock': 'lock' } as const;

/** Signs the approval that another person's statement needs from a second person. */
async function approveStatement(path: string, context: SigningContext): Promise<ExitCode> {
  const { args, io, environment, found } = context;
  const target = await readHolding(path, context);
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
  const role = ROLES[target.kind];
  const idle = [...IDLE, ...(role === 'waiver' ? [] : ['expires'])].find((flag) => args.has(flag));
  if (idle !== undefined)
    throw new UsageError(
      `--${idle} has no effect on a ${target.kind}`,
      idle === 'expires' ? ENDLESS[role] : `its role is ${role}`,
    );
  io.out(`${textOfStatement(target)}\n`);
  if (!args.has('key') && !args.has('login')) {
    io.err('note: nothing is signed without --key or --login\n');
    return 0;
  }
  const comment = args.text('comment');
  const end = args.text('expires');
  const last = target.kind === 'waiver' ? target.statement.predicate.expires : FOR_EVER;
  const { file, signed } = await signAndWrite(
    {
      kind: 'approval',
      subject: [{ name: target.kind, digest: { sha256: target.id } }],
      predicate: {
        environment: environment.name,
        role,
        projectDigest: { sha256: found.project.digest },
        time: io.now().toISOString(),
        expires: end === undefined ? last : endOf('expires', end, io.now()),
        ...(comment === undefined ? {} : { comment }),
      },
    },
    context,
    ({ person }) => {
      if (person === target.person)
        throw new UsageError(`${person} has already signed it`, 'another person must approve it');
      if (target.kind === 'waiver')
        refuseOthers(person, found.project.waivers?.from ?? [], { context, what: 'approve waivers' });
    },
  );
  io.out(`${file}: ${signed.person} approves the ${target.kind} of ${target.person}\n`);
  return 0;
}

function textOfStatement({ kind, person, id, statement: { predicate } }: Signed): string {
  const lines = Object.entries(predicate).map(
    ([name, value]) => `    ${oneLine(name)}: ${shown(String(plain(value)))}`,
  );
  return [`${kind} of ${person}, sha256:${id}`, ...lines].join('\n');
}

const plain = (value: unknown): unknown => (typeof value === 'string' ? value : JSON.stringify(value));

/** The kind of a file, recognised by the members that each kind always has. */
export function kindOfFile(path: string): 'statement' | 'record' | 'manifests' {
  if (!/\.json$/i.test(path) || statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    return 'manifests';
  const value = Object(parseFile(readSource(path).bytes)?.value);
  if (Object.hasOwn(value, 'payloadType') && Object.hasOwn(value, 'signatures')) return 'statement';
  return Object.hasOwn(value, 'mediaType') && Object.hasOwn(value, 'dsseEnvelope') ? 'record' : 'manifests';
}
