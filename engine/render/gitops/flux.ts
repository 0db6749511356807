// SPDX-License-Identifier: Apache-2.0
// Translates a Flux Kustomization into the Kustomize build that gives the objects which Flux would apply.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { KUSTOMIZATIONS } from '../recognise.ts';
import { shownPath } from '../root.ts';
import { type Artifact, inRepository } from './artifact/artifact.ts';
import { openIn } from './artifact/opened.ts';
import type { GitOpsContext, Plan } from './context.ts';
import { missingOptionalWarnings, referencedData } from './data.ts';
import { ignoredFieldWarnings } from './ignored_fields.ts';
import type { SpecNode, UnsupportedFields } from './spec.ts';
import type { Unknown } from './unknown.ts';

/** Fields that control when and how Flux applies objects, but do not change the objects. */
const IGNORED = [
  'interval',
  'retryInterval',
  'timeout',
  'prune',
  'wait',
  'force',
  'suspend',
  'dependsOn',
  'healthChecks',
  'healthCheckExprs',
  'serviceAccountName',
  'kubeConfig',
  'deletionPolicy',
  'buildMetadata',
];
const USED = [
  'sourceRef',
  'path',
  'targetNamespace',
  'namePrefix',
  'nameSuffix',
  'patches',
  'images',
  'components',
  'ignoreMissingComponents',
  'commonMetadata',
  'postBuild',
  'decryption',
  'ignore',
];

const UNSUPPORTED: UnsupportedFields = {
  patchesStrategicMerge: [
    'belongs to API versions that Flux no longer supports',
    'move its patches to "patches"',
  ],
  patchesJson6902: ['belongs to API versions that Flux no longer supports', 'move its patches to "patches"'],
  validation: [
    'belongs to API versions that Flux no longer supports',
    'remove it: the API server validates the objects',
  ],
};

/**
 * Plans the build of a Kustomization as Flux's kustomize-controller does it. `edit` changes the kustomization before the build, and `after`
 * the objects afterwards. A `SpecNode` is a field of the manifest, and its `allowOnly` refuses fields that are neither used nor ignored.
 */
export function fluxKustomization(kustomization: SpecNode, context: GitOpsContext): Plan {
  const spec = kustomization.at('spec');
  const namespace = kustomization.at('metadata').at('namespace').text();
  spec.allowOnly(USED, IGNORED, UNSUPPORTED);
  const { source, plan } = openIn(spec.at('sourceRef'), spec.at('path'), namespace, context);
  const metadata = spec.at('commonMetadata');
  metadata.allowOnly(['labels', 'annotations']);
  const { substitute, unknown } = variablesOf(spec.at('postBuild'), namespace, context);
  for (const patch of spec.at('patches').list()) patch.allowOnly(['patch', 'target']);
  const decryption = spec.at('decryption');
  if (decryption.isPresent && decryption.at('provider').requiredText() !== 'sops')
    decryption.at('provider').refuse('is not supported by Flux', 'set it to sops');
  return {
    kind: 'kustomize',
    ...plan,
    ...(unknown && { unknown }),
    warnings: [
      ...externalArtifactWarnings(spec.at('sourceRef'), context),
      ...spec
        .at('ignore')
        .list()
        .flatMap((rule) => ignoredFieldWarnings(rule.at('paths'))),
      ...missingOptionalWarnings(spec.at('postBuild').at('substituteFrom'), namespace, context),
    ],
    source: {
      ...source,
      // Flux builds with LoadRestrictionsNone, inside the source.
      isUnrestricted: true,
      changedBy: { fields: spec, folder: source.path },
      ...(decryption.isPresent ? { isDecrypted: true } : {}),
      edit: {
        // Like Flux, makes a kustomization of all manifests in a folder that has none.
        generate: true,
        namespace: spec.at('targetNamespace').text() ?? '',
        namePrefix: spec.at('namePrefix').text() ?? '',
        nameSuffix: spec.at('nameSuffix').text() ?? '',
        patches: spec.at('patches').objects(),
        images: spec.at('images').objects(),
        components: componentsOf(spec, source),
      },
      after: {
        ...(substitute === undefined ? {} : { substitute }),
        labels: metadata.at('labels').map() ?? {},
        annotations: metadata.at('annotations').map() ?? {},
      },
    },
  };
}

