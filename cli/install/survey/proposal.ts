// SPDX-License-Identifier: Apache-2.0
// Says what the survey found, and settles the entries that it proposes: by a question at a terminal, and by flags in a script.
import { oneLine } from '../../../base/escape/log.ts';
import { firstFew, plural } from '../../../base/text.ts';
import { DAY_MS } from '../../../base/units.ts';
import { UsageError } from '../../exit.ts';
import type { Entries } from '../entries.ts';
import type { Run } from '../place.ts';
import { TOOL_TITLES } from './deliverers.ts';
import type { Occupied, Survey } from './result.ts';

const WEEK = 7;
const MOST_DAYS = 366;
const SHOWN = 5;

/** One line for each thing that was found. */
export function foundLines({ tools, operators, occupied }: Survey): readonly string[] {
  return [
    ...tools.map(({ tool }) => TOOL_TITLES[tool]),
    ...occupied.flatMap(({ environment, namespaces, isInForce, wasProtected, workloads, failures }) => {
      const rules = Map.groupBy(failures, ({ rule }) => rule);
      const names = (all: typeof failures): string[] => [
        ...new Set(all.map(({ object }) => `${object.kind}/${object.name}`)),
      ];
      const where = `in ${firstFew(namespaces, SHOWN)} (environment ${environment.name})`;
      return [
        wasProtected
          ? `${plural(workloads, 'workload')} ${where}, which was protected before; earlier approvals still count, and --warn-days gives time for anything else`
          : `${plural(workloads, 'workload')} without an approval ${where}${isInForce ? '; only --warn-days gives them time, and then its other namespaces only warn too' : ''}`,
        ...[...rules].map(([rule, all]) => `the rule ${rule} is broken by ${firstFew(names(all), SHOWN)}`),
      ];
    }),
    ...operators.derived.map(
      ({ user, kinds, owner }) => `the operator ${user} writes ${kinds.join(', ')} for each ${owner}`,
    ),
    ...operators.unknown.map(
      (text) => `${text}: if it must go on, countersign audit --learn proposes its entry`,
    ),
  ].map((line) => `found: ${oneLine(line)}`);
}

/** The entries to add. Those that weaken the protection, and a denial of what already runs, require a decision. @throws {UsageError} */
export async function settleEntries(
  { deliverers, operators, occupied }: Survey,
  run: Pick<Run, 'args' | 'io'> & Partial<Pick<Run, 'found'>>,
): Promise<Entries> {
  const { args, io } = run;
  const stated = warnDaysOf(run);
  const agrees = async (question: string): Promise<boolean> => {
    if (args.has('yes')) return true;
    if (io.inIsTerminal) io.err(`${question} [Y/n] `);
    const answer = io.inIsTerminal ? await io.stdinLine?.() : undefined;
    if (answer !== undefined) return /^(?:y|yes)?$/i.test(answer.trim());
    throw new UsageError(
      `nobody is there to answer: ${question}`,
      'nothing was changed; add --yes to accept the proposals, with --warn-days 0 to deny at once',
    );
  };
  const isDerived =
    operators.derived.length > 0 && (await agrees('Let these operators go on without approvals?'));
  // A period of warnings may contradict a minimum, and an entry with `$team` stands for many environments.
  const isComposed = run.found?.project.teamFiles !== undefined;
  if (isComposed && (stated ?? 0) > 0)
    throw new UsageError(
      '--warn-days cannot edit a Project with include or minimums',
      'write enforceRecord: {mode: warn, denyFrom: DAY} beside "require" in the Project',
    );
  // No default weakens a namespace that is or was protected, or overrides what the Project states.
  const undecided = occupied.filter(
    ({ environment, isInForce, wasProtected }) =>
      stated !== undefined ||
      (!isComposed && !isInForce && !wasProtected && environment.enforceRecord === undefined),
  );
  const question = 'Only warn for a week, so that what runs can be approved before anything is denied?';
  const days = undecided.length === 0 ? 0 : (stated ?? ((await agrees(question)) ? WEEK : 0));
  const denyFrom = new Date(io.now().getTime() + days * DAY_MS).toISOString().slice(0, 10);
  const warningsOf = ({ environment, failures }: Occupied): Entries['warnings'] =>
    (failures.length > 0 && environment.enforce === undefined
      ? (['enforceRecord', 'enforce'] as const)
      : (['enforceRecord'] as const)
    ).map((key) => ({ environment: environment.name, key, denyFrom }));
  return {
    deliverers,
    derived: isDerived ? operators.derived : [],
    warnings: days === 0 ? [] : undecided.flatMap(warningsOf),
  };
}

function warnDaysOf({ args }: Pick<Run, 'args'>): number | undefined {
  const text = args.text('warn-days');
  if (text === undefined) return undefined;
  if (/^\d{1,3}$/.test(text) && Number(text) <= MOST_DAYS) return Number(text);
  throw new UsageError(
    `--warn-days ${JSON.stringify(text)} must be a number of days`,
    `use 0 to ${MOST_DAYS}`,
  );
}
