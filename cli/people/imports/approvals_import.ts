// SPDX-License-Identifier: Apache-2.0
// `countersign approvals import`: reads the approvals of a merge request or deployment from a forge (GitLab or GitHub), and signs each as
// an approval of the given objects. It also revokes earlier imports that were withdrawn there.

import { resolve } from 'node:path';
import type { ForgeApproval, ForgeApprovals } from '../../../attest/forge/index.ts';
import { oneLine } from '../../../base/escape/log.ts';
import {
  authorsOf,
  forgeChangeId,
  type ImportOrigin,
  importRevocationsOf,
  predicateTypeOfKind,
} from '../../../engine/approvals/index.ts';
import { DEFAULT_IMPORT_HOURS, personOfIdentity } from '../../../engine/config/people.ts';
import { bindingFields } from '../../../project/people/drafts.ts';
import { gatherFor, statementsFolder } from '../../../project/people/standing.ts';
import type { Args, Command } from '../../args.ts';
import { type ExitCode, UsageError } from '../../exit.ts';
import { PASSWORD_FLAG } from '../../flags/signing.ts';
import { requiredFlag } from '../../flags/values.ts';
import type { Io } from '../../io.ts';
import { type SigningContext, signingContext } from '../context.ts';
import { type ShownSet, setOfManifests, setOfRecord } from '../sets/set.ts';
import { kindOfFile } from '../sets/shown.ts';
import { parseEndTime, STATEMENT_FLAGS, shown, signAndStore } from '../signing.ts';
import { FORGE_FLAGS, type ForgeChange, fetchForgeApprovals, forgeChangeFromFlags } from './forge.ts';

export const approvalsImport: Command = {
  name: 'approvals import',
  summary:
    'Imports approvals from GitLab or GitHub and signs them. They prove less than what people sign themselves.',
  positionals: 'PATH…|RECORD',
  details: [
    'PATH is manifests, as for check; RECORD is a decision record. GitLab and GitHub know a number and a commit, but not the objects: you',
    'state that the objects belong to --commit. Imported approvals count only for rules that accept them (imported), and for some hours.',
    "They never count beside the same person's own signature, nor for the person who opened or started the change. On GitHub they do not\ncount for known authors and committers either; GitLab does not say who committed.",
    'Approvals that were imported before and no longer stand there are revoked.',
    'Exit code: 0 an approval was signed; 1 no approval stands, or not for that commit; 5 GitLab or GitHub cannot be read.',
  ].join('\n'),
  flags: {
    ...FORGE_FLAGS,
    commit: {
      value: 'SHA',
      help: 'commit that the objects are rendered from: the present head of the change, or the commit that it was merged as',
    },
    role: {
      value: 'ROLE',
      help: 'role that the approvals count for (default: the role whose rule accepts them)',
    },
    expires: {
      value: 'TIME',
      help: 'when the approvals end (default and maximum: longestHours of the rule)',
    },
    env: STATEMENT_FLAGS['env'] ?? { help: '' },
    key: {
      value: 'FILE|URI',
      help: 'private key that the Project trusts for import, or URI of a key in a KMS',
    },
    ...PASSWORD_FLAG,
    project: STATEMENT_FLAGS['project'] ?? { help: '' },
    into: {
      value: 'DIR',
      help: "folder to write the approvals to (default: the Project's folder of statements)",
    },
  },
  run,
};

/**
 * Reads the forge, and revokes imports that were withdrawn there. If the commit matches, signs each approval that may count and that nobody
 * has revoked in Countersign.
 */
