// SPDX-License-Identifier: Apache-2.0
// Finds everything that needs somebody's attention, such as a failing webhook, drift or a waiting approval. The overview and `countersign
// status` show these items by urgency, under one headline.

import { DAY_MS } from '../../../base/units.ts';
import { reviewsOf } from '../../../engine/approvals/reviews.ts';
import { durationText, plural } from '../../../reports/html/parts/index.ts';
import { minuteText } from '../../../reports/summary/process.ts';
import type {
  Attention,
  EnvironmentState,
  Health,
  OpenException,
  Overview,
} from '../../../reports/summary/summary.ts';
import { counted, lacksApproval, namesText, needsText, outlookText } from '../../../reports/summary/words.ts';
import { waiverRequests } from '../../people/index.ts';
import { ADDRESSES, type Site, sees } from '../../site/index.ts';
import { driftAddress } from './drift.ts';
import { NOT_ASKED } from './health.ts';
import { filterOf, lastDays, type OverviewOptions, onlyEnvironment } from './options.ts';

const ORDER: readonly Attention['state'][] = ['failing', 'unknown', 'warning', 'waiting'];
const HEALTH = `${ADDRESSES.overview()}#health`;

/** An exception that ends within this time needs a fix or a renewal now. */
export const endsSoon = ({ until }: OpenException, now: Date): boolean =>
  Date.parse(until) - now.getTime() <= 7 * DAY_MS;

type Facts = Pick<Overview, 'environments' | 'exceptions' | 'health' | 'incomplete'>;

/**
 * All items, the most urgent state first; within a state they keep the order below.
 * @param signed the result of `missingSignaturesIn`
 */
export function attentionOf(
  site: Site,
  facts: Facts,
  signed: readonly Attention[],
  options: OverviewOptions,
): readonly Attention[] {
  const { environments, exceptions, health, incomplete } = facts;
  const all: readonly Attention[] = [
    ...ofHealth(health),
    ...incomplete.map((text) => ({ state: 'unknown' as const, text, href: HEALTH })),
    ...ofEndlessFreezes(environments),
    // Production comes last among the environments, and first here.
    ...ofAllDrift(environments.toReversed()),
    ...ofExceptions(exceptions, options),
    ...ofErrors(site, options),
    ...ofWaiting(environments, options),
    ...environments.toReversed().flatMap(ofHeld),
    ...signed,
    ...environments
      .toReversed()
      .flatMap((one) => [...ofStalled(one, 'blocked', options), ...ofStalled(one, 'unapplied', options)]),
  ];
  // A health check is "unknown" also if no admission came lately. That ranks last, unless no check is good or data could not be read.
  const isQuiet = (one: Attention): boolean =>
    one.state === 'unknown' &&
    !incomplete.includes(one.text) &&
    health.checks.some(({ state }) => state === 'good');
  const rankOf = (one: Attention): number => (isQuiet(one) ? ORDER.length : ORDER.indexOf(one.state));
  return all.toSorted((a, b) => rankOf(a) - rankOf(b));
}

export function headlineOf(
  attention: readonly Attention[],
  { health, hasDecisions }: Pick<Overview, 'health' | 'hasDecisions'>,
): string {
  const [first, ...others] = attention;
  if (first?.state === 'failing')
    return others.length === 0
      ? 'The webhook has a fault'
      : `The webhook has a fault, and ${counted(others.length, 'more thing needs', 'more things need')} attention`;
  if (first !== undefined) return `${counted(attention.length, 'thing needs', 'things need')} attention`;
  if (!hasDecisions) return 'Nothing has been decided yet';
  return health.state === 'good' ? 'Nothing needs attention' : 'Nothing in the records needs attention';
}

const ofHealth = ({ checks }: Health): readonly Attention[] =>
  checks.flatMap((check) =>
    check.state === 'good' || check === NOT_ASKED
      ? []
      : [{ state: check.state, text: `${check.part}: ${check.text}`, href: HEALTH }],
  );

