// SPDX-License-Identifier: Apache-2.0
// The fate of a release in an environment without `require: record`. The webhook keeps no timeline there, and compares nothing with the
// release. The records of admissions show only that a workload was written with the images of the release.
import { isWorkload } from '../../engine/delivery/ids.ts';
import { EngineError } from '../../engine/error.ts';
import { decisionOf } from '../../engine/record/predicate.ts';
import type { RecordIndex, Step } from '../site/index.ts';
import type { Check } from './checks.ts';
import { nearestOf, versionsOf } from './history.ts';
import { type Fate, stamp } from './outcome.ts';
import type { Reading } from './reading.ts';
import { openRecent } from './recent.ts';

const MOST_WORKLOADS = 8;
const MOST_ADMISSIONS = 5;

/** Returns `Reading.imagesAt`. A deletion has no images. */
export function openAdmissions(records: RecordIndex): Reading['imagesAt'] {
  const cache = openRecent<{ readonly images: readonly string[] | undefined }>(5_000);
  return async (entry) => {
    const known = cache.get(String(entry)) ?? { images: imagesIn((await records.row(entry))?.payload) };
    cache.set(String(entry), known);
    return known.images;
  };
}

function imagesIn(statement: Uint8Array | undefined): readonly string[] | undefined {
  const decision = statement && decisionOf(statement);
  if (decision === undefined || decision instanceof EngineError) return undefined;
  if (decision.request?.subResource !== undefined) return undefined;
  return decision.scope.operations.includes('DELETE') ? [] : decision.images.map(({ ref }) => ref);
}

interface Admission {
  readonly time: number;
  readonly images: readonly string[];
}

const workloadsOf = ({ outline }: Check): readonly string[] =>
  [...(outline?.objects.keys() ?? [])].filter(isWorkload).slice(0, MOST_WORKLOADS);

const fits = ({ images }: Admission, { decision }: Check): boolean =>
  images.length > 0 && images.every((image) => decision.images.some(({ ref }) => ref === image));

/** Of each workload of a release: the first or the last admissions since that release. */
async function admissionsOf(reading: Reading, release: Check, edge: 'first' | 'last') {
  const { site, environment } = reading;
  const filter = { scope: [environment], phase: 'admission', verdict: 'allow', from: release.time } as const;
  const page = { limit: MOST_ADMISSIONS, ...(edge === 'first' && { after: release.indexed?.entry ?? -1 }) };
  const found: Admission[] = [];
  for (const object of workloadsOf(release))
    for (const { entry, time = '' } of site.records.list({ ...filter, object }, page).records) {
      const images = await reading.imagesAt(entry);
      if (images === undefined) continue;
      found.push({ time: Date.parse(time), images });
      if (edge === 'last') break;
    }
  return found.sort((a, b) => a.time - b.time);
}

/** Whether the ledger has an allowed admission of a workload of this check, from any time. */
export const hasAdmissions = ({ site, environment }: Reading, check: Check): boolean =>
  workloadsOf(check).some((object) => {
    const filter = { scope: [environment], phase: 'admission', verdict: 'allow', object } as const;
    return site.records.list(filter, { limit: 1 }).records.length > 0;
  });

const SEEN =
  'A workload was admitted with its images. Other fields are unknown, because this environment requires no record.';

/** Undefined if no workload was admitted with the images of the release. */
export async function admittedFate(reading: Reading, release: Check): Promise<Fate | undefined> {
  const first = (await admissionsOf(reading, release, 'first')).find((one) => fits(one, release));
  if (first === undefined) return undefined;
  const next = await nearestOf(versionsOf(reading, release, { side: 'newer', isReleased: true }));
  const isOfNext = (one: Admission): boolean =>
    next !== undefined && one.time >= next.time && fits(one, next);
  if (isOfNext(first)) return undefined;
  const applied: Step = { step: 'applied', time: stamp(first.time), text: 'applied' };
  const lasts = await admissionsOf(reading, release, 'last');
  const other = lasts.find((one) => one.time >= first.time && (!fits(one, release) || isOfNext(one)));
  if (other === undefined) return { stage: 'applied', note: SEEN, steps: [applied] };
  const earlier = await nearestOf(versionsOf(reading, release, { side: 'older', isReleased: true }));
  const end = { successor: next?.set, endedAt: other.time };
  if (earlier !== undefined && fits(other, earlier) && !isOfNext(other)) {
    const steps = [applied, { step: 'rolled-back', time: stamp(other.time), text: 'rolled back' } as const];
    const note = 'A workload was admitted with the images of the change before it.';
    return { ...end, stage: 'rolled-back', note, steps, successor: earlier.set };
  }
  const note = next
    ? 'A newer change has replaced it.'
    : 'A workload has been deleted or got other images since, without a check in this ledger.';
  // The last admission may belong to a much later change, so it does not tell when this one ended.
  return { ...end, stage: 'superseded', note, steps: [applied, { step: 'superseded', text: 'superseded' }] };
}
