// SPDX-License-Identifier: Apache-2.0
// The steps that approve and reject share: they find the set that the arguments name, show it, and choose the role.
import { statSync } from 'node:fs';
import { oneLine } from '../../../base/escape/log.ts';
import { parseFile } from '../../../base/json/strict.ts';
import { requiredRules } from '../../../engine/approvals/lifts.ts';
import { isProtected } from '../../../engine/config/delivery.ts';
import { readSource } from '../../../project/files/read.ts';
import { type Args, type Flags, withTopic } from '../../args.ts';
import { UsageError } from '../../exit.ts';
import { REGISTRY_FLAGS } from '../../flags/bundles.ts';
import { SEARCH_FLAGS } from '../../flags/search.ts';
import { DELETE_FLAG } from '../../inputs/deletes.ts';
import { RENDER_FLAGS, refuseIdleRenderFlags } from '../../inputs/render_flags.ts';
import { SCHEMA_FLAGS } from '../../inputs/schema.ts';
import type { SigningContext } from '../context.ts';
import { STATEMENT_FLAGS } from '../signing.ts';
import { allowedBefore, type EarlierSet } from './effective.ts';
import { publishedBefore } from './published.ts';
import { listedBefore, type ShownSet, setOfManifests, setOfRecord, setText } from './set.ts';
import { VERSION_2_FLAGS } from './version.ts';

/** Flags that name a set, compare it and sign for it. */
export const SET_FLAGS: Flags = {
  all: { help: 'with an id: show every line of long new objects, and the content of deleted ones' },
  previous: {
    value: 'SET.txt',
    help: "listing of an earlier set, to show what is new, changed or gone (default: what the Project's ledger allowed last)",
  },
  state: { value: 'DIR', help: 'folder of the ledger that knows what was allowed last' },
  ...DELETE_FLAG,
  ...VERSION_2_FLAGS,
  ...STATEMENT_FLAGS,
  ...SEARCH_FLAGS,
  crds: SCHEMA_FLAGS.crds,
  ...withTopic('charts, overlays and GitOps sources', { ...RENDER_FLAGS, ...REGISTRY_FLAGS }),
};

/** Refuses these flags, because they have no effect on `what`. @throws {UsageError} */
export function refuseFlags(args: Args, flags: readonly string[], what: string): void {
  const idle = flags.find((flag) => args.has(flag));
  if (idle !== undefined) throw new UsageError(`--${idle} has no effect on ${what}`, 'leave it out');
}

/** Refuses further arguments, the flags that are about manifests, and the flags in `more`. @throws {UsageError} */
export function refuseBesideId(args: Args, what: string, more: readonly string[] = []): void {
  const [, second] = args.positionals;
  if (second !== undefined)
    throw new UsageError(`unexpected argument ${JSON.stringify(second)}`, 'name one id at a time');
  const ofFiles = Object.keys(SET_FLAGS).filter(
    (flag) => flag !== 'all' && !Object.hasOwn(STATEMENT_FLAGS, flag),
  );
  refuseFlags(args, [...ofFiles, ...more], what);
}

/** The record or statement that the arguments name. Undefined if they name manifests. @throws {UsageError} */
export function singleFile(
  args: Args,
  command: string,
  usage: string,
): { readonly path: string; readonly kind: 'statement' | 'record' } | undefined {
  const [path, second] = args.positionals;
  const hasMore = args.has('from') || args.has('delete');
  if (path === undefined && !hasMore) throw new UsageError(`nothing is named to ${command}`, usage);
  if (path === undefined || second !== undefined || hasMore) return undefined;
  const kind = kindOfFile(path);
  if (kind === 'manifests') return undefined;
  const idle = Object.keys(VERSION_2_FLAGS).find((flag) => args.has(flag));
  if (idle !== undefined)
    throw new UsageError(`--${idle} has no effect on a ${kind}`, 'leave it out, or name the manifests');
  // Nothing is rendered for a record or a statement.
  refuseIdleRenderFlags(args, { hasChart: false, hasSource: false, namesObjects: false });
  return { path, kind };
}

/** Prints the set of a record, or else of the manifests in the arguments. Undefined if the record does not hold. */
export async function showSet(
  record: string | undefined,
  context: SigningContext,
  isRejected = false,
): Promise<ShownSet | undefined> {
  const { args, io } = context;
  const set = record === undefined ? await setOfManifests(context, isRejected) : setOfRecord(record, context);
  if (typeof set === 'string') {
    io.err(`countersign: ${oneLine(set)}\n`);
    return undefined;
  }
  const previous = args.text('previous');
  const ids = set.objects.map(({ id }) => id);
  const before =
    previous === undefined
      ? ((await allowedBefore(ids, context)) ?? (await publishedBefore(ids, context)))
      : listedBefore(previous, set);
  io.out(setText(set, before, io.outIsTerminal));
  if (!isRejected && set.outline === undefined) warnOfVersion1(before, context);
  return set;
}

/**
 * Says what a set of version 1 would let go in a protected environment, although nobody signs that.
 * @throws {UsageError} if the environment refuses such a set
 */
function warnOfVersion1(before: EarlierSet | undefined, { environment, io }: SigningContext): void {
  if (environment.implicitDeletes === 'deny')
    throw new UsageError(
      `this set has version 1, and environment ${JSON.stringify(environment.name)} has implicitDeletes: deny`,
      'check the change again with the current Project and the current countersign, and approve that set',
    );
  if (!isProtected(environment) || before?.gone.length === 0) return;
  const what = before?.gone.map(
    (id) =>
      `warning: this set lets go of ${oneLine(id)}: anybody may delete it once the earlier set is replaced\n`,
  ) ?? [
    'note: this set lets go of every object that only the earlier set of its application has; --previous SET.txt shows them\n',
  ];
  io.err(`${what.join('')}hint: with --application NAME, only the objects of --delete may be deleted\n`);
}

/** The role from `--role`, or the only one that the environment requires. @throws {UsageError} */
export function roleFor({ args, environment }: SigningContext): string {
  const roles = [...new Set((environment.approvals ?? []).map(({ role }) => role))];
  const name = JSON.stringify(environment.name);
  if (roles.length === 0)
    throw new UsageError(
      `environment ${name} requires no approvals`,
      'set "approvals" for it in the Project',
    );
  const required = requiredRules(environment.approvals).map(({ role }) => role);
  const role = args.text('role') ?? [required, roles].find((some) => some.length === 1)?.[0];
  if (role !== undefined && roles.includes(role)) return role;
  throw new UsageError(
    role === undefined
      ? `environment ${name} requires several roles`
      : `environment ${name} does not require role ${JSON.stringify(role)}`,
    `choose one with --role ${roles.join(' or ')}`,
  );
}

/** The kind of a file, by its fields: a statement is a bare DSSE envelope, and a record is a Sigstore bundle. */
export function kindOfFile(path: string): 'statement' | 'record' | 'manifests' {
  if (!/\.json$/i.test(path) || statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    return 'manifests';
  const value = Object(parseFile(readSource(path).bytes)?.value);
  if (Object.hasOwn(value, 'payloadType') && Object.hasOwn(value, 'signatures')) return 'statement';
  return Object.hasOwn(value, 'mediaType') && Object.hasOwn(value, 'dsseEnvelope') ? 'record' : 'manifests';
}
