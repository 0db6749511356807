// SPDX-License-Identifier: Apache-2.0
// `serve --project oci://…`: the server polls a registry for signed releases of its Project, and falls back to the last good one. The
// trusted keys come from the command line, because a Project cannot vouch for itself.
import { resolve } from 'node:path';
import { AttestError } from '../../attest/error.ts';
import { parseOciReference } from '../../attest/oci/index.ts';
import { EngineError } from '../../engine/index.ts';
import { registryAccess } from '../../project/bundles/registry.ts';
import { readSource } from '../../project/files/read.ts';
import { releaseNameOf } from '../../project/released/artefact.ts';
import { type FollowedProject, followProject, type ReleasedProject } from '../../project/released/follow.ts';
import { type ProjectPins, signersTrust } from '../../project/released/pins.ts';
import type { PolicySettings, WebhookSettings } from '../../webhook/index.ts';
import type { Args, Flags } from '../args.ts';
import { UsageError } from '../exit.ts';
import { bundleSettings } from '../flags/bundles.ts';
import { hostOf, type Io, logOf } from '../io.ts';

export const RELEASED_FLAGS: Flags = {
  'project-key': {
    value: 'KEY',
    multiple: true,
    needs: ['project'],
    help: 'public key that must have signed a Project at oci://…: as PEM, as the base64 in a PEM, or as a file',
  },
  'project-min-release': {
    value: 'N',
    needs: ['project-key'],
    help: 'oldest release of the Project that is accepted, even with an empty state folder',
  },
  'project-name': {
    value: 'NAME',
    needs: ['project-key'],
    help: 'name that the release was signed with, if it was copied (default project/REPOSITORY/TAG)',
  },
};

/** A published Project in a running server. */
export interface ServedProject {
  /** The file of the Project to load. */
  readonly file: () => string;
  /**
   * Wraps the server's first load of its policies: falls back to the last good Project if that fails, and makes each refresh fetch the
   * Project first.
   */
  readonly serve: NonNullable<WebhookSettings['loading']>;
  /** How often the registry is polled, unless `--refresh` is given. */
  readonly refreshMs: number;
}

/**
 * Fetches the Project that `--project` names, or else takes the last good one. Undefined if the flag names a file.
 * @param read throws if this program cannot use the Project in a file
 */
export async function openReleased(
  args: Args,
  io: Io,
  read: (file: string) => unknown,
): Promise<ServedProject | undefined> {
  const [text, state] = [args.text('project'), args.text('state')];
  if (text?.startsWith('oci://') !== true) {
    if (!args.has('project-key')) return undefined;
    throw new UsageError(
      '--project-key has no effect: the Project is a file',
      'leave it out, or use --project oci://…',
    );
  }
  const pins = pinsOf(text, args);
  if (state === undefined)
    throw new UsageError(
      '--project oci://… requires --state',
      'add --state DIR: the last good Project is stored there',
    );
  const followed = followProject(pins, {
    state,
    now: io.now,
    access: () => ({ ...registryAccess(bundleSettings(args, io)), isForProject: true }),
  });
  try {
    const newest = await followed.newest();
    read(newest.file);
    return serveReleases(newest, followed, io);
  } catch (error) {
    const good =
      error instanceof EngineError || error instanceof AttestError ? followed.lastGood() : undefined;
    if (good === undefined || !(error instanceof Error)) throw error;
    hostOf(io).warn(`the last good Project stays in use: ${error.message}`);
    return serveReleases(good, followed, io, error.message);
  }
}

/** The log warns once a day during the last 30 days before a release expires. */
const WARN_MS = 30 * 86_400_000;

/**
 * Starts with the release `first`. The policies load from `current`, which each refresh replaces with the newest release.
 * @param failure why the newest release cannot be used, if `first` is an earlier one
 */
