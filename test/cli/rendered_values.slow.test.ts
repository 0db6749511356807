// SPDX-License-Identifier: Apache-2.0
// A release whose chart is rendered is judged by its objects. Any other is judged by its values.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { parseJson } from '../../base/json/parse.ts';
import type { Decision } from '../../engine/index.ts';
import { countersign } from './world.ts';

const root = mkdtempSync(join(tmpdir(), 'countersign-values-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const release = (
  name: string,
  chart: string,
  source: string,
): string => `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: ${name}, namespace: shop}
spec:
  chart: {spec: {chart: ${chart}, sourceRef: {kind: ${source}, name: flux-system}}}
  values: {privileged: true, unused: {hostPID: true}}
`;

const FILES = {
  'releases.yaml': `${release('near', './web', 'GitRepository')}---\n${release('far', 'web', 'HelmRepository')}`,
  'web/Chart.yaml': 'apiVersion: v2\nname: web\nversion: 1.0.0\n',
  'web/templates/all.yaml': `apiVersion: v1
kind: Pod
metadata: {name: web}
spec:
  containers:
    - name: web
      image: registry.example/web:1
      securityContext: {privileged: {{ .Values.privileged }}, runAsNonRoot: true, allowPrivilegeEscalation: false}
---
apiVersion: v1
kind: Secret
metadata: {name: web}
stringData: {random: a{{ randAlphaNum 24 }}, fixed: kettle}
`,
};

it('reports a fault once, and of a Secret only the value that a file holds', async () => {
  for (const [name, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  const { out } = await countersign([
    'check',
    root,
    '--root',
    root,
    '--pack',
    'baseline',
    '--format',
    'json',
  ]);
  const { findings }: Decision = parseJson(out);
  const failures = findings.filter(({ result }) => result === 'fail');
  expect(failures.map(({ rule, object, path }) => `${rule} ${object.name} ${path}`).sort()).toEqual([
    'pod.host-namespaces far /spec/values/unused/hostPID',
    'pod.privileged far /spec/values/privileged',
    'pod.privileged web /spec/containers/0/securityContext/privileged',
    'secrets.plaintext web /stringData/fixed',
  ]);
}, 120_000);
