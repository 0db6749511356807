// SPDX-License-Identifier: Apache-2.0
// `init --accept-existing`: writes today's findings to the file of accepted findings, so that only new ones block. A later run removes the
// findings that were fixed.
import { existsSync } from 'node:fs';
import type { AcceptedByEnvironment } from '../../engine/config/accepted.ts';
import { type Environment, environmentNamed, type Project } from '../../engine/config/project.ts';
import { type CheckedScope, renewed, withAccepted } from '../../engine/evaluate/decide/accepted.ts';
import { EngineError } from '../../engine/index.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import {
  type AcceptedFileOptions,
  acceptedFile,
  checkedScopeOf,
  criticalDays,
  entriesFor,
} from '../../project/accepted.ts';
import { writeOutputFile } from '../../project/files/whole.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject, type LoadedProject } from '../../project/project.ts';
import type { Args } from '../args.ts';
import { dayOf } from '../check/accepted.ts';
import { selectsAllEnvironments, usesPaths } from '../check/all_environments.ts';
import { type CheckSettings, evaluateCheck } from '../check/evaluate.ts';
import { UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import { acceptedText } from './accepted_text.ts';
import { nextChecksText, type RenewedEnvironment, renewedText } from './renewed_text.ts';
import { scopeFor } from './scope.ts';

/**
 * Checks each environment that allows accepted findings, and writes them. If any check ends with an error, no file is changed.
 * @param create makes a Project in the working folder. It is called if there is none
 */
export async function acceptExisting(args: Args, io: Io, create: () => Promise<void>): Promise<void> {
  const installation = findInstallation();
  const reader = openYamlReader(installation.toolchain);
  const find = (): LoadedProject | undefined => findProject(args.text('project'), reader);
  if (find() === undefined) await create();
  const found = find();
  if (found === undefined) throw new UsageError('there is no Project', 'create one with countersign init');
  const isWhole = args.positionals.length === 0 && !args.has('from');
  // The settings of a plain check: no key signs a record, and there are no id tokens.
  const setting = {
    args,
    failOn: 'fail',
    key: undefined,
    installation,
    reader,
    found,
    tokens: {},
  } as const;
  const done = await renewAll({ setting, isWhole }, io);
  io.out(
    `${done.map(renewedText).join('')}${nextChecksText(args, done, isWhole ? found.project : undefined)}`,
  );
}

interface RenewOptions {
  readonly setting: CheckSettings & Pick<AcceptedFileOptions, 'found'>;
  /** Whether all objects of the folder are checked. */
  readonly isWhole: boolean;
}

/** Renews the entries of each environment, and then writes the files. */
async function renewAll(options: RenewOptions, io: Io): Promise<readonly RenewedEnvironment[]> {
  const { args, found, reader } = options.setting;
  const files = new Map<string, AcceptedByEnvironment>();
  const done: RenewedEnvironment[] = [];
  for (const [file, environment] of acceptingEnvironments(args, found.project)) {
    const before = files.get(file) ?? readBefore(file, { found, reader, io });
    const one = await renew(environment, { ...options, file, before }, io);
    files.set(file, { ...before, [environment.name]: one.entries });
    done.push(one);
  }
  for (const [file, environments] of files) writeOutputFile(file, acceptedText(environments));
  return done;
}

/** The environments to accept findings for, each with its file. @throws {UsageError} if the Project does not allow it */
function acceptingEnvironments(args: Args, project: Project): readonly (readonly [string, Environment])[] {
  const name = selectsAllEnvironments(args, project) ? undefined : args.text('env');
  const checked = project.environments.filter(
    ({ paths }) => paths !== undefined || !usesPaths(args, project),
  );
  const selected = name === undefined ? checked : [environmentNamed(project, name)];
  const allowed = selected.flatMap((one) =>
    one.accepted === undefined ? [] : [[one.accepted, one] as const],
  );
  if (allowed.length > 0) return allowed;
  throw new UsageError(
    name === undefined
      ? 'no environment of the Project allows accepted findings'
      : `environment ${JSON.stringify(name)} does not allow accepted findings`,
    'to allow them, add this line to the environment in the Project: "accepted: countersign.accepted.yaml"',
  );
}

const readBefore = (file: string, reading: AcceptedFileOptions): AcceptedByEnvironment =>
  existsSync(file) ? acceptedFile(file, reading) : {};

/**
 * Checks one environment and updates its entries, which are its accepted findings in `before`. Fixed findings are removed. New ones are
 * added only on the environment's first run, or with `--accept-new`. `decision` is the result of a check with the new entries.
 */
async function renew(
  environment: Environment,
  {
    file,
    before,
    setting,
    isWhole,
  }: RenewOptions & { readonly file: string; readonly before: AcceptedByEnvironment },
  io: Io,
): Promise<RenewedEnvironment> {
  const { name } = environment;
  const own = isWhole
    ? { ...setting, args: withoutOthers(setting.args, name, setting.found.project) }
    : setting;
  const { evaluation, documents, sources } = await evaluateCheck(environment, own, io);
  refuseErrors(evaluation.decision.verdict, environment);
  const days = criticalDays(setting.found.project); // how long a critical finding may stay accepted
  const evaluated = checkedScopeOf({ decision: evaluation.decision, documents, sources }, setting.found);
  const renewal = renewed(days > 0 ? evaluated : withoutCritical(evaluated), entriesFor(name, before), {
    today: dayOf(io.now()),
    mayGrow: !Object.hasOwn(before, name) || setting.args.has('accept-new'),
    isWhole,
  });
  const { decision } = withAccepted(evaluated, renewal.entries, { time: io.now(), criticalDays: days });
  return { ...renewal, file, environment: name, decision, criticalDays: days };
}

/** Excludes the folders that are named after other environments, like the `check` command that `init` prints. */
function withoutOthers(args: Args, name: string, project: Project): Args {
  const { excluded } = scopeFor(name, project.environments);
  const list: Args['list'] = (flag) =>
    flag === 'exclude' ? [...args.list(flag), ...excluded] : args.list(flag);
  return { ...args, list, has: (flag) => args.has(flag) || list(flag).length > 0 };
}

/** Where a Project never allows a waiver for critical findings, they cannot be accepted either. */
const withoutCritical = ({ decision, ...rest }: CheckedScope): CheckedScope => ({
  ...rest,
  decision: {
    ...decision,
    findings: decision.findings.filter(({ severity }) => severity !== 'critical'),
  },
});

/** A rule that ended with an error reports nothing, so its accepted findings would look as if they were fixed. */
function refuseErrors(verdict: string, { name }: Environment): void {
  if (verdict !== 'error') return;
  throw new EngineError(
    'POLICY_EVALUATION',
    `the objects could not be evaluated for ${JSON.stringify(name)}, so no finding is accepted`,
    { hint: 'countersign check shows the errors' },
  );
}
