// SPDX-License-Identifier: Apache-2.0
// `countersign approvers`: lists, from the Project alone, who can sign each kind of statement in an environment, and with which command.

import { jsonText } from '../../base/escape/json.ts';
import { oneLine } from '../../base/escape/log.ts';
import {
  OPERATING_USES,
  reinstateRules,
  type Signatory,
  type SignerConditions,
  signatoriesOf,
} from '../../engine/approvals/index.ts';
import { requiredRules } from '../../engine/approvals/lifts.ts';
import { isProtected } from '../../engine/config/delivery.ts';
import type { Liftable } from '../../engine/config/process.ts';
import type { Environment, Project } from '../../engine/config/project.ts';
import { liftsText } from '../../engine/process/waiting.ts';
import { trustOf } from '../../project/people/standing.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { flagChoice } from '../flags/values.ts';
import type { Io } from '../io.ts';
import { hasServer } from '../server/find.ts';
import { type SigningContext, signingContext } from './context.ts';

export const approvers: Command = {
  name: 'approvers',
  summary:
    'Shows who can approve, waive, break the glass, roll back and reinstate in an environment, and the commands to do so.',
  positionals: '',
  details:
    'Reads only the Project. A person who has no valid key or login for an action is listed as unable to sign.',
  flags: {
    env: {
      value: 'NAME',
      help: 'the environment (default with a server or deployers: the only protected one)',
    },
    project: { value: 'FILE', help: 'the Project (default countersign.yaml in this folder)' },
    format: { value: 'text|json', help: 'how to print the list' },
  },
  run,
};

/** One action that needs signatures, and the people who can give them. */
interface SigningAction {
  readonly action: 'approve' | 'waive' | 'break-glass' | 'rollback' | 'reinstate';
  readonly role?: string;
  /** Set if the role is needed only to lift these. */
  readonly lifts?: readonly Liftable[];
  /** How many different people must sign. */
  readonly count: number;
  readonly people: readonly Signatory[];
  /** The forge whose approvals count too. */
  readonly forge?: string;
  readonly commands: readonly string[];
}

const TITLES = {
  approve: 'approve a change',
  waive: 'approve a waiver that somebody else requested',
  'break-glass': 'break the glass',
  rollback: 'roll back to an earlier change, or revoke a change',
  reinstate: 'reinstate changes in a rebuilt cluster',
} as const satisfies Record<SigningAction['action'], string>;

async function run(args: Args, io: Io): Promise<ExitCode> {
  if (args.positionals.length > 0)
    throw new UsageError(
      `unexpected argument ${JSON.stringify(args.positionals[0])}`,
      'countersign approvers --env NAME',
    );
  const format = flagChoice(args, 'format', ['text', 'json']) ?? 'text';
  const context = signingContext(args, io);
  const actions = actionsOf(context);
  const { name: environment, require = ['policy'] } = context.environment;
  const report = {
    apiVersion: 'countersign.dev/v1alpha1',
    kind: 'Approvers',
    environment,
    require,
    duties: actions,
  };
  io.out(format === 'json' ? `${jsonText(report, 2)}\n` : actionsText(actions, context));
  return 0;
}

/**
 * Lists the actions that the Project allows here. For each, `from` names the eligible people and groups, and `uses` what their key or login
 * must be trusted for. `by` of a person lists how they can sign, and is empty if they cannot.
 */
