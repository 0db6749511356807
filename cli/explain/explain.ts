// SPDX-License-Identifier: Apache-2.0
// `countersign explain`: prints the list of rules, the page of one rule or error code, or the reasons for a recorded decision.
import { statSync } from 'node:fs';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject } from '../../project/project.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { REGISTRY_FLAGS } from '../flags/bundles.ts';
import { LEDGER_FLAGS } from '../flags/ledger.ts';
import { RULE_FLAGS } from '../flags/rules.ts';
import { type Io, mayColour } from '../io.ts';
import { columnsOf } from '../output/layout.ts';
import { ASKING_FLAGS } from '../server/flags.ts';
import { ruleList } from './list.ts';
import { terminalText } from './markdown.ts';
import { RECORD_ID } from './record_id.ts';
import { rulePage } from './rule.ts';

export const explain: Command = {
  name: 'explain',
  summary: 'Explains a rule, an error code, or why a change was denied and who can let it through.',
  positionals: '[RULE|ID|RECORD] [PATH…]',
  details: [
    'RULE is the name in brackets behind a finding, such as pod.host-path. Without an argument, lists the rules that apply.',
    "ID is the id or the index of a decision on the Project's server or in the ledger, and RECORD the file that check --record wrote. The output says what was denied, who can let it through, and with which commands. PATH, the manifests of the change, becomes part of the commands.",
    'What a record says is shown without verifying it: countersign verify record does that.',
  ].join('\n'),
  flags: {
    policy: {
      value: 'PATH',
      multiple: true,
      help: 'folder or file of Rego policies, or a policy bundle, with more rules',
    },
    'v0-compatible': { needs: ['policy'], help: 'read these policies as Rego from before OPA 1.0' },
    env: { value: 'NAME', help: 'list only the rules of this environment' },
    ...ASKING_FLAGS,
    key: {
      value: 'FILE|URI',
      help: 'your private key, to print it in the commands for a decision; an SSH key also signs the requests to the server',
    },
    ...LEDGER_FLAGS,
    ...REGISTRY_FLAGS,
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  const [name, ...paths] = args.positionals;
  const subject = name === undefined ? 'list' : isRecordName(name) ? 'decision' : 'rule';
  refuseIdle(args, subject);
  const installation = findInstallation();
  const reader = openYamlReader(installation.toolchain);
  const context = { args, io, installation, reader, found: findProject(args.text('project'), reader) };
  const style = { columns: columnsOf(io), colour: mayColour(io) };
  if (name === undefined) io.out(await ruleList(context, style.columns));
  else if (subject === 'decision') {
    const { recordPage } = await import('./recorded.ts');
    io.out(terminalText(await recordPage(name, paths, context), style));
  } else io.out(terminalText(await rulePage(name, context), style));
  return 0;
}

/** The flags that have an effect on each subject. */
const USED = {
  list: [...RULE_FLAGS, 'env'],
  rule: RULE_FLAGS,
  decision: ['project', 'state', 'ledger', ...Object.keys(ASKING_FLAGS)],
} as const;
const SUBJECTS = { list: 'the list of rules', rule: 'a rule', decision: 'a decision' } as const;

function refuseIdle(args: Args, subject: keyof typeof USED): void {
  if (subject === 'rule' && args.positionals.length > 1)
    throw new UsageError('more than one rule is given', 'countersign explain RULE');
  const used: readonly string[] = USED[subject];
  const idle = Object.keys(explain.flags).find((flag) => args.has(flag) && !used.includes(flag));
  if (idle !== undefined)
    throw new UsageError(`--${idle} has no effect on ${SUBJECTS[subject]}`, 'leave it out');
}

/** The index or id of a record in the ledger, or a file. No rule has such a name. */
const isRecordName = (name: string): boolean =>
  RECORD_ID.test(name) || statSync(name, { throwIfNoEntry: false })?.isFile() === true;
