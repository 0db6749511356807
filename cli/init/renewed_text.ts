// SPDX-License-Identifier: Apache-2.0
// The output of `init --accept-existing`, which lists today's findings in a file so that only new ones block. It shows the entries that
// changed, the findings that still block, and the next command.

import { oneLine } from '../../base/escape/log.ts';
import { shellWord } from '../../base/escape/shell.ts';
import { plural } from '../../base/text.ts';
import type { Project } from '../../engine/config/project.ts';
import type { Renewal } from '../../engine/evaluate/decide/accepted.ts';
import type { Decision } from '../../engine/index.ts';
import type { Args } from '../args.ts';
import { criticalUntil } from '../check/accepted.ts';
import { CHECK_FLAG_NAMES } from './accept_flags.ts';
import { checkCommand, scopesOf } from './scope.ts';

/** The renewed entries of one environment, and the Decision that `check` makes with them. */
export interface RenewedEnvironment extends Renewal {
  readonly file: string;
  readonly environment: string;
  readonly decision: Decision;
  readonly criticalDays: number;
}

/** One line about the entries, then one for each thing that the user should know. */
export function renewedText(one: RenewedEnvironment): string {
  const { file, environment, entries, added, removed } = one;
  const changes = [`${added.length} new`, `${removed.length} removed`].join(', ');
  const head = `${file}: ${plural(entries.length, 'accepted finding')} for ${JSON.stringify(environment)} (${changes})`;
  return [head, ...remarks(one).map((line) => `    ${line}`)].map((line) => `${oneLine(line)}\n`).join('');
}

/** `left` has the new findings that were not accepted, because `--accept-new` is missing. */
function remarks({ decision, criticalDays, left, removed, entries }: RenewedEnvironment): readonly string[] {
  const until = criticalUntil(decision, criticalDays);
  const blocking = decision.findings.filter(({ result }) => result === 'fail');
  return [
    ...(until === undefined
      ? []
      : [`critical findings are accepted for ${criticalDays} days: the first blocks again on ${until}`]),
    ...(blocking.length === 0 ? [] : [`still blocking: ${rulesOf(blocking.map(({ rule }) => rule))}`]),
    ...(left.length === 0 ? [] : ['to accept new findings too, add --accept-new']),
    ...(entries.length === 0 && removed.length > 0
      ? ['nothing is left to accept: remove "accepted" from the environment, then the file']
      : []),
  ];
}

const RULES_SHOWN = 5;

/** The most frequent rules with their number of findings. */
function rulesOf(rules: readonly string[]): string {
  const counts = [...Map.groupBy(rules, (rule) => rule)].map(([rule, all]) => [rule, all.length] as const);
  const shown = counts.sort(([, a], [, b]) => b - a).slice(0, RULES_SHOWN);
  const more = counts.length > RULES_SHOWN ? ', …' : '';
  return `${shown.map(([rule, number]) => `${rule} (${number})`).join(', ')}${more}`;
}

/**
 * The commands that check the same objects with the accepted findings.
 * @param project given if the whole folder was checked
 */
export function nextChecksText(args: Args, all: readonly RenewedEnvironment[], project?: Project): string {
  const flags = CHECK_FLAG_NAMES.filter((name) => name !== 'env' && args.has(name)).flatMap((name) => {
    const values = args.list(name);
    return values.length === 0 ? [`--${name}`] : values.flatMap((value) => [`--${name}`, shellWord(value)]);
  });
  const names = all.map(({ environment }) => environment);
  const commands =
    project === undefined
      ? [
          [
            'countersign check',
            ...args.positionals.map(shellWord),
            '--env',
            shellWord(names.length > 1 ? 'all' : (names[0] ?? '')),
          ],
        ]
      : scopesOf(project.environments)
          .filter(({ environment }) => environment === undefined || names.includes(environment))
          .map((scope) => [checkCommand(scope)]);
  const files = [...new Set(all.map(({ file }) => file))];
  const lines = commands.map((command) => `    ${oneLine([...command, ...flags].join(' '))}\n`);
  const what = lines.length === 1 ? 'this check blocks' : 'these checks block';
  return `\nnext: review and commit ${files.join(', ')}; ${what} only what is new:\n${lines.join('')}`;
}
