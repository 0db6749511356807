// SPDX-License-Identifier: Apache-2.0
// The background job behind the compliance pages. It assesses all frameworks at once, for each environment and for each project (a
// repository or application) in it, with the same code as `report controls`.

import { EngineError } from '../../../engine/error.ts';
import type { Enforcement } from '../../../engine/evaluate/decide/enforcement.ts';
import { readPack } from '../../../engine/policy/index.ts';
import {
  type AssessedFramework,
  type AssessedLedger,
  type AssessmentRequest,
  assessLedger,
  environmentOf,
} from '../../../reports/controls/assess.ts';
import { type Counter, causesIn, emptyCounter, proofsIn } from '../../../reports/controls/counter.ts';
import type { Framework } from '../../../reports/controls/framework.ts';
import { gapLine } from '../../../reports/ledger/delivered.ts';
import { type OnProgress, withLedger } from '../../../reports/ledger/scan.ts';
import { positionPrefix } from '../../../reports/location.ts';
import type { RuleMetadata } from '../../../reports/rules/known.ts';
import { isBelowLimit, stagesIn } from '../../../reports/rules/schedule.ts';
import { tierOf } from '../../../reports/tiers.ts';
import { jobRepositoryOf } from '../../records/owners.ts';
import { sees } from '../../site/index.ts';
import {
  type ComplianceAssessment,
  type FrameworkDetails,
  LETTERS,
  NONE,
  type ProjectSlice,
  packDetails,
  type ShownFramework,
  type UsedException,
} from '../result.ts';
import { type CollectedExceptions, inOrder, MOST_EXCEPTIONS, noteExceptions } from './exceptions.ts';
import {
  type ComplianceSettings,
  frameworkOf,
  frameworksOf,
  ledgerOptionsOf,
  type RequestedPeriod,
  spanUntilNow,
} from './settings.ts';

export interface AssessRequest {
  readonly work: 'assess';
  readonly setting: ComplianceSettings;
  readonly period: RequestedPeriod;
  /** How often the Project had changed. The result carries this number, so that a page can tell whether it is out of date. */
  readonly edition: number;
  readonly now: Date;
}

/** The most pairs of project and environment to count. Each takes about 150 kB meanwhile. */
const MOST_PAIRS = 1_000;

type CountersByEnvironment = ReadonlyMap<string | undefined, Counter>;

/**
 * Counts the period's decisions for each environment and again for each project, and turns the counters into statuses. `assessLedger` keeps
 * the totals; `onRecord` returns the project's counter, to which it adds the same record. `limits` says what the result lacks. Rejects as
 * `assessLedger` does
 */
export async function assessAll(
  { setting, period, edition, now }: AssessRequest,
  onProgress: OnProgress,
): Promise<ComplianceAssessment> {
  const limits = new Set<string>();
  const span = spanUntilNow(period, now);
  const warn = (): void => void limits.add('A policy could not be read, so controls may lack its rules.');
  const options = { ...ledgerOptionsOf(setting, span, now), warn };
  const sources = frameworksOf(setting);
  const frameworks = sources.map((source) => frameworkOf(source, options));
  refuseDuplicateNames(frameworks);
  const projects = openProjects();
  const collected: CollectedExceptions = { used: new Map(), isComplete: true };
  const { entries, ...assessed } = await withLedger(
    setting.place,
    options.given,
    async (ledger) => ({
      entries: ledger.size,
      ...(await assessLedger(ledger, options, {
        frameworks,
        onRecord: ({ decision }, counted) => {
          const project = jobRepositoryOf(decision)?.project ?? decision.scope.application ?? NONE;
          if (counted.state === 'valid') noteExceptions(collected, decision, project, counted.case);
          return projects.counterOf(project, decision.scope.environment);
        },
      })),
    }),
    inTwoReadings(onProgress),
  );
  if (assessed.survey.lacksRemoved)
    limits.add(
      'Retention has removed records that may belong to this period. The statuses rest on the remaining records.',
    );
  if (!projects.isComplete())
    limits.add('There are too many projects to list them all. The totals include every project.');
  if (!collected.isComplete)
    limits.add(
      `The list of exceptions may be incomplete: a record omits findings, or there are more than ${MOST_EXCEPTIONS.toLocaleString('en-US')}.`,
    );
  const sliceOf = slicer(assessed, options);
  const gaps = assessed.gaps.flatMap((gap) =>
    gap.environments
      .filter((environment) => sees(setting.scope, environment))
      .map(
        (environment): UsedException => ({
          kind: 'coverage gap',
          environment,
          name: gapLine(gap, environment),
          findings: 0,
        }),
      ),
  );
  return {
    ...{ at: now.toISOString(), from: span.from.toISOString(), to: span.to.toISOString(), entries, edition },
    frameworks: assessed.frameworks.map((one, index) => shownOf(one, sources[index] ?? '')),
    whole: sliceOf(assessed.counters, options.project),
    projects: new Map([...projects.all].map(([name, counters]) => [name, sliceOf(counters, name)])),
    exceptions: inOrder([...gaps, ...collected.used.values()]),
    limits: [...limits],
  };
}

