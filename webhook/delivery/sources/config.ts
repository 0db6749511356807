// SPDX-License-Identifier: Apache-2.0
// Builds the configuration of the worker thread that polls the record sources for approved change bundles. The configuration is copied to
// the thread, so it holds only plain values: the Project, the address and interval of each source, and the settings for registries.
import { durationMs } from '../../../engine/config/delivery.ts';
import type { BundleSettings } from '../../../project/bundles/settings.ts';
import { addressOf } from '../../../project/changes/stores/index.ts';
import type { LoadedProject } from '../../../project/project.ts';
import type { ChangeVerificationSettings, PolledSource, SourcesWorkerConfig } from './messages.ts';

/** The server's own ledger, and its settings for registries. */
export interface SourcesEnvironment {
  readonly state: string;
  /** The URL of the ledger, if that is in PostgreSQL. */
  readonly url?: string | undefined;
  readonly bundles: (found: LoadedProject) => BundleSettings;
}

/** The default pause between two polls of a source. */
export const EVERY_MS = 3_000;

/** Lists the Project's record sources, each address (`at`) once. `home` is the folder that their relative paths start from. */
export function buildWorkerConfig(
  verification: ChangeVerificationSettings,
  { state, url, bundles }: SourcesEnvironment,
): SourcesWorkerConfig {
  const { project, home: directory = verification.found.directory } = verification.found;
  const own = url === undefined ? { state } : { state, url };
  const stated = (project.recordSources ?? []).map((source) => ({
    ...addressOf(source, directory, own),
    everyMs: source.every === undefined ? EVERY_MS : durationMs(source.every),
    mayFailFor: source.mayFailFor,
  }));
  // Replicas copy revocations, rejections and locks into their shared PostgreSQL ledger. That ledger is therefore polled even if the
  // Project does not list it, so that a new replica knows these statements.
  const implied: readonly PolledSource[] =
    url === undefined || stated.length === 0
      ? []
      : [{ ...addressOf({ ledger: 'own' }, directory, own), everyMs: EVERY_MS, isImplied: true }];
  const sources = [...stated, ...implied].filter(
    ({ at }, index, all) => all.findIndex((one) => one.at === at) === index,
  );
  // `memory`, the versions of policy bundles that were loaded before, is of no use to the worker.
  const { host, memory: _, ...settings } = bundles(verification.found);
  const { env, homeDirectory, userId } = host;
  const { found, environments, cluster, policies, loads } = verification;
  const registry = { ...settings, host: { env: { ...env }, homeDirectory, userId } };
  return { found, environments, cluster, policies, loads, sources, registry, url };
}

/** A text that changes whenever change bundles must be verified again. */
export const verificationKey = ({
  found,
  environments,
  cluster,
  policies,
}: ChangeVerificationSettings): string =>
  JSON.stringify([
    found.project.digest,
    found.directory,
    environments.map(({ name }) => name),
    cluster,
    [...policies],
  ]);
