// SPDX-License-Identifier: Apache-2.0
import type { Chart, Component, Extra } from './charts.ts';

/** One installation of a chart. Its name is also its namespace, and the start of the names of its cluster-wide objects. */
export interface Release {
  readonly chart: Chart;
  readonly name: string;
  /** Each version has another image tag and another configuration. */
  readonly version: number;
}

/** An object, and the collection that it is written to. */
export interface Manifest {
  readonly collection: string;
  readonly name: string;
  readonly body: object;
  /** Helm deletes the object of a hook and creates it again, instead of updating it. */
  readonly isHook?: true;
}

const RBAC = 'rbac.authorization.k8s.io';

/** The objects of a release, in the order in which Helm would write them. */
export function manifestsOf(release: Release): Manifest[] {
  const { chart, name, version } = release;
  const local = (group: string, resource: string, body: object): Manifest =>
    inNamespace(release, group, resource, chart.name, body);
  return [
    local('', 'serviceaccounts', {}),
    local('', 'secrets', { stringData: { password: `version-${version}` } }),
    local('', 'configmaps', {
      data: { 'config.yaml': `revision: ${version}\npassword_file: /etc/secret/password\n` },
    }),
    ...(chart.rights === undefined
      ? []
      : [
          inCluster(release, RBAC, 'clusterroles', name, { rules: chart.rights.map(ruleOf) }),
          inCluster(release, RBAC, 'clusterrolebindings', name, binding(release, 'ClusterRole', name)),
        ]),
    local(RBAC, 'roles', { rules: [ruleOf('coordination.k8s.io leases get,create,update')] }),
    local(RBAC, 'rolebindings', binding(release, 'Role', chart.name)),
    local('', 'services', {
      spec: { selector: { chart: chart.name }, ports: [{ name: 'http', port: 80, targetPort: 'http' }] },
    }),
    ...chart.components.map((component) => workloadOf(release, component)),
    ...(chart.extras ?? []).map((extra) => EXTRAS[extra](release)),
  ];
}

/** The name of a workload. Each version runs a Job of its own, as a hook of Helm does. */
export const nameOf = ({ version }: Release, { kind, name }: Component): string =>
  kind === 'Job' ? `${name}-${version}` : name;

function manifest(
  { version }: Release,
  collection: string,
  name: string,
  body: object,
  more: object = {},
): Manifest {
  const labels = {
    'app.kubernetes.io/managed-by': 'Helm',
    'app.kubernetes.io/version': `1.${version}.0`,
    ...more,
  };
  return { collection, name, body: { metadata: { name, labels }, ...body } };
}

const rootOf = (group: string): string => (group === '' ? '/api/v1' : `/apis/${group}/v1`);

const inNamespace = (
  release: Release,
  group: string,
  resource: string,
  name: string,
  body: object,
): Manifest => manifest(release, `${rootOf(group)}/namespaces/${release.name}/${resource}`, name, body);

const inCluster = (
  release: Release,
  group: string,
  resource: string,
  name: string,
  body: object,
  labels?: object,
): Manifest => manifest(release, `${rootOf(group)}/${resource}`, name, body, labels);

function ruleOf(text: string): object {
  const [groups = [], resources, verbs] = text.split(' ').map((part) => part.split(','));
  return { apiGroups: groups.map((group) => (group === 'core' ? '' : group)), resources, verbs };
}

const binding = ({ chart, name }: Release, kind: string, role: string): object => ({
  roleRef: { apiGroup: RBAC, kind, name: role },
  subjects: [{ kind: 'ServiceAccount', name: chart.name, namespace: name }],
});

function workloadOf(release: Release, component: Component): Manifest {
  const { kind, replicas = 1, hasClaim } = component;
  const labels = { chart: release.chart.name, component: component.name };
  const template = {
    metadata: { labels, annotations: { 'checksum/config': `${release.version}` } },
    spec: podOf(release, component),
  };
  const job = { template: { spec: { ...template.spec, restartPolicy: 'OnFailure' } } };
  const selected = { selector: { matchLabels: labels }, template };
  const claim = {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '8Gi' } } },
  };
  const spec = {
    Deployment: { ...selected, replicas },
    StatefulSet: {
      ...selected,
      replicas,
      serviceName: release.chart.name,
      ...(hasClaim ? { volumeClaimTemplates: [claim] } : {}),
    },
    DaemonSet: selected,
    Job: job,
    CronJob: { schedule: '0 3 * * *', jobTemplate: { spec: job } },
  }[kind];
  return inNamespace(
    release,
    kind.endsWith('Job') ? 'batch' : 'apps',
    `${kind.toLowerCase()}s`,
    nameOf(release, component),
    { spec },
  );
}

