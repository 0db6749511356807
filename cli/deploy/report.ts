// SPDX-License-Identifier: Apache-2.0
// What `deploy` prints: the change with its findings and its difference, and at the end the result with the record.
import { mkdirSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { jsonText } from '../../base/escape/json.ts';
import { oneLine } from '../../base/escape/log.ts';
import { shellWord } from '../../base/escape/shell.ts';
import { ignoreInGit } from '../../base/files/gitignore.ts';
import { isApprovalRule } from '../../engine/approvals/index.ts';
import { isProtected } from '../../engine/config/delivery.ts';
import { changeFilesOf, OBJECTS_FILE } from '../../engine/delivery/bundle/files.ts';
import { idOf } from '../../engine/delivery/request/state.ts';
import type { Decision } from '../../engine/index.ts';
import { writeChange } from '../../project/changes/write.ts';
import { withPlaces } from '../../project/discover/trace_findings.ts';
import { isPageAddress } from '../../reports/html/report/check_report.ts';
import { layoutOf } from '../flags/layout.ts';
import { mayColour } from '../io.ts';
import type { ReportContext } from '../output/context.ts';
import { type ReportTarget, stageTexts, writeReports } from '../output/report.ts';
import { textReport } from '../output/text/index.ts';
import { differenceText } from '../people/sets/change_text.ts';
import type { WaitOutcome } from '../wait/follow.ts';
import type { Change, Deployment, Plan } from './deployment.ts';
import { leftBehind } from './objects.ts';

/** The end of a run. `waiting` is for approvals, and `timed-out` for the cluster. */
export interface Outcome {
  readonly result: WaitOutcome['result'] | 'waiting';
  readonly sources: WaitOutcome['sources'];
}

const lines = (all: readonly (string | undefined)[]): string =>
  all.flatMap((line) => (line === undefined ? [] : [`${oneLine(line)}\n`])).join('');

const command = (...words: readonly string[]): string => ['countersign', ...words].map(shellWord).join(' ');

const projectFlag = ({ args }: Deployment): readonly string[] =>
  args.list('project').flatMap((file) => ['--project', file]);

/** No signature covers the address, so only a plain one is printed. */
const pageOf = ({ view: { page } }: Change): string | undefined =>
  page !== undefined && isPageAddress(page) ? page : undefined;

function approveCommand(change: Change, run: Deployment): string {
  const isAmbiguous = run.found.project.environments.filter(isProtected).length > 1;
  return command(
    'approve',
    idOf(change),
    ...(isAmbiguous ? ['--env', run.environment.name] : []),
    ...projectFlag(run),
  );
}

const placedDecision = ({ view }: Change, { read }: Plan): Promise<Decision> | Decision =>
  read === undefined
    ? view.decision
    : withPlaces(view.decision, { sources: read.inputs.sources, documents: read.documents });

const contextOf = (
  { view }: Change,
  { read }: Plan,
  { args, installation }: Deployment,
): Omit<ReportContext, 'colour'> => ({
  version: installation.version,
  titles: new Map(view.titles.map(({ code, ...rest }) => [code, rest])),
  layout: layoutOf(args, () => []),
  paths: args.positionals,
  ...(read && { skipped: read.skipped, sources: read.inputs.sources }),
});

/** Prints the findings, the difference from what runs, the id, and how to approve. */
export async function showChange(change: Change, plan: Plan, run: Deployment): Promise<void> {
  const { args, io, say, current, application, environment } = run;
  const { state, revision } = change.view;
  const isRollback = args.has('rollback');
  const decision = await placedDecision(change, plan);
  // Missing approvals are no failure here: this command waits for them.
  const findings = decision.findings.filter(({ rule }) => !isApprovalRule(rule));
  if (findings.length > 0 && !isRollback) {
    const isPassed = decision.verdict === 'deny' && findings.every(({ result }) => result !== 'fail');
    const context = {
      ...contextOf(change, plan, run),
      colour: say === io.out && mayColour(io),
      explanation: command('explain', decision.id, ...projectFlag(run)),
    };
    const report = textReport(
      { ...decision, findings, verdict: isPassed ? 'allow' : decision.verdict },
      context,
    );
    say(isPassed ? report.replace(/^(\S*)allowed(?=\S*: \d+ failure)/m, '$1rules passed') : report);
  }
  const deletes = isRollback
    ? leftBehind(current?.objects, change.objects)
    : current?.set === change.set
      ? []
      : change.deletes;
  if (state !== 'denied')
    say(
      differenceText({ objects: change.objects, deletes }, current, {
        hidesCredentials: true,
        showAll: args.has('all') ? undefined : 'add --all',
      }),
    );
  const page = pageOf(change);
  say(
    lines([
      `${isRollback ? 'back to change' : 'change'} ${idOf(change)}: ${application} in ${environment.name}${revision === undefined ? '' : `, revision ${revision}`}`,
      page && `link: ${page}`,
      state === 'waiting' ? `approvers run: ${approveCommand(change, run)}` : undefined,
    ]),
  );
}

/** Writes the change bundle of a released change, and returns its path. */
export function keepRecord(change: Change, { args, found }: Deployment): string {
  const { listing, objects, record } = change.content;
  const statements = change.view.statements.map((text) => Buffer.from(text, 'base64'));
  const files = changeFilesOf({
    listing,
    documents: [],
    record: Buffer.from(`${JSON.stringify(record)}\n`),
    statements,
  });
  const path =
    args.text('bundle') ?? relative('.', join(found.directory, '.countersign', 'deployed', idOf(change)));
  if (!args.has('bundle')) {
    mkdirSync(dirname(path), { recursive: true });
    ignoreInGit(dirname(path), ['*']);
  }
  writeChange(path, new Map([...files, [OBJECTS_FILE, Buffer.from(objects)]]));
  return path;
}

const WORDS: Readonly<Record<Outcome['result'], string>> = {
  applied: 'is stored and ready in',
  waiting: 'waits for approvals in',
  admitted: 'was admitted, not confirmed, in',
  denied: 'was not applied in',
  partial: 'is only partly applied in',
  failed: 'could not be applied in',
  'timed-out': 'is not ready yet in',
};

/** Prints the result, and writes the reports of `--format`. `bundle` is the path of the record, if the change was released. */
export async function showResult(
  {
    change,
    plan,
    outcome,
    bundle,
  }: { readonly change: Change; readonly plan: Plan; readonly outcome: Outcome; readonly bundle?: string },
  targets: readonly ReportTarget[],
  run: Deployment,
): Promise<void> {
  const { args, io, say, environment, application } = run;
  const { result, sources } = outcome;
  const { state, approvals, decision } = change.view;
  // The record counts only for some hours before its objects are first applied, so the command names its time.
  const verify =
    bundle &&
    command(
      'verify',
      'change',
      bundle,
      '--env',
      environment.name,
      '--at',
      change.predicate.time,
      ...projectFlag(run),
    );
  const word = result === 'denied' && state !== 'released' ? state : result;
  const verb = result === 'applied' && args.has('remove') ? `has removed ${application} from` : WORDS[result];
  const text = lines([
    `${word}: change ${idOf(change)} ${verb} ${environment.name}`,
    ...sources.flatMap(({ source, message, details = [] }) => [
      `  ${source}: ${message}`,
      ...details.map((detail) => `    ${detail}`),
    ]),
    ...(result === 'waiting' || result === 'timed-out'
      ? ['next: run the same command again to continue']
      : []),
    ...(result === 'applied' ? [`record: ${change.predicate.id} in ${bundle}`, `verify: ${verify}`] : []),
  ]);
  const json = jsonText({
    ...{ apiVersion: 'countersign.dev/v1alpha1', kind: 'DeployResult', result, state },
    ...{ environment: environment.name, application, revision: change.heading?.revision },
    ...{ id: idOf(change), set: `sha256:${change.set}`, page: pageOf(change), approvals },
    ...{ record: change.predicate.id, bundle, verify, sources, findings: decision.findings },
  });
  say(text);
  const { own = [], findings = [] } = Object.groupBy(targets, ({ format }) =>
    format === 'text' || format === 'json' ? 'own' : 'findings',
  );
  const unsaid = own.filter(({ format, file }) => format === 'json' || file !== undefined);
  stageTexts(unsaid, io, ({ format }) => (format === 'json' ? `${json}\n` : text)).place();
  if (findings.length > 0)
    writeReports(await placedDecision(change, plan), findings, io, contextOf(change, plan, run));
}
