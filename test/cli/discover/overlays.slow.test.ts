// SPDX-License-Identifier: Apache-2.0
// What a check makes of overlays with charts, remote bases, and files outside their folder.
import { afterEach, expect, it, jest } from '@jest/globals';
import { makePlace, type RenderFolder } from '../../engine/render/place.ts';
import { application } from '../../engine/render/plans.ts';
import { countersign } from '../world.ts';

jest.setTimeout(120_000);
const places: RenderFolder[] = [];
afterEach(() => {
  for (const made of places.splice(0)) made.remove();
});

const podWith = (shared: string): string =>
  `apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {hostPID: ${shared}, containers: [{name: web, image: web}]}\n`;

/** Checks a folder, or the path in it, with one rule. Returns the exit code and whether the rule fails. */
async function check(files: Readonly<Record<string, string>>, path = '') {
  const made = makePlace(files);
  const rules = makePlace({
    'main.rego': 'package main\n\ndeny contains "shares processes" if input.spec.hostPID\n',
  });
  places.push(made, rules);
  const { exit, out, err } = await countersign([
    'check',
    made.path(path),
    '--root',
    made.folder,
    '--policy',
    rules.folder,
  ]);
  return { exit, isFound: out.includes('shares processes'), said: out + err };
}

it.each(['', 'app'])(
  'the files beside a remote base are checked, and its error stays: "%s"',
  async (path) => {
    const files = {
      'app/kustomization.yaml': 'resources: [pod.yaml, "https://git.example/a/b//c?ref=v1"]',
      'app/pod.yaml': podWith('true'),
    };
    expect(await check(files, path)).toEqual({
      exit: 3,
      isFound: true,
      said: expect.stringContaining('--fetch'),
    });
    expect(await check({ ...files, 'app/pod.yaml': podWith('false') }, path)).toMatchObject({
      exit: 3,
      isFound: false,
    });
  },
);

it('a chart of helmCharts is checked with the values of its entry, and not with its defaults', async () => {
  const filesWith = (own: string, inline: string) => ({
    'app/kustomization.yaml': `helmCharts: [{name: web, valuesInline: {shared: ${inline}}}]`,
    'app/charts/web/Chart.yaml': '{apiVersion: v2, name: web, version: 1.0.0}',
    'app/charts/web/values.yaml': `shared: ${own}`,
    'app/charts/web/templates/pod.yaml': podWith('{{ .Values.shared }}'),
  });
  expect(await check(filesWith('false', 'true'))).toMatchObject({ exit: 1, isFound: true });
  expect(await check(filesWith('true', 'false'))).toMatchObject({ exit: 0, isFound: false });
});

it('an overlay reads a file outside its folder only in a repository of Flux', async () => {
  const files = { 'app/kustomization.yaml': 'resources: [../pod.yaml]', 'pod.yaml': podWith('true') };
  const flux =
    'apiVersion: source.toolkit.fluxcd.io/v1\nkind: HelmRepository\nmetadata: {name: a}\nspec: {url: "https://charts.example"}\n';
  expect(await check(files)).toMatchObject({
    exit: 3,
    said: expect.stringContaining('LoadRestrictionsNone'),
  });
  expect(await check({ ...files, 'flux.yaml': flux })).toMatchObject({ exit: 1, isFound: true });
});

const chartIn = (folder: string) => ({
  [`${folder}/web/Chart.yaml`]: '{apiVersion: v2, name: web, version: 1.0.0}',
  [`${folder}/web/values.yaml`]: 'shared: false',
  [`${folder}/web/templates/pod.yaml`]: podWith('{{ .Values.shared }}'),
});

it('a HelmChartInflationGenerator under generators is rendered', async () => {
  const files = {
    'app/kustomization.yaml': 'generators: [chart.yaml]',
    'app/chart.yaml':
      'apiVersion: builtin\nkind: HelmChartInflationGenerator\nmetadata: {name: a}\nname: web\nchartHome: own\nvaluesInline: {shared: true}\n',
    ...chartIn('app/own'),
  };
  expect(await check(files, 'app')).toMatchObject({ exit: 1, isFound: true });
});

it.each([
  ['kustomize build --enable-helm', false],
  ['kustomize build --enable-helm | envsubst', true],
])('an Application whose plugin runs "%s" is left unchecked: %s', async (command, isUnchecked) => {
  const plugin = `apiVersion: argoproj.io/v1alpha1\nkind: ConfigManagementPlugin\nmetadata: {name: build}\nspec: {generate: {command: [sh, -c], args: ["${command}"]}}`;
  const { isFound, said } = await check({
    'plugins.yaml': `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: plugins}\ndata: {a: ${JSON.stringify(plugin)}}\n`,
    'app.yaml': application('{path: app, plugin: {name: build}}'),
    'app/kustomization.yaml': 'resources: [pod.yaml]',
    'app/pod.yaml': podWith('true'),
  });
  expect([isFound, said.includes('runs a program')]).toEqual([true, isUnchecked]);
});

it('a missing resource is named by its relative path, at the line of the kustomization that lists it', async () => {
  const { exit, said } = await check({
    'app/kustomization.yaml': 'resources: [../base, pod.yaml]',
    'app/pod.yaml': podWith('false'),
    'base/kustomization.yaml': 'resources:\n  - release.yaml\n',
  });
  expect(exit).toBe(3);
  expect(said).toMatch(
    /base\/kustomization.yaml:2:5.*the resource "[^/"][^"]*\/base\/release.yaml" does not exist/s,
  );
});