async function run(args: Args, io: Io): Promise<ExitCode> {
  const [path] = args.positionals;
  if (path === undefined)
    throw new UsageError(
      'no manifests and no record are given',
      'countersign approvals import PATH… --merge-request 42 --commit SHA',
    );
  requiredFlag(args, 'key');
  const commit = commitFromFlags(args);
  const context = signingContext(args, io);
  const out = outputContext(context);
  const named = forgeChangeFromFlags(context);
  const expires = expiryFromFlags(named, context);
  const reading = await fetchForgeApprovals(named, context);
  // GitLab has two numbers for a deployment, one on its page and one in its API. The id from the API is used, so that a later revocation
  // matches.
  const change = { ...named, number: reading.id ?? named.number };
  for (const skipped of reading.skipped) io.err(`note: ${oneLine(skipped)}\n`);
  const job = { change, reading, context, out };
  await revokeWithdrawn(job);
  const refusal = mismatchReason(job, commit);
  if (refusal !== undefined) {
    io.err(`countersign: ${oneLine(refusal)}\n`);
    return 1;
  }
  const standing = reading.approvals.filter((one) => mayCount(one, job));
  if (standing.length === 0) {
    io.err(`countersign: ${change.via} ${change.number} has no approval that could count\n`);
    return 1;
  }
  const set = await setFromArguments(path, context);
  if (typeof set === 'string' || set.verdict === 'error') {
    io.err(
      `countersign: ${typeof set === 'string' ? oneLine(set) : 'the objects could not be evaluated, so nothing is signed'}\n`,
    );
    return typeof set === 'string' ? 1 : 4;
  }
  const able = await withoutRevoked(standing, set.digest, job);
  if (able.length === 0) {
    io.err(`countersign: every approval of ${change.via} ${change.number} was revoked here\n`);
    return 1;
  }
  for (const approval of able) await sign(approval, { ...job, set, expires });
  io.err(
    `note: the approvals cover ${change.via} ${change.number} at ${reading.commit}, not exactly these objects\n`,
  );
  return 0;
}

function commitFromFlags(args: Args): string {
  const commit = requiredFlag(args, 'commit').toLowerCase();
  if (/^(?:[0-9a-f]{40}|[0-9a-f]{64})$/.test(commit)) return commit;
  throw new UsageError(
    `--commit ${JSON.stringify(commit)} is not a full commit id`,
    'git rev-parse HEAD prints one',
  );
}

/**
 * The context for writing statements: with `--into`, a copy of the Project whose folder of statements is that folder. @throws {UsageError}
 * if there is no folder for them
 */
function outputContext(context: SigningContext): SigningContext {
  const into = context.args.text('into');
  if (into === undefined) {
    if (statementsFolder(context.found) !== undefined) return context;
    throw new UsageError('the Project names no folder of statements', 'choose one with --into DIR');
  }
  const { project } = context.found;
  return {
    ...context,
    found: { project: { ...project, statements: { directory: '.' } }, directory: resolve(into) },
  };
}

function expiryFromFlags({ rule }: ForgeChange, { args, io }: SigningContext): string {
  const hours = rule.longestHours ?? DEFAULT_IMPORT_HOURS;
  const now = io.now();
  const end = parseEndTime('expires', args.text('expires') ?? `${hours}h`, now);
  if (Date.parse(end) - now.getTime() <= hours * 3_600_000) return end;
  throw new UsageError(
    `--expires is more than ${hours} hours away`,
    'choose an earlier end, and import again after it',
  );
}

/** Why the approvals do not belong to the wanted commit or environment; undefined if they do. */
function mismatchReason({ change, reading, context }: ImportRun, commit: string): string | undefined {
  const { via, number, rule } = change;
  if (reading.commit !== commit && !reading.merged.includes(commit))
    return `${via} ${number} is at commit ${reading.commit}, not at ${commit}`;
  const wanted = rule.environment ?? context.environment.name;
  return reading.environment === undefined || reading.environment === wanted
    ? undefined
    : `${via} ${number} deploys to environment ${shown(reading.environment)}, not to ${shown(wanted)}`;
}

interface ImportRun {
  readonly change: ForgeChange;
  readonly reading: ForgeApprovals; // the forge's present commit, authors and approvals
  readonly context: SigningContext;
  /** The context for writing statements. */
  readonly out: SigningContext;
}

/**
 * Whether an approval may count. Approvers who are unknown, or who wrote the change, are left out with a note. All other reasons
 * are checked when approvals are counted.
 */
function mayCount({ user }: ForgeApproval, job: ImportRun): boolean {
  const { change, reading, context } = job;
  const people = context.found.project.people ?? [];
  const person = personOfIdentity(people, { issuer: change.forge.issuer, subject: user.subject });
  const why =
    person === undefined
      ? `user ${user.subject} of ${change.forge.issuer} is not one of the people in the Project`
      : authorsOf({ issuer: change.forge.issuer, authors: reading.authors }, people).includes(person.name)
        ? 'wrote or started this change'
        : undefined;
  if (why !== undefined) context.io.err(`note: ${oneLine(`${user.name}: ${why}`)}\n`);
  return why === undefined;
}

