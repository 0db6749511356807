// SPDX-License-Identifier: Apache-2.0
// Says which soaks, metrics and freezes hold a checked change back now, for its stage and for the status of its decision.
import type { ChangeSummary } from '../../engine/delivery/request/view.ts';
import { freezesAt } from '../../engine/process/freeze.ts';
import { FREEZE_RULE, liftedAs } from '../../engine/process/rules.ts';
import { awaitedOf, freezeObstacle, notBeforeOf, obstaclesAmong } from '../../engine/process/waiting.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { momentText } from '../../reports/html/parts/index.ts';
import type { ApprovalState, Site } from '../site/index.ts';

export interface Hold {
  /** The rules of the findings, each once. */
  readonly rules: readonly [string, ...string[]];
  readonly notBefore?: string;
  /** Such as `waits for its soak, and can pass from …`. */
  readonly text: string;
}

/** Undefined if nothing holds the change back. The server's word counts for a change that waits there. */
export function holdOf(
  site: Pick<Site, 'found' | 'host'>,
  decision: DecisionPredicate,
  { roles }: ApprovalState,
  request: ChangeSummary | undefined,
): Hold | undefined {
  const { waitsFor = [], notBefore } =
    request?.state === 'waiting' ? request : byRecord(site, decision, roles);
  const [first, ...others] = new Set(waitsFor.map(({ rule }) => rule));
  if (first === undefined) return undefined;
  const from = notBefore === undefined ? '' : `, and can pass from ${momentText(new Date(notBefore))}`;
  return {
    rules: [first, ...others],
    ...(notBefore !== undefined && { notBefore }),
    text: `waits for ${awaitedOf(waitsFor).join(' and ')}${from}`,
  };
}

/** The soaks and metrics of a record whose time has not come, and the freezes of now, unless people have lifted them. */
function byRecord(
  site: Pick<Site, 'found' | 'host'>,
  { findings, scope }: DecisionPredicate,
  roles: ApprovalState['roles'],
) {
  const now = site.host.now();
  const environment = site.found()?.project.environments.find(({ name }) => name === scope.environment);
  const lifted = roles.flatMap(({ given, count, lifts = [] }) => (given.length >= count ? lifts : []));
  const waitsFor = [
    ...obstaclesAmong(findings).filter(
      ({ rule, notBefore = '' }) =>
        (rule !== FREEZE_RULE || environment === undefined) && !(Date.parse(notBefore) <= now.getTime()),
    ),
    ...freezesAt(environment?.freezes, now).map(freezeObstacle),
  ].filter(({ rule }) => !lifted.some((word) => word === liftedAs(rule)));
  return {
    waitsFor,
    notBefore: notBeforeOf(waitsFor, lifted.includes('freezes') ? [] : environment?.freezes),
  };
}
