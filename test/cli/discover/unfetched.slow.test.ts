// SPDX-License-Identifier: Apache-2.0
// Until a chart is fetched, rules search the values that it would get.
import { expect, it, jest } from '@jest/globals';
import { positionToEdit } from '../../../engine/location.ts';
import { makePlace } from '../../engine/render/place.ts';
import { countersign } from '../world.ts';

jest.setTimeout(120_000);
const MAP = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n';
const valuesWith = (privileged: boolean): string => `securityContext:\n  privileged: ${privileged}\n`;

/** The exit code of a check, and the places of its findings about privileged containers. */
async function check(files: Readonly<Record<string, string>>): Promise<readonly unknown[]> {
  const place = makePlace(files);
  const { exit, out } = await countersign([
    'check',
    place.folder,
    '--root',
    place.folder,
    '--format',
    'json',
  ]);
  place.remove();
  const findings: { rule: string; location: Parameters<typeof positionToEdit>[0] }[] =
    JSON.parse(out).findings;
  const places = findings
    .filter(({ rule }) => rule === 'pod.privileged')
    .map(({ location }) => positionToEdit(location));
  return [
    exit,
    ...places.map(({ file, line }) => `${file.replace(/.*countersign-render-\w+\//, '')}:${line}`),
  ];
}

const helmfile = (more = ''): string =>
  `releases:\n  - {name: web, chart: "oci://r.example/web", version: 1.0.0, values: [v.yaml]${more}}\n`;

it('the values of a helmfile release are searched after they are merged', async () => {
  const files = { 'map.yaml': MAP, 'v.yaml': valuesWith(true) };
  expect(await check({ ...files, 'helmfile.yaml': helmfile() })).toEqual([1, 'v.yaml:2']);
  const off = ', set: [{name: securityContext.privileged, value: false}]';
  expect(await check({ ...files, 'helmfile.yaml': helmfile(off) })).toEqual([0]);
});

it('harmless values alone are no allow', async () => {
  expect(await check({ 'helmfile.yaml': helmfile(), 'v.yaml': valuesWith(false) })).toEqual([3]);
});

it('the values of helmCharts are searched, and the error stays', async () => {
  const entry =
    'helmCharts: [{name: web, repo: "https://charts.example", version: 1.0.0, valuesFile: v.yaml}]';
  expect(await check({ 'a/kustomization.yaml': entry, 'a/v.yaml': valuesWith(true) })).toEqual([
    3,
    'a/v.yaml:2',
  ]);
});

it('the values of a dependency are searched, unless it is switched off', async () => {
  const filesWith = (enabled: boolean) => ({
    'web/Chart.yaml':
      '{apiVersion: v2, name: web, version: 1.0.0, dependencies: [{name: db, alias: store, condition: store.enabled, version: 1.0.0, repository: "https://charts.example"}]}',
    'web/values.yaml': `store:\n  enabled: ${enabled}\n  securityContext: {privileged: true}\n`,
    'web/templates/map.yaml': MAP,
    'map.yaml': MAP,
  });
  expect(await check(filesWith(true))).toEqual([1, 'web/values.yaml:3']);
  expect(await check(filesWith(false))).toEqual([0]);
});

it('the values of a generated Application are searched, and one in the template is reported once', async () => {
  const setWith = (helm: string): string => `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: all, namespace: argocd}
spec:
  generators: [{list: {elements: [{name: a, power: "true"}]}}]
  template:
    metadata: {name: "{{name}}"}
    spec:
      project: default
      destination: {namespace: shop}
      sources:
        - {repoURL: "https://git.example/own", ref: own}
        - repoURL: https://charts.example
          chart: web
          targetRevision: 1.0.0
          helm: ${helm}
`;
  const inFile = setWith('{valueFiles: ["$own/{{name}}.yaml"]}');
  expect(await check({ 'set.yaml': inFile, 'a.yaml': valuesWith(true) })).toEqual([1, 'a.yaml:2']);
  for (const helm of [
    '{parameters: [{name: securityContext.privileged, value: "{{power}}"}]}',
    '{valuesObject: {securityContext: {privileged: true}}}',
  ])
    expect(await check({ 'set.yaml': setWith(helm) })).toEqual([1, 'set.yaml:16']);
});
