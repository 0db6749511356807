// SPDX-License-Identifier: Apache-2.0
// Turns the kinds that policies evaluate (`Certificate`) into rules of the webhook configuration, which name resources (`certificates` in
// `cert-manager.io`). Resources that a cluster needs in order to recover are never included, because they must work while the webhook is
// down.
import {
  CLUSTER_RESOURCES,
  type GroupKind,
  isNeverProtected,
  isNeverSent,
  pluralOf,
} from '../../../engine/delivery/reach.ts';
import { BUILT_IN_GROUPS } from '../../../engine/manifest/custom/field_names.ts';
import { kindsOfGroup } from '../../../engine/schema/table.ts';
import { UsageError } from '../../../project/usage.ts';
import { CHANGES, FIXED_RULES, type ResourceRule, WRITES } from './rules.ts';

/** A kind that the webhook should evaluate. */
export interface KindReference {
  readonly kind: string;
  /** Absent if only the name of the kind is known, as in most policies. */
  readonly group?: string;
  /** Set if a cluster may lack the kind. It is then never reported as `unknown` or `refused`. */
  readonly isOptional?: true;
  /** Set if a shipped policy names the kind without a group. It then matches only built-in kinds and `KNOWN_GROUPS`. */
  readonly isKnown?: true;
}

export interface KindResource {
  readonly group: string;
  readonly kind: string;
  readonly resource: string;
  /** Set if the cluster says that such objects have no namespace. */
  readonly isClusterScoped?: true;
}

export interface ResolvedKinds {
  /** Rules for the resources that are not among those that the webhook always gets (`FIXED_RULES`), sorted. */
  readonly rules: readonly ResourceRule[];
  /** The kinds whose resource is unknown, as `Kind` or `Kind.group`. */
  readonly unknown: readonly string[];
  /** The kinds that are never sent to the webhook. */
  readonly refused: readonly string[];
}

/**
 * The API groups of the custom kinds that shipped policies name. A kind's name alone is ambiguous: a shipped policy means Flux's `Bucket`,
 * but other operators define a `Bucket` too. Only the groups below are sent to the webhook, so the others work while it is down.
 */
const KNOWN_GROUPS: Readonly<Record<string, readonly string[]>> = {
  'argoproj.io': ['Application', 'ApplicationSet', 'AppProject', 'Rollout'],
  'bitnami.com': ['SealedSecret'],
  'gateway.networking.k8s.io': ['Gateway', 'GRPCRoute', 'HTTPRoute', 'ListenerSet', 'TLSRoute'],
  'gateway.networking.x-k8s.io': ['XListenerSet'],
  'helm.toolkit.fluxcd.io': ['HelmRelease'],
  'image.toolkit.fluxcd.io': ['ImageRepository'],
  'kustomize.toolkit.fluxcd.io': ['Kustomization'],
  'networking.istio.io': ['DestinationRule', 'Gateway'],
  'notification.toolkit.fluxcd.io': ['Receiver'],
  'route.openshift.io': ['Route'],
  'security.istio.io': ['PeerAuthentication'],
  'source.toolkit.fluxcd.io': ['Bucket', 'GitRepository', 'HelmRepository', 'OCIRepository'],
};

/** Reads `Kind` or `Kind.group`; undefined for any other text. */
function parseKindName(text: string): KindReference | undefined {
  const [, kind, group] = /^([A-Z][A-Za-z0-9]*)(?:\.([a-z0-9](?:[a-z0-9.-]*[a-z0-9])?))?$/.exec(text) ?? [];
  if (kind === undefined) return undefined;
  return group === undefined ? { kind } : { kind, group };
}

/**
 * Reads a kind that was found in a policy's source. `?Word` is a string that may be a kind, `Kind.*` means any API group, and a plain
 * `Kind` comes from a shipped policy. Undefined for entries that name no kind.
 */
export function kindOfRule(text: string): KindReference | undefined {
  if (text.startsWith('?')) return { kind: text.slice(1), isOptional: true };
  if (text.endsWith('.*')) return parseKindName(text.slice(0, -2));
  const named = parseKindName(text);
  return named === undefined || named.group !== undefined ? named : { ...named, isKnown: true };
}

/** Reads a value of `--judge-kind`. @throws {UsageError} if it is malformed, or names a kind that is never sent */
export function parseKindFlag(text: string): KindReference {
  const [kind, flag] = [parseKindName(text), `--judge-kind ${JSON.stringify(text)}`];
  if (kind === undefined)
    throw new UsageError(
      `${flag} must be KIND or KIND.GROUP`,
      'for example PersistentVolumeClaim, or Certificate.cert-manager.io',
    );
  if (resolveKinds([kind], []).refused.length > 0)
    throw new UsageError(
      `${flag} names a kind that is never sent to the webhook`,
      'docs/reference/webhook.md#what-is-not-evaluated lists these kinds and the reasons',
    );
  return kind;
}

