// SPDX-License-Identifier: Apache-2.0
// Narrows a compliance assessment to the environment and project that a visitor has chosen, and counts the statuses of its controls. A
// "cell" holds the statuses of one environment, and a "slice" holds the cells of one project or of all.

import { textAt } from '../../base/json/fields.ts';
import { onlyForText } from '../../engine/approvals/index.ts';
import type { ControlStatus } from '../../reports/html/controls/assessment.ts';
import { notFound, type People } from '../site/index.ts';
import type { Filter } from './addresses.ts';
import type { LatestAssessment } from './assessments.ts';
import {
  detailsOf,
  type FrameworkDetails,
  NONE,
  type ProjectSlice,
  type ShownFramework,
  type StatusCell,
  statusIn,
  type UsedException,
} from './result.ts';

export interface AssessmentView extends LatestAssessment {
  readonly filter: Filter;
  readonly query: URLSearchParams;
  /** All environments of the assessment, beginning with production. */
  readonly environments: readonly string[];
  readonly slice: ProjectSlice;
  /** The chosen cells of the slice, in the order of the environments. */
  readonly cells: readonly StatusCell[];
  readonly exceptions: readonly UsedException[];
  /** The reasons of waivers and break-glass statements, by their ids. */
  readonly reasons: ReadonlyMap<string, string>;
}

/**
 * Keeps the cells and exceptions that fit the filter. `withReasons` fills `reasons` later.
 * @throws {UiError} UI_NOT_FOUND
 */
export function narrowAssessment(
  latest: LatestAssessment,
  filter: Filter,
  query: URLSearchParams,
): AssessmentView {
  const { whole, projects, exceptions } = latest.assessed;
  const { environment, project } = filter;
  const names = new Set(whole.cells.map((cell) => cell.environment));
  const environments = [...names];
  const slice = project === undefined ? whole : projects.get(project);
  const hint = 'it has no decisions in this period: choose another period';
  if (environment !== undefined && !names.has(environment)) throw notFound('the environment', hint);
  if (slice === undefined) throw notFound('the project', hint);
  const positions = new Map(environments.map((name, index) => [name, index]));
  const cells = cellsOf(slice, filter).toSorted(
    (a, b) => (positions.get(a.environment) ?? 0) - (positions.get(b.environment) ?? 0),
  );
  const chosen = new Set(cells.map((cell) => cell.environment));
  const concerns = (one: UsedException): boolean =>
    project === undefined
      ? (environment ?? one.environment) === one.environment
      : chosen.has(one.environment) && (one.project ?? project) === project;
  return {
    ...latest,
    filter,
    query,
    environments,
    slice,
    cells,
    exceptions: exceptions.filter(concerns),
    reasons: new Map(),
  };
}

/** Adds the reasons that people signed. A record names a statement only by its id, which stands in if the statement cannot be read. */
export async function withReasons(
  view: AssessmentView,
  people: Pick<People, 'gathered'>,
): Promise<AssessmentView> {
  const signed = view.exceptions.filter(({ kind }) => kind === 'waiver' || kind === 'break-glass');
  const environments = [...new Set(signed.map(({ environment }) => environment))];
  const all = await Promise.allSettled(environments.map((environment) => people.gathered(environment)));
  const reasons = all
    .flatMap((one) => (one.status === 'fulfilled' ? one.value.signed : []))
    .flatMap((one) => {
      const incident = textAt(one, 'statement', 'predicate', 'incident');
      const reason = textAt(one, 'statement', 'predicate', 'reason') || (incident && `Incident ${incident}`);
      const users = one.kind === 'break-glass' ? onlyForText(one.statement.predicate) : '';
      return reason ? [[one.id, `${reason}${users}`] as const] : [];
    });
  return { ...view, reasons: new Map(reasons) };
}

export const cellsOf = ({ cells }: ProjectSlice, { environment }: Filter): readonly StatusCell[] =>
  environment === undefined ? cells : cells.filter((cell) => cell.environment === environment);

/** The chosen cells of production. Empty if they are all cells, because a page then has nothing to put first. */
export function productionIn({ cells }: AssessmentView): readonly StatusCell[] {
  const production = cells.filter(({ isProduction }) => isProduction);
  return production.length === cells.length ? [] : production;
}

export interface IndexedFramework extends ShownFramework {
  readonly index: number;
}

export const frameworksIn = ({ assessed }: AssessmentView): readonly IndexedFramework[] =>
  assessed.frameworks.map((framework, index) => ({ ...framework, index }));

/** @throws {UiError} UI_NOT_FOUND */
export function frameworkIn(view: AssessmentView, name: string | undefined): IndexedFramework {
  const framework = frameworksIn(view).find((one) => one.name === name);
  if (framework === undefined) throw notFound('the framework', 'the page Compliance lists the frameworks');
  return framework;
}

/** The details of the chosen cells, in their order. */
export function detailsIn(
  { slice, cells }: AssessmentView,
  { index }: IndexedFramework,
): readonly FrameworkDetails[] {
  const all = new Map(detailsOf(slice, index).map((one) => [one.assessment.environment ?? NONE, one]));
  return cells.flatMap(({ environment }) => all.get(environment) ?? []);
}

export type Counts = Readonly<Record<ControlStatus, number>>;

/** How many controls of some frameworks have each status in some cells together. */
export function countsOf(cells: readonly StatusCell[], frameworks: readonly IndexedFramework[]): Counts {
  const counts = { covered: 0, partly: 0, gap: 0, 'not applicable': 0 };
  for (const { controls, index: framework } of frameworks)
    for (const index of controls.keys()) counts[statusIn(cells, framework, index)]++;
  return counts;
}

export const worstStatusOf = (counts: Counts): ControlStatus =>
  (['gap', 'partly', 'covered'] as const).find((status) => counts[status] > 0) ?? 'not applicable';

export const decisionsIn = (cells: readonly StatusCell[]): number =>
  cells.reduce((sum, { decisions }) => sum + decisions, 0);
