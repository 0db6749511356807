// SPDX-License-Identifier: Apache-2.0
// What `deploy` prints: the change with its findings and its difference, and at the end the result with the record.
import { jsonText } from '../../base/escape/json.ts';
import { oneLine } from '../../base/escape/log.ts';
import { isApprovalRule } from '../../engine/approvals/index.ts';
import { requiredRules } from '../../engine/approvals/lifts.ts';
import { isProtected } from '../../engine/config/delivery.ts';
import { isOpenRole } from '../../engine/delivery/request/roles.ts';
import { idOf } from '../../engine/delivery/request/state.ts';
import type { Decision } from '../../engine/index.ts';
import { isProcessRule } from '../../engine/process/rules.ts';
import { liftsText } from '../../engine/process/waiting.ts';
import { withPlaces } from '../../project/discover/trace_findings.ts';
import { layoutOf } from '../flags/layout.ts';
import { mayColour } from '../io.ts';
import type { ReportContext } from '../output/context.ts';
import { type ReportTarget, stageTexts, writeReports } from '../output/report.ts';
import { textReport } from '../output/text/index.ts';
import { differenceText } from '../people/sets/change_text.ts';
import type { WaitOutcome } from '../wait/follow.ts';
import type { Change, Deployment, Plan } from './deployment.ts';
import { isHookObject, leftBehind, only } from './objects.ts';
import { commandOf, type KeptRecord, projectFlag, verifyCommand } from './record.ts';

/** The end of a run. `waiting` is for the release, and `timed-out` for the cluster. */
interface Outcome {
  readonly result: WaitOutcome['result'] | 'waiting';
  readonly sources: WaitOutcome['sources'];
}

const lines = (all: readonly (string | undefined)[]): string =>
  all.flatMap((line) => (line === undefined ? [] : [`${oneLine(line)}\n`])).join('');

/** No signature covers the address, so only a plain one that ends with the id is printed. */
const pageOf = ({ set, view: { page = '' } }: Change): string | undefined =>
  /^https?:\/\/[\w.:[\]-]+\/[\w./%-]+$/.test(page) && page.endsWith(idOf({ set })) ? page : undefined;

function approveCommand(change: Change, run: Deployment, ...flags: readonly string[]): string {
  const isAmbiguous = run.found.project.environments.filter(isProtected).length > 1;
  return commandOf(
    'approve',
    idOf(change),
    ...flags,
    ...(isAmbiguous ? ['--env', run.environment.name] : []),
    ...projectFlag(run),
  );
}

/** The commands for the approvers, and for the people who can make an exception. */
function approveLines(change: Change, run: Deployment): readonly string[] {
  const { approvals, waitsFor } = change.view;
  const isWanted = waitsFor === undefined || requiredRules(approvals).some(isOpenRole);
  return [
    ...(isWanted ? [`approvers run: ${approveCommand(change, run)}`] : []),
    ...approvals
      .filter(isOpenRole)
      .flatMap(({ role, lifts }) =>
        lifts ? `to lift ${liftsText(lifts)}: ${approveCommand(change, run, '--role', role)}` : [],
      ),
  ];
}

const placedDecision = (decision: Decision, { read }: Plan): Promise<Decision> | Decision =>
  read === undefined
    ? decision
    : withPlaces(decision, { sources: read.inputs.sources, documents: read.documents });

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

/** The report of `check`. What this command waits for is no failure in it. */
async function findingsText(
  whole: Decision,
  context: ReportContext,
  plan: Plan,
  isDenied: boolean,
): Promise<string> {
  const findings = (await placedDecision(whole, plan)).findings.filter(
    ({ rule, result }) => !isApprovalRule(rule) && (isDenied || result !== 'fail' || !isProcessRule(rule)),
  );
  const isPassed = whole.verdict !== 'error' && findings.every(({ result }) => result !== 'fail');
  const text = textReport({ ...whole, findings, verdict: isPassed ? 'allow' : whole.verdict }, context);
  return text.replace(/^(\S*)allowed(?=\S*: \d+ failure)/m, '$1rules passed');
}

