// SPDX-License-Identifier: Apache-2.0
// The application of the week, in two versions. The second has another image, and replaces one ConfigMap.
import { template } from '../healing/objects.ts';

const object = (apiVersion: string, kind: string, name: string, rest: object): object => ({
  ...{ apiVersion, kind, metadata: { name, namespace: 'shop' } },
  ...rest,
});

export const imageOf = (version: number): string =>
  `registry.example/web@sha256:${String(version).repeat(64)}`;

const selecting = (name: string) => ({ selector: { matchLabels: { app: name } } });

export function shop(version: 1 | 2): readonly object[] {
  const container = {
    ...{ name: 'web', image: imageOf(version), envFrom: [{ configMapRef: { name: `settings-${version}` } }] },
    resources: { requests: { cpu: 0.1, memory: '1024Mi' } },
    securityContext: { runAsNonRoot: true, allowPrivilegeEscalation: false },
  };
  const scaled = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' } };
  return [
    object('v1', 'ConfigMap', `settings-${version}`, { data: { version: String(version) } }),
    object('v1', 'Secret', 'database', { stringData: { password: '<path:shop/database#password>' } }),
    object('v1', 'Service', 'web', { spec: { selector: { app: 'web' }, ports: [{ port: 80 }] } }),
    object('networking.k8s.io/v1', 'NetworkPolicy', 'closed', { spec: { podSelector: {} } }),
    object('apps/v1', 'Deployment', 'web', {
      spec: { ...selecting('web'), template: template('web', [], { containers: [container] }) },
    }),
    object('apps/v1', 'StatefulSet', 'db', {
      spec: { ...selecting('db'), replicas: 1, template: template('db', []) },
    }),
    object('autoscaling/v2', 'HorizontalPodAutoscaler', 'web', {
      spec: { ...scaled, minReplicas: version + 2, maxReplicas: version + 2 },
    }),
  ];
}

export const listOf = (items: readonly object[]): object => ({ apiVersion: 'v1', kind: 'List', items });
