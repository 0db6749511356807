// SPDX-License-Identifier: Apache-2.0
// The types of the facts that `install` collects about a cluster.
import type { Deliverer } from '../../../engine/config/delivery.ts';
import type { Environment } from '../../../engine/config/project.ts';
import type { Finding } from '../../../engine/evaluate/decide/finding.ts';
import type { Resource } from '../../../kube/resources.ts';
import type { FoundTool } from './deliverers.ts';
import type { Operators } from './operators.ts';

export interface Survey {
  readonly tools: readonly FoundTool[];
  /** The entries that the Project lacks. */
  readonly deliverers: readonly Deliverer[];
  readonly operators: Operators;
  /** The protected namespaces, and those of them that do not exist yet. */
  readonly namespaces: readonly string[];
  readonly missing: readonly string[];
  /** The custom resources that have objects in protected namespaces, and those with which Flux and Argo CD deploy. */
  readonly custom: readonly Resource[];
  /** The environments in whose newly protected namespaces something runs. */
  readonly occupied: readonly Occupied[];
}

export interface Occupied {
  readonly environment: Environment;
  readonly namespaces: readonly string[];
  /** Whether other namespaces of the environment are protected already. */
  readonly isInForce: boolean;
  /** Whether a server that was removed has protected all these namespaces. */
  readonly wasProtected?: boolean;
  readonly workloads: number;
  readonly failures: readonly Finding[];
}
