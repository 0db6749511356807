// SPDX-License-Identifier: Apache-2.0
// Refuses flags that would have no effect with the given Project and policies, because the user would rely on them. Rules that depend only
// on other flags are in `needs` of each flag.

import type { Environment, Project } from '../../engine/config/project.ts';
import { loadLock } from '../../project/bundles/lock.ts';
import type { BundleSettings } from '../../project/bundles/settings.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import { bundleSettings } from './bundles.ts';
import { namespacesOf } from './namespaces.ts';

/** The Project of a run, with its folder, and the environment that was chosen. */
export interface FlagContext {
  readonly found: { readonly project: Project; readonly directory: string } | undefined;
  readonly environment: string | undefined;
  /** Whether the command reads its Project or a record source from a registry. */
  readonly polls?: boolean;
  /** Whether the Project itself is a signed release. `--allow-bundle` can then name it, and so has an effect without any policy bundle. */
  readonly isReleased?: boolean;
}

/**
 * Refuses flags for policy bundles, registries and `--data` if neither `--policy` nor the Project names anything that they affect.
 * @throws {UsageError}
 */
export async function refuseIdleFlags(
  args: Args,
  io: Io,
  { found, environment, polls = false, isReleased = false }: FlagContext,
): Promise<void> {
  namespacesOf(args); // reports a malformed glob before anything is loaded
  const policies = found?.project.policies ?? [];
  const references = [...args.list('policy'), ...policies.map(({ path }) => path)];
  // Attestations of images come from registries. Without a chosen environment, any environment that requires them counts.
  const needsAttestations = found?.project.environments.some(
    ({ name, attestations }) => attestations !== undefined && (environment ?? name) === name,
  );
  const more = {
    settings: () => bundleSettings(args, io, found),
    usesRegistries: needsAttestations === true || args.has('fix') || isFetching(args) || polls,
  };
  const has = (flag: string): boolean =>
    args.has(flag) && !(isReleased && flag === 'allow-bundle') && !isForRemotes(flag, args);
  await refuseIdleBundleFlags({ ...args, has }, references, more);
  // If an environment is chosen, the engine itself reports data that no policy reads, and more exactly.
  const isEvaluatedByPack = found === undefined || found.project.environments.length === 0;
  if (args.has('data') && references.length === 0 && isEvaluatedByPack && environment === undefined)
    throw new UsageError(
      '--data needs --policy: the shipped packs read no data',
      'name policies with --policy, or leave --data out',
    );
}

const isFetching = (args: Args): boolean =>
  args.has('fetch') || args.has('repo') || args.positionals.some(isRemote);

const OF_REMOTES = ['lock', 'plain-http', 'allow-private'];

/** Whether a flag has an effect on remote charts or bases, and so counts without any policy bundle. */
const isForRemotes = (flag: string, args: Args): boolean =>
  OF_REMOTES.includes(flag) &&
  (isFetching(args) || (flag === 'lock' && loadLock(args.text('lock') ?? '').remotes !== undefined));

/** A server has its own policy bundles, so their flags count only for remote charts and bases. @throws {UsageError} */
export function refuseIdleBesideServer(args: Args): void {
  const idle = OF_REMOTES.find((flag) => args.has(flag) && !isForRemotes(flag, args));
  if (idle !== undefined)
    throw new UsageError(`--server and --${idle} exclude each other`, 'give one of them, or add --fetch');
}

/**
 * `check` uses the state folder only for records and for versions of policy bundles, which the Project may name too.
 * @throws {UsageError}
 */
export function refuseIdleState(args: Args, found: FlagContext['found']): void {
  const policies = found?.project.policies ?? [];
  const references = [...args.list('policy'), ...policies.map(({ path }) => path)];
  if (!args.has('state') || args.has('record') || references.some(isArchive)) return;
  throw new UsageError(
    '--state has no effect: nothing is recorded, and no policy is an archive or oci://…',
    'leave it out, or give --record FILE',
  );
}

/**
 * Refuses flags about rules if the server's Project declares no environments: then no rules run.
 * @throws {UsageError}
 */
export function refuseWithoutEnvironments(args: Args, found: FlagContext['found']): void {
  if (found === undefined || found.project.environments.length > 0) return;
  const idle = ['policy', 'pack', 'parameters', 'data', 'strict-errors'].find((flag) => args.has(flag));
  if (idle === undefined) return;
  throw new UsageError(
    `--${idle} has no effect: the Project declares no environments`,
    'declare an environment; without one, "unmapped" in the Project decides every request',
  );
}

/** The other things that flags about policy bundles and registries can affect. */
export interface BundleFlagUses {
  /** Called only if such a flag is given. */
  readonly settings: () => BundleSettings;
  /** Whether registries are contacted for attestations or digests. */
  readonly usesRegistries: boolean;
}

const isRemote = (reference: string): boolean => reference.startsWith('oci://');
const isArchive = (reference: string): boolean =>
  isRemote(reference) || /\.(?:tar\.gz|tgz)$/i.test(reference);

/**
 * Refuses flags about policy bundles if none is used: the user would believe that the policies were verified.
 * @throws {UsageError}
 */
export async function refuseIdleBundleFlags(
  args: Args,
  references: readonly string[],
  { settings, usesRegistries }: BundleFlagUses,
): Promise<void> {
  const requireEffect = (flags: readonly string[], isReached: boolean, what: string): void => {
    const idle = flags.find((flag) => args.has(flag));
    if (idle === undefined || isReached) return;
    throw new UsageError(
      `--${idle} has no effect: ${what}`,
      'leave the flag out, or name the policies that it applies to',
    );
  };
  requireEffect(['verification-key'], references.length > 0, 'no policies are named for the key to verify');
  requireEffect(
    ['trust', 'lock', 'allow-bundle'],
    references.some(isArchive),
    'no policy is an archive or oci://…',
  );
  requireEffect(
    ['plain-http', 'allow-private', 'token-service'],
    usesRegistries || references.some(isRemote),
    'no policy is oci://…',
  );
  requireEffect(['follow'], references.some(isRemote), 'no policy is oci://…');
  // These flags are about versions of signed releases, so they need a trusted key. `--lock` needs none with oci://, where it pins digests.
  const ofReleases = ['allow-bundle', 'follow', ...(references.some(isRemote) ? [] : ['lock'])];
  if (!ofReleases.some((flag) => args.has(flag))) return;
  const { policyTrust } = await import('../../project/bundles/trust.ts');
  requireEffect(ofReleases, policyTrust(settings()) !== undefined, 'no key is trusted to sign policies');
}

/**
 * With `--against` the caller chooses the earlier state, and so which findings no longer block. The environment must allow that.
 * @throws {UsageError}
 */
export function refuseAgainst(args: Args, environment: Environment | undefined): void {
  if (!args.has('against') || environment === undefined || environment.against === 'allow') return;
  throw new UsageError(
    `environment ${JSON.stringify(environment.name)} does not allow --against`,
    'leave it out, or set "against: allow" for the environment in the Project: findings that existed before then only warn',
  );
}
