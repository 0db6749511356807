// SPDX-License-Identifier: Apache-2.0
// Makes charts and Kustomize folders that cost what public ones cost: helpers, a schema of values, generated passwords and certificates,
// large CRDs, and workloads with findings.
import { stringify } from 'yaml';

/** Texts by their paths. */
export type Files = Readonly<Record<string, string>>;

const times = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => make(index));

/** A CRD of about 10 kB for each group of fields, with descriptions that are folded over several lines. */
function definition(plural: string, groups: number): string {
  const description =
    'Sets a property of the workload. It is optional, and the default depends on the cluster. '
      .repeat(3)
      .trim();
  const objectOf = (count: number, field: () => object) => ({
    type: 'object',
    properties: Object.fromEntries(times(count, (index) => [`field${index}`, field()])),
  });
  const spec = objectOf(groups, () => objectOf(22, () => ({ description, type: 'string' })));
  const schema = { openAPIV3Schema: { type: 'object', properties: { spec } } };
  return stringify({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.example.com` },
    spec: {
      group: 'example.com',
      names: { kind: `X${plural}`, plural },
      scope: 'Namespaced',
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  });
}

const HELPERS = `{{- define "labels" -}}
app.kubernetes.io/instance: {{ .Release.Name | trunc 63 | trimSuffix "-" }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- range $key, $value := .Values.labels }}
{{ $key }}: {{ tpl $value $ | quote }}
{{- end }}
{{- end }}
`;

const metadata = (part: string): string =>
  `metadata:\n  name: {{ .Release.Name }}-${part}\n  labels: {{- include "labels" . | nindent 4 }}\n`;

const templatesOf = (part: string): [string, string][] => [
  [
    `templates/${part}/deployment.yaml`,
    `{{- $own := mergeOverwrite (deepCopy .Values.common) .Values.${part} }}
apiVersion: apps/v1
kind: Deployment
${metadata(part)}spec:
  replicas: {{ $own.replicas }}
  selector:
    matchLabels: {app: ${part}}
  template:
    metadata:
      labels: {app: ${part}}
      annotations:
        checksum/config: {{ include (print $.Template.BasePath "/${part}/config.yaml") . | sha256sum }}
    spec:
      containers:
        - name: ${part}
          image: {{ printf "%s/${part}:%s" $own.registry $own.tag | quote }}
          securityContext: {{- toYaml $own.securityContext | nindent 12 }}
          resources: {{- toYaml $own.resources | nindent 12 }}
          env:
            {{- range $name, $value := $own.env }}
            - name: {{ $name }}
              value: {{ tpl $value $ | quote }}
            {{- end }}
`,
  ],
  [
    `templates/${part}/config.yaml`,
    `apiVersion: v1\nkind: ConfigMap\n${metadata(part)}data: {{- toYaml .Values.${part}.env | nindent 2 }}\n`,
  ],
  [
    `templates/${part}/service.yaml`,
    `apiVersion: v1\nkind: Service\n${metadata(part)}spec:\n  selector: {app: ${part}}\n  ports: [{port: 80}]\n`,
  ],
];

const secret = (data: string): string =>
  `apiVersion: v1\nkind: Secret\n${metadata('secret')}data:\n  ${data}\n`;

const SECURITY = { runAsNonRoot: true, allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };

/** Ten charts with 1 to 10 workloads. Three have a password, one a certificate, and two CRDs of 0.5 MB. */
export const generatedCharts = (): readonly Files[] =>
  times(10, (index) => {
    const parts = times(index + 1, (part) => `part${part}`);
    const env = Object.fromEntries(times(12, (at) => [`SETTING_${at}`, `{{ .Release.Namespace }}-${at}`]));
    const resources = { limits: { memory: '128Mi' } };
    const common = {
      replicas: 1,
      registry: 'registry.example.com',
      tag: '1.0',
      securityContext: index % 3 === 1 ? { privileged: true } : SECURITY,
      resources,
    };
    const values = { labels: { team: '{{ .Release.Namespace }}' }, common };
    const properties = Object.fromEntries(times(200, (at) => [`part${at}`, { type: 'object' }]));
    return {
      'Chart.yaml': stringify({ apiVersion: 'v2', name: `chart${index}`, version: '1.0.0' }),
      'values.yaml': stringify({
        ...values,
        ...Object.fromEntries(parts.map((part) => [part, { env: { ...env } }])),
      }),
      'values.schema.json': JSON.stringify({ type: 'object', properties }),
      'templates/_helpers.tpl': HELPERS,
      ...Object.fromEntries(parts.flatMap(templatesOf)),
      ...(index % 3 === 2 && { 'templates/secret.yaml': secret('password: {{ randAlphaNum 20 | b64enc }}') }),
      ...(index === 4 && { 'templates/secret.yaml': secret('ca.crt: {{ (genCA "ca" 365).Cert | b64enc }}') }),
      ...(index === 3 && { 'crds/things.yaml': definition('things', 50) }),
      ...(index === 7 && { 'templates/crd.yaml': definition('others', 50) }),
    };
  });

function workload(name: string): string {
  const labels = { app: name };
  const containers = [{ name, image: 'registry.example.com/app', securityContext: SECURITY }];
  const template = { metadata: { labels: { ...labels } }, spec: { containers } };
  const spec = { selector: { matchLabels: labels }, template };
  return stringify({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec });
}

/** 30 applications, each a base with five workloads and two overlays. Every third has a CRD of 0.5 MB. */
export const generatedOverlays = (): Files =>
  Object.fromEntries(
    times(30, (index): [string, string][] => {
      const app = `app${index}`;
      const resources: [string, string][] = times(5, (at) => [`web${at}.yaml`, workload(`${app}-web${at}`)]);
      if (index % 3 === 0) resources.push(['crd.yaml', definition(`${app}s`, 50)]);
      const overlay = (name: string): [string, string] => [
        `${app}/overlays/${name}/kustomization.yaml`,
        stringify({
          resources: ['../../base'],
          namespace: `${app}-${name}`,
          labels: [{ pairs: { stage: name } }],
          images: [{ name: 'registry.example.com/app', newTag: `1.${index}` }],
          configMapGenerator: [{ name: 'settings', literals: [`STAGE=${name}`] }],
          patches: [{ target: { kind: 'Deployment' }, patch: '- {op: add, path: /spec/replicas, value: 2}' }],
        }),
      ];
      return [
        ...resources.map(([file, text]): [string, string] => [`${app}/base/${file}`, text]),
        [`${app}/base/kustomization.yaml`, stringify({ resources: resources.map(([file]) => file) })],
        overlay('east'),
        overlay('west'),
      ];
    }).flat(),
  );
