// SPDX-License-Identifier: Apache-2.0
// Finds the receivers of a Project. Entries of `notify` with the same kind and variables are one receiver, whichever environments list them.
import type { NotifyRule } from '../../engine/config/process.ts';
import type { Project } from '../../engine/config/project.ts';

export interface Receiver extends Omit<NotifyRule, 'when'> {
  /** The name of its row in the outbox. The servers of several clusters can share a database, so it names the cluster. */
  readonly key: string;
  /** The words of `when`, by environment. */
  readonly wants: ReadonlyMap<string, ReadonlySet<string>>;
}

export function receiversOf(
  project: Pick<Project, 'environments'> | undefined,
  cluster: string | undefined,
): readonly Receiver[] {
  const receivers = new Map<string, Receiver & { readonly wants: Map<string, ReadonlySet<string>> }>();
  for (const { name, notify = [] } of project?.environments ?? [])
    for (const { when, ...rule } of notify) {
      const key = [cluster ?? '-', rule.to, rule.url, rule.secret ?? '-'].join(' ');
      const receiver = receivers.get(key) ?? { ...rule, key, wants: new Map() };
      receiver.wants.set(name, new Set([...(receiver.wants.get(name) ?? []), ...when]));
      receivers.set(key, receiver);
    }
  return [...receivers.values()];
}

/** The environments for which a receiver wants this word of `when`. */
export const environmentsWanting = ({ wants }: Receiver, word: string): readonly string[] =>
  [...wants].flatMap(([name, words]) => (words.has(word) ? name : []));
