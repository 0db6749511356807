// SPDX-License-Identifier: Apache-2.0
// For `audit`: compares the audited objects with the verified change bundles of the record sources. Only the webhook knows which set is in
// force, so an object counts as changed only if it equals none of its approved versions.
import { codeOf } from '../../base/error.ts';
import { type Fields, isRecord } from '../../base/json/fields.ts';
import type { Environment } from '../../engine/config/project.ts';
import type { ApprovedSet } from '../../engine/delivery/bundle/index.ts';
import { type Inspection, isSecretId, storedObjectOf } from '../../engine/delivery/drift/index.ts';
import { differingPaths, versionOf } from '../../engine/delivery/drift/matching.ts';
import type { Drift } from '../../engine/delivery/drift/predicates.ts';
import { operatorsOf } from '../../engine/delivery/drift/tolerated.ts';
import { isJob } from '../../engine/delivery/ids.ts';
import { emptyTimeline } from '../../engine/delivery/timeline/timeline.ts';
import { objectId } from '../../engine/evaluate/decide/finding.ts';
import type { Document } from '../../engine/manifest/index.ts';
import { verifyChange } from '../../project/changes/verify.ts';
import { findInstallation } from '../../project/installation.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Args } from '../args.ts';
import type { Io } from '../io.ts';
import { publishedChanges } from '../ledger/published.ts';

export interface DriftComparer {
  add(documents: readonly Document[]): void;
  /** `compared` counts the audited objects that a change bundle lists. */
  result(): { readonly changed: readonly Pick<Drift, 'id' | 'paths'>[]; readonly compared: number };
}

const MOST_PATHS = 20;
/** Autoscalers and hooks write these fields. Only the webhook knows whether one of them did. */
const UNDECIDED = /^\/spec\/replicas$|\/caBundle$/;

/** Reads and verifies the change bundles. Rejects with {EngineError} TOOLCHAIN_* */
export async function openDriftComparer(
  args: Args,
  io: Io,
  found: LoadedProject,
  environment: Environment,
): Promise<DriftComparer> {
  const catalogues = (await import('../../webhook/index.ts')).openCatalogues(findInstallation().toolchain);
  await catalogues.use({ sets: await approvedSets(args, io, found, environment), orders: [] }, [environment]);
  const inspection: Inspection = {
    situation: {
      environment,
      catalogue: catalogues.of(environment.name),
      timeline: emptyTimeline(),
      now: io.now(),
    },
    project: found.project,
    definitions: undefined,
    cluster: { read: () => 'unknown', list: () => [] },
    needsRecord: () => false,
    isBuiltIn: () => false,
  };
  const changed: Pick<Drift, 'id' | 'paths'>[] = [];
  let compared = 0;
  const add = (documents: readonly Document[]): void => {
    for (const { id: object, value } of documents) {
      if (object === undefined) continue;
      const id = objectId(object);
      const paths = isRecord(value) ? changedPaths(id, value, inspection) : undefined;
      if (paths !== undefined) compared += 1;
      if (paths !== undefined && paths.length > 0) changed.push({ id, paths: paths.slice(0, MOST_PATHS) });
    }
  };
  return { add, result: () => ({ changed, compared }) };
}

/** The paths at which an object differs from its newest version; empty if it equals any version. Undefined if it cannot be compared. */
function changedPaths(id: string, object: Fields, inspection: Inspection): readonly string[] | undefined {
  // A declared operator without `paths` may write anything.
  if (isSecretId(id) || isJob(id) || operatorsOf(id, inspection).some(({ paths }) => paths === undefined))
    return undefined;
  const { situation } = inspection;
  const digests = new Set(situation.catalogue.listing(id).map(({ objects }) => objects.get(id)?.digest));
  const versions = [...digests].flatMap((digest) => versionOf(id, digest, situation) ?? []);
  if (versions.length === 0) return undefined;
  const { content } = storedObjectOf(object);
  const all = versions.map((version) =>
    differingPaths(content, version, inspection).filter((path) => !UNDECIDED.test(path)),
  );
  return all.find((paths) => paths.length === 0) ?? all[0];
}

/** The list of policies is empty, because they decide only whether a set may start. */
async function approvedSets(
  args: Args,
  io: Io,
  found: LoadedProject,
  environment: Environment,
): Promise<readonly ApprovedSet[]> {
  const options = {
    ...{ found, cluster: args.text('cluster'), now: io.now(), environments: [environment], statements: [] },
    policies: new Map([[environment.name, []]]),
  };
  const sets: ApprovedSet[] = [];
  for await (const files of publishedChanges(args, found, io)) {
    const set = await verifyChange(files, options).catch((error: unknown) => {
      if (codeOf(error) !== 'CHANGE_SHAPE') throw error;
    });
    if (set && set.refusal === undefined) sets.push(set);
  }
  return sets;
}