/** Prints the findings, the difference from what runs, the id, and how to approve. */
export async function showChange(change: Change, plan: Plan, run: Deployment): Promise<void> {
  const { args, io, say, current, application, environment } = run;
  const { state, decision } = change.view;
  const revision = change.heading?.revision;
  const isRollback = args.has('rollback');
  if (decision !== undefined) {
    const explanation = commandOf('explain', decision.id, ...projectFlag(run));
    say(
      await findingsText(
        decision,
        { ...contextOf(change, plan, run), colour: say === io.out && mayColour(io), explanation },
        plan,
        state === 'denied',
      ),
    );
  }
  const deletes = isRollback
    ? leftBehind(current?.objects, change.objects)
    : current?.set === change.set
      ? []
      : change.deletes;
  // A hook that the change lacks has run already, and does not stay.
  const running = current && {
    objects: only(current.objects, (id, json) => change.objects.has(id) || !isHookObject(json)),
  };
  if (state !== 'denied')
    say(
      differenceText({ objects: change.objects, deletes }, running, {
        hidesCredentials: true,
        showAll: args.has('all') ? undefined : 'add --all',
      }),
    );
  const page = pageOf(change);
  say(
    lines([
      `${isRollback ? 'back to change' : 'change'} ${idOf(change)}: ${application} in ${environment.name}${revision === undefined ? '' : `, revision ${revision}`}`,
      page && `link: ${page}`,
      ...(state === 'waiting' ? approveLines(change, run) : []),
    ]),
  );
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

interface Ending {
  readonly change: Change;
  readonly plan: Plan;
  readonly outcome: Outcome;
  /** Absent unless the change was released. */
  readonly kept?: KeptRecord;
}

/** Prints the result, and writes the reports of `--format`. */
export async function showResult(
  { change, plan, outcome, kept }: Ending,
  targets: readonly ReportTarget[],
  run: Deployment,
): Promise<void> {
  const { args, io, say, environment, application } = run;
  const { result, sources } = outcome;
  const { state, approvals, decision, waitsFor, notBefore } = change.view;
  const bundle = kept?.path;
  const verify = kept && result === 'applied' ? await verifyCommand(change, kept, run) : undefined;
  const word = result === 'denied' && state !== 'released' && state !== 'waiting' ? state : result;
  const usual = result === 'waiting' && waitsFor !== undefined ? 'is held back in' : WORDS[result];
  const verb = result === 'applied' && args.has('remove') ? `has removed ${application} from` : usual;
  const text = lines([
    `${word}: change ${idOf(change)} ${verb} ${environment.name}`,
    ...sources.flatMap(({ source, message, details = [] }) => [
      `  ${source}: ${message}`,
      // Secrets and finished hooks are never read back, which is no news after a success.
      ...(result === 'applied' ? [] : details).map((detail) => `    ${detail}`),
    ]),
    ...(result === 'waiting' || result === 'timed-out'
      ? ['next: run the same command again to continue']
      : []),
    ...(result === 'applied' ? [`record: ${change.predicate.id} in ${bundle}`, `verify: ${verify}`] : []),
  ]);
  const json = jsonText({
    ...{ apiVersion: 'countersign.dev/v1alpha1', kind: 'DeployResult', result, state },
    ...{ environment: environment.name, application, revision: change.heading?.revision },
    ...{
      id: idOf(change),
      set: `sha256:${change.set}`,
      page: pageOf(change),
      approvals,
      waitsFor,
      notBefore,
    },
    ...{ record: change.predicate.id, bundle, verify, sources, findings: decision?.findings ?? [] },
  });
  say(text);
  const { own = [], findings = [] } = Object.groupBy(targets, ({ format }) =>
    format === 'text' || format === 'json' ? 'own' : 'findings',
  );
  const unsaid = own.filter(({ format, file }) => format === 'json' || file !== undefined);
  stageTexts(unsaid, io, ({ format }) => (format === 'json' ? `${json}\n` : text)).place();
  if (decision !== undefined && findings.length > 0)
    writeReports(await placedDecision(decision, plan), findings, io, contextOf(change, plan, run));
}
