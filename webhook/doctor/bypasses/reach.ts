// SPDX-License-Identifier: Apache-2.0
// Two checks of `countersign doctor` for changes that nobody has approved: mutating webhooks and policies that alter objects in protected
// namespaces, and custom kinds that the API server never sends to the webhook.
import { at, listAt, textAt } from '../../../base/json/fields.ts';
import { isProtected } from '../../../engine/config/delivery.ts';
import type { Project } from '../../../engine/config/project.ts';
import { isNeverProtected } from '../../../engine/delivery/reach.ts';
import { isNamedWebhook } from '../../registration/configuration/named.ts';
import { type Diagnosis, diagnosesFor } from '../diagnosis.ts';
import { type Api, labelsOf, listAllObjects, nameOf, rulesMatch, selectorMatches } from '../objects.ts';

const ADMISSION = '/apis/admissionregistration.k8s.io';
/** Clusters serve mutating policies in one or several of these versions, or in none. */
const POLICY_VERSIONS = ['v1', 'v1beta1', 'v1alpha1'];

/** Lists the mutating webhooks and policies that apply in one of these namespaces. Rejects with {ClusterError} CLUSTER_* */
export async function checkMutators(api: Api, namespaces: readonly unknown[]): Promise<Diagnosis> {
  const { ok, warn } = diagnosesFor('mutation');
  const applies = (match: unknown): boolean =>
    namespaces.some((one) => selectorMatches(at(match, 'namespaceSelector'), labelsOf(one)));
  const webhooks = (await listAllObjects(api, `${ADMISSION}/v1/mutatingwebhookconfigurations`)).flatMap(
    (configuration) =>
      listAt(configuration, 'webhooks')
        .filter(applies)
        .map(
          (webhook) =>
            `webhook ${textAt(webhook, 'name')}, in MutatingWebhookConfiguration ${nameOf(configuration)}`,
        ),
  );
  const bindings = await Promise.all(
    POLICY_VERSIONS.map((version) =>
      listAllObjects(api, `${ADMISSION}/${version}/mutatingadmissionpolicybindings`),
    ),
  );
  const policies = bindings
    .flat()
    .filter((binding) => applies(at(binding, 'spec', 'matchResources')))
    .map(
      (binding) =>
        `MutatingAdmissionPolicy ${textAt(binding, 'spec', 'policyName')}, by binding ${nameOf(binding)}`,
    );
  const details = [...new Set([...webhooks, ...policies])].sort();
  if (details.length === 0) return ok('no mutating webhook or policy applies in a protected namespace');
  const message =
    'these change objects before the webhook sees them; a change is denied unless "mutations" allows it';
  return {
    ...warn(
      message,
      'allow only what they need under "mutations" of the environment, because anybody may then make those changes',
    ),
    details,
  };
}

/**
 * Warns of custom kinds whose writes never reach the webhook: one result for namespaced kinds, and one for cluster-scoped kinds.
 * Rejects with {ClusterError} CLUSTER_*
 */
export async function checkUnsentKinds(
  api: Api,
  webhooks: readonly unknown[],
  project: Project | undefined,
): Promise<readonly Diagnosis[]> {
  const unsent = (await listAllObjects(api, '/apis/apiextensions.k8s.io/v1/customresourcedefinitions'))
    .map((definition) => at(definition, 'spec'))
    .filter((spec) => !isSent(spec, webhooks));
  const namesOf = (scope: string): readonly string[] =>
    unsent
      .filter((spec) => textAt(spec, 'scope') === scope)
      .map((spec) => `${textAt(spec, 'names', 'kind')}.${textAt(spec, 'group')}`)
      .sort();
  return [customKindsOf(namesOf('Namespaced')), clusterScopedOf(namesOf('Cluster'), project)];
}

/** Whether the webhook gets the writes of a CRD's kind. Kinds that a cluster needs for recovery (`isNeverProtected`) are never sent. */
function isSent(spec: unknown, webhooks: readonly unknown[]): boolean {
  const [group = '', resource = ''] = [textAt(spec, 'group'), textAt(spec, 'names', 'plural')];
  const scopes = ['*', undefined, textAt(spec, 'scope')];
  const rules = webhooks
    .filter((one) => !isNamedWebhook(textAt(one, 'name')))
    .flatMap((one) => listAt(one, 'rules'))
    .filter((rule) => scopes.includes(textAt(rule, 'scope')));
  return (
    !isNeverProtected({ group, resource }) &&
    ['CREATE', 'UPDATE'].every((operation) => rulesMatch({ rules }, group, resource, operation))
  );
}

const REGISTER = 'let only their operators write them, or start the server with --judge-kind KIND.GROUP';

function customKindsOf(details: readonly string[]): Diagnosis {
  const { ok, warn } = diagnosesFor('custom-kinds');
  if (details.length === 0) return ok('the webhook sees every custom kind that has a namespace');
  return {
    ...warn('the webhook does not see these custom kinds, so they need no record', REGISTER),
    details,
  };
}

function clusterScopedOf(details: readonly string[], project: Project | undefined): Diagnosis {
  const { ok, warn } = diagnosesFor('cluster-scoped');
  if (!project?.environments.some((one) => one.clusterScoped === true && isProtected(one)))
    return warn(
      'objects without a namespace need no record, such as ClusterRoleBindings, CustomResourceDefinitions and PersistentVolumes',
      'set "clusterScoped: true" in an environment that requires a record',
    );
  if (details.length === 0)
    return ok('objects without a namespace need a record, except the kinds that the webhook never sees');
  return {
    ...warn(
      'the webhook does not see these custom kinds without a namespace, so only the objects that an approved set names need a record',
      REGISTER,
    ),
    details,
  };
}
