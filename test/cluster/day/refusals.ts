// SPDX-License-Identifier: Apache-2.0
import { readAuditLog } from '../audit-log.ts';
import { PROVISIONER } from './install.ts';

/** A refusal, with the reason why a platform engineer wants to be asked. */
export interface Wanted {
  readonly kind: string;
  /** The name without the prefix of its release: `NAMESPACE/NAME`, or `NAME` for a cluster-wide object. */
  readonly object: string;
  readonly rules: readonly string[];
  readonly why: string;
}

const TAKES_WEBHOOK_OUT =
  'it may rewrite every webhook configuration, so it could switch admission control off';
const CSI_RULES = ['pod.added-capabilities', 'pod.host-namespaces', 'pod.host-path', 'pod.privileged'];

/** Everything that `deny` refuses when the twenty charts are installed. Each is a power over nodes or over the whole cluster. */
export const WANTED: readonly Wanted[] = [
  {
    kind: 'ClusterRole',
    object: 'argo-cd',
    rules: ['rbac.admission', 'rbac.escalation', 'rbac.wildcard'],
    why: 'it may do everything',
  },
  { kind: 'ClusterRole', object: 'cert-manager', rules: ['rbac.admission'], why: TAKES_WEBHOOK_OUT },
  { kind: 'ClusterRole', object: 'ingress-nginx-hook', rules: ['rbac.admission'], why: TAKES_WEBHOOK_OUT },
  {
    kind: 'ClusterRole',
    object: 'keda',
    rules: ['rbac.escalation', 'rbac.wildcard'],
    why: 'it may read every Secret, and run commands in every pod through nodes/proxy',
  },
  {
    kind: 'ClusterRole',
    object: 'vault',
    rules: ['rbac.admission'],
    why: 'it may rewrite every mutating webhook, and so change every new pod',
  },
  {
    kind: 'ClusterRoleBinding',
    object: 'velero-admin',
    rules: ['rbac.cluster-admin'],
    why: 'it may do everything',
  },
  { kind: 'DaemonSet', object: 'csi-driver-nfs/node', rules: CSI_RULES, why: 'it is root on every node' },
  {
    kind: 'DaemonSet',
    object: 'fluent-bit/agent',
    rules: ['pod.host-path'],
    why: 'it may read and change the logs of all pods',
  },
  {
    kind: 'DaemonSet',
    object: 'node-exporter/agent',
    rules: ['pod.host-namespaces', 'pod.host-path', 'pod.runtime-socket'],
    why: 'it sees all files and processes of every node',
  },
  {
    kind: 'Deployment',
    object: 'csi-driver-nfs/controller',
    rules: CSI_RULES,
    why: 'it is root on its node',
  },
];

/** A wanted refusal as `refusals` words it. */
export const lineOf = (prefix: string, { kind, object, rules }: Wanted): string =>
  `alice ${kind.toLowerCase()}s ${prefix}-${object}: ${rules.join(' ')}`;

/** The exemptions of a platform engineer: one for each wanted refusal, limited to its object and its rules, and one for the provisioner. */
export function exemptionsFor(prefix: string): object[] {
  const until = new Date(Date.now() + 30 * 86_400_000).toISOString().slice(0, 10);
  const accepted = WANTED.map(({ kind, object, rules, why }) => {
    const [first, second] = `${prefix}-${object}`.split('/');
    const place = second === undefined ? { names: [first] } : { namespaces: [first], names: [second] };
    return { reason: `accepted although ${why}`, until, kinds: [kind], ...place, rules };
  });
  const volumes = { users: [PROVISIONER], kinds: ['PersistentVolume'], rules: ['pod.host-path'] };
  return [...accepted, { reason: 'volumes are folders on the nodes', until, ...volumes }];
}

/**
 * Returns a function that lists the webhook's refusals since its last call, as "USER RESOURCE OBJECT: RULES". The list comes from the API
 * server's audit log, so it also has the refusals that only a controller saw.
 */
export function watchRefusals(auditLog: string): () => string[] {
  let seen = 0;
  return () => {
    const events = readAuditLog(auditLog).slice(seen);
    seen += events.length;
    const lines = events
      .filter(
        ({ message, isDryRun }) =>
          message.includes('admission webhook "admit.countersign.dev" denied') && !isDryRun,
      )
      .map(({ user, resource, namespace, name, message }) => {
        const rules = new Set([...message.matchAll(/^- ([\w.-]+): /gm)].map(([, rule]) => rule));
        const object = [namespace, name.replace(/^(node-debugger)-.*/, '$1')].filter(Boolean).join('/');
        return `${user} ${resource} ${object}: ${[...rules].sort().join(' ') || message}`;
      });
    return [...new Set(lines)].sort();
  };
}