/**
 * Maps kinds to resources, and builds a webhook rule for each API group. Resources that are always or never sent get no rule.
 * @param served the kinds that the cluster serves, if they are known
 */
export function resolveKinds(
  requested: readonly KindReference[],
  served: readonly KindResource[],
): ResolvedKinds {
  const known = knownResources();
  // Scale is a subresource of many resources, and has a separate rule.
  const found = requested
    .filter(({ kind }) => kind !== 'Scale')
    .map((one) => ({ one, resources: resourcesOf(one, known, served) }));
  const kindNames = (some: typeof found): readonly string[] =>
    [...new Set(some.map(({ one }) => (one.group ? `${one.kind}.${one.group}` : one.kind)))].sort();
  const further = found
    .flatMap(({ resources }) => resources)
    .filter((one) => !isNeverSent(one) && !isFixed(one));
  return {
    rules: [...Map.groupBy(further, ({ group }) => group)].sort(([a], [b]) => (a < b ? -1 : 1)).map(ruleOf),
    unknown: kindNames(
      found.filter(({ one, resources }) => resources.length === 0 && one.isOptional !== true),
    ),
    refused: kindNames(
      found.filter(
        ({ one, resources }) =>
          one.isOptional !== true && resources.length > 0 && resources.every(isNeverSent),
      ),
    ),
  };
}

/** Built-in kinds that users never store, or that only describe a request. */
const NOT_STORED = ['Eviction', 'RangeAllocation', 'ResourcePoolStatusRequest'];

/**
 * The kinds to request for a policy that applies to every kind. Custom kinds without a namespace are left out, because nodes and networks
 * often depend on them.
 */
export const everyKindOf = (served: readonly KindResource[]): readonly KindReference[] =>
  [
    ...knownResources().filter(({ group }) => BUILT_IN_GROUPS.has(group)),
    ...served.filter(({ group, isClusterScoped }) => BUILT_IN_GROUPS.has(group) || !isClusterScoped),
  ]
    .filter((one) => !isNeverProtected(one) && !NOT_STORED.includes(one.kind))
    .map(({ group, kind }) => ({ group, kind, isOptional: true }));

/** Whether one of the references means this kind. A reference without a group matches every group. */
export const isKindAmong = (references: readonly KindReference[], one: GroupKind): boolean =>
  references.some(({ group = one.group, kind }) => group === one.group && kind === one.kind);

/** The webhook rules that protect objects without a namespace: the built-in `CLUSTER_RESOURCES`, and the requested custom kinds. */
export function clusterRulesOf(
  requested: readonly KindReference[],
  served: readonly KindResource[],
): readonly ResourceRule[] {
  const custom = served.filter(
    (one) => !BUILT_IN_GROUPS.has(one.group) && !isNeverProtected(one) && isKindAmong(requested, one),
  );
  return [...Map.groupBy([...CLUSTER_RESOURCES, ...custom], ({ group }) => group)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map((entry) => ({
      ...ruleOf(entry),
      why: 'objects without a namespace',
      operations: CHANGES,
      scope: 'Cluster',
    }));
}

/** The resources of one kind. A name without a group matches every group, as a policy that compares only the kind does. */
function resourcesOf(
  { kind, group, isKnown }: KindReference,
  known: readonly KindResource[],
  served: readonly KindResource[],
): readonly KindResource[] {
  const name = kind.toLowerCase();
  const matches = (one: KindResource): boolean =>
    one.kind.toLowerCase() === name && (group ?? one.group) === one.group;
  return [...known.filter(matches), ...(isKnown === true ? [] : served.filter(matches))];
}

function knownResources(): readonly KindResource[] {
  // No API server has served the group `extensions` since 1.22.
  const groups = [...BUILT_IN_GROUPS].filter((group) => group !== 'extensions');
  const builtIn = groups.flatMap((group) => kindsOfGroup(group).map(({ kind }) => ({ group, kind })));
  const custom = Object.entries(KNOWN_GROUPS).flatMap(([group, kinds]) =>
    kinds.map((kind) => ({ group, kind })),
  );
  return [...builtIn, ...custom].map((one) => ({ ...one, resource: pluralOf(one.kind) }));
}

const isFixed = ({ group, resource }: KindResource): boolean =>
  FIXED_RULES.some(({ groups, resources }) => groups.includes(group) && resources.includes(resource));

const ruleOf = ([group, some]: readonly [string, readonly Omit<KindResource, 'kind'>[]]): ResourceRule => ({
  why: 'further kinds that the policies evaluate',
  groups: [group],
  resources: [...new Set(some.map(({ resource }) => resource))].sort(),
  operations: WRITES,
});
