// SPDX-License-Identifier: Apache-2.0
// Derives from the loaded policies and the Project which requests the API server must send to the webhook, besides those of the fixed
// rules. model.ts turns this scope into the webhook configuration.

import { selectorKeys } from '../../../engine/config/namespaces.ts';
import type { Environment, Project } from '../../../engine/config/project.ts';
import { promotionCondition } from '../../../engine/delivery/gitops/index.ts';
import { isGuarded } from '../../../engine/delivery/guarded.ts';
import { type PackedEvaluator, type PackedRules, ruleSetsOf } from '../../../engine/evaluate/packed.ts';
import { REACH } from '../../../engine/policy/reads/reach.ts';
import { type KindReference, kindOfRule } from './kinds.ts';
import { type ApprovedName, namedObjectsOf } from './named.ts';

/** The requests that loaded policies need. */
export interface PolicyScope {
  readonly kinds: readonly KindReference[];
  /** Whether a policy applies to objects of any kind. */
  readonly hasEveryKind?: boolean;
  /** Whether a policy reads the number of replicas, which `kubectl scale` changes. */
  readonly hasScale?: boolean;
  /** The sorted keys of the namespace labels that choose an environment. */
  readonly namespaceLabels: readonly string[];
  /** The match condition that sends a write to an Argo Rollout's status only if somebody other than its controller promotes it. */
  readonly promotions?: string;
  /** Absent if no environment is protected or has freezes. */
  readonly protection?: ProtectionScope;
}

/** The settings of a Project that decide which further requests its protected environments need. */
interface ProtectionScope {
  /** All environments of the cluster. If the patterns of two match a namespace, an unprotected one may win over a protected one. */
  readonly environments: readonly Environment[];
  /** The custom kinds without a namespace that the Project names. Undefined if no protected environment is `clusterScoped`. */
  readonly clusterKinds: readonly KindReference[] | undefined;
  /** The objects without a namespace that approved sets name. */
  readonly approved?: readonly ApprovedName[];
}

/**
 * Custom workloads that are sent if the cluster has them, because the rules for pods apply to their templates. Their controllers never
 * change a template, so a denial cannot stop the controller.
 */
const WORKLOADS: readonly KindReference[] = [
  { group: 'apps.openshift.io', kind: 'DeploymentConfig' },
  { group: 'batch.volcano.sh', kind: 'Job' },
  { group: 'jobset.x-k8s.io', kind: 'JobSet' },
  { group: 'keda.sh', kind: 'ScaledJob' },
  { group: 'kubeflow.org', kind: 'MPIJob' },
  { group: 'kubeflow.org', kind: 'PyTorchJob' },
  { group: 'kubeflow.org', kind: 'TFJob' },
  { group: 'leaderworkerset.x-k8s.io', kind: 'LeaderWorkerSet' },
  { group: 'ray.io', kind: 'RayJob' },
  { group: 'ray.io', kind: 'RayService' },
].map((kind) => ({ ...kind, isOptional: true }));

/**
 * Collects the Kubernetes kinds that policies name, the Project's custom kinds and `WORKLOADS`, and adds the protected environments.
 * @param parts the compiled policies: `{ project, environments }`, or `{ rules }` if one environment evaluates every request (`--env`)
 * @param initialProject the Project at the server's start. It is used if `parts` is undefined or has no Project
 * @param approved the objects without a namespace that approved sets name
 */
