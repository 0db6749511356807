// SPDX-License-Identifier: Apache-2.0
// Builds the ValidatingWebhookConfiguration, which tells the API server which requests to send to the webhook. It is derived from the
// loaded policies and the Project. `--print-manifest` prints this model, `--register` writes it to the cluster, and `doctor` compares the
// cluster with it.

import type { MatchCondition } from './cel.ts';
import {
  CLAIM_KINDS,
  FIXED_CONDITIONS,
  MADE_CLAIMS,
  namespaceLabels,
  onlyPromotions,
  STATUS_UPDATE,
  volumeGrowth,
} from './conditions.ts';
import {
  clusterRulesOf,
  everyKindOf,
  type KindReference,
  type KindResource,
  type ResolvedKinds,
  resolveKinds,
} from './kinds.ts';
import { buildProtectionWebhooks, notExempt, WEBHOOK_NAME, type WebhookEntry } from './protected.ts';
import type { NamespaceLists } from './protected_namespaces.ts';
import { FIXED_RULES, type ResourceRule } from './rules.ts';
import { clusterProtectionOf, type PolicyScope } from './scope.ts';
import { AUTOSCALED_DOWN, SCALE_RULE, subresourceRulesOf } from './subresources.ts';
import { type ClientAddress, clientAddressOf, type WebhookTarget } from './target.ts';

export const CONFIGURATIONS = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';

/** Without this annotation, Azure's AKS keeps adding to the `namespaceSelector` of every webhook. */
export const FIXED_ANNOTATIONS = { 'admissions.enforcer/disabled': 'true' } as const;

/** An evaluation is cut off after a few seconds. An API server has 34 s for a request, and calls all validating webhooks in parallel. */
const TIMEOUT_SECONDS = 10;

/** The operator's settings for a configuration. */
export interface ConfigurationSettings {
  /** The name of the object. */
  readonly name: string;
  readonly target: WebhookTarget;
  /** The namespaces that are not evaluated, besides kube-system. The server's own must be among them, so that it can always restart. */
  readonly exempt: readonly string[];
  /** Kinds to evaluate besides those that the policies name. */
  readonly kinds: readonly KindReference[];
  /** How long an API server waits for an answer, from 1 to 30. */
  readonly timeoutSeconds?: number | undefined;
}

/** A configuration without its `caBundle`. It also lists the requested kinds that are `unknown`, or `refused` as vital to a cluster. */
export interface WebhookConfiguration extends Omit<ResolvedKinds, 'rules'> {
  readonly name: string;
  readonly address: ClientAddress;
  readonly timeoutSeconds: number;
  readonly exempt: readonly string[];
  readonly conditions: readonly MatchCondition[];
  readonly rules: readonly ResourceRule[];
  /** Further entries of `webhooks` for protected environments, or none. `conditions` and `rules` above belong to the first entry. */
  readonly further: readonly WebhookEntry[];
}

/**
 * Sends updates of namespaces, because a changed label can move a namespace to another environment. The subresources can change labels too.
 */
const NAMESPACE_UPDATES: ResourceRule = {
  why: 'changes of the labels that choose the environment of a namespace',
  groups: [''],
  resources: ['namespaces', 'namespaces/finalize', 'namespaces/status'],
  operations: ['UPDATE'],
};

/**
 * Builds the configuration. Its first webhook gets the writes of the fixed resources, such as pods, and of the kinds that the policies name
 * (`scope`). Protected environments add further webhooks for deletions and all other kinds. `lists` has the namespaces that ConfigMaps
 * assign to environments.
 * @param served the kinds that the cluster serves; empty without a connection
 * @throws {WebhookError} URL_UNUSABLE
 */
