// SPDX-License-Identifier: Apache-2.0
// Finds the entries without which an overlay that fails can be built. Its error stays, but its other objects are checked too.
import { isPluginFailure } from '../failure/tool.ts';
import type { Collection } from './collect.ts';
import type { Entry } from './kustomization.ts';

/** Builds without some entries, and returns Kustomize's error, if any. */
type Attempt = (dropped: ReadonlySet<Entry>) => Promise<string | undefined>;

interface Rest {
  readonly dropped: ReadonlySet<Entry>;
  /** Kustomize's first error that does not follow from a missing part. */
  readonly message: string | undefined;
}

const LOADS = /^(?:resources|bases|components)$/;
const GENERATES =
  /^(?:helmcharts|helmchartinflationgenerator|generators|configmapgenerator|secretgenerator)$/;
const CHANGES =
  /^(?:patches|patchesstrategicmerge|patchesjson6902|replacements|replicas|vars|transformers|validators)$/;
/** Kustomize's message for a generator that merges into an object that is missing. */
const NO_TARGET = /does not exist; cannot merge or replace/;
const ATTEMPTS_MAX = 120;

/**
 * Adds the entries to an empty build, and halves each group that fails. Leaving out a resource changes no other object. Leaving out a
 * change does, so that is only done for a plugin, or if the target of the change may be among the missing objects.
 * @returns undefined if the rest cannot be built
 */
export async function findRest(
  { kustomizations, failed }: Collection,
  attempt: Attempt,
): Promise<Rest | undefined> {
  const known = new Set(failed.keys());
  if (known.size > 0 && (await attempt(known)) === undefined) return { dropped: known, message: undefined };
  const entriesIn = (files: Collection['kustomizations'], fields: RegExp): readonly Entry[] =>
    files.flatMap(({ entries }) => entries.filter((one) => fields.test(one.field) && !known.has(one)));
  // An entry comes after those that it may depend on.
  const innerFirst = kustomizations.toReversed();
  const sources = [...entriesIn(kustomizations, LOADS), ...entriesIn(innerFirst, GENERATES)];
  const changes = entriesIn(innerFirst, CHANGES);
  const dropped = new Set([...known, ...sources, ...changes]);
  let attempts = 0;
  let hasGap = known.size > 0;
  let message: string | undefined;
  const admit = async (group: readonly Entry[]): Promise<boolean> => {
    const [first] = group;
    if (first === undefined) return true;
    if (attempts++ > ATTEMPTS_MAX) return false;
    const error = await attempt(new Set([...dropped].filter((one) => !group.includes(one))));
    if (error === undefined) for (const one of group) dropped.delete(one);
    if (error === undefined) return true;
    const half = Math.floor(group.length / 2);
    if (half > 0) return (await admit(group.slice(0, half))) && admit(group.slice(half));
    const isChange = CHANGES.test(first.field);
    if (isPluginFailure(error) || !(isChange || (hasGap && NO_TARGET.test(error)))) message ??= error;
    if (isChange) return hasGap || isPluginFailure(error);
    hasGap = true;
    return true;
  };
  if ((await attempt(dropped)) !== undefined) return undefined;
  return (await admit(sources)) && (await admit(changes)) && dropped.size > 0
    ? { dropped, message }
    : undefined;
}
