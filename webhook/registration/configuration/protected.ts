// SPDX-License-Identifier: Apache-2.0
// Builds the additional entries of `webhooks` for protected environments, in which every change requires an approved record.
// Environments with freezes get them too, because a freeze stops the same changes.
// The first entry sends only the writes that policies evaluate. These entries add deletions and all other kinds in protected namespaces,
// and syncs of Argo CD. They exclude the requests of the first entry, so that no request is evaluated twice.
import { isProtected } from '../../../engine/config/delivery.ts';
import type { Environment } from '../../../engine/config/sections.ts';
import { isGuarded } from '../../../engine/delivery/guarded.ts';
import { SYNC_RULES, startsProtectedSync } from './argo_sync.ts';
import {
  anyOf,
  celList,
  IS_MAIN_RESOURCE,
  IS_UPDATE,
  isSubresource,
  type MatchCondition,
  resourceIn,
  unless,
  withName,
} from './cel.ts';
import { changesLabels, FIXED_CONDITIONS, STATUS_UPDATE, volumeGrowth } from './conditions.ts';
import { selectionsOf } from './named.ts';
import { describeProtectedNamespaces, type LabelTerm, type NamespaceLists } from './protected_namespaces.ts';
import { BOOKKEEPING_KINDS, RECOVERY_CONDITIONS } from './recovery.ts';
import { CHANGES, type ResourceRule, WRITES } from './rules.ts';
import { SCALE_RULE, statusRuleOf } from './subresources.ts';

/** One entry of `webhooks`, without the fields that all entries share. */
export interface WebhookEntry {
  /** The comment in the printed configuration. */
  readonly why: string;
  readonly name: string;
  readonly selector: readonly LabelTerm[];
  readonly conditions: readonly MatchCondition[];
  readonly rules: readonly ResourceRule[];
}

/** The facts that the further webhooks depend on. */
export interface ProtectionInputs {
  readonly environments: readonly Environment[];
  readonly lists: NamespaceLists;
  readonly exempt: readonly string[];
  /** The rules of the first webhook. */
  readonly sent: readonly Omit<ResourceRule, 'why'>[];
  /** The conditions with which the first webhook leaves out requests that a protected environment must see. */
  readonly excepted: readonly MatchCondition[];
  /** The keys of the namespace labels whose changes the first webhook gets. */
  readonly namespaceLabels: readonly string[];
  /** The rules for objects without a namespace. */
  readonly clusterRules: readonly ResourceRule[];
  /** The ids of the objects that are protected by name. */
  readonly named: readonly string[];
}

export const WEBHOOK_NAME = 'admit.countersign.dev';
const NAME_LABEL = 'kubernetes.io/metadata.name';

/** Selects the namespaces that are not exempt, by a label that only the API server sets. Anybody could set another label. */
export const notExempt = (exempt: readonly string[]): LabelTerm => ({
  key: NAME_LABEL,
  operator: 'NotIn',
  values: exempt,
});

const NAMESPACED_RULES: readonly ResourceRule[] = [
  {
    why: 'every kind in a protected namespace, because an unknown kind could be a way around the approval',
    groups: ['*'],
    resources: ['*', '*/scale'],
    operations: CHANGES,
    scope: 'Namespaced',
  },
  {
    why: 'the protected namespaces themselves',
    groups: [''],
    resources: ['namespaces'],
    operations: CHANGES,
  },
  { ...statusRuleOf({ groups: ['*'], resources: ['*'] }), scope: 'Namespaced' },
  statusRuleOf({ groups: [''], resources: ['namespaces'] }),
];

const IS_NAMESPACE = resourceIn(['/namespaces']);
/** CEL for the namespace of a request, or ''. A Namespace with a generated name has no `request.namespace`, so its name is used. */
const NAMESPACE = `${IS_NAMESPACE} ? request.name : has(request.namespace) ? request.namespace : ''`;

/**
 * Builds one entry for namespaces that are protected by name (`named`), one for each label selector (`selected`), one for syncs of Argo
 * CD, and those for `single` objects. `conditions` are for the first entry, and keep syncs from it. Both lists are empty if no environment is protected
 * or has freezes.
 */
