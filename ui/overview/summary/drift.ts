// SPDX-License-Identifier: Apache-2.0
// The drift of one environment on the overview. A protected environment has the webhook's signed statements. The web UI also compares the
// workloads itself, which is all that is known about other environments.
import { waitAtMost } from '../../../base/async.ts';
import { isProtected } from '../../../engine/config/delivery.ts';
import type { DriftState } from '../../../reports/summary/drift.ts';
import type { EnvironmentState, SignedDrift } from '../../../reports/summary/summary.ts';
import { SMALL_LEDGER } from '../../changes/index.ts';
import { driftOf } from '../../cluster/index.ts';
import { ADDRESSES, type Site } from '../../site/index.ts';

/** How long a page waits for the statements of a large ledger. It loads again when they have been read. */
const PATIENCE_MS = 100;

/**
 * Undefined for an unprotected environment of a server without a cluster. Never rejects.
 * @param options `lost` is set if the newest records are missing from the ledger
 */
export async function driftIn(
  site: Site,
  environment: string,
  { isHurried, lost }: { readonly isHurried: boolean; readonly lost: string | undefined },
): Promise<EnvironmentState['drift']> {
  const [signed, workloads] = await Promise.all([
    signedIn(site, environment, isHurried),
    workloadsIn(site, environment),
  ]);
  if (signed === undefined) return workloads;
  if (signed.state === 'same' && lost !== undefined) return unknown('records are missing from the ledger');
  return signed.state === 'unknown' && workloads?.state === 'differs' ? { ...signed, ...workloads } : signed;
}

/** The page with the details: the workloads, unless the webhook's statements have decided the state. */
export const driftAddress = ({ name, drift }: EnvironmentState): string =>
  drift?.clusters === undefined ||
  (drift.state === 'differs' && drift.clusters.every(({ count }) => count === 0))
    ? ADDRESSES.workloads(name)
    : ADDRESSES.drift(name);

const unknown = (why: string): SignedDrift => ({
  state: 'unknown',
  text: `Drift: unknown, because ${why}.`,
  clusters: [],
  gaps: [],
});

async function signedIn(
  site: Site,
  environment: string,
  isHurried: boolean,
): Promise<SignedDrift | undefined> {
  const reading = site.changes
    .drift(environment)
    .catch(() => unknown('the statements of the webhook cannot be read'));
  if (!isHurried || site.records.progress().total < SMALL_LEDGER) return reading;
  const read = await waitAtMost(
    reading.then((drift) => ({ drift })),
    PATIENCE_MS,
  );
  if (read !== undefined) return read.drift;
  void reading.then(() => site.updates.announce('records'));
  const isWatched = site
    .found()
    ?.project.environments.some((one) => one.name === environment && isProtected(one));
  return isWatched === true ? unknown('the statements of the webhook are still being read') : undefined;
}

async function workloadsIn(site: Site, environment: string): Promise<DriftState | undefined> {
  if (site.cluster === undefined) return undefined;
  try {
    const { state, text } = await driftOf(site, environment);
    return { state, text };
  } catch {
    return { state: 'unknown', text: 'The cluster cannot be compared with the records.' };
  }
}