/** One item for each freeze that lasts until somebody removes it, however many environments have it. */
function ofEndlessFreezes(environments: readonly EnvironmentState[]): readonly Attention[] {
  const endless = environments.flatMap(({ name, freezes }) =>
    (freezes?.current ?? []).flatMap(({ reason, start, end }) =>
      end === undefined
        ? [
            {
              name,
              freeze: `${JSON.stringify(reason)} has no end, and has stopped changes since ${minuteText(start)}`,
            },
          ]
        : [],
    ),
  );
  return [...Map.groupBy(endless, ({ freeze }) => freeze)].map(([freeze, own]) => ({
    state: 'warning',
    text: `The freeze ${freeze} in ${namesText(
      own.map(({ name }) => name),
      'and',
    )}.`,
    href: `${ADDRESSES.overview()}#freezes`,
  }));
}

/** An item for each approved change that time alone will not release. One that waits for a known time needs nobody. */
const ofHeld = ({ name, changes }: EnvironmentState): readonly Attention[] =>
  (changes?.waiting ?? [])
    .filter((change) => !lacksApproval(change) && change.notBefore === undefined)
    .map((change) => ({
      state: 'waiting',
      text: `${change.name} waits in ${name} for ${needsText(change)}, with no end in sight${outlookText(change)}.`,
      href: ADDRESSES.change(name, change.set),
    }));

/** Equal items of more environments than this become one. */
const MOST_ALIKE = 5;

/** The items for drift. A server that loses its cluster knows nothing in hundreds of environments, for one reason. */
function ofAllDrift(environments: readonly EnvironmentState[]): readonly Attention[] {
  const unknown = Map.groupBy(
    environments.filter((one) => one.drift?.state === 'unknown' && ofDrift(one).length > 0),
    ({ drift }) => drift?.text,
  );
  return environments.flatMap((one) => {
    const alike = unknown.get(one.drift?.text) ?? [];
    if (alike.length <= MOST_ALIKE) return ofDrift(one);
    return one === alike[0]
      ? ofDrift(
          one,
          namesText(
            alike.map(({ name }) => name),
            'and',
          ),
        )
      : [];
  });
}

/** An item for drift. Unknown drift gets one only where a webhook has signed statements, because it should then know. */
function ofDrift(environment: EnvironmentState, name = environment.name): readonly Attention[] {
  const { drift } = environment;
  const isUnknown = drift?.state === 'unknown' && (drift.clusters ?? []).length > 0;
  if (drift === undefined || (drift.state !== 'differs' && !isUnknown)) return [];
  const text = `In ${name}: ${drift.text.replace(/^Drift/, 'drift')}`;
  return [{ state: isUnknown ? 'unknown' : 'warning', text, href: driftAddress(environment) }];
}

/** An item for the blocked or unapplied changes. It ranks as "waiting", so that development cannot outrank an approval in production. */
function ofStalled(
  { name, changes }: EnvironmentState,
  list: 'blocked' | 'unapplied',
  { isForMessage }: OverviewOptions,
): readonly Attention[] {
  const all = changes?.[list] ?? [];
  const applied = all.some(({ stage }) => stage === 'applying') ? 'fully applied' : 'applied';
  // A webhook may write to another ledger, so a missing admission proves little.
  const words =
    list === 'blocked'
      ? `blocked in ${name}`
      : `released and not ${applied} in ${name}, as far as the records show`;
  const [first] = all;
  if (first === undefined) return [];
  if (all.length === 1)
    return [
      {
        state: 'waiting',
        text: `${first.name} is ${words}.${isForMessage ? '' : ` ${first.note}`}`,
        href: ADDRESSES.change(name, first.set),
      },
    ];
  const names = namesText(
    all.map((one) => one.name),
    'and',
  );
  return [
    {
      state: 'waiting',
      text: `${plural(all.length, 'change')} are ${words}: ${names}.`,
      href: ADDRESSES.deployments(name),
    },
  ];
}

