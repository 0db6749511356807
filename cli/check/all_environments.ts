// SPDX-License-Identifier: Apache-2.0
// `check --env all`, and a plain `check` if environments name their paths: runs the check once for each environment of the Project, and
// once for the files that belong to none. every_report.ts joins the reports.

import { oneLine } from '../../base/escape/log.ts';
import type { Environment, Project } from '../../engine/config/project.ts';
import { type Decision, EngineError, type Source } from '../../engine/index.ts';
import type { Covered } from '../../project/discover/covered_paths.ts';
import { coveredBy } from '../../project/discover/scope.ts';
import { byTier } from '../../project/discover/tiers.ts';
import { findInstallation } from '../../project/installation.ts';
import type { Args } from '../args.ts';
import { type ExitCode, reportError, UsageError } from '../exit.ts';
import { type Io, sharingInput } from '../io.ts';
import type { ReportContext } from '../output/context.ts';
import { errorDecision } from '../output/error_report.ts';
import { type ReportTarget, stageTexts, writeReports } from '../output/report.ts';
import { everyReport, lastLine, type Outcome } from './every_report.ts';

export interface EnvironmentResult {
  readonly decision: Decision;
  readonly report: Omit<ReportContext, 'colour'>;
  readonly exit: ExitCode;
}

const EVERY = 'all';

/**
 * Whether every environment is checked: with `--env all`, or without `--env` if environments name their paths. If an environment is named
 * "all", the flag selects only that one.
 */
export function selectsAllEnvironments(args: Args, project: Project | undefined): boolean {
  if (project === undefined) return false;
  if (!args.has('env')) return usesPaths(args, project) && !args.has('record');
  return args.text('env') === EVERY && !project.environments.some(({ name }) => name === EVERY);
}

/** Whether the environments' own paths are checked, because the command line names none. */
export const usesPaths = (args: Args, { environments }: Project): boolean =>
  args.positionals.length === 0 &&
  !args.has('from') &&
  !args.has('delete') &&
  environments.some(({ paths }) => paths !== undefined);

/** How many reports a run prints. */
export const reportsIn = (args: Args, project: Project | undefined): number =>
  selectsAllEnvironments(args, project) ? (project?.environments.length ?? 1) : 1;

type CheckOne = (environment: Environment, io: Io) => Promise<EnvironmentResult>;

interface Run {
  readonly args: Args;
  readonly io: Io;
  /** The text report for standard output, if one is wanted. It is printed as soon as an environment is done. */
  readonly printed: readonly ReportTarget[];
  readonly check: CheckOne;
}

/**
 * Checks each environment of the Project in order, and returns the highest exit code. An error in one does not stop the others.
 * @throws {UsageError} for a record, and for fixes that could contradict each other
 */
export async function checkAllEnvironments(
  project: Project,
  { args, io, targets }: { readonly args: Args; readonly io: Io; readonly targets: readonly ReportTarget[] },
  check: CheckOne,
): Promise<ExitCode> {
  refuseSingle(args, project);
  const printed = targets.filter(({ format, file }) => format === 'text' && file === undefined);
  const run = { args, io: sharingInput(io), printed, check };
  const byPaths = usesPaths(args, project);
  const outcomes: Outcome[] = [];
  for (const environment of project.environments) {
    const name = oneLine(JSON.stringify(environment.name));
    if (byPaths && environment.paths === undefined)
      io.err(`note: environment ${name} is not checked, because it names no paths\n`);
    else outcomes.push(...(await outcomeOf(environment, `environment ${name}:\n`, run)));
  }
  if (byPaths) outcomes.push(...(await checkRest(project, outcomes, run)));
  const others = targets.filter((target) => !printed.includes(target));
  stageTexts(others, io, ({ format }) => everyReport(format, outcomes, io.env)).place();
  if (byPaths && printed.length > 0) io.out(lastLine(outcomes));
  return outcomes.reduce<ExitCode>((highest, { exit }) => (exit > highest ? exit : highest), 0);
}

