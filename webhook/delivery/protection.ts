// SPDX-License-Identifier: Apache-2.0
// Tells the delivery check which environments of the loaded Project this server protects, and to which environment a request belongs. In a
// protected environment, every change requires an approved record.
import { isProtected } from '../../engine/config/delivery.ts';
import { environmentOfNamespace, needsCluster } from '../../engine/config/namespaces.ts';
import type { Environment } from '../../engine/config/project.ts';
import type { Approvals } from '../../engine/delivery/bundle/set.ts';
import type { Load } from '../../engine/delivery/bundle/stale.ts';
import { splitObjectId } from '../../engine/delivery/ids.ts';
import { pluralOf } from '../../engine/delivery/reach.ts';
import type { PolicyInForce } from '../../engine/evaluate/binding.ts';
import type { Placement } from '../../engine/index.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { ApprovedName } from '../registration/configuration/named.ts';

/** The settings for the delivery check from one load of the Project. */
export interface ProtectionSettings {
  /** The Project with only the environments of this cluster. */
  readonly found: LoadedProject;
  /** The environment that evaluates every request. Undefined: the namespace of a request decides. */
  readonly only: string | undefined;
  /** The policies in force, by environment. */
  readonly policies: ReadonlyMap<string, readonly PolicyInForce[]>;
  /** The environment of an APIService or custom object without a namespace that an approved set names. */
  readonly environmentNaming?: (id: string) => string | undefined;
  /** The versions that this server has loaded, by environment. */
  readonly loads?: ReadonlyMap<string, readonly Load[]>;
}

export const evaluatedEnvironments = ({ found, only }: ProtectionSettings): readonly Environment[] =>
  found.project.environments.filter(({ name }) => only === undefined || name === only);

export const protectedEnvironments = (protection: ProtectionSettings): readonly Environment[] =>
  evaluatedEnvironments(protection).filter(isProtected);

/** The objects without a namespace in the sets. An invalid change bundle cannot add one. */
export const namesWithoutNamespace = ({ sets }: Approvals): readonly ApprovedName[] =>
  sets
    .filter(({ refusal }) => refusal === undefined)
    .flatMap(({ objects, deletes, environment }) =>
      [...objects.keys(), ...deletes]
        .filter((id) => splitObjectId(id).namespace === '')
        .map((id) => ({ id, environment })),
    );

/** The kind of a custom resource that `derived` names. A server without a protected environment does not watch the definitions. */
export const kindAmongDeclared = (
  { found: { project } }: ProtectionSettings,
  group: string,
  plural: string,
): string | undefined =>
  (project.derived ?? [])
    .flatMap(({ kinds }) => kinds.map((name) => name.split('/')))
    .find(([its, kind]) => its === group && kind !== undefined && pluralOf(kind) === plural)?.[1];

/** The environment that protects an object by its name, if any. */
export function environmentOfNamed(id: string, protection: ProtectionSettings): Environment | undefined {
  const name = protection.environmentNaming?.(id);
  return protectedEnvironments(protection).find((one) => one.name === name);
}

/**
 * The environment of a namespace, by the same rules that choose its policies.
 * @param placement the environment that labels or a list in the cluster assign, if the name alone does not decide
 */
export function environmentOfRequest(
  namespace: string | undefined,
  placement: Placement | undefined,
  { found: { project }, only }: ProtectionSettings,
): Environment | undefined {
  if (only === undefined && !needsCluster(project, namespace))
    return environmentOfNamespace(project, namespace);
  return project.environments.find(({ name }) => name === (only ?? placement?.environment));
}
