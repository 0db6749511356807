// SPDX-License-Identifier: Apache-2.0
// `countersign lock`, `unlock` and `verify lock`. A release lock is a signed list of image and object digests that a check then enforces.
// Opening an artefact, or changing its digest, counts only after a second person has approved it.

import { oneLine } from '../../base/escape/log.ts';
import { plural } from '../../base/text.ts';
import { imageName, type LockEntry, lockFindings, type ReleaseLock } from '../../engine/approvals/index.ts';
import { type Document, imagesOf, parseReference } from '../../engine/manifest/index.ts';
import { refuseUnrecordable, scopesOf } from '../../engine/record/listable.ts';
import { listSet } from '../../engine/record/set.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { nothingIn } from '../../project/discover/documents.ts';
import { placed } from '../../project/discover/namespace.ts';
import { readWhole } from '../../project/discover/reading.ts';
import { findInstallation } from '../../project/installation.ts';
import type { Args, Command, Flags } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { isExcludedBy } from '../flags/search.ts';
import { requiredFlag } from '../flags/values.ts';
import { openFetching } from '../inputs/fetching.ts';
import type { Io } from '../io.ts';
import { gatherStatements, type SigningContext, signingContext } from './context.ts';
import {
  READING_FLAGS,
  STATEMENT_FLAGS,
  shown,
  signAndStore,
  storedArguments,
  storedLabel,
} from './signing.ts';

const RELEASE: Flags = { release: { value: 'NAME', help: 'name of the release' } };

export const lock: Command = {
  name: 'lock',
  summary:
    'Locks the artefacts of a release: signs their digests, so that no other artefact can take their place.',
  positionals: 'PATH…',
  details: [
    'Locks every image that the manifests name, each by its digest, and with --objects the objects too. Artefacts that are locked already\nstay locked.',
    'A new digest for a locked artefact counts as opening it, so a second person must approve it (countersign approve ID or FILE).',
  ].join('\n'),
  flags: {
    ...RELEASE,
    image: { value: 'REF', multiple: true, help: 'further image to lock: registry/repository@sha256:…' },
    objects: { help: 'lock the objects too, not only their images' },
    namespace: { value: 'NAME', help: 'namespace of objects that name none' },
    ...STATEMENT_FLAGS,
  },
  run: runLock,
};

async function runLock(args: Args, io: Io): Promise<ExitCode> {
  const context = signingContext(args, io);
  const release = requiredFlag(args, 'release');
  const documents = await documentsOf(context, args.has('objects'));
  const entries = [
    ...imageEntries(args, documents),
    ...(args.has('objects') ? objectEntries(documents) : []),
  ];
  if (entries.length === 0)
    throw new UsageError('there is nothing to lock', 'countersign lock PATH…, or --image REF');
  const before = await lockOf(context, release);
  const isNamed = (one: LockEntry): boolean =>
    entries.some(({ kind, name }) => kind === one.kind && name === one.name);
  const unchanged = (before?.entries ?? []).filter((one) => !isNamed(one));
  return writeLock(context, { release, before, entries: [...unchanged, ...entries] });
}

export const unlock: Command = {
  name: 'unlock',
  summary: 'Opens artefacts of a locked release, for everybody or for some roles.',
  positionals: 'NAME…',
  details:
    'NAME is an artefact as verify lock prints it. The change counts after another person has signed it with countersign approve ID or FILE.',
  flags: {
    ...RELEASE,
    role: {
      value: 'ROLE',
      multiple: true,
      help: 'role that may change the artefact: a change then requires an approval in one of these roles (default: everybody may)',
    },
    ...STATEMENT_FLAGS,
  },
  run: runUnlock,
};

async function runUnlock(args: Args, io: Io): Promise<ExitCode> {
  const context = signingContext(args, io);
  const release = requiredFlag(args, 'release');
  const before = await lockOf(context, release);
  const names = args.positionals;
  const missing = names.find((name) => before?.entries.every((one) => one.name !== name) !== false);
  if (before === undefined || missing !== undefined || names.length === 0)
    throw new UsageError(
      missing === undefined
        ? 'no artefact is named to open'
        : `${JSON.stringify(missing)} is not an artefact of release ${JSON.stringify(release)}`,
      'countersign verify lock lists them',
    );
  const roles = args.list('role');
  const entries = before.entries.map((one): LockEntry => {
    if (!names.includes(one.name)) return one;
    const { roles: _before, ...rest } = one;
    return { ...rest, state: 'open', ...(roles.length === 0 ? {} : { roles }) };
  });
  return writeLock(context, { release, before, entries });
}

/** Signs all entries as the successor of the lock `before`. If the new lock is not in force at once, it needs a second person. */
async function writeLock(
  context: SigningContext,
  {
    release,
    before,
    entries,
  }: { release: string; before: ReleaseLock | undefined; entries: readonly LockEntry[] },
): Promise<ExitCode> {
  const { environment, io } = context;
  const stored = await signAndStore(
    {
      kind: 'release-lock',
      subject: entries.map(({ name, digest }) => ({ name, digest })),
      predicate: {
        environment: environment.name,
        release,
        time: io.now().toISOString(),
        entries,
        ...(before === undefined ? {} : { previous: { sha256: before.id } }),
      },
    },
    context,
  );
  io.out(
    `${storedLabel(stored)}: ${oneLine(stored.signed.person)} signs the lock of release ${shown(release)}\n${linesOf(entries)}`,
  );
  const isInForce = (await lockOf(context, release))?.id === stored.signed.id;
  if (!isInForce)
    io.out(
      `next: another person runs countersign approve ${storedArguments(stored, context)}, because this opens an artefact\n`,
    );
  return 0;
}

