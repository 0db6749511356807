// SPDX-License-Identifier: Apache-2.0
// Reports a fault of a workload once, instead of once for its Deployment, its ReplicaSet and each of its pods.
import { hash } from 'node:crypto';
import { at, listAt, textAt } from '../../attest/members.ts';
import type { Finding } from '../../engine/decide/finding.ts';
import type { Document } from '../../engine/manifest/index.ts';

/** The resources whose objects own others. An owner comes before the resources that it owns, and an audit lists them in this order. */
export const OWNER_RESOURCES: readonly string[] = [
  'cronjobs',
  'deployments',
  'statefulsets',
  'daemonsets',
  'replicationcontrollers',
  'jobs',
  'replicasets',
];

/** The owners that one audit has seen, with the findings that it has reported for each workload. */
export interface Owners {
  /** Whether an object is an earlier revision of a workload that was judged. Nothing runs from such an object. */
  isHistory(document: Document): boolean;
  /**
   * Returns the findings that were not yet reported for the workload of an object. Undefined if the object has an owner and adds nothing.
   * An owner reference alone hides nothing: the owner must have been judged, and each finding that is dropped is in a report.
   */
  unreported(
    resource: string,
    document: Document,
    findings: readonly Finding[],
  ): readonly Finding[] | undefined;
}

export function openOwners(): Owners {
  /** By `namespace/uid`. A Deployment and its ReplicaSets share one set. */
  const workloads = new Map<string, Set<string>>();
  const reportedFor = ({ id, value }: Document): Set<string> | undefined => {
    const owner = listAt(value, 'metadata', 'ownerReferences').find((one) => at(one, 'controller') === true);
    return owner === undefined ? undefined : workloads.get(`${id?.namespace}/${textAt(owner, 'uid')}`);
  };
  return {
    isHistory: (document) => isRevision(document) && reportedFor(document) !== undefined,
    unreported(resource, document, findings) {
      const ofOwner = reportedFor(document);
      const reported = ofOwner ?? new Set<string>();
      const added = findings.filter((one) => !keysOf(one, document).some((key) => reported.has(key)));
      for (const one of added)
        if (!isExcused(one)) for (const key of keysOf(one, document)) reported.add(key);
      // An exemption or a waiver covers the objects that this one owns, but not the other objects of its owner.
      const excused = added.filter(isExcused).flatMap((one) => keysOf(one, document));
      if (OWNER_RESOURCES.includes(resource))
        workloads.set(
          `${document.id?.namespace}/${textAt(document.value, 'metadata', 'uid')}`,
          excused.length === 0 ? reported : new Set([...reported, ...excused]),
        );
      return ofOwner !== undefined && added.length === 0 ? undefined : added;
    },
  };
}

const isRevision = ({ id, value }: Document): boolean =>
  id?.kind === 'ControllerRevision' ||
  (id?.kind === 'ReplicaSet' && at(value, 'spec', 'replicas') === 0 && !at(value, 'status', 'replicas'));

const isExcused = ({ exemption, waiver }: Finding): boolean =>
  exemption !== undefined || waiver !== undefined;

/**
 * Two findings are the same fault if they share a key. The path is no part of it, because a pod has other paths than a template.
 * The second key is for messages that name their own object.
 */
function keysOf({ rule, message }: Finding, { id }: Document): readonly string[] {
  const general = id === undefined ? message : message.replace(id.name, '').replace(id.kind, '');
  return [message, general].map((text) => hash('sha256', `${rule} ${text}`, 'base64'));
}
