// SPDX-License-Identifier: Apache-2.0
// Finds the record of a change and the record of the previous release, and compares them for the web UI. Large sets are compared in a
// worker thread.

import { workerFile } from '../../base/threads/worker.ts';
import { EngineError } from '../../engine/index.ts';
import { isLarge } from '../../engine/record/listing.ts';
import { type DecisionPredicate, decisionOf } from '../../engine/record/predicate.ts';
import { requestedListing } from '../changes/listing.ts';
import { ADDRESSES, type Change, type Site } from '../site/index.ts';
import { compareSets, type Diff, type DiffRequest } from './compare.ts';
import type { Side } from './contents.ts';
import { openReadingThread, type ReadingThread } from './thread.ts';
import type { DiffView } from './view.ts';

type ChangeKey = Pick<Change, 'environment' | 'set'>;
type DiffSite = Pick<Site, 'place' | 'changes' | 'server'>;

/** Sets of up to this many objects are compared in a few milliseconds, so they need no thread. */
const FEW = 50;
const NO_RECORD = 'its record cannot be read';

let thread: ReadingThread<DiffRequest, Diff> | undefined;

/** The differences of one check's set from the previous release. The caller must have checked the visitor's scope. */
export async function diffOfDecision(
  site: DiffSite,
  decision: DecisionPredicate,
  view: DiffView,
): Promise<Diff> {
  const { environment } = decision.scope;
  const set = decision.set.digest.sha256;
  const earlier = environment === undefined ? undefined : await site.changes.before({ environment, set });
  const before = earlier && (await recordOf(site, earlier));
  const diff = await compared({
    view,
    state: site.place.state,
    now: await sideOf(site, decision),
    before: before && (await sideOf(site, before)),
  });
  if (diff.kind === 'unknown' || earlier === undefined) return diff;
  const href = ADDRESSES.change(earlier.environment, earlier.set);
  return {
    ...diff,
    before: { name: earlier.name, href, time: before?.time ?? earlier.since },
    ...(before === undefined && { beforeFault: NO_RECORD }),
  };
}

async function recordOf({ changes }: DiffSite, change: ChangeKey): Promise<DecisionPredicate | undefined> {
  const statement = await changes.statementOf(change);
  const decision = statement && decisionOf(statement);
  return decision instanceof EngineError || decision?.set.digest.sha256 !== change.set ? undefined : decision;
}

/** One side of the comparison: a record, and the contents of its objects if a change bundle or a request has them. */
async function sideOf(site: DiffSite, decision: DecisionPredicate): Promise<Side> {
  const { environment } = decision.scope;
  if (environment === undefined) return { decision };
  const bundled = await site.changes.objectsOf({ environment, set: decision.set.digest.sha256 });
  return { decision, bundled, listing: await requestedListing(site, decision) };
}

/** Whether a set can be compared without a thread. One CustomResourceDefinition alone can have tens of thousands of lines. */
const isSmall = ({ decision: { set } }: Side): boolean =>
  !isLarge(set) &&
  set.objects.length <= FEW &&
  !set.objects.some(({ id }) => id.includes('/CustomResourceDefinition/'));

async function compared(comparison: DiffRequest): Promise<Diff> {
  const { state, now, before = now, view } = comparison;
  if (isSmall(now) && isSmall(before)) return compareSets(comparison);
  thread ??= openReadingThread(workerFile('diff_worker.ts', import.meta.url));
  const key = JSON.stringify([
    state,
    view,
    ...[now, before].flatMap(({ decision, bundled }) => [decision.id, decision.set.digest, bundled?.size]),
  ]);
  const diff = await thread.ask(key, () => comparison);
  return typeof diff === 'string' ? { kind: 'unknown', why: diff } : diff;
}
