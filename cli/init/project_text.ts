// SPDX-License-Identifier: Apache-2.0
// Formats the `countersign.yaml` that `init` writes. It is built line by line, because each guess gets a comment.
import { oneLine } from '../../base/escape/log.ts';
import { firstFew } from '../../base/text.ts';
import type { Guess } from './guess/guess.ts';
import { protectedNames, REQUIRE_LINES, trustLines } from './record_text.ts';
import { type NewState, STATE } from './state.ts';

export const projectText = (guesses: readonly Guess[], packVersion: number, state: NewState): string =>
  [
    '# countersign init guessed these settings. The comments say from what: correct what is wrong.',
    'apiVersion: countersign.dev/v1alpha1',
    'kind: Project',
    'environments:',
    ...guesses.flatMap((one, index) =>
      environmentLines(one, one.cluster !== undefined || index === 0, packVersion),
    ),
    '# warn: the webhook blocks no namespace that is missing above, and evaluates nothing there; deny is safer once all are listed',
    'unmapped: warn',
    'ledger:',
    `  directory: ${STATE}`,
    ...trustLines(protectedNames(guesses), state),
    '',
  ].join('\n');

function environmentLines(guess: Guess, isClusterScoped: boolean, packVersion: number): readonly string[] {
  const { name, tier, namespaces, cluster } = guess;
  return [
    `  # ${originOf(guess)}`,
    `  - name: ${scalar(name)}`,
    `    tier: ${tier}`,
    ...(cluster === undefined
      ? []
      : [
          '    # environments with the same namespaces must be in different clusters; the name is a guess',
          '    # serve and audit then require --cluster NAME',
          `    cluster: ${scalar(cluster)}`,
        ]),
    ...pathLines(guess),
    `    # ${originOfNamespaces(guess)}`,
    ...(namespaces.includes('kube-system')
      ? ['    # check evaluates kube-system, but the webhook never does, so that a cluster can recover']
      : []),
    `    namespaces: ${flow(namespaces)}`,
    ...(isClusterScoped
      ? [
          '    # and the objects without a namespace: ClusterRole, CustomResourceDefinition, …; the webhook evaluates those of the whole cluster',
          '    clusterScoped: true',
        ]
      : []),
    ...(tier === 'production' ? REQUIRE_LINES : []),
    '    # warn: the webhook denies only what a change adds, so that what runs today can be scaled and restarted',
    '    existing: warn',
    '    # before you switch the webhook on, let the rules only warn (also in check); countersign rollout shows what they would deny',
    '    # enforce: warn',
    '    # findings of high and critical severity block, all others warn',
    '    failOn: high',
    '    # faults that existed before only warn with: countersign check --against COMMIT',
    '    against: allow',
    ...packLines(guess, packVersion),
  ];
}

const pathLines = ({ checked, values }: Guess): readonly string[] => [
  ...(checked === undefined
    ? []
    : ['    # what countersign check reads for this environment', `    paths: ${flow(checked)}`]),
  ...(values === undefined ? [] : ['    # the values files of each chart', '    values:']),
  ...Object.entries(values ?? {}).map(([chart, files]) => `      ${scalar(chart)}: ${flow(files, 6)}`),
];

/** Used if no image was found: the rule needs a registry, and images without one come from here. */
const DEFAULT_REGISTRY = 'docker.io';

const packLines = ({ registries }: Guess, packVersion: number): readonly string[] => [
  '    packs:',
  '      - name: baseline',
  `        version: ${packVersion}`,
  '        parameters:',
  `          # ${registries.length === 0 ? 'no image was found, so enter your own; ' : ''}the registries that images may come from: host, or host/path`,
  '          # for the webhook, add those of injected sidecars and of images that operators start',
  '          images.registry:',
  `            registries: ${flow(registries.length === 0 ? [DEFAULT_REGISTRY] : registries, 12)}`,
];

const PATHS_SHOWN = 3;

function originOf({ paths: named, declaredIn, checked }: Guess): string {
  const paths = declaredIn === undefined ? named : [declaredIn, ...named];
  if (paths.length === 0 && checked !== undefined) return 'for the files that no other environment has';
  if (paths.length === 0)
    return 'no folder or file of values is named after an environment, so this is the only one';
  return oneLine(`from ${firstFew(paths, PATHS_SHOWN)}`);
}

function originOfNamespaces({ assumed, context }: Guess): string {
  if (assumed === undefined) return 'the namespaces that the manifests name';
  const source =
    context?.namespace === assumed ? `kubectl's context ${JSON.stringify(context.name)}` : 'kubectl';
  return oneLine(`manifests that name no namespace go to ${JSON.stringify(assumed)}, as ${source} does it`);
}

/** Names that YAML reads as text without quotes. */
const PLAIN = /^[a-z][-a-z0-9./_]*$/;
const NOT_TEXT = /^(?:true|false|yes|no|on|off|y|n|null)$/;

const scalar = (text: string): string =>
  PLAIN.test(text) && !NOT_TEXT.test(text) ? text : JSON.stringify(text);

const WIDTH = 100;

/** A list on one line, or one item a line if it is long. `depth` is the indentation of its key. */
const flow = (items: readonly string[], depth = 4): string => {
  const indent = ' '.repeat(depth);
  const texts = items.map(scalar);
  const line = `[${texts.join(', ')}]`;
  return line.length <= WIDTH
    ? line
    : `[\n${texts.map((text) => `${indent}  ${text},\n`).join('')}${indent}]`;
};
