// SPDX-License-Identifier: Apache-2.0
// Compares the soaks and freezes that the check of a requested change saw with those of now. A difference calls for a new check.
import { hash } from 'node:crypto';
import type { Evaluation } from '../../evaluate/change.ts';
import type { Freeze, PromotedImage } from '../../process/facts.ts';
import { freezesAt } from '../../process/freeze.ts';
import { isPromoted } from '../../process/metrics.ts';
import { hasSoaked, promotedImages } from '../../process/soak.ts';
import { isTimed, obstaclesAmong } from '../../process/waiting.ts';
import type { CheckedProcess, RequestedChange, RequestFacts } from './request.ts';

type ProcessFacts = Pick<RequestFacts, 'environment' | 'evidence' | 'now'>;

/** Of each rule. A stored check must stay small, and its decision has all findings. */
const MOST_OBSTACLES = 20;

/** What a server stores about the process of a check. Undefined if there was no freeze and no new image. */
export function checkedProcessOf({
  decision: { findings },
  process,
}: Pick<Evaluation, 'decision' | 'process'>): CheckedProcess | undefined {
  const { freezes = [], promotion, lifted = [] } = process ?? {};
  const fresh = (promotion?.images ?? []).filter(({ known }) => known === undefined);
  const found = obstaclesAmong(findings).map(({ rule, message, notBefore }) => ({
    rule,
    message,
    ...(notBefore !== undefined && { notBefore }),
  }));
  if (freezes.length + fresh.length + found.length === 0) return undefined;
  // The last to end come first, because they decide when the change can pass.
  const obstacles = [...Map.groupBy(found, ({ rule }) => rule).values()].flatMap((own) =>
    own.sort((a, b) => (a.notBefore === b.notBefore ? 0 : isLater(a, b) ? -1 : 1)).slice(0, MOST_OBSTACLES),
  );
  return {
    obstacles,
    freezes,
    images: fresh.map(({ soaks: _, ...image }) => image),
    soaks: soaksKey(fresh),
    ...(promotion && !isPromoted(promotion) && { isUnpromoted: true }),
    ...(lifted.length > 0 && { lifted }),
  };
}

const isLater = (a: { readonly notBefore?: string }, b: { readonly notBefore?: string }): boolean =>
  (a.notBefore ?? '~') > (b.notBefore ?? '~');

/** Stays the same while a soak goes on. */
const soaksKey = (images: readonly PromotedImage[]): string =>
  hash(
    'sha256',
    JSON.stringify(
      images.map(({ known, soaks }) => [
        known !== undefined,
        soaks.map((one) => (one.state === 'missing' ? [] : [one.state, one.end])),
      ]),
    ),
  );

const freezesKey = (freezes: readonly Freeze[] = []): string =>
  JSON.stringify(freezes.map(({ reason, start, end }) => [reason, start, end]).sort());

/** Whether two checks saw the same soaks and freezes, and were held back by the same rules. */
export function isSameProcess(a: CheckedProcess | undefined, b: CheckedProcess | undefined): boolean {
  const keyOf = (one: CheckedProcess | undefined): string =>
    [one?.soaks, freezesKey(one?.freezes), one?.obstacles.map(({ rule }) => rule)].join(' ');
  return keyOf(a) === keyOf(b);
}

/** The freezes in force that a check has not seen. */
export const newFreezes = (
  { process }: RequestedChange,
  { environment, now }: ProcessFacts,
): readonly Freeze[] =>
  freezesAt(environment.freezes, now).filter(
    (one) => !process?.freezes.some((seen) => freezesKey([seen]) === freezesKey([one])),
  );

export const haveFreezesChanged = (
  { process }: RequestedChange,
  { environment, now }: ProcessFacts,
): boolean => freezesKey(process?.freezes) !== freezesKey(freezesAt(environment.freezes, now));

/** How the soaks of a change differ from those of its check. Undefined if they are the same. */
export function soakNews(
  { process: seen, application }: RequestedChange,
  { environment: { name, promotion: rule }, evidence, now }: ProcessFacts,
): 'finished' | 'changed' | undefined {
  if (rule === undefined || seen === undefined || seen.images.length === 0) return undefined;
  const images = promotedImages(seen.images, evidence(seen.images, application), {
    environment: name,
    application,
    rule,
    time: now,
  });
  if (soaksKey(images) === seen.soaks) return undefined;
  return images.every(hasSoaked) ? 'finished' : 'changed';
}

/** Whether the check of a change was held back by a freeze or a running soak. */
export const isHeld = ({ process }: RequestedChange): boolean => isTimed(process?.obstacles ?? []);

export const checkedMs = ({ checked, time }: RequestedChange): number => Date.parse(checked ?? time);

/** How long freezes and running soaks have held a change back. */
export const heldMsOf = (change: RequestedChange, now: Date): number =>
  (change.heldMs ?? 0) + (isHeld(change) ? Math.max(0, now.getTime() - checkedMs(change)) : 0);
