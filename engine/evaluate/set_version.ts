// SPDX-License-Identifier: Apache-2.0
// Chooses the set that a check is about. The same objects make several sets: one of version 1, and one of version 2 for each application,
// revision and list of deletes. A check follows what people have signed, so that it works with approvals of either version.
import { type ApprovalRequirement, countApprovals } from '../approvals/approval.ts';
import { objectsDigest } from '../approvals/outline.ts';
import { rejectionsOfSet } from '../approvals/rejection.ts';
import { digestOfAll } from '../config/binding.ts';
import { headingOf } from '../record/listing.ts';
import { listSet, type ObjectSet, setOfEntries } from '../record/set.ts';
import type { Change } from './change.ts';
import { withRemovals } from './deletes.ts';
import { type ChangeMetadata, verifiedCommit } from './metadata.ts';
import type { EnvironmentRules } from './rules.ts';

/** What a check knows about its set, besides the objects. */
export interface SetVersionOptions {
  readonly stated: ChangeMetadata;
  /** Whether the environment refuses version 1 (`implicitDeletes: deny`). */
  readonly isRequired: boolean;
  /** Only a server that knows the sets in force has this: the ids of the objects that a set would remove. Version 2 is then the default. */
  readonly removalsOf?: ((set: ObjectSet) => readonly string[]) | undefined;
  /** Whether the set keeps the caller's own commit, whatever revisions people have approved. */
  readonly isExact?: boolean;
  readonly time: Date;
}

interface Candidate {
  readonly change: Change;
  readonly set: ObjectSet;
}

/**
 * Returns the change with the heading and the deletes of the set that has the most approvals. A rejected set comes before all others, so
 * that another version cannot get around a rejection. Without a stated revision, each revision that somebody has approved for these objects
 * is tried after the job's own commit: approvers rarely have the same commit checked out as the pipeline.
 */
export function withSetVersion(
  change: Change,
  { standing, environment, binding }: Pick<EnvironmentRules, 'standing' | 'environment' | 'binding'>,
  options: SetVersionOptions,
): Change {
  const { stated, isRequired, removalsOf, time } = options;
  const duty = standing?.approvals;
  const outlines = (duty?.given ?? []).flatMap(({ outline }) => outline ?? []);
  if (!isRequired && removalsOf === undefined && outlines.length === 0) return change;
  const first = { change, set: listSet(change.documents, false, { deletes: change.deletes }) };
  const objects = objectsDigest(first.set);
  const approved = outlines.filter((one) => one.objects.sha256 === objects).map(({ revision }) => revision);
  const revisions =
    stated.revision === undefined
      ? [verifiedCommit(change.oidc) ?? stated.checkout, ...(options.isExact ? [] : approved)]
      : [stated.revision];
  const seconds = [...new Set(revisions)].map((revision) => secondVersion(first, revision, options));
  const isFirstDefault = removalsOf === undefined && approved.length === 0;
  const usable = isRequired ? seconds : isFirstDefault ? [first, ...seconds] : [...seconds, first];
  const rejected = [first, ...seconds].find(({ set }) => rejectionsOfSet(duty, set.digest).length > 0);
  const context = {
    environment: environment?.name ?? '',
    time,
    origin: change.asked ?? { authors: [] },
    policiesDigest: binding && digestOfAll(binding.policies),
  };
  const scores = usable.map(({ set }) =>
    duty === undefined ? 0 : countedOf(duty, { ...context, setDigest: set.digest, set }),
  );
  return (rejected ?? usable[scores.indexOf(Math.max(...scores))] ?? first).change;
}

function secondVersion(
  { change, set }: Candidate,
  revision: string | undefined,
  { stated, removalsOf }: SetVersionOptions,
): Candidate {
  const heading = headingOf({ application: stated.application, revision });
  const deletes = withRemovals(change.deletes, removalsOf?.(setOfEntries(set.entries, heading)) ?? []);
  return {
    change: { ...change, heading, ...(deletes && { deletes }) },
    set: listSet(change.documents, false, { deletes, heading }),
  };
}

/** How many of the required approvals a set has. Those in a role with `lifts` add less than one, so they only decide a tie. */
function countedOf(duty: ApprovalRequirement, context: Parameters<typeof countApprovals>[1]): number {
  const { required, got } = countApprovals(duty, context);
  const filled = (rules: typeof required): number =>
    rules.reduce(
      (sum, { role, count }) => sum + Math.min(count, got.filter((one) => one.role === role).length),
      0,
    );
  return (
    filled(required) + filled(duty.rules.filter(({ lifts }) => lifts !== undefined)) / (duty.given.length + 1)
  );
}