function ofExceptions(
  exceptions: readonly OpenException[],
  { now, scope }: OverviewOptions,
): readonly Attention[] {
  const href = ADDRESSES.exceptions({ environment: onlyEnvironment(scope) });
  const ending = exceptions.filter((one) => one.kind !== 'break-glass' && endsSoon(one, now)).length;
  const texts = [
    ...exceptions
      .filter(({ kind }) => kind === 'break-glass')
      .map(
        ({ environments, until, ticket, covers }) =>
          `Break-glass for ${ticket} is open in ${environments.join(', ')}${covers.replace('every object', '')}, and ends in ${durationText(Date.parse(until) - now.getTime())}.`,
      ),
    ...(ending === 0 ? [] : [`${counted(ending, 'exception ends', 'exceptions end')} within 7 days.`]),
  ];
  return texts.map((text) => ({ state: 'warning', text, href }));
}

function ofErrors({ records }: Site, { scope, now }: OverviewOptions): readonly Attention[] {
  const days = lastDays(now, 2);
  const errors = records.count(filterOf(scope, days), [])[0]?.errors ?? 0;
  const href = ADDRESSES.decisions({
    verdict: 'error',
    environment: onlyEnvironment(scope),
    audits: 'no',
    ...days,
  });
  return errors === 0
    ? []
    : [
        {
          state: 'warning',
          text: `${plural(errors, 'decision')} ended with an error since yesterday.`,
          href,
        },
      ];
}

/** One item for all changes that wait for approval. `yours` counts those that the visitor can approve. */
function ofWaiting(
  environments: readonly EnvironmentState[],
  { now, person }: OverviewOptions,
): readonly Attention[] {
  const waiting = environments
    .flatMap(({ name, changes }) =>
      (changes?.waiting ?? []).filter(lacksApproval).map((change) => ({ environment: name, change })),
    )
    .sort((a, b) => Date.parse(a.change.since) - Date.parse(b.change.since));
  const [oldest] = waiting;
  if (oldest === undefined) return [];
  const { environment, change } = oldest;
  const yours = waiting.filter((one) =>
    one.change.needs.some(({ people }) => people.some((name) => name === person)),
  ).length;
  const waited = durationText(now.getTime() - Date.parse(change.since));
  if (waiting.length === 1) {
    const text = `${change.name} has waited ${waited} in ${environment} for ${yours > 0 ? 'an approval that you can give' : needsText(change)}.`;
    return [
      {
        state: 'waiting',
        text,
        href: ADDRESSES.change(environment, change.set),
      },
    ];
  }
  const text = `${plural(waiting.length, 'change')} wait for approval, the oldest for ${waited}.${yours === 0 ? '' : ` You can approve ${yours}.`}`;
  return [{ state: 'waiting', text, href: ADDRESSES.approvals() }];
}

/** The waivers that wait for an approval, and the break-glass statements that wait for their review. */
export async function missingSignaturesIn(
  site: Site,
  { scope, now }: OverviewOptions,
): Promise<readonly Attention[]> {
  const project = site.found()?.project;
  if (project === undefined) return [];
  const found: Attention[] = [];
  for (const environment of project.environments.filter(({ name }) => sees(scope, name)).reverse()) {
    const { name } = environment;
    const gathered = await site.people.gathered(name);
    const [first, ...others] = waiverRequests(gathered, project, now).filter(
      ({ state }) => state === 'waiting',
    );
    if (first !== undefined)
      found.push(
        others.length === 0
          ? {
              state: 'waiting',
              text: `A waiver of ${first.rule} waits in ${name} for ${namesText(first.able, 'or') || 'an approver'}.`,
              href: ADDRESSES.waiver(name, first.id),
            }
          : {
              state: 'waiting',
              text: `${others.length + 1} waivers wait for approval in ${name}.`,
              href: ADDRESSES.approvals(),
            },
      );
    const reviews = reviewsOf(gathered.signed, environment, now).filter(
      ({ state, until }) => state !== 'reviewed' && Date.parse(until) <= now.getTime(),
    );
    for (const [incident, own] of Map.groupBy(reviews, (one) => one.incident)) {
      const isOverdue = own.some(({ state }) => state === 'overdue');
      const text = `The review of break-glass ${incident} in ${name} is ${isOverdue ? 'overdue' : 'still to be signed'}.`;
      found.push({ state: isOverdue ? 'warning' : 'waiting', text, href: ADDRESSES.approvals() });
    }
  }
  return found;
}
