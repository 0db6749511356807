// SPDX-License-Identifier: Apache-2.0
// Predicts whether the API server sends the writes of an object to the webhook. The webhook reports an approved set as completely applied
// once it has seen all objects of the set, so it must not wait for objects that are never sent.
import { splitObjectId } from '../../../engine/delivery/ids.ts';
import { isClusterResource, isNeverProtected, pluralOf } from '../../../engine/delivery/reach.ts';
import { BUILT_IN_GROUPS } from '../../../engine/manifest/custom/field_names.ts';
import { isKindAmong } from './kinds.ts';
import type { ClusterProtection } from './scope.ts';

/** The settings of the webhook configuration that decide whether an object is sent. */
export interface SendingSettings extends ClusterProtection {
  readonly exempt: readonly string[];
}

/** Whether the API server sends the writes of an object. @param id `<group>/<Kind>/<namespace>/<name>` */
export function isSentToWebhook({ exempt, clusterKinds, named }: SendingSettings, id: string): boolean {
  if (named.has(id)) return true;
  const { group, kind, namespace, name } = splitObjectId(id);
  // Resources that a cluster needs in order to recover, such as leases and events.
  if (isNeverProtected({ group, resource: pluralOf(kind) })) return false;
  if (group === '' && kind === 'Namespace') return !exempt.includes(name);
  if (namespace !== '') return !exempt.includes(namespace);
  if (clusterKinds === undefined) return false;
  return BUILT_IN_GROUPS.has(group)
    ? isClusterResource({ group, kind })
    : isKindAmong(clusterKinds, { group, kind });
}
