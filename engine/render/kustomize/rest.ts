// SPDX-License-Identifier: Apache-2.0
// Finds the entries without which an overlay that fails can be built. Its error stays, but its other objects are checked too.
import { isPluginFailure } from '../failure/tool.ts';
import type { Collection } from './collect.ts';
import { type Entry, fieldIn } from './kustomization.ts';

/** Builds the overlay, or only one `base` of it, without some entries. Returns Kustomize's error, if any. */
type Attempt = (dropped: ReadonlySet<Entry>, base?: string) => Promise<string | undefined>;
type Files = Collection['kustomizations'];

interface Rest {
  readonly dropped: ReadonlySet<Entry>;
  /** Kustomize's first error that does not follow from a missing part. */
  readonly message: string | undefined;
  /** Whether objects are missing. */
  readonly hasGap: boolean;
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
 * Searches within the base that fails, as long as there is one, because each build of a large overlay takes seconds.
 * @returns undefined if the rest cannot be built
 */
export async function findRest(
  { kustomizations, failed }: Collection,
  attempt: Attempt,
): Promise<Rest | undefined> {
  let rest: Rest = { dropped: new Set(failed.keys()), message: undefined, hasGap: failed.size > 0 };
  for (let error = await attempt(rest.dropped); error !== undefined; error = await attempt(rest.dropped)) {
    const base = innermostBase(kustomizations, error);
    const alone = base === undefined ? undefined : await attempt(rest.dropped, base);
    const isThere = alone !== undefined && error.includes(alone);
    const next: Rest | undefined = isThere
      ? await halve(kustomizations, rest, (dropped) => attempt(dropped, base))
      : undefined;
    if (next === undefined) return halve(kustomizations, rest, attempt);
    rest = next;
  }
  return rest.dropped.size > 0 ? rest : undefined;
}

/** The folder that an error names last. A component cannot be built by itself. */
function innermostBase(kustomizations: Files, error: string): string | undefined {
  const named = [...error.matchAll(/recursed accumulation of path '([^']+)'/g)].map(([, path = '']) => path);
  const bases = kustomizations.filter(({ fields }) => fieldIn(fields, 'kind').value !== 'Component');
  return named.flatMap((path) => bases.find(({ folder }) => path.endsWith(folder))?.folder ?? []).at(-1);
}

/**
 * Adds the entries to an empty build, and halves each group that fails. Leaving out a resource changes no other object. Leaving out a
 * change does, so that is only done for a plugin, or if the target of the change may be among the missing objects.
 * @returns undefined unless the build works without further entries
 */
async function halve(kustomizations: Files, before: Rest, attempt: Attempt): Promise<Rest | undefined> {
  const known = before.dropped;
  const entriesIn = (files: Files, fields: RegExp): readonly Entry[] =>
    files.flatMap(({ entries }) => entries.filter((one) => fields.test(one.field) && !known.has(one)));
  // An entry comes after those that it may depend on.
  const innerFirst = kustomizations.toReversed();
  const sources = [...entriesIn(kustomizations, LOADS), ...entriesIn(innerFirst, GENERATES)];
  const changes = entriesIn(innerFirst, CHANGES);
  const dropped = new Set([...known, ...sources, ...changes]);
  let attempts = 0;
  let { hasGap, message } = before;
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
  return (await admit(sources)) && (await admit(changes)) && dropped.size > known.size
    ? { dropped, message, hasGap }
    : undefined;
}