export function policyScopeOf(
  parts: PackedEvaluator | undefined,
  initialProject: Project | undefined,
  approved: readonly ApprovedName[] = [],
): PolicyScope {
  const loadedProject = parts !== undefined && 'project' in parts ? parts.project : undefined;
  const named = parts === undefined ? [] : ruleSetsOf(parts).flatMap(kindsOfRules);
  const kinds = [
    ...named.flatMap((name) => kindOfRule(name) ?? []),
    ...((loadedProject ?? initialProject)?.customKinds ?? []).map(({ group, kind }) => ({ group, kind })),
    ...WORKLOADS,
  ];
  // The Project that assigns namespaces to environments. Undefined with `--env`, where a namespace chooses nothing.
  const selecting = parts === undefined ? initialProject : loadedProject;
  const namespaceLabels = selecting === undefined ? [] : selectorKeys(selecting);
  const environments = selecting?.environments ?? onlyEnvironment(parts, initialProject);
  const forRules = {
    kinds,
    namespaceLabels,
    hasEveryKind: named.includes(REACH.everyKind),
    hasScale: named.includes(REACH.replicas) || named.includes(REACH.scale),
    promotions: promotionCondition(loadedProject ?? initialProject),
  };
  if (!environments.some(isGuarded)) return forRules;
  const clusterKinds = environments.some((one) => one.clusterScoped === true && isGuarded(one))
    ? kindsOfProject(loadedProject ?? initialProject)
    : undefined;
  return { ...forRules, protection: { environments, clusterKinds, approved } };
}

/** The protection of objects without a namespace. */
export interface ClusterProtection {
  /** The custom kinds whose objects are all protected. Undefined if no protected environment is `clusterScoped`. */
  readonly clusterKinds: readonly KindReference[] | undefined;
  /** The environments of the objects that are protected by name, by their ids. */
  readonly named: ReadonlyMap<string, string>;
}

/** Says which objects without a namespace are protected. `further` are the kinds of `--judge-kind`. */
export function clusterProtectionOf(
  scope: PolicyScope | undefined,
  further: readonly KindReference[],
): ClusterProtection {
  const { environments = [], clusterKinds: stated, approved = [] } = scope?.protection ?? {};
  const clusterKinds = stated && [...stated, ...further];
  return { clusterKinds, named: namedObjectsOf(approved, environments, clusterKinds) };
}

/** With `serve --env`, that environment has every namespace and the objects without one. */
function onlyEnvironment(
  parts: PackedEvaluator | undefined,
  initialProject: Project | undefined,
): readonly Environment[] {
  const name = parts !== undefined && 'rules' in parts ? parts.rules.environment?.name : undefined;
  return (initialProject?.environments ?? [])
    .filter((one) => one.name === name)
    .map(({ namespaceSelector: _selector, namespacesFrom: _list, ...one }) => ({
      ...one,
      namespaces: ['*'],
      clusterScoped: true,
    }));
}

/** The custom kinds that may lack a namespace: declared ones, and those that operators write (`derived`, as `group/Kind`). */
const kindsOfProject = ({
  customKinds = [],
  derived = [],
}: Partial<Project> = {}): readonly KindReference[] => [
  ...customKinds.filter(({ scope }) => scope === 'Cluster').map(({ group, kind }) => ({ group, kind })),
  ...derived
    .flatMap(({ kinds, owner }) => [...kinds, ...(owner === undefined ? [] : [owner])])
    .map((name) => name.split('/'))
    .flatMap(([group = '', kind]) => (kind === undefined ? [] : [{ group, kind }])),
];

/** The Kubernetes kinds that an environment's policies name, mixed with the markers of `REACH`, such as `*` for every kind. */
export const kindsOfRules = ({ policies }: PackedRules): readonly string[] =>
  policies.flatMap(({ parts }) =>
    parts.kind === 'compiled' ? (parts.compiled.kinds ?? []) : kindsOfModule(parts.file.bytes),
  );

/**
 * The `kinds` of a precompiled WebAssembly policy, as `REACH` marks. Without its source, it may evaluate any kind (`everyKind`), read the
 * replicas (`replicas`) and need the scaled object (`scaledObject`). It is written for the Scale itself (`scale`) only if its bytes contain
 * that name.
 */
function kindsOfModule(module: Uint8Array): readonly string[] {
  const bytes = Buffer.from(module.buffer, module.byteOffset, module.length);
  return [
    REACH.everyKind,
    REACH.replicas,
    REACH.scaledObject,
    ...(bytes.includes('Scale') ? [REACH.scale] : []),
  ];
}