/** Leaves out approvals that a signed revocation has ended, unless the person has approved again in the forge since. */
async function withoutRevoked(
  approvals: readonly ForgeApproval[],
  digest: string,
  { change, reading, context }: ImportRun,
): Promise<readonly ForgeApproval[]> {
  const isTakenBack = importRevocationsOf((await gatherExisting(context)).signed);
  return approvals.filter((approval) => {
    const { issuer } = change.forge;
    const identity = { issuer, subject: approval.user.subject };
    const person = personOfIdentity(context.found.project.people ?? [], identity)?.name ?? '';
    const isGone = isTakenBack(importedOf(approval, { change, reading }), { person, digest });
    if (isGone)
      context.io.err(
        `note: ${oneLine(approval.user.name)}: the approval was revoked here, and not given again since\n`,
      );
    return !isGone;
  });
}

const gatherExisting = ({ found, environment, io, args }: SigningContext): ReturnType<typeof gatherFor> =>
  gatherFor({ found, environment, folders: args.list('into'), now: io.now() });

/** The set of the manifests or the record. A string is the reason why the record does not verify. */
async function setFromArguments(path: string, context: SigningContext): Promise<ShownSet | string> {
  const kind = context.args.positionals.length === 1 ? kindOfFile(path) : 'manifests';
  if (kind === 'statement')
    throw new UsageError(
      `${JSON.stringify(path)} is a statement`,
      'approve a statement with countersign approve',
    );
  return kind === 'record' ? setOfRecord(path, context) : setOfManifests(context);
}

/** The origin that an imported approval states: the forge, the change, its commit, and the user who approved there. */
const importedOf = (
  user: ForgeApproval,
  { change, reading }: Pick<ImportRun, 'change' | 'reading'>,
): ImportOrigin => ({
  issuer: change.forge.issuer,
  project: change.rule.project,
  via: change.via,
  number: change.number,
  ...(reading.environment === undefined ? {} : { environment: reading.environment }),
  ...(reading.target === undefined ? {} : { target: reading.target }),
  commit: reading.commit,
  approver: user.user,
  authors: reading.authors,
  ...(user.at === undefined ? {} : { approvedAt: user.at }),
});

async function sign(
  approval: ForgeApproval,
  { set, expires, ...job }: ImportRun & { readonly set: ShownSet; readonly expires: string },
): Promise<void> {
  const { change, context, out } = job;
  const { name: file, signed } = await signAndStore(
    {
      kind: 'approval',
      subject: [{ name: 'set.txt', digest: { sha256: set.digest } }],
      predicate: {
        environment: context.environment.name,
        role: change.role,
        projectDigest: { sha256: context.found.project.digest },
        ...bindingFields(set.policiesDigest, {
          project: context.found.project,
          environment: context.environment,
        }),
        time: context.io.now().toISOString(),
        expires,
        imported: importedOf(approval, job),
        ...(set.outline && { outline: set.outline }),
      },
    },
    out,
  );
  context.io.out(
    `${file}: ${signed.person} approved ${change.via} ${change.number} (${oneLine(approval.user.name)}), until ${expires}\n`,
  );
}

/**
 * Revokes the unexpired imports of this change whose approver has withdrawn in the forge, or whose commit is no longer the head. The
 * revocation is signed, so that no copy of such an approval counts any more.
 */
async function revokeWithdrawn({ change, reading, context, out }: ImportRun): Promise<void> {
  const { environment, io } = context;
  const { standing } = await gatherExisting(context);
  const source = forgeChangeId({
    issuer: change.forge.issuer,
    project: change.rule.project,
    via: change.via,
    number: change.number,
  });
  const stands = new Set(reading.approvals.map(({ user }) => user.subject));
  for (const { id, imported, isRevoked, expires, person } of standing.approvals?.given ?? []) {
    if (imported === undefined || isRevoked === true || forgeChangeId(imported) !== source) continue;
    if (Date.parse(expires) <= io.now().getTime()) continue;
    if (imported.commit === reading.commit && stands.has(imported.approver.subject)) continue;
    const { name: file } = await signAndStore(
      {
        kind: 'revocation',
        subject: [{ name: 'approval', digest: { sha256: id } }],
        predicate: {
          environment: environment.name,
          statementType: predicateTypeOfKind('approval'),
          reason: `it does not stand any more at ${change.via} ${change.number}`,
          time: io.now().toISOString(),
        },
      },
      out,
    );
    io.out(`${file}: the approval of ${person} is revoked\n`);
  }
}
