// SPDX-License-Identifier: Apache-2.0
// For `countersign explain ID`: the ways to let a denied change through. Approvals, waivers and break-glass are each listed with the people
// who may sign and the commands to run.

import { join, relative } from 'node:path';
import { commandLine } from '../../base/escape/shell.ts';
import { isWaivable, lengthFault } from '../../engine/approvals/index.ts';
import { areEnough, namesAmong } from '../../engine/approvals/signatories.ts';
import { isProtected } from '../../engine/config/delivery.ts';
import type { Environment } from '../../engine/config/project.ts';
import { ID_DIGITS } from '../../engine/delivery/request/view.ts';
import type { Severity } from '../../engine/index.ts';
import { liftsText } from '../../engine/process/waiting.ts';
import type { DecisionPredicate, RecordedFinding } from '../../engine/record/predicate.ts';
import { statementsFolder } from '../../project/people/standing.ts';
import type { LoadedProject } from '../../project/project.ts';
import { orList, peopleWhoCanSign } from './people.ts';

/** A denied change, and the values for the commands that are printed. */
export interface DeniedChange {
  readonly decision: DecisionPredicate;
  readonly found: LoadedProject;
  readonly environment: Environment;
  /** The manifests or the record, as `approve` wants them. */
  readonly paths: readonly string[];
  /** The flags with which this person signs: `--key` or `--login` with its value. */
  readonly signingOf: (person: string) => readonly string[];
  /** Whether the environment has a server. Commands then name a change by its id, and find the signer by themselves. */
  readonly isServed: boolean;
  /** `--project FILE`, if the Project is not the one of this folder. */
  readonly project: readonly string[];
  readonly now: Date;
}

const MOST_COMMANDS = 5;

const fence = (commands: readonly string[]): string => ['```sh', ...commands, '```'].join('\n');

/** Markdown for each role that lacks approvals: who may still approve, and the command. The requester is left out. */
export function approvalPart(denied: DeniedChange): readonly string[] {
  const { decision, environment, found, paths, signingOf, project } = denied;
  const { got = [], required = [], lifting = [] } = decision.approvalRule ?? {};
  // Only a change that the server has stored can be approved by its id. What the webhook has denied must be requested first.
  if (denied.isServed && decision.phase !== 'check' && isProtected(environment))
    return [
      'This environment admits only approved changes. This command asks for the approvals, waits, and applies:',
      fence([commandLine(['countersign', 'deploy', ...paths, '--env', environment.name, ...project])]),
    ];
  const named = denied.isServed ? [decision.set.digest.sha256.slice(0, ID_DIGITS)] : paths;
  return (environment.approvals ?? []).flatMap(({ role, count, from, lifts }) => {
    const open = lifting.find((one) => one.role === role)?.lifts;
    if (lifts !== undefined && open === undefined) return [];
    const counted = got.filter((one) => one.role === role).map(({ person }) => person);
    const wanted = required.find((one) => one.role === role)?.count ?? count;
    if (counted.length >= wanted) return [];
    const names = namesAmong(found.project, from, [...counted, decision.requester?.id ?? '']);
    const command = ['countersign', 'approve', ...named, '--env', environment.name, '--role', role];
    return [
      `${open ? `To lift ${liftsText(open)}, the` : 'The'} environment needs ${wanted === 1 ? 'an approval' : `${wanted} approvals`} in the role ${role}, and ${counted.join(' and ') || 'nobody'} ${counted.length > 1 ? 'have' : 'has'} approved. ${orList(names)} may approve:`,
      fence([commandLine([...command, ...signingOf(names[0] ?? 'PERSON'), ...project])]),
    ];
  });
}