/** The lock of a release that is in force. */
const lockOf = async (context: SigningContext, release: string): Promise<ReleaseLock | undefined> =>
  (await gatherStatements(context)).standing.locks.find((one) => one.release === release);

const linesOf = (entries: readonly LockEntry[]): string =>
  entries
    .map(({ kind, name, digest, state, roles = [] }) => {
      const to = roles.length === 0 ? '' : ` to ${oneLine(roles.join(' or '))}`;
      return `${state}${to} ${kind} ${oneLine(name)} sha256:${digest.sha256}\n`;
    })
    .join('');

/** Reads and renders the paths. @param byName whether objects are locked too, and so need their final names and namespaces */
async function documentsOf(
  { args, io, found, environment }: SigningContext,
  byName: boolean,
): Promise<readonly Document[]> {
  if (args.positionals.length === 0) return [];
  const { toolchain } = findInstallation();
  const namespace = args.text('namespace');
  const { all, inputs } = await readWhole(args.positionals, {
    ...{ toolchain, environment, namespace, stdin: io.stdin },
    ...{ reader: openYamlReader(toolchain), now: io.now(), environ: io.env },
    isExcluded: isExcludedBy(args, found, io),
    find: openFetching({ args, io, found, isSigned: true }).find,
  });
  if (all.length === 0) throw nothingIn(inputs);
  const scopes = { stated: found.project.customKinds };
  const documents = placed(all, { namespace, environment, isSigned: byName, scopes });
  // Without its namespace an object has another name than in the cluster, and a lock on it would protect nothing.
  if (byName) refuseUnrecordable(documents, scopesOf(all, scopes));
  return documents;
}

/** One locked entry for each image repository in the manifests and in `--image`. Each must have exactly one digest. */
function imageEntries(args: Args, documents: readonly Document[]): readonly LockEntry[] {
  const found = new Map<string, string>();
  const images = documents.flatMap((document) => imagesOf(document));
  const named = args.list('image').map((ref) => ({ ref, ...parseReference(ref) }));
  for (const { ref, registry, repository, digest } of [...images, ...named]) {
    const name = imageName({ registry, repository });
    const sha256 = /^sha256:([0-9a-f]{64})$/.exec(digest ?? '')?.[1];
    if (sha256 === undefined)
      throw new UsageError(
        `image ${JSON.stringify(ref)} has no digest`,
        'pin it with @sha256:…, because a tag can change',
      );
    if (found.has(name) && found.get(name) !== sha256)
      throw new UsageError(`image ${JSON.stringify(name)} has two digests`, 'lock one of them');
    found.set(name, sha256);
  }
  return [...found]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, sha256]) => ({ kind: 'image', name, digest: { sha256 }, state: 'locked' }));
}

/** One locked entry for each object, with the digest that it has in a set that is applied (`false`: not deleted). */
const objectEntries = (documents: readonly Document[]): readonly LockEntry[] =>
  listSet(documents, false).entries.flatMap(({ id: name, digest }): LockEntry[] =>
    digest === undefined ? [] : [{ kind: 'object', name, digest: { sha256: digest }, state: 'locked' }],
  );

export const verifyLock: Command = {
  name: 'verify lock',
  summary: 'Shows the locks in force for an environment, and whether manifests keep to them.',
  positionals: '[PATH…]',
  details:
    'Exit code: 0 the manifests keep to the locks; 1 a locked artefact has changed, or a lock does not verify.',
  flags: {
    ...READING_FLAGS,
    namespace: { value: 'NAME', help: 'namespace of objects that name none' },
  },
  run: runVerify,
};

async function runVerify(args: Args, io: Io): Promise<ExitCode> {
  const context = signingContext(args, io);
  const { standing, notes } = await gatherStatements(context);
  for (const { release, id, entries } of standing.locks)
    io.out(`release ${shown(release)}, sha256:${id}\n${linesOf(entries)}`);
  // The manifests are compared with the locks as in a pipeline's check that creates them. `unverified` has restricting files, such as
  // locks, whose signature does not verify.
  const change = { phase: 'check', operation: 'CREATE' } as const;
  // A lock on an object goes by its name, so the objects then need their final names and namespaces.
  const holdsObjects = standing.locks.some(({ entries }) => entries.some(({ kind }) => kind === 'object'));
  const documents = await documentsOf(context, holdsObjects);
  // No approval is known here (`hasRole`), so an artefact that is open only to some roles counts as locked.
  const broken = documents
    .flatMap((document) => lockFindings(document, standing.locks, { change, hasRole: () => false }))
    .filter(({ result }) => result === 'fail');
  for (const text of [...standing.unverified, ...broken.map(({ message }) => message)])
    io.out(`no  ${oneLine(text)}\n`);
  for (const note of notes) io.err(`note: ${oneLine(note)}\n`);
  const holds = standing.unverified.length === 0 && broken.length === 0;
  const count = `${plural(standing.locks.length, 'lock')} in force`;
  io.out(`${count}${documents.length === 0 ? '' : `: ${holds ? 'kept' : 'not kept'}`}\n`);
  return holds ? 0 : 1;
}