/** The URL of a framework has only its name, so a second framework with that name could not be opened. */
function refuseDuplicateNames(frameworks: readonly Framework[]): void {
  const second = frameworks.find(
    ({ name }, index) => frameworks.findIndex((one) => one.name === name) < index,
  );
  if (second === undefined) return;
  throw new EngineError('POLICY_METADATA', `two frameworks have the name ${JSON.stringify(second.name)}`, {
    hint: 'rename your own, or remove one from ui.frameworks',
  });
}

/** Weights the two passes over the ledger 1 to 9, like their durations. In the second, `done` runs past `total` and gets 8 extra. */
const inTwoReadings =
  (onProgress: OnProgress): OnProgress =>
  ({ done, total }) =>
    onProgress({ done: done + 8 * Math.max(0, done - total), total: 10 * total });

/** The counters of each project. A project that does not fit is dropped whole, so that none is shown with only a part of its records. */
function openProjects() {
  const all = new Map<string, Map<string | undefined, Counter>>();
  let pairs = 0;
  let isComplete = true;
  function counterOf(project: string, environment: string | undefined): Counter | undefined {
    const own = all.get(project) ?? new Map<string | undefined, Counter>();
    const known = own.get(environment);
    if (known !== undefined) return known;
    if (pairs === MOST_PAIRS) {
      all.delete(project);
      isComplete = false;
      return undefined;
    }
    const counter = emptyCounter();
    all.set(project, own.set(environment, counter));
    pairs++;
    return counter;
  }
  return { all, counterOf, isComplete: () => isComplete };
}

const shownOf = ({ framework, controls, problems }: AssessedFramework, source: string): ShownFramework => ({
  name: framework.name,
  title: framework.title,
  notCovered: framework.notCovered,
  source,
  controls,
  faults: problems.map(
    ({ location, message }) => `${location === undefined ? '' : positionPrefix(location)}${message}`,
  ),
});

/**
 * Returns the function that turns the counters of one project, or of all, into a "slice". A slice has one cell for each environment, with
 * one letter for each control's status, and the compressed details.
 */
function slicer({ frameworks, gaps, counters: environments }: AssessedLedger, options: AssessmentRequest) {
  const rules = new Map(
    frameworks.flatMap(({ controls, rules: facts }) =>
      controls.flatMap(({ codes }) => codes.map((code) => [code, facts.metadata.get(code)] as const)),
    ),
  );
  const lenient = new Map([...environments.keys()].map((name) => [name, lenientIn(name, rules, options)]));
  return (counters: CountersByEnvironment, project: string | undefined): ProjectSlice => {
    const all = frameworks.map((framework) =>
      [...counters].map(([environment, counter]): FrameworkDetails => {
        const assessment = { project, ...environmentOf(environment, counter, framework, gaps) };
        const cases = framework.controls.map((control, index) => {
          const { status, causes = [] } = assessment.controls[index] ?? {};
          return status === 'covered' ? proofsIn(counter, control) : causesIn(counter, control, causes);
        });
        return { assessment, cases, lenient: lenient.get(environment) ?? new Map() };
      }),
    );
    const cells = [...counters].map(([environment = NONE, { decisions, invalid }], index) => ({
      environment,
      isProduction: tierOf(environment, options.found?.project.environments ?? []) === 'production',
      decisions,
      invalid: invalid.count,
      statuses: all.map(
        (details) => details[index]?.assessment.controls.map(({ status }) => LETTERS[status]).join('') ?? '',
      ),
    }));
    return { cells, details: all.map(packDetails) };
  };
}

/** The rules that do not deny in an environment today: set to warn or audit, or with a severity below the environment's `failOn`. */
function lenientIn(
  name: string | undefined,
  rules: ReadonlyMap<string, RuleMetadata | undefined>,
  options: AssessmentRequest,
): ReadonlyMap<string, Enforcement> {
  const { found, installation, reader, given } = options;
  const environment = found?.project.environments.find((one) => one.name === name);
  if (environment === undefined) return new Map();
  const stages = stagesIn(found?.project, { installation, reader, now: given.now })(name);
  const packs = (environment.packs ?? []).map(({ name: pack, version = 1 }) =>
    readPack(installation.policies, { name: pack, version }, reader),
  );
  const modes = [...rules].map(([code, rule]): [string, Enforcement] => {
    const { mode = 'deny' } = stages(code, rule);
    return [code, mode === 'deny' && isBelowLimit(environment, packs, { ...rule, code }) ? 'warn' : mode];
  });
  return new Map(modes.filter(([, mode]) => mode !== 'deny'));
}
