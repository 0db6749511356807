// SPDX-License-Identifier: Apache-2.0
// Implements the library's `verifyRecord`: checks offline that a signed decision is genuine, allows the change, and covers the given
// manifests. The record of a large change holds only a digest of its objects; a separate listing (`set.txt`) names them.

import { parseTrust } from '../attest/index.ts';
import { isLarge, readListing } from '../engine/record/listing.ts';
import type { DecisionPredicate } from '../engine/record/predicate.ts';
import type { Check, Proof } from '../engine/record/prove.ts';
import { proveRecord } from '../engine/record/prove.ts';
import { openYamlReader } from '../engine/toolchain/yaml.ts';
import { appliedSubjects, checkManifests, environmentOfRecord } from '../project/discover/compare.ts';
import { withReading } from '../project/discover/reading.ts';
import { readSource } from '../project/files/read.ts';
import { findInstallation } from '../project/installation.ts';
import { listingBeside } from '../project/ledger/lists.ts';
import { findProject, type LoadedProject } from '../project/project.ts';
import { readTrustFile } from '../project/trust_file.ts';
import { libraryHost } from './host.ts';
import { manifestReadOptions, manifestSources } from './manifests.ts';
import type { Decided, Verification, VerifyOptions } from './options.ts';

export async function verifyOffline(options: VerifyOptions): Promise<Verification> {
  const { environment, namespace, cluster, policyDigests = [], at = new Date() } = options;
  const reader = openYamlReader(findInstallation().toolchain);
  const found = options.project === undefined ? undefined : findProject(options.project, reader);
  const trust = typeof options.trust === 'string' ? readTrustFile(options.trust) : parseTrust(options.trust);
  const record = typeof options.record === 'string' ? readSource(options.record).bytes : options.record;
  const listing = listingOf(options);
  // `proveRecord` checks the signature, the ledger proof and the caller's requirements. `proved.decided` is the signed decision.
  const { checks, proved } = proveRecord(record, trust, {
    at,
    lists: () => listing,
    policyDigests: policyDigests.map((digest) => digest.replace(/^sha256:/, '')),
    ...(environment === undefined ? {} : { environment }),
    ...(cluster === undefined ? {} : { cluster }),
    ...(namespace === undefined ? {} : { namespace }),
    ...(found === undefined ? {} : { project: found.project }),
  });
  // Without a valid signature and ledger proof, nothing in the record can be believed, so the manifests are not compared.
  if (proved === undefined) return { verified: false, checks };
  const all = [...checks, ...(await manifestChecks(options, found, proved))];
  const decided = withObjects(proved.decided, checks, listing);
  return {
    verified: all.every(({ holds }) => holds),
    checks: all,
    ...(decided === undefined ? {} : { decided }),
  };
}

/** Adds the objects of a large change from its listing. Returns undefined without a valid listing, so that the change cannot look empty. */
function withObjects(
  decided: DecisionPredicate,
  checks: readonly Check[],
  listing = '',
): Decided | undefined {
  const { set, ...others } = decided;
  if (!isLarge(set)) return { ...others, set };
  const isListed = checks.every(({ name, holds }) => name !== 'set' || holds);
  const listed = isListed ? readListing(listing) : undefined;
  return listed === undefined
    ? undefined
    : { ...others, set: { digest: set.digest, objects: listed.objects } };
}

/** The text of `set.txt`, if the caller or the folder of the record has it. */
function listingOf({ record, listing }: VerifyOptions): string | undefined {
  const file = listing ?? (typeof record === 'string' ? listingBeside(record) : undefined);
  const bytes = typeof file === 'string' ? readSource(file).bytes : file;
  return bytes === undefined ? undefined : Buffer.from(bytes).toString('utf8');
}

/** Checks that the caller's manifests, once rendered, are exactly the objects that the record covers. Empty if the caller passed none. */
async function manifestChecks(
  options: VerifyOptions,
  found: LoadedProject | undefined,
  { decided, verified }: NonNullable<Proof['proved']>,
): Promise<readonly Check[]> {
  if (options.manifests === undefined) return [];
  const given = manifestSources(options.manifests);
  const environment = environmentOfRecord(decided, found?.project.environments);
  const settings = manifestReadOptions(options, {
    host: libraryHost({}),
    found,
    environment,
    mayLack: false,
  });
  return withReading(settings, async (tools) => [
    await checkManifests(
      given,
      appliedSubjects(decided, verified.subjects, () => listingOf(options)),
      { ...tools, stated: found?.project.customKinds },
    ),
  ]);
}
