// SPDX-License-Identifier: Apache-2.0
// Decides how far the images of a set have come in earlier environments. The check, the webhook, `verify change` and the status all call
// `promotedImages`, so they cannot disagree about a soak.
import { bytewise } from '../../base/text.ts';
import { durationMs } from '../config/delivery.ts';
import type { PromotionRule } from '../config/process.ts';
import type { AppliedImages, ImageRun, PromotedImage, PromotionEvidence, SetImage, Soak } from './facts.ts';

/** The soak of a rule, such as `2h`. */
export const soakOf = ({ soak = '0s' }: PromotionRule): string => soak;

/** The environment that a set is for, with its rule, and the time of the decision. */
export interface PromotionTarget {
  readonly environment: string;
  readonly application?: string | undefined;
  readonly rule: PromotionRule;
  readonly time: Date;
}

/** Each image with the statement that shows it in the environment already, or else with its best soak in each earlier environment. */
export function promotedImages(
  images: readonly SetImage[],
  evidence: PromotionEvidence,
  target: PromotionTarget,
): readonly PromotedImage[] {
  const revoked = new Set(evidence.revoked.map(({ environment, digest }) => `${environment}\n${digest}`));
  const isRevoked: IsRevoked = (environment, digests) =>
    digests.some((digest) => revoked.has(`${environment}\n${digest}`));
  const applied = Map.groupBy(evidence.applied.toSorted(latestFirst), ({ environment }) => environment);
  return images.map((image) => {
    const { digest, isLasting } = image;
    if (digest === undefined) return { ...image, soaks: [] };
    // A CronJob or a HelmRelease needs no ready pods, so it must not bring an image in for a Deployment.
    const known = applied
      .get(target.environment)
      ?.filter(({ storedOnly }) => !(isLasting && storedOnly?.includes(digest)))
      .find((one) => one.images.includes(digest) && !isRevoked(one.environment, [one.set, one.record]));
    if (known !== undefined)
      return { ...image, known: { statement: known.statement, set: known.set }, soaks: [] };
    const soaks = target.rule.from.map((environment) => {
      const counted = aboutImage(digest, applied.get(environment) ?? [], target);
      return bestSoak(environment, soaksOf(image, counted, target, isRevoked));
    });
    return { ...image, soaks };
  });
}

/** Whether an image needs no further soak. */
export const hasSoaked = ({ known, soaks }: PromotedImage): boolean =>
  known !== undefined || (soaks.length > 0 && soaks.every(({ state }) => state === 'finished'));

/** When all soaks will be finished if nothing interrupts them. Undefined if they are finished, or if one of them is not running. */
export function soakedAt(images: readonly PromotedImage[]): string | undefined {
  const open = images.filter((image) => !hasSoaked(image));
  if (open.some(({ digest }) => digest === undefined)) return undefined;
  const soaks = open.flatMap((image) => image.soaks).filter(({ state }) => state !== 'finished');
  const ends = soaks.flatMap((soak) => (soak.state === 'running' ? [soak.end] : []));
  return ends.length < soaks.length ? undefined : ends.sort().at(-1);
}

/** The digests of the statements that the images rest on, each once. A change bundle carries these statements. */
export const statementsOf = (images: readonly PromotedImage[]): readonly string[] => [
  ...new Set(
    images.flatMap(({ known, soaks }) => [
      ...(known === undefined ? [] : [known.statement]),
      ...soaks.flatMap((soak) => (soak.state === 'missing' ? [] : [soak.statement])),
    ]),
  ),
];

type IsRevoked = (environment: string, digests: readonly string[]) => boolean;
type SeenSoak = Exclude<Soak, { readonly state: 'missing' }>;

const latestFirst = (a: AppliedImages, b: AppliedImages): number =>
  Date.parse(b.time) - Date.parse(a.time) || bytewise(a.statement, b.statement);

/**
 * The statements about an image. Those of the same application count alone if there are any. Otherwise a quiet worker with the same image
 * would lend its soak and its metrics to a failing web server.
 */
function aboutImage(
  digest: string,
  applied: readonly AppliedImages[],
  { application }: PromotionTarget,
): readonly AppliedImages[] {
  const all = applied.filter(
    ({ images, runs }) => images.includes(digest) || runs.some(({ image }) => image === digest),
  );
  const own = all.filter((one) => application !== undefined && one.application === application);
  return own.length > 0 ? own : all;
}

/** One soak for each statement of each run of the image. The statement that reaches furthest says whether a run has ended. */
function soaksOf(
  { digest, isLasting }: SetImage,
  applied: readonly AppliedImages[],
  { rule, time }: PromotionTarget,
  isRevoked: IsRevoked,
): readonly SeenSoak[] {
  const stated = applied.flatMap((one) =>
    one.runs
      .filter(({ image, how }) => image === digest && (how === 'ready' || isLasting === undefined))
      .map((run) => ({ run, one })),
  );
  const keyOf = ({ from, workloads }: ImageRun): string => `${from} ${workloads.join(' ')}`;
  const inOrder = stated
    .map(({ run }) => run)
    .sort((a, b) => Date.parse(a.until) - Date.parse(b.until) || Number('ended' in a) - Number('ended' in b));
  const endings = new Map(inOrder.map((run) => [keyOf(run), run.ended]));
  return stated.flatMap(({ run, one: { environment, statement, set } }) => {
    const { workloads, from, until } = run;
    const endMs = Date.parse(from) + durationMs(soakOf(rule));
    if (Number.isNaN(endMs)) return [];
    const ended = endings.get(keyOf(run));
    const isLongEnough = endMs <= Date.parse(until);
    // The clock of the other server may be ahead, so the soak must be over on this one's too.
    const state = isRevoked(environment, [...run.sets, ...run.records])
      ? 'revoked'
      : isLongEnough && endMs <= time.getTime()
        ? 'finished'
        : ended === undefined || isLongEnough
          ? 'running'
          : ended === 'replaced'
            ? 'replaced'
            : 'interrupted';
    return [
      { environment, state, statement, set, workloads, from, until, end: new Date(endMs).toISOString() },
    ];
  });
}

const RANKS = { finished: 0, running: 1, revoked: 2, interrupted: 2, replaced: 2 } as const;

/** The latest finished soak, else the latest running one, else the latest that has failed. */
const bestSoak = (environment: string, soaks: readonly SeenSoak[]): Soak =>
  soaks.toSorted(
    (a, b) =>
      RANKS[a.state] - RANKS[b.state] ||
      Date.parse(b.from) - Date.parse(a.from) ||
      Date.parse(b.until) - Date.parse(a.until),
  )[0] ?? { environment, state: 'missing' };