function podOf({ chart, version }: Release, component: Component): object {
  const { security = 'restricted', hostPaths = [] } = component;
  const volumes = [
    { name: 'config', configMap: { name: chart.name } },
    { name: 'tmp', emptyDir: {} },
    ...hostPaths.map((path, index) => ({ name: `host-${index}`, hostPath: { path } })),
  ];
  const base = {
    image: `${chart.image}:1.${version}.0`,
    env: [{ name: 'ADMIN_PASSWORD', valueFrom: { secretKeyRef: { name: chart.name, key: 'password' } } }],
    volumeMounts: volumes.map(({ name }) => ({ name, mountPath: `/mnt/${name}` })),
    ...(security === 'restricted'
      ? {
          securityContext: {
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            capabilities: { drop: ['ALL'] },
          },
        }
      : {}),
  };
  const probe = { httpGet: { path: '/healthz', port: 8080 } };
  return {
    serviceAccountName: chart.name,
    ...(security === 'none'
      ? {}
      : { securityContext: { runAsNonRoot: true, runAsUser: 1001, fsGroup: 1001 } }),
    ...(component.hasInit ? { initContainers: [{ ...base, name: 'prepare' }] } : {}),
    containers: [
      { ...base, name: 'main', readinessProbe: probe, livenessProbe: probe, ...component.container },
    ],
    volumes,
    ...component.pod,
  };
}

const EXTRAS: Readonly<Record<Extra, (release: Release) => Manifest>> = {
  Ingress: (release) => {
    const backend = { service: { name: release.chart.name, port: { name: 'http' } } };
    const rules = [
      { host: `${release.name}.example`, http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } },
    ];
    return inNamespace(release, 'networking.k8s.io', 'ingresses', release.chart.name, { spec: { rules } });
  },
  IngressClass: (release) =>
    inCluster(release, 'networking.k8s.io', 'ingressclasses', release.name, {
      spec: { controller: `example.org/${release.name}` },
    }),
  NetworkPolicy: (release) =>
    inNamespace(release, 'networking.k8s.io', 'networkpolicies', release.chart.name, {
      spec: { podSelector: {}, ingress: [{ ports: [{ port: 8080 }] }], egress: [{}] },
    }),
  PodDisruptionBudget: (release) =>
    inNamespace(release, 'policy', 'poddisruptionbudgets', release.chart.name, {
      spec: { maxUnavailable: 2, selector: { matchLabels: { chart: release.chart.name } } },
    }),
  CustomResourceDefinition: (release) => {
    const group = `${release.name}.example.org`;
    const versions = [
      { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } },
    ];
    const spec = { group, scope: 'Namespaced', names: { plural: 'settings', kind: 'Setting' }, versions };
    return inCluster(release, 'apiextensions.k8s.io', 'customresourcedefinitions', `settings.${group}`, {
      spec,
    });
  },
  CSIDriver: (release) =>
    inCluster(release, 'storage.k8s.io', 'csidrivers', `${release.name}.example.org`, {
      spec: { attachRequired: false },
    }),
  'aggregated role': (release) =>
    inCluster(
      release,
      RBAC,
      'clusterroles',
      `${release.name}-view`,
      { rules: [ruleOf(`${release.name}.example.org settings get,list,watch`)] },
      { [`${RBAC}/aggregate-to-view`]: 'true' },
    ),
  'cluster-admin': (release) =>
    inCluster(
      release,
      RBAC,
      'clusterrolebindings',
      `${release.name}-admin`,
      binding(release, 'ClusterRole', 'cluster-admin'),
    ),
  'role of a hook': (release) => {
    const rules = [ruleOf('admissionregistration.k8s.io validatingwebhookconfigurations get,update')];
    return { ...inCluster(release, RBAC, 'clusterroles', `${release.name}-hook`, { rules }), isHook: true };
  },
  'test pod': (release) => {
    const spec = { restartPolicy: 'Never', containers: [{ name: 'wget', image: 'busybox:latest' }] };
    return { ...inNamespace(release, '', 'pods', 'test', { spec }), isHook: true };
  },
};
