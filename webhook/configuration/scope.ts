// SPDX-License-Identifier: Apache-2.0
// Derives from the policies and the Project what the webhook must be asked about, besides the fixed rules.
import { selectorKeys } from '../../engine/context/namespaces.ts';
import type { Project } from '../../engine/context/project.ts';
import type { JudgeParts, PackedRules } from '../../engine/review/packed.ts';
import { kindOfRule, type WantedKind } from './kinds.ts';

/** The requests that loaded policies need. */
export interface PolicyScope {
  readonly kinds: readonly WantedKind[];
  /** The sorted keys of the namespace labels that choose an environment. */
  readonly namespaceLabels: readonly string[];
}

/** Workloads of operators that hold a pod template, and whose controllers leave it alone. rules.ts says why that matters. */
const WORKLOADS: readonly WantedKind[] = [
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
 * Collects the kinds from all their sources. A new source is a new line in the list.
 * @param parts the loaded policies; undefined if there are none
 * @param started the Project at the start. It counts if one environment judges every request
 */
export function scopeOf(parts: JudgeParts | undefined, started: Project | undefined): PolicyScope {
  const mapping = parts !== undefined && 'project' in parts ? parts.project : undefined;
  const kinds = [
    ...ruleSetsOf(parts).flatMap(kindsOfRules),
    ...((mapping ?? started)?.customKinds ?? []).map(({ group, kind }) => ({ group, kind })),
    ...WORKLOADS,
  ];
  const selecting = parts === undefined ? started : mapping;
  return { kinds, namespaceLabels: selecting === undefined ? [] : selectorKeys(selecting) };
}

function ruleSetsOf(parts: JudgeParts | undefined): readonly PackedRules[] {
  if (parts === undefined) return [];
  return 'rules' in parts ? [parts.rules] : [...parts.environments.values()];
}

const kindsOfRules = ({ policies }: PackedRules): readonly WantedKind[] =>
  policies
    .flatMap(({ parts }) => (parts.kind === 'compiled' ? (parts.compiled.kinds ?? []) : []))
    .flatMap((name) => kindOfRule(name) ?? []);
