// SPDX-License-Identifier: Apache-2.0
// Assembles the overview for one visitor of the web UI, or for `countersign status`. A part that cannot be read is named in `incomplete`,
// and the other parts are still shown.

import { setImmediate as turn } from 'node:timers/promises';
import { messageOf } from '../../../base/error.ts';
import { environmentAnywhere } from '../../../engine/config/environments.ts';
import type { FreezeRule } from '../../../engine/config/process.ts';
import { freezesAt, nextFreeze, unfrozenAt } from '../../../engine/process/freeze.ts';
import { durationText } from '../../../reports/html/parts/index.ts';
import type { FreezeState } from '../../../reports/summary/process.ts';
import type {
  Dimension,
  EnvironmentState,
  Overview,
  OverviewWithOrganisation,
} from '../../../reports/summary/summary.ts';
import { USUAL_LAG } from '../../changes/index.ts';
import { exceptionsOf } from '../../people/index.ts';
import { field, visibleEnvironments } from '../../records/index.ts';
import type { Site } from '../../site/index.ts';
import { attentionOf, headlineOf, missingSignaturesIn } from './attention.ts';
import { openChangesReader } from './changes.ts';
import { driftIn } from './drift.ts';
import { withOwners } from './exceptions.ts';
import { overviewHealthOf, truncationOf } from './health.ts';
import { filterOf, lastDays, type OverviewOptions } from './options.ts';
import { ownerRowsOf, ruleRowsOf } from './organisation.ts';
import { trendOf } from './trend.ts';
import { hasWays, waysOf } from './ways.ts';

/** The default number of days that the tables by owner cover. */
export const DEFAULT_DAYS = 30;

export interface Overviews {
  overview(options: OverviewOptions): Promise<Overview>;
  /** The overview with the tables by owner (project, team or group) and by rule. */
  summary(options: OverviewOptions, days?: number): Promise<OverviewWithOrganisation>;
}

export function openOverviews(site: Site): Overviews {
  const { records } = site;
  const reader = openChangesReader(site);

  async function overview(options: OverviewOptions): Promise<Overview> {
    const { scope, now, isAdministrator } = options;
    const lost = await truncationOf(site);
    const unread = unreadIn(site, lost);
    const troubles = new Set(unread);
    // Adds a sentence to `incomplete`; only administrators see its cause. A read that fails through `noting` gives undefined.
    const note = (text: string, why: string): undefined =>
      void troubles.add(isAdministrator ? `${text}: ${why}` : `${text}.`);
    const noting = (text: string) => (error: unknown) => note(text, messageOf(error));
    const project = site.found()?.project;
    const denials = new Map(
      records
        .count(filterOf(scope, lastDays(now, 7)), ['environment'])
        .map(({ keys, denied }) => [keys.environment, denied]),
    );
    let oldest = Infinity;
    const stateOf = async (name: string): Promise<EnvironmentState> => {
      const [result, drift] = await Promise.all([
        reader.read(name, options.isHurried === true).catch(noting(`The changes of ${name} cannot be read`)),
        driftIn(site, name, { isHurried: options.isHurried === true, lost }),
      ]);
      if (result !== undefined && result.changes === undefined) troubles.add(STILL_READING);
      if (result?.readAt !== undefined) oldest = Math.min(oldest, result.readAt);
      const rules = (project && environmentAnywhere(project, name)?.freezes) ?? [];
      return {
        name,
        denied: denials.get(name) ?? 0,
        ...field('changes', result?.changes),
        ...field('drift', drift),
        ...(rules.length > 0 && { freezes: freezeStateOf(rules, now) }),
      };
    };
    const [environments, excepted, unsigned = [], health] = await Promise.all([
      inGroups(visibleEnvironments(site, scope), stateOf),
      exceptionsOf(site, scope).catch(noting(STATEMENTS)),
      missingSignaturesIn(site, options).catch(noting(STATEMENTS)),
      overviewHealthOf(site, options, lost),
    ]);
    const ways =
      project !== undefined && options.isForMessage !== true && hasWays(project)
        ? await waysOf(site, project, environments, options).catch(noting('The soaks cannot be read'))
        : undefined;
    if (oldest < Infinity)
      troubles.add(
        `The changes are being read again, and are shown as they were ${durationText(now.getTime() - oldest)} ago.`,
      );
    const [trouble] = excepted?.troubles ?? [];
    if (trouble !== undefined) note(STATEMENTS, trouble);
    const facts = {
      incomplete: [...troubles],
      hasDecisions: records.count({ scope }, []).length > 0,
      environments,
      ...field('ways', ways),
      trend: trendOf(records, options, unread.length === 0),
      exceptions: (excepted?.open ?? []).map((one) => withOwners(records, one)),
      health,
    };
    const attention = attentionOf(site, facts, unsigned, options);
    return { time: now.toISOString(), headline: headlineOf(attention, facts), attention, ...facts };
  }

  async function summary(options: OverviewOptions, count = DEFAULT_DAYS): Promise<OverviewWithOrganisation> {
    const [whole, days, { scope }] = [await overview(options), lastDays(options.now, count), options];
    const owners = (by: Dimension) => ownerRowsOf(records, whole, { scope, days, by });
    const tables = {
      projects: owners('project'),
      teams: owners('team'),
      groups: owners('group'),
      rules: ruleRowsOf(records, scope, days),
    };
    return { ...whole, organisation: { ...days, ...tables } };
  }

  return { overview, summary };
}

const AT_ONCE = 50;

/** Reads some environments at a time, so that other requests get their turn while a page reads hundreds. */
async function inGroups<State>(
  names: readonly string[],
  read: (name: string) => Promise<State>,
): Promise<readonly State[]> {
  const states: State[] = [];
  for (let first = 0; first < names.length; first += AT_ONCE) {
    if (first > 0) await turn();
    states.push(...(await Promise.all(names.slice(first, first + AT_ONCE).map(read))));
  }
  return states;
}

function freezeStateOf(rules: readonly FreezeRule[], now: Date): FreezeState {
  const current = freezesAt(rules, now);
  const until = current.length === 0 ? undefined : unfrozenAt(rules, now);
  return { current, ...field('until', until?.toISOString()), ...field('next', nextFreeze(rules, now)) };
}

const STILL_READING =
  'The changes of the environments are still being read. Load the page again in a moment.';
const LOST = 'Some records are missing from the ledger, so lists and counts are incomplete.';
const STATEMENTS = 'Some signed statements cannot be read, so approvals and exceptions may be missing';

/** Why the index lacks records. @param lost the message of `truncationOf` */
export function unreadIn({ records }: Site, lost: string | undefined): readonly string[] {
  if (lost !== undefined) return [LOST];
  const { done, total, trouble } = records.progress();
  if (trouble !== undefined) return ['Some records cannot be read, so lists and counts are incomplete.'];

  return total - done > USUAL_LAG
    ? [
        `The ledger is still being read (${Math.floor((100 * done) / total)}%), so lists and counts are incomplete.`,
      ]
    : [];
}
