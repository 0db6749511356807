// SPDX-License-Identifier: Apache-2.0
// The generators of an ApplicationSet that ask a cluster or a service. A check asks nobody, so their items come from the environment's
// `generators`. Clusters may also come from their Secrets in the repository.
import { type Document, fieldOf, isObject, type JsonObject, textField } from '../../../../manifest/index.ts';
import { configDataOf } from '../../objects.ts';
import type { SpecNode } from '../../spec.ts';
import { eachOf } from '../each.ts';
import type { Expansion } from './expansion.ts';
import { flattened, mapOf, normalized, selectorOf } from './parameters.ts';

const SECRET_TYPE = 'argocd.argoproj.io/secret-type';
const LOCAL = { name: 'in-cluster', server: 'https://kubernetes.default.svc' };

/** The items that the environment lists for this ApplicationSet, or else for all. */
const listed = (kind: string, { name, context }: Expansion): readonly JsonObject[] | undefined =>
  context.generators?.[`${name}/${kind}`] ?? context.generators?.[kind];

const refuseUnlisted = (generator: SpecNode, kind: string, why: string): never =>
  generator.refuse(why, `list its items under "generators.${kind}" of the environment in countersign.yaml`);

/** The parameters of `clusterDecisionResource`, `scmProvider`, `pullRequest` or `plugin`. Their filters are not applied. */
export function askedParameters(
  kind: string,
  generator: SpecNode,
  expansion: Expansion,
): readonly JsonObject[] {
  const items =
    listed(kind, expansion) ??
    refuseUnlisted(generator, kind, 'asks a cluster or a service, which a check does not do');
  const input = mapOf(generator.at('input').at('parameters'));
  return items
    .map((item) => (kind === 'plugin' ? { ...item, generator: { input: { parameters: input } } } : item))
    .map((item) => (expansion.isGo ? item : flattened(item)));
}

/** @see https://argo-cd.readthedocs.io/en/stable/operator-manual/applicationset/Generators-Cluster/ */
export function clusterParameters(generator: SpecNode, expansion: Expansion): readonly JsonObject[] {
  generator.allowOnly(['selector', 'values', 'flatList', 'template']);
  const selector = generator.at('selector');
  const isSelected = selectorOf(selector);
  const stated = listed('clusters', expansion);
  // Fetched content never gets the values of Secrets, because it could send them away as part of an address.
  const { search, objects } = expansion.context;
  const selected = (stated ?? (search?.isFetched ? [] : objects.flatMap(clusterOfSecret)))
    .map(withDefaults)
    .filter(({ metadata }) => isSelected(metadata.labels));
  const distinct = [...new Map(selected.map((one) => [JSON.stringify(one), one])).values()];
  if (stated === undefined && distinct.length === 0) {
    const why = 'asks Argo CD for its clusters, and the repository has no Secret of a cluster that matches';
    eachOf([generator], () => refuseUnlisted(generator, 'clusters', why)).refusals.forEach(expansion.note);
    return [];
  }
  // Argo CD's own cluster needs no Secret. It then has no labels, and only a generator without a selector finds it.
  const hasLocal =
    stated === undefined &&
    selector.at('matchLabels').keys().length + selector.at('matchExpressions').list().length === 0 &&
    distinct.every(({ server }) => server !== LOCAL.server);
  const local = hasLocal ? [{ ...LOCAL, nameNormalized: LOCAL.name, project: '' }] : [];
  return [...distinct, ...local].map((cluster) => (expansion.isGo ? cluster : flattened(cluster)));
}

function withDefaults(cluster: JsonObject) {
  const name = textField(cluster, 'name') ?? '';
  const [labels, annotations] = ['labels', 'annotations']
    .map((key) => fieldOf(fieldOf(cluster, 'metadata'), key))
    .map((map) => (isObject(map) ? map : undefined));
  return {
    nameNormalized: normalized(name),
    project: '',
    ...cluster,
    name,
    server: textField(cluster, 'server') ?? '',
    metadata: { labels: { [SECRET_TYPE]: 'cluster', ...labels }, ...(annotations && { annotations }) },
  };
}

/** Reads the public fields of a cluster's Secret. Those of a Secret that SOPS encrypted are not known. */
function clusterOfSecret(document: Document): readonly JsonObject[] {
  if (document.id?.kind !== 'Secret') return [];
  const metadata = fieldOf(document.value, 'metadata') ?? {};
  if (textField(fieldOf(metadata, 'labels'), SECRET_TYPE) !== 'cluster') return [];
  const { name, server, project = '' } = configDataOf(document);
  if (name === undefined || server === undefined || !/^https?:/.test(server)) return [];
  return [{ name, server, project, metadata }];
}