export function buildProtectionWebhooks(inputs: ProtectionInputs): {
  readonly hooks: readonly WebhookEntry[];
  readonly conditions: readonly MatchCondition[];
} {
  const { environments, exempt } = inputs;
  if (!environments.some(isGuarded)) return { hooks: [], conditions: [] };
  const namespaces = describeProtectedNamespaces(environments, inputs.lists);
  // A sync is checked against approved sets, so an environment that only has freezes needs no entry for syncs.
  const hasSyncs = environments.some(isProtected);
  const isSync = startsProtectedSync(
    describeProtectedNamespaces(environments, inputs.lists, isProtected),
    exempt,
  );
  const notSync = {
    why: 'syncs of Argo CD, which have their own webhook',
    name: 'not-a-sync',
    expression: unless(isSync),
  };
  // The first four exclude Kubernetes' own housekeeping and status updates, which must work while the webhook is down.
  const shared = [
    ...FIXED_CONDITIONS,
    volumeGrowth(exempt),
    ...RECOVERY_CONDITIONS,
    STATUS_UPDATE,
    notSentTwice(inputs),
    ...(hasSyncs ? [notSync] : []),
  ];
  const within = (expression: string): MatchCondition => ({
    why: 'other namespaces',
    name: 'in-protected-namespace',
    expression: withName(NAMESPACE, expression),
  });
  // If the protected names have no patterns, the namespaceSelector lists them too.
  const exact = namespaces.exact?.length
    ? [{ key: NAME_LABEL, operator: 'In', values: namespaces.exact } as const]
    : [];
  // In CEL, `n` is the request's namespace. It is empty for a cluster-scoped object, which is sent only if `clusterRules` protect any.
  const named: WebhookEntry = {
    why: 'Further requests for protected environments.',
    name: `protected.${WEBHOOK_NAME}`,
    selector: [notExempt(exempt), ...exact],
    conditions: [within(`n == '' ? ${inputs.clusterRules.length > 0} : ${namespaces.byName}`), ...shared],
    rules: [
      ...NAMESPACED_RULES,
      ...inputs.clusterRules.flatMap((rule) => [rule, { ...statusRuleOf(rule), scope: 'Cluster' } as const]),
    ],
  };
  const selected = namespaces.selectors.map(
    (terms, index): WebhookEntry => ({
      why: 'Further requests for namespaces that are protected because of their labels.',
      name: `protected-${index + 1}.${WEBHOOK_NAME}`,
      selector: [notExempt(exempt), ...terms],
      conditions: [within(`n != '' && ${namespaces.byLabels}`), ...shared],
      rules: NAMESPACED_RULES,
    }),
  );
  const sync: WebhookEntry = {
    why: 'Syncs of Argo CD into protected namespaces. The Application may be in any namespace, also in an exempt one.',
    name: `sync.${WEBHOOK_NAME}`,
    selector: [],
    conditions: [{ why: 'writes that start no such sync', name: 'starts-a-sync', expression: isSync }],
    rules: SYNC_RULES,
  };
  const single = selectionsOf(inputs.named).map(
    ({ rules, condition }, index): WebhookEntry => ({
      why: 'APIServices and custom objects without a namespace that an approved set names.',
      name: `named-${index + 1}.${WEBHOOK_NAME}`,
      selector: [],
      conditions: [condition, ...shared.filter((one) => one !== BOOKKEEPING_KINDS)],
      rules,
    }),
  );
  if (!hasSyncs) return { hooks: [named, ...selected], conditions: [] };
  return { hooks: [named, ...selected, sync, ...single], conditions: [notSync] };
}

/** Excludes the first webhook's requests, so that none is recorded twice. Requests that its `excepted` conditions skip are still sent. */
function notSentTwice({ sent, excepted, namespaceLabels }: ProtectionInputs): MatchCondition {
  const written = sent
    .filter(({ operations }) => WRITES.every((one) => operations.includes(one)))
    .flatMap(({ groups, resources }) =>
      groups.flatMap((group) => resources.flatMap((one) => (one.includes('/') ? [] : `${group}/${one}`))),
    );
  const cases = [
    `request.operation in ${celList(WRITES)} && (${IS_MAIN_RESOURCE} || ${isSubresource('finalize', 'status')}) && ${resourceIn(written)}`,
    ...(sent.includes(SCALE_RULE) ? [isSubresource('scale')] : []),
    ...(namespaceLabels.length > 0
      ? [`${IS_UPDATE} && ${IS_NAMESPACE} && ${changesLabels(namespaceLabels)}`]
      : []),
  ];
  return {
    why: 'requests that the first webhook gets',
    name: 'not-sent-twice',
    expression: [`!${anyOf(cases)}`, ...excepted.map(({ expression }) => `!(${expression})`)].join(' || '),
  };
}

/**
 * For `doctor`: whether a stored expression equals the desired condition `not-sent-twice`. Its list of resources may differ, as long as the
 * first webhook really gets each resource in it.
 */
export function matchesNotSentTwice(
  stored: string,
  wanted: string,
  isSentFirst: (group: string, resource: string) => boolean,
): boolean {
  const resources = /(?<=^!\(request\.operation in .*?resource\.resource in \[)[^\]]*/;
  const names = resources.exec(stored)?.[0].split(', ') ?? [''];
  return (
    stored.replace(resources, '') === wanted.replace(resources, '') &&
    names.every((name) => {
      const [, group, resource] = /^'([a-z0-9.-]*)\/([a-z0-9-]+)'$/.exec(name) ?? [];
      return group !== undefined && resource !== undefined && isSentFirst(group, resource);
    })
  );
}
