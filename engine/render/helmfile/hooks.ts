// SPDX-License-Identifier: Apache-2.0
// Sorts the hooks that helmfile runs before it renders. Such a hook may write the chart or the values of any release, unless it only
// talks to the cluster.
import { type Entry, listAt, textAt, textsAt } from './entry.ts';
import { type Gap, markersIn } from './gaps.ts';

/** Commands that write no file. They have no quotes, variables or redirections, and none of kubectl's flags for files of its own. */
const ON_CLUSTER =
  /^(?!.*--(?:log|cache|profile|kubeconfig|output-dir))(?:kubectl (?:annotate|apply|create|get|label|patch|rollout|wait)|echo|sleep)(?: [\w./:=,@ -]*)?$/;

function isOnCluster(hook: Entry): boolean {
  const [command = '', words] = [textAt(hook, 'command'), textsAt(hook, 'args')];
  const isScript = /^(?:\/bin\/)?(?:ba)?sh$/.test(command) && words.length === 2 && words[0] === '-c';
  const commands = isScript
    ? (words[1] ?? '').trim().split(/&&|\|\|?|[;\n]/)
    : [[command, ...words].join(' ')];
  return commands.every((one) => ON_CLUSTER.test(one.trim()) && markersIn(one).length === 0);
}

const preparing = (holder: Entry): readonly Entry[] =>
  listAt(holder, 'hooks').filter((hook) => textsAt(hook, 'events').includes('prepare'));

/** The first hook that leaves a release not checked: one of its own, or one of its helmfile that may write files. */
export const hookBefore = (release: Entry, helmfile: Entry): Entry | undefined =>
  preparing(helmfile).find((hook) => !isOnCluster(hook)) ?? preparing(release)[0];

/** The gaps for the other hooks of a helmfile. They change no release, but nobody checks what they apply. */
export const clusterHooks = (helmfile: Entry): readonly Gap[] =>
  preparing(helmfile)
    .filter(isOnCluster)
    .map((hook) => ({
      reason: 'a hook would run commands that may change the cluster',
      remedy: 'move the objects that it applies into a release',
      location: hook.at(),
    }));
