// SPDX-License-Identifier: Apache-2.0
// The last line of a denial: the address of the decision in the web UI, or a `countersign explain` command that works on this machine.

import { shellWord } from '../../base/escape/shell.ts';
import type { Decision } from '../../engine/index.ts';
import type { Installation } from '../../project/installation.ts';
import { readRulePage } from '../../project/policies/pages.ts';
import type { Args } from '../args.ts';
import { RULE_FLAGS } from '../flags/rules.ts';
import { PROJECT_SERVER } from '../inputs/proved.ts';
import { groupByRule } from '../output/groups.ts';

const SWITCHES: ReadonlySet<string> = new Set(['v0-compatible', 'plain-http']);
const LISTS: ReadonlySet<string> = new Set(['policy', 'allow-private', 'token-service']);

/** Repeats the given flags among `names` as words of a command line. `SWITCHES` have no value, and `LISTS` may be given several times. */
const flagsOf = (args: Args, names: readonly string[]): readonly string[] =>
  names
    .filter((name) => args.has(name) && (name !== 'v0-compatible' || args.has('policy')))
    .flatMap((name) => {
      if (SWITCHES.has(name)) return [`--${name}`];
      return (LISTS.has(name) ? args.list(name) : [args.text(name) ?? '']).flatMap((value) => [
        `--${name}`,
        value,
      ]);
    });

const command = (...words: readonly string[]): string =>
  ['countersign', 'explain', ...words.map(shellWord)].join(' ');

/** The rule at the top of the report. */
const worstRule = ({ findings }: Decision): string | undefined =>
  groupByRule(findings.filter(({ result }) => result === 'fail' || result === 'warn'))[0]?.rule;

/** The explanation of a check on this machine. Only a recorded decision can be found by its id, so any other names its worst rule. */
export function localExplanation(
  decision: Decision,
  args: Args,
  { policies }: Installation,
): string | undefined {
  if (decision.verdict === 'deny' && args.has('record'))
    return command(decision.id, ...flagsOf(args, ['project', 'state']));
  const rule = worstRule(decision);
  if (rule === undefined) return undefined;
  return command(rule, ...flagsOf(args, readRulePage(policies, rule) === undefined ? RULE_FLAGS : []));
}

/** The explanation of a check by a server. The CI job has neither the server's ledger nor the server's custom rules. */
export function serverExplanation(
  { decision, page }: { readonly decision: Decision; readonly page: string | undefined },
  args: Args,
  { policies }: Installation,
): string | undefined {
  const [rule, record] = [worstRule(decision), args.text('record')];
  if (rule === undefined || page !== undefined) return page;
  if (args.text('server') === PROJECT_SERVER) return command(decision.id, ...flagsOf(args, ['project']));
  if (record !== undefined && decision.verdict === 'deny')
    return command(record, ...flagsOf(args, ['project']));
  if (readRulePage(policies, rule) !== undefined) return command(rule);
  return `where the server's ledger is, run ${command(decision.id)}`;
}