export function buildConfiguration(
  settings: ConfigurationSettings,
  scope: PolicyScope,
  served: readonly KindResource[],
  lists: NamespaceLists = new Map(),
): WebhookConfiguration {
  const { rules, unknown, refused } = resolveKinds(
    [...scope.kinds, ...settings.kinds, ...(scope.hasEveryKind ? everyKindOf(served) : [])],
    served,
  );
  // `hasScale`: a policy reads the replicas, which `kubectl scale` changes. A claim is a PersistentVolumeClaim or a ResourceClaim.
  const isScaleSent = scope.hasScale === true || settings.kinds.some(({ kind }) => kind === 'Scale');
  const isClaimNamed = [...scope.kinds, ...settings.kinds].some(({ kind }) => CLAIM_KINDS.includes(kind));
  // Conditions that exclude autoscalers' scale-downs and controllers' volume claims. Protected environments still get those requests.
  const excepted = [
    ...(isScaleSent ? [AUTOSCALED_DOWN] : []),
    ...(scope.hasEveryKind && !isClaimNamed ? [MADE_CLAIMS] : []),
  ];
  const exempt = [...new Set(['kube-system', ...settings.exempt])];
  // Whether policies evaluate Namespaces. If not, an extra rule sends the label changes that move a namespace between environments.
  const areEvaluated = rules.some(
    ({ groups, resources }) => groups.includes('') && resources.includes('namespaces'),
  );
  const hasLabels = scope.namespaceLabels.length > 0 && !areEvaluated;
  const sent = [
    ...FIXED_RULES,
    ...subresourceRulesOf(rules),
    ...(isScaleSent ? [SCALE_RULE] : []),
    ...rules,
    ...(hasLabels ? [NAMESPACE_UPDATES] : []),
  ];
  const { environments = [] } = scope.protection ?? {};
  const { clusterKinds, named } = clusterProtectionOf(scope, settings.kinds);
  // The rules for objects without a namespace. `clusterKinds` is undefined if no environment protects such objects.
  const clusterRules = clusterKinds === undefined ? [] : clusterRulesOf(clusterKinds, served);
  const { namespaceLabels: labels } = scope;
  const protection = buildProtectionWebhooks({
    environments,
    lists,
    exempt,
    sent,
    excepted,
    namespaceLabels: labels,
    clusterRules,
    named: [...named.keys()],
  });
  return {
    name: settings.name,
    address: clientAddressOf(settings.target),
    timeoutSeconds: settings.timeoutSeconds ?? TIMEOUT_SECONDS,
    exempt,
    conditions: [
      // Each condition keeps some requests from the first webhook, mostly routine writes that must succeed while it is down.
      ...FIXED_CONDITIONS,
      volumeGrowth(exempt),
      onlyPromotions(scope.promotions),
      ...(rules.length > 0 ? [STATUS_UPDATE] : []),
      ...(hasLabels ? [namespaceLabels(scope.namespaceLabels, false)] : []),
      ...excepted,
      ...protection.conditions,
    ],
    rules: sent,
    further: protection.hooks,
    unknown,
    refused,
  };
}

/** The first webhook, which every configuration has. */
export const firstHookOf = ({ exempt, conditions, rules }: WebhookConfiguration): WebhookEntry => ({
  why: 'The requests that rules evaluate.',
  name: WEBHOOK_NAME,
  selector: [notExempt(exempt)],
  conditions,
  rules,
});

/** All entries of `webhooks`. */
export const webhooksOf = (configuration: WebhookConfiguration, caBundle: string) =>
  [firstHookOf(configuration), ...configuration.further].map((hook) =>
    webhookOf(configuration, caBundle, hook),
  );

/**
 * One entry of `webhooks`, with every default that the API server would add, so that it can be compared with a stored one.
 * @see https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers/
 */
export function webhookOf(
  configuration: WebhookConfiguration,
  caBundle: string,
  { name, selector, conditions, rules }: WebhookEntry = firstHookOf(configuration),
) {
  const { address, timeoutSeconds } = configuration;
  return {
    name,
    admissionReviewVersions: ['v1'],
    sideEffects: 'NoneOnDryRun',
    failurePolicy: 'Fail',
    matchPolicy: 'Equivalent',
    timeoutSeconds,
    namespaceSelector: selector.length === 0 ? {} : { matchExpressions: selector },
    objectSelector: {},
    matchConditions: conditions.map(({ name, expression }) => ({ name, expression })),
    clientConfig: { ...address, caBundle: Buffer.from(caBundle).toString('base64') },
    rules: rules.map(({ groups, resources, operations, scope = '*' }) => ({
      apiGroups: groups,
      apiVersions: ['*'],
      resources,
      operations,
      scope,
    })),
  };
}