/** The rules of an environment for the files that belong to none. `rest` says what the environments have covered. */
type RestRules = Environment & { readonly rest: Covered };

/**
 * The environment for what belongs to none. Its rules are those of the strictest tier, so that a folder gains nothing by being left out.
 * @param read the files and renderings of all environments
 */
export function restOf(project: Project, read: readonly Source[]): RestRules | undefined {
  const [strictest] = project.environments.toSorted(byTier);
  if (strictest === undefined) return undefined;
  const { name, tier, packs, enforce, rules, failOn, against, kubernetes, apiVersions } = strictest;
  return {
    ...{
      name,
      tier,
      clusterScoped: true,
      ...(packs && { packs }),
      ...(enforce && { enforce }),
      ...(rules && { rules }),
    },
    ...{ ...(failOn && { failOn }), ...(against && { against }) },
    ...{ ...(kubernetes && { kubernetes }), ...(apiVersions && { apiVersions }) },
    rest: coveredBy(project.environments, read),
  };
}

async function checkRest(project: Project, done: readonly Outcome[], run: Run): Promise<readonly Outcome[]> {
  const environment = restOf(
    project,
    done.flatMap(({ report }) => report.sources ?? []),
  );
  if (environment === undefined) return [];
  const { name } = environment;
  const heading = `other files (in the paths of no environment; with the rules of ${oneLine(JSON.stringify(name))}):\n`;
  const outcomes = await outcomeOf(environment, heading, run);
  return outcomes.map(({ decision: { environment: _lent, ...decision }, ...one }) => ({
    ...one,
    decision,
    name: 'other files',
  }));
}

/** Checks one environment and prints its text report. There is no outcome for a rest without objects. */
async function outcomeOf(
  environment: Environment | RestRules,
  heading: string,
  { args, io, printed, check }: Run,
): Promise<readonly Outcome[]> {
  const { name } = environment;
  const own = underHeading(heading, io);
  try {
    const result = await check(environment, own);
    writeReports(result.decision, printed, own, result.report);
    return [{ name, heading, ...result }];
  } catch (error) {
    if ('rest' in environment && error instanceof EngineError && error.code === 'INPUT_EMPTY') return [];
    const exit = reportError(error, own);
    return [
      { name, heading, exit, decision: errorDecision(error, io.now(), name), report: withoutRules(args) },
    ];
  }
}

/** The report's context for an environment that ended with an error. No rule titles are known then. */
const withoutRules = (args: Args): EnvironmentResult['report'] => ({
  version: findInstallation().version,
  titles: new Map(),
  paths: args.positionals,
  project: args.text('project'),
});

/** Wraps `io` so that a heading precedes the first text on each stream. On a terminal, both streams share one heading. */
function underHeading(heading: string, io: Io): Io {
  const isOne = io.outIsTerminal && io.errIsTerminal;
  const headed = new Set<'out' | 'err'>();
  const head = (stream: 'out' | 'err'): void => {
    if (headed.has(stream) || (isOne && headed.size > 0)) return;
    headed.add(stream);
    io[stream](heading);
  };
  return {
    ...io,
    out: (text) => {
      head('out');
      io.out(text);
    },
    err: (text) => {
      if (text !== '') head('err');
      io.err(text);
    },
  };
}

/** Refuses flags that work for only one environment. @throws {UsageError} */
function refuseSingle(args: Args, project: Project): void {
  if (project.environments.length === 0)
    throw new UsageError('--env all, and the Project declares no environments', 'leave --env out');
  if (args.has('record'))
    throw new UsageError(
      '--record is for one environment',
      'record each by itself: --env NAME --record FILE',
    );
  if (args.has('fix') && !usesPaths(args, project))
    throw new UsageError(
      '--fix is for one environment, since each may have other rules',
      'fix for each by itself: --env NAME --fix',
    );
}
