// SPDX-License-Identifier: Apache-2.0
// A repository that uses remote charts and bases, for the tests of where findings point and of `--fix`.
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeEach } from '@jest/globals';
import { startCharts } from '../../remote/servers.ts';
import { countersign, type Outcome } from '../world.ts';

type Files = Readonly<Record<string, string>>;

/** One rule with a fix, and one that the fix offends in a container that runs as root. */
const RULES = `package main

deny contains {"msg": sprintf("%s may be root", [c.name]), "path": path, "fix": [fix]} if {
	some i, c in input.spec.containers
	not c.securityContext.runAsNonRoot
	path := sprintf("/spec/containers/%d", [i])
	fix := {"op": "add", "path": sprintf("%s/securityContext/runAsNonRoot", [path]), "value": true}
	not input.metadata.labels.exempt
}

deny contains {"msg": "shares processes", "path": "/spec/hostPID"} if input.spec.hostPID
`;
const STARTS = `package starts

deny contains "cannot start" if {
	some c in input.spec.containers
	c.securityContext.runAsNonRoot
	c.securityContext.runAsUser == 0
}
`;

export const POD = `apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}
spec:
  hostPID: {{ .Values.shared }}
  {{- with .Values.podSecurityContext }}
  securityContext: {{ toJson . }}
  {{- end }}
  containers:
  - name: web
    image: web
    {{- with .Values.web.securityContext }}
    securityContext:
      {{- toYaml . | nindent 6 }}
    {{- end }}
`;
export const CHART = {
  'values.yaml': 'shared: false\nweb:\n  securityContext: {}\n',
  'templates/pod.yaml': POD,
};

export const project = (
  environments = '[{name: live, tier: production, namespaces: [shop, argocd], against: allow}]',
): string =>
  `apiVersion: countersign.dev/v1alpha1
kind: Project
environments: ${environments}
policies: [{path: rules, namespaces: [main, starts]}]
registries: [{host: localhost, private: true}]
`;

export function put(files: Files): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
}

const filesNow = (): Files =>
  Object.fromEntries(
    readdirSync('.', { recursive: true, encoding: 'utf8' })
      .filter((path) => /\.(?:yaml|gotmpl)$/.test(path))
      .map((path) => [path, readFileSync(path, 'utf8')]),
  );

/** Gives each test a new working folder. `run` also returns the files that the command has changed. */
export async function useRepository() {
  const [root, start] = [mkdtempSync(join(tmpdir(), 'countersign-fix-')), process.cwd()];
  const charts = await startCharts();
  charts.add('web', '1.0.0', CHART);
  afterAll(async () => {
    process.chdir(start);
    await charts.close();
    rmSync(root, { recursive: true });
  });
  beforeEach(() => {
    process.chdir(mkdtempSync(join(root, 'repository-')));
    put({ 'countersign.yaml': project(), 'rules/main.rego': RULES, 'rules/starts.rego': STARTS });
  });
  const run = async (line: string): Promise<Outcome & { readonly changed: Files }> => {
    const before = filesNow();
    const outcome = await countersign(line.split(' '), { env: { COUNTERSIGN_CACHE: join(root, 'cache') } });
    const changed = Object.entries(filesNow()).filter(([path, text]) => before[path] !== text);
    return { ...outcome, changed: Object.fromEntries(changed) };
  };
  const release = (
    values = '',
    chart = 'web',
    version = '1.0.0',
  ): string => `apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: charts, namespace: shop}
spec: {url: "${charts.url}"}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: shop}
spec:
  chart: {spec: {chart: ${chart}, version: ${version}, sourceRef: {kind: HelmRepository, name: charts}}}
${values}`;
  return { charts, run, release };
}