/** How to get an exception from the rules that denied the change. */
export function waiverPart(denied: DeniedChange): readonly string[] {
  const { decision, environment, found } = denied;
  const findings = decision.findings.filter(({ result, rule }) => result === 'fail' && isWaivable(rule));
  const scopes = [...new Map(findings.map((one) => [`${one.rule} ${one.object}`, one])).values()];
  if (scopes.length === 0) return [];
  const approvers = namesAmong(found.project, found.project.waivers?.from ?? []);
  const requesters = peopleWhoCanSign(found.project, environment, 'waiver');
  const pair = pairOf(requesters, approvers, decision.requester?.id);
  if (pair === undefined)
    return [
      'Nobody can give a waiver: `waivers: from` of the Project must name a person, and another one must have a key for waivers.',
    ];
  const rest = scopes.length - MOST_COMMANDS;
  return [
    `A waiver is an exception from one rule for one object. ${orList(requesters)} may ask for it. Another person must approve it: ${orList(approvers)}.`,
    ...scopes.slice(0, MOST_COMMANDS).map((finding) => waiverCommands(finding, pair, denied)),
    ...(rest > 0 ? [`${rest} more findings need a waiver each.`] : []),
  ];
}

/** Chooses two different people to request and to approve the waiver. The requester of the change is preferred for the first. */
function pairOf(
  requesters: readonly string[],
  approvers: readonly string[],
  requester: string | undefined,
): readonly [string, string] | undefined {
  const ordered = [...requesters].sort((a, b) => Number(b === requester) - Number(a === requester));
  return ordered
    .flatMap((applicant) =>
      approvers
        .filter((one) => one !== applicant || areEnough([one], 2))
        .map((one) => [applicant, one] as const),
    )
    .at(0);
}

/** Lengths to suggest for a waiver. The longest one that the Project allows for the severity is used. */
const DAYS = [14, 7, 3, 1];

/** The `waive` command for the requester, and the `approve` command for the approver. */
function waiverCommands(
  { rule, object, severity }: RecordedFinding,
  [applicant, approver]: readonly [string, string],
  denied: DeniedChange,
): string {
  const { decision, environment, signingOf, project } = denied;
  const days = DAYS.find((count) => !isTooLong(count, severity, denied));
  if (days === undefined) return `The Project allows no waiver of ${severity} findings, such as ${rule}.`;
  const file = waiverFile(rule, object, denied);
  const target = ['--env', environment.name, ...project];
  const why = [
    '--reason',
    'REASON',
    '--ticket',
    decision.change?.ticket ?? decision.change?.id ?? 'TICKET',
    '--expires',
    `${days}d`,
  ];
  const waive = [
    'countersign',
    'waive',
    rule,
    '--object',
    object,
    ...why,
    ...(denied.isServed ? [] : ['--out', file]),
  ];
  return fence([
    commandLine([...waive, ...target, ...signingOf(applicant)]),
    commandLine([
      'countersign',
      'approve',
      denied.isServed ? 'WAIVER_ID' : file,
      ...target,
      ...signingOf(approver),
    ]),
  ]);
}

/** A file in the folder of statements, so that the second command can name what the first one writes. */
function waiverFile(rule: string, object: string, { found, now }: DeniedChange): string {
  const words = ['waiver', rule, object.split('/').at(-1), now.toISOString().slice(0, 10)];
  const name = `${words.join('-').replace(/[^\w.-]/g, '_')}.json`;
  const folder = statementsFolder(found);
  return folder === undefined ? name : relative('.', join(folder, name));
}

function isTooLong(days: number, severity: Severity, { found, now }: DeniedChange): boolean {
  const expires = new Date(now.getTime() + days * 86_400_000).toISOString();
  const limits = found.project.waivers?.longestDays ?? {};
  return lengthFault({ notBefore: now.toISOString(), expires }, severity, limits) !== undefined;
}

/** How to let the change through with break-glass. */
export function emergencyPart({ environment, found, signingOf, project }: DeniedChange): readonly string[] {
  const rule = environment.breakGlass;
  if (rule === undefined) return [];
  const names = namesAmong(found.project, rule.from);
  const signing = signingOf(names[0] ?? 'PERSON');
  const command = [
    'countersign',
    'break-glass',
    '--incident',
    'INCIDENT',
    '--user',
    'USER',
    '--reason',
    'REASON',
    '--for',
    '1h',
  ];
  return [
    `In an emergency ${orList(names)} may let the denied changes of a user through for some hours:`,
    fence([commandLine([...command, '--env', environment.name, ...signing, ...project])]),
  ];
}