function actionsOf({ found: { project }, environment, io }: SigningContext): readonly SigningAction[] {
  const { name, approvals = [], breakGlass } = environment;
  const trust = trustOf(project);
  const isById = usesDeploy(project, environment);
  // Completes an action with its possible signers, and its commands with the flags for signing.
  const duty = (
    stated: Omit<SigningAction, 'people'>,
    who: Pick<SignerConditions, 'from' | 'uses'>,
  ): SigningAction => {
    const people = signatoriesOf(project, trust, { ...who, environment: name, now: io.now() });
    const signer = people.some(({ by }) => by.includes('login')) ? '--login browser' : '--key FILE';
    const sign = isById ? envFlag(project, name) : ` --env ${name} ${signer}`;
    return {
      ...stated,
      people,
      commands: stated.commands.map((command) => `countersign ${command}${sign}`),
    };
  };
  const [waive, glass] = [
    isById ? 'waive ID --reason TEXT' : 'waive RULE --object ID --reason TEXT --ticket ID --expires 7d',
    `break-glass --incident ID --user NAME --for ${Math.min(2, breakGlass?.longestHours ?? 2)}h`,
  ];
  // Actions on sets that were approved earlier. They are listed only for a protected environment, and only if somebody is eligible.
  // Rollback has no `from`: any key for approval, break-glass or record (`OPERATING_USES`) may sign it.
  const ofSets = [
    duty(
      {
        action: 'rollback',
        count: 1,
        commands: isById
          ? ['rollback sha256:…', 'revoke ID --reason TEXT']
          : ['rollback BUNDLE', 'revoke BUNDLE --reason TEXT'],
      },
      { uses: OPERATING_USES },
    ),
    ...reinstateRules(environment).map(({ role, count, from }) =>
      duty(
        {
          action: 'reinstate',
          ...(environment.reinstate === undefined && { role }),
          count,
          commands: ['reinstate BUNDLE…'],
        },
        { from, uses: ['approval'] },
      ),
    ),
  ];
  return [
    ...approvals.map(({ role, count, from, imported, lifts }) =>
      duty(
        {
          action: 'approve',
          role,
          count,
          ...(lifts && { lifts }),
          ...(imported && { forge: imported.forge }),
          commands: isById
            ? [lifts ? `approve ID --role ${role}` : 'approve ID', 'reject ID --reason TEXT']
            : [`approve PATH… --role ${role}`, `reject PATH… --role ${role} --reason TEXT`],
        },
        { from, uses: ['approval'] },
      ),
    ),
    ...(project.waivers === undefined
      ? []
      : [
          duty(
            { action: 'waive', count: 1, commands: [waive, isById ? 'approve ID' : 'approve WAIVER'] },
            { from: project.waivers.from, uses: ['waiver'] },
          ),
        ]),
    ...(breakGlass === undefined
      ? []
      : [
          duty(
            { action: 'break-glass', count: breakGlass.quorum ?? 1, commands: [glass] },
            { from: breakGlass.from, uses: ['break-glass'] },
          ),
        ]),
    ...(isProtected(environment) ? ofSets.filter(({ people }) => people.length > 0) : []),
  ];
}

const usesDeploy = (project: Project, environment: Environment): boolean =>
  hasServer(project, environment) || environment.deployers !== undefined;

/** Commands find the only protected environment by themselves. */
const envFlag = ({ environments }: Project, name: string): string =>
  environments.every((one) => isProtected(one) === (one.name === name)) ? '' : ` --env ${name}`;

/** The list for a terminal: what a change needs, each action with its signers, and then the actions that nobody can take. */
function actionsText(
  actions: readonly SigningAction[],
  { found: { project }, environment }: SigningContext,
): string {
  const { name, approvals = [], deployers } = environment;
  const needs =
    requiredRules(approvals).length === 0
      ? 'needs no approvals'
      : 'needs approvals from people who neither requested nor wrote it';
  const who = deployers
    ?.map((one) => (typeof one === 'string' ? one : `the jobs of ${one.project}`))
    .join(', ');
  const pipeline = usesDeploy(project, environment)
    ? [
        `ask for a change, or go back to the previous one: ${who ?? 'everybody whom the server knows'}`,
        `    countersign deploy PATH…${envFlag(project, name)}`,
        `    countersign deploy --rollback${envFlag(project, name)}`,
        'list what waits for you, with the ids:',
        '    countersign approve',
      ]
    : [
        'the webhook requires the record of an allowed check:',
        `    countersign check PATH… --env ${name} --key KEY --record record.json --bundle change`,
        '    countersign publish change',
      ];
  const absent = (
    ['waive', 'break-glass', ...(isProtected(environment) ? (['reinstate'] as const) : [])] as const
  )
    .filter((action) => !actions.some((one) => one.action === action))
    .map((action) => `${TITLES[action]}: nobody`);
  const lines = [
    `a change in ${JSON.stringify(name)} ${needs}`,
    ...(isProtected(environment) ? pipeline : []),
    '',
    ...actions.flatMap(linesOf),
    ...absent,
  ];
  return `${lines.map(oneLine).join('\n')}\n`;
}

function linesOf({ action, role, lifts, count, people, forge, commands }: SigningAction): readonly string[] {
  const able = people.filter(({ by }) => by.length > 0).map(({ name, by }) => `${name} (${by.join(' or ')})`);
  const unable = people.filter(({ by }) => by.length === 0).map(({ name }) => name);
  return [
    `${lifts ? `lift ${liftsText(lifts)} for one change` : TITLES[action]}${role === undefined ? '' : ` as ${JSON.stringify(role)}`}: ${count} of ${able.join(', ') || 'nobody'}`,
    ...(unable.length === 0 ? [] : [`    no valid key or login for this: ${unable.join(', ')}`]),
    ...(forge === undefined ? [] : [`    approvals in the forge ${JSON.stringify(forge)} count too`]),
    ...commands.map((command) => `    ${command}`),
  ];
}
