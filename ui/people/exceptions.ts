// SPDX-License-Identifier: Apache-2.0
// Lists the exceptions that are open now, for the overview of the web UI: waivers, exemptions of the Project, and break-glass. A waiver and
// its renewals count as one exception.

import { type GatheredStatements, onlyForText, type Waiver } from '../../engine/approvals/index.ts';
import { type Exemption, endOfExemption } from '../../engine/config/exemptions.ts';
import { ADDRESSES, type Scope, type Site, sees } from '../site/index.ts';

/** One open exception. Times are RFC 3339. */
export interface Exception {
  readonly kind: 'waiver' | 'exemption' | 'break-glass';
  /** The id of the statement. An exemption has none. */
  readonly id?: string;
  /** The environments in which it holds, as far as the scope includes them. */
  readonly environments: readonly string[];
  /** Empty: every rule. */
  readonly rules: readonly string[];
  /** The covered objects: the id of an object, or a phrase. */
  readonly covers: string;
  readonly reason: string;
  /** The ticket of a waiver, or the incident of a break-glass. */
  readonly ticket?: string;
  /** The start. For a renewed waiver this is the start of the first one. The Project states no start for an exemption. */
  readonly since?: string;
  readonly until: string;
  /** How many earlier waivers of the same rule and object, or break-glass statements of the same incident, came before. */
  readonly renewals: number;
  /** For a waiver: the requester, then the approver. Empty for an exemption. */
  readonly signers: readonly string[];
  /** The address of its page. */
  readonly href?: string;
}

export interface Exceptions {
  /** The oldest first. Exemptions come last. */
  readonly open: readonly Exception[];
  /** Why the list may be incomplete. Show these instead of "no exceptions". */
  readonly troubles: readonly string[];
}

export async function exceptionsOf(
  site: Pick<Site, 'found' | 'people' | 'host'>,
  scope: Scope,
): Promise<Exceptions> {
  const { environments = [], exemptions = [] } = site.found()?.project ?? {};
  const names = environments.map(({ name }) => name).filter((name) => sees(scope, name));
  const nowMs = site.host.now().getTime();
  const all = await Promise.all(names.map((name) => site.people.gathered(name)));
  const signed = all
    .flatMap((gathered) => [...waiversIn(gathered, nowMs), ...breakGlassIn(gathered, nowMs)])
    .sort((a, b) => Date.parse(a.since ?? '') - Date.parse(b.since ?? ''));
  const stated = exemptions
    .filter((one) => nowMs < endOfExemption(one))
    .map((one) => exemptionOf(one, names))
    .filter((one) => one.environments.length > 0 || scope === 'all');
  return {
    open: [...signed, ...stated],
    troubles: [...new Set(all.flatMap(({ standing }) => standing.unverified))],
  };
}

/** A waiver renews an earlier one if it begins at most this long after the earlier one ended. */
const RENEWAL_GAP_MS = 7 * 86_400_000;

/** One exception for each rule and object with an open waiver. `last` expires last, and `chain` is its unbroken run of renewals. */
function waiversIn({ standing }: GatheredStatements, nowMs: number): readonly Exception[] {
  const begun = standing.waivers
    .filter(({ notBefore }) => Date.parse(notBefore) <= nowMs)
    .sort((a, b) => Date.parse(a.notBefore) - Date.parse(b.notBefore));
  return [...Map.groupBy(begun, ({ rule, object }) => `${rule} ${object}`).values()].flatMap((alike) => {
    let chain: Waiver[] = [];
    let last: Waiver | undefined;
    for (const waiver of alike) {
      if (last !== undefined && Date.parse(waiver.notBefore) > Date.parse(last.expires) + RENEWAL_GAP_MS)
        chain = [];
      chain.push(waiver);
      if (last === undefined || Date.parse(waiver.expires) >= Date.parse(last.expires)) last = waiver;
    }
    if (last === undefined || Date.parse(last.expires) <= nowMs) return [];
    const { id, environment, rule, object, reason, ticket, notBefore, expires, requester, approver } = last;
    return {
      ...{
        kind: 'waiver' as const,
        id,
        environments: [environment],
        rules: [rule],
        covers: object,
        reason,
        ticket,
      },
      since: chain[0]?.notBefore ?? notBefore,
      until: expires,
      renewals: chain.length - 1,
      signers: [requester, approver],
      href: ADDRESSES.waiver(environment, id),
    };
  });
}

/**
 * One exception for each incident and list of users with an open break-glass, from its first start to its last end. It lifts every rule
 * (`rules: []`).
 */
function breakGlassIn({ standing, signed }: GatheredStatements, nowMs: number): readonly Exception[] {
  const begun = standing.breakGlass.filter(({ from }) => Date.parse(from) <= nowMs);
  return [...Map.groupBy(begun, ({ incident, users }) => JSON.stringify([incident, users])).values()].flatMap(
    (alike) => {
      const [first] = alike.toSorted((a, b) => Date.parse(a.from) - Date.parse(b.from));
      const [last] = alike.toSorted((a, b) => Date.parse(b.until) - Date.parse(a.until));
      if (first === undefined || last === undefined || Date.parse(last.until) <= nowMs) return [];
      const { id, environment, incident, until, people } = last;
      const stated = signed.find((one) => one.id === id);
      return {
        ...{
          kind: 'break-glass' as const,
          id,
          environments: [environment],
          rules: [],
          covers: `every object${onlyForText(last)}`,
        },
        reason:
          (stated?.kind === 'break-glass' && stated.statement.predicate.reason) || `incident ${incident}`,
        ticket: incident,
        since: first.from,
        until,
        renewals: new Set(alike.map((one) => one.until)).size - 1,
        signers: people,
      };
    },
  );
}

function exemptionOf(exemption: Exemption, names: readonly string[]): Exception {
  const { reason, rules = [], environments = names } = exemption;
  const limits = (['kinds', 'names', 'namespaces', 'users'] as const).flatMap((key) =>
    exemption[key] === undefined ? [] : [`${key} ${exemption[key].join(', ')}`],
  );
  return {
    ...{ kind: 'exemption', rules, reason, covers: limits.join('; '), renewals: 0, signers: [] },
    environments: environments.filter((name) => names.includes(name)),
    until: new Date(endOfExemption(exemption)).toISOString(),
  };
}
