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
      const added = findings.filter((finding) => !reported.has(keyOf(finding, document)));
      for (const finding of added) reported.add(keyOf(finding, document));
      if (OWNER_RESOURCES.includes(resource))
        workloads.set(`${document.id?.namespace}/${textAt(document.value, 'metadata', 'uid')}`, reported);
      return ofOwner !== undefined && added.length === 0 ? undefined : added;
    },
  };
}

const isRevision = ({ id, value }: Document): boolean =>
  id?.kind === 'ControllerRevision' ||
  (id?.kind === 'ReplicaSet' && at(value, 'spec', 'replicas') === 0 && !at(value, 'status', 'replicas'));

/** The same fault has another path in a pod than in a template, and a message may begin with the kind and name of its object. */
function keyOf({ rule, result, message }: Finding, { id }: Document): string {
  const general = message.replace(`${id?.kind} ${id?.name}`, '').replace(`${id?.kind} "${id?.name}"`, '');
  return hash('sha256', `${rule} ${result} ${general}`, 'base64');
}
