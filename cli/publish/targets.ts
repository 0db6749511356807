// SPDX-License-Identifier: Apache-2.0
// For `publish`: resolves the targets (registry, folder or ledger) that clusters read, and stores a change bundle or statement in each.
import { existsSync } from 'node:fs';
import { isDatabaseAddress } from '../../attest/ledger/postgres/address.ts';
import { messageOf } from '../../base/error.ts';
import { oneLine } from '../../base/escape/log.ts';
import { environmentNamed } from '../../engine/config/project.ts';
import { ID_DIGITS } from '../../engine/delivery/request/view.ts';
import { EngineError } from '../../engine/index.ts';
import { registryAccess } from '../../project/bundles/registry.ts';
import type { Item } from '../../project/changes/items.ts';
import { claimOf } from '../../project/changes/statement.ts';
import { addressOf, openStore, type StoreAddress } from '../../project/changes/stores/index.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';
import { bundleSettings } from '../flags/bundles.ts';
import { hostOf, type Io } from '../io.ts';
import { sendStatement } from '../server/changes.ts';

/** A target, and whether the command line names it. Only a named folder is created. */
interface PublishTarget extends StoreAddress {
  readonly isNamed: boolean;
}

/** The named target, or else the record sources of the Project. With `isServed`, the server writes its own ledger. @throws {UsageError} */
export function targetsOf(
  text: string | undefined,
  found: LoadedProject | undefined,
  isServed = false,
): readonly PublishTarget[] {
  if (text !== undefined) return [{ ...namedAddress(text), isNamed: true }];
  const url = found?.project.ledger?.url;
  // `ledger: own` means the server's ledger. Unless that is in PostgreSQL, it is a folder on the server and cannot be written from here.
  const sources = (found?.project.recordSources ?? []).filter(
    (source) => !('ledger' in source && source.ledger === 'own' && (isServed || url === undefined)),
  );
  if (found === undefined || (sources.length === 0 && !isServed))
    throw new UsageError(
      'a target is required, because no Project lists a record source that can be written from here',
      found?.project.server === undefined
        ? 'add oci://REGISTRY/REPOSITORY, a folder or the PostgreSQL URL of a ledger to the command'
        : 'send a change to the server with countersign deploy, which stores its change bundle there',
    );
  // The address of `ledger: own`. The state folder is empty because only the PostgreSQL URL can be left after the filter above.
  const own = { state: '', ...(url === undefined ? {} : { url }) };
  return sources.map((source) => ({ ...addressOf(source, found.directory, own), isNamed: false }));
}

/** A host with a dot or a port, followed by a path. */
const LIKE_REPOSITORY = /^[a-z0-9][a-z0-9-]*(?:(?:\.[a-z0-9-]+)+(?::\d+)?|:\d+)\/./i;

/** Parses the target of the command line. `addressOf` needs no base folder and no own ledger for a URL, so it gets placeholders. */
function namedAddress(text: string): StoreAddress {
  if (isDatabaseAddress(text)) return addressOf({ ledger: text }, '.', { state: '' });
  if (text.startsWith('oci://')) return addressOf({ oci: text }, '.', { state: '' });
  // The text is not shown, because a URL may hold a password.
  if (text === '' || /^[a-z][a-z0-9+]*:\/\//i.test(text))
    throw new UsageError(
      'the target must be oci://…, postgres://… or a folder',
      'see countersign publish --help',
    );
  // A forgotten oci:// would create a local folder, and no cluster would ever see the revocation in it.
  if (LIKE_REPOSITORY.test(text) && !existsSync(text))
    throw new UsageError(
      'the target looks like a repository, but does not start with oci://',
      'add oci:// for a registry, or ./ for a new folder',
    );
  return { kind: 'folder', name: text, at: text };
}

interface PublishContext {
  readonly args: Args;
  readonly io: Io;
  readonly found: LoadedProject | undefined;
  /** The Project, if its server gets the item too. */
  readonly asked?: LoadedProject | undefined;
}

/** Stores an item in each target and prints its address there. A target that fails does not keep the item from the others. */
export async function putAll(
  item: Item,
  targets: readonly PublishTarget[],
  context: PublishContext,
): Promise<void> {
  const { io } = context;
  const sent = context.asked === undefined ? [] : [send(item, context.asked, context)];
  const results = await Promise.allSettled([...sent, ...targets.map((target) => put(item, target, context))]);
  for (const result of results) if (result.status === 'fulfilled') io.out(`${oneLine(result.value)}\n`);
  const [first, ...others] = results.filter((result) => result.status === 'rejected');
  for (const { reason } of others) hostOf(io).warn(messageOf(reason));
  if (first !== undefined) throw first.reason;
}

/** Sends a statement to the server of its environment. */
async function send({ bytes }: Item, found: LoadedProject, { args, io }: PublishContext): Promise<string> {
  const environment = environmentNamed(found.project, claimOf(bytes)?.environment ?? '');
  const server = await (await import('../server/open.ts')).openServer({ found, environment, args, io });
  const { change } = await sendStatement(
    server,
    environment.name,
    Buffer.from(bytes).toString('utf8'),
  ).finally(server.close);
  return `the server ${server.host} has it${change === undefined ? '' : `; change ${change.set.slice(0, ID_DIGITS)}: ${change.note}`}`;
}

async function put(item: Item, target: PublishTarget, { args, io, found }: PublishContext): Promise<string> {
  // `at` is the target's path or URL. The kind `state` is a folder inside a ledger's state folder, so only its parent must exist.
  const { kind, name, at, isNamed } = target;
  if (!isNamed && (kind === 'folder' || kind === 'state') && !existsSync(kind === 'folder' ? at : `${at}/..`))
    throw new EngineError(
      'INPUT_UNREADABLE',
      `the record source ${JSON.stringify(name)} is missing on this machine`,
      {
        hint: 'create or mount its folder, or name a target',
      },
    );
  const store = openStore(target, () => registryAccess(bundleSettings(args, io, found)));
  try {
    return await store.put(item);
  } finally {
    await store.close();
  }
}