/** Warns about an ExternalArtifact: it is composed of files of other sources, whose paths may differ from those in the repository. */
const externalArtifactWarnings = (reference: SpecNode, { root, search }: GitOpsContext): readonly string[] =>
  search === undefined && reference.at('kind').text() === 'ExternalArtifact'
    ? [
        `the files of ExternalArtifact ${JSON.stringify(reference.at('name').requiredText())} are read below ${JSON.stringify(shownPath(root))}: check that they have the same paths there as in the artifact, or pass another folder with --root`,
      ]
    : [];

/** The Kustomize components. With `ignoreMissingComponents`, those that are missing or that Flux's ignore rules exclude are dropped. */
function componentsOf(
  spec: SpecNode,
  { path, artifact, root }: { readonly path: string; readonly artifact: Artifact; readonly root: string },
): readonly string[] {
  const mayMiss = spec.at('ignoreMissingComponents').flag();
  const isThere = (folder: string): boolean =>
    existsSync(folder) &&
    KUSTOMIZATIONS.map((name) => join(folder, name)).every(
      (file) => !existsSync(file) || artifact(inRepository(file, root)),
    );
  return spec
    .at('components')
    .texts()
    .filter((component) => !mayMiss || isThere(join(path, component)));
}

/** A variable that no manifest uses. It keeps the map from being empty, which would turn substitution off. */
const UNUSED = '_countersign_unused';

/** The variables of `postBuild`. Inline values override values of ConfigMaps and Secrets. Line breaks are removed, as in Flux. */
function variablesOf(
  postBuild: SpecNode,
  namespace: string | undefined,
  context: GitOpsContext,
): { readonly substitute?: Readonly<Record<string, string>>; readonly unknown?: Unknown } {
  postBuild.allowOnly(['substitute', 'substituteFrom', 'substituteStrategy']);
  if (!postBuild.isPresent) return {};
  const references = postBuild.at('substituteFrom').list();
  for (const reference of references) reference.allowOnly(['kind', 'name', 'optional']);
  const layers = [
    ...references.flatMap((reference) => referencedData(reference, namespace, context) ?? []),
    { name: '', data: postBuild.at('substitute').map() ?? {}, hidden: [] },
  ];
  // `null` stands for a value that only the cluster has.
  const entriesOf = ({ data, hidden = [] }: (typeof layers)[number]) => [
    ...Object.entries(data),
    ...hidden.map((name) => [name, null] as const),
  ];
  const variables = [...new Map<string, string | null | undefined>(layers.flatMap(entriesOf))];
  const objects = layers.filter(({ hidden }) => hidden?.length !== 0).map(({ name }) => name);
  // Without variables, Flux replaces nothing, unless the strategy is `Always`. UNUSED then makes sure that default values are filled in.
  const isAlways = postBuild.at('substituteStrategy').text() === 'Always' || objects.length > 0;
  // A value of a Secret may be binary. It then counts as a variable that is not set, and using it is an error.
  const substitute = Object.fromEntries([
    ...(isAlways ? [[UNUSED, ''] as const] : []),
    ...variables.map(([name, value]) =>
      typeof value === 'string' ? ([name, value.replaceAll('\n', '')] as const) : ([UNUSED, ''] as const),
    ),
  ]);
  if (objects.length === 0) return { substitute };
  const open = layers.findLastIndex(({ hidden }) => hidden === undefined);
  const unknown = {
    objects,
    variables: variables.filter(([, value]) => value === null).map(([name]) => name),
    ...(open >= 0 && { allBut: layers.slice(open + 1).flatMap(({ data }) => Object.keys(data)) }),
  };
  return { substitute, unknown };
}