function serveReleases(
  first: ReleasedProject,
  followed: FollowedProject,
  io: Io,
  failure?: string,
): ServedProject {
  const log = logOf(io);
  let firstFailure = failure;
  let current = first;
  let lastLogged = '';
  /** Stores the current release as the last good one, and logs it if it is new or expires soon. */
  function used(): void {
    followed.remember(current);
    const { pulled, release } = current;
    const isEnding = release !== undefined && Date.parse(release.expires) - io.now().getTime() < WARN_MS;
    const logKey = `${pulled.digest} ${isEnding ? io.now().toISOString().slice(0, 10) : ''}`;
    if (logKey === lastLogged) return;
    lastLogged = logKey;
    const message = `the published Project is in use${isEnding ? '; publish it again, because new replicas refuse it once it expires' : ''}`;
    const of = release && { release: release.version, expires: release.expires };
    log({ level: isEnding ? 'warn' : 'info', event: 'policies', message, digest: pulled.digest, ...of });
  }
  return {
    file: () => current.file,
    refreshMs: 30_000,
    serve: async (load) => {
      let policies = await load();
      // `notReady` lists why the policies could not be loaded, and is empty after a success.
      const good = policies.notReady().length > 0 ? followed.lastGood() : undefined;
      if (good !== undefined && good.file !== current.file) {
        hostOf(io).warn('the last good Project stays in use: the newest one cannot be loaded');
        current = good;
        firstFailure = 'the policies of the newest release cannot be loaded';
        policies = await load();
      }
      if (policies.notReady().length === 0) used();
      const { refresh } = policies;
      if (refresh === undefined) return policies;
      const run = async (): Promise<void> => {
        // A server without policies tries its Project again even if the registry is down.
        current = await followed
          .newest()
          .catch((error: unknown) => (refresh.hasGood() ? Promise.reject(error) : current));
        await refresh.run();
        used();
      };
      return { ...policies, refresh: { ...refresh, run, firstFailure } };
    },
  };
}

/** Makes a server load the file of the current release. Paths of record sources then begin at the working folder (`home`). */
export const withReleasedProject = (
  settings: PolicySettings,
  released: ServedProject | undefined,
): PolicySettings =>
  released === undefined
    ? settings
    : {
        ...settings,
        get projectFile() {
          return released.file();
        },
        inCluster: (found) => settings.inCluster(found && { ...found, home: resolve('.') }),
      };

/** The conditions that a fetched Project must meet: its signer or digest, its name, and its oldest version. */
function pinsOf(text: string, args: Args): ProjectPins {
  const reference = parseOciReference(text);
  const keys = args.list('project-key').map(pemOf);
  if (keys.length === 0 && reference.digest === undefined)
    throw new UsageError(
      'a Project in a registry must be pinned, because anybody who can push could replace it',
      'add --project-key with the public key of its signer, or add @sha256:… to the reference',
    );
  const least = args.text('project-min-release') ?? '0';
  if (!/^\d{1,15}$/.test(least))
    throw new UsageError(
      `--project-min-release ${JSON.stringify(least)} must be a whole number`,
      'publish prints the release',
    );
  return {
    reference,
    trust: keys.length === 0 ? undefined : trustOf(keys),
    name: args.text('project-name') ?? releaseNameOf(reference),
    least: Number(least),
    allowed: args.list('allow-bundle'),
  };
}

function trustOf(keys: readonly string[]): ProjectPins['trust'] {
  try {
    return signersTrust(keys);
  } catch (error) {
    if (!(error instanceof AttestError)) throw error;
    throw new UsageError(
      'each --project-key must be another public key (ECDSA P-256)',
      'countersign publish countersign.yaml prints the value',
    );
  }
}

function pemOf(key: string): string {
  if (/^M[A-Za-z0-9+/]{50,}={0,2}$/.test(key))
    return `-----BEGIN PUBLIC KEY-----\n${key}\n-----END PUBLIC KEY-----\n`;
  return key.includes('-----BEGIN') ? key : Buffer.from(readSource(key).bytes).toString();
}
