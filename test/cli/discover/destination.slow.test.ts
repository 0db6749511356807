// SPDX-License-Identifier: Apache-2.0
// Objects that name no namespace go to that of their release or Application.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { Decision } from '../../../engine/index.ts';
import { countersign } from '../world.ts';

const before = process.cwd();
let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'countersign-destination-'));
  process.chdir(folder);
  put('chart/Chart.yaml', { apiVersion: 'v2', name: 'web', version: '1.0.0' });
  put('chart/templates/map.yaml', MAP);
  put('countersign.yaml', {
    ...{ apiVersion: 'countersign.dev/v1alpha1', kind: 'Project' },
    environments: [
      { name: 'prod', tier: 'production', namespaces: ['shop'], packs: [{ name: 'pss-baseline' }] },
    ],
  });
});
afterEach(() => {
  process.chdir(before);
  rmSync(folder, { recursive: true });
});

function put(path: string, ...objects: readonly object[]): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, objects.map((one) => JSON.stringify(one)).join('\n---\n'));
}

const MAP = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'web' } };
const URL = 'https://git.example/shop';
const metadata = (name: string): object => ({ name, namespace: 'shop' });
const application = (path: string, namespace: string): object => ({
  ...{ apiVersion: 'argoproj.io/v1alpha1', kind: 'Application', metadata: metadata(namespace) },
  spec: { source: { repoURL: URL, path }, destination: { namespace } },
});
const release = (targetNamespace: string): object => ({
  ...{ apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease', metadata: metadata(targetNamespace) },
  spec: {
    targetNamespace,
    chart: { spec: { chart: 'chart', sourceRef: { kind: 'GitRepository', name: 'flux-system' } } },
  },
});

async function check(): Promise<Decision> {
  const { out, err } = await countersign(['check', '--format', 'json'], {
    env: { PATH: process.env['PATH'] },
  });
  if (out === '') throw new Error(err);
  return JSON.parse(out);
}
const findings = async (): Promise<readonly string[]> =>
  (await check()).findings.map(({ rule, object }) => `${rule} ${object.namespace}/${object.name}`);

describe('an object without a namespace', () => {
  it.each([
    ['a HelmRelease', 'flux.yaml', [release('shop'), release('other')]],
    ['an Application', 'argo.yaml', [application('chart', 'shop'), application('chart', 'other')]],
    [
      'a helmfile',
      'helmfile.yaml',
      [{ releases: ['shop', 'other'].map((namespace) => ({ name: 'web', chart: './chart', namespace })) }],
    ],
  ])('is evaluated in each namespace that %s sends it to', async (_, file, objects) => {
    put(file, ...objects);
    expect(await findings()).toEqual(['environment.namespace other/web']);
  });

  it('in a plain folder goes to the destination of its Application', async () => {
    put('plain/map.yaml', MAP);
    put('argo.yaml', application('plain', 'other'));
    expect(await findings()).toEqual(['environment.namespace other/web']);
  });
});

describe('the parts of a check', () => {
  it('do not lack an Application whose folder has only a .gitkeep', async () => {
    put('kept/.gitkeep');
    put('other/main.tf');
    put('argo.yaml', application('kept', 'a'), application('other', 'b'));
    expect((await check()).parts?.unchecked.map(({ part }) => part)).toEqual(['Application shop/b']);
  });

  it('count each release of a helmfile that fails', async () => {
    put('broken/Chart.yaml', { apiVersion: 'v2', name: 'broken', version: 'none' });
    put('helmfile.yaml', { releases: ['a', 'b'].map((name) => ({ name, chart: './broken' })) });
    expect((await check()).parts?.unchecked.map(({ part }) => part)).toEqual([
      'helmfile.yaml (release a)',
      'helmfile.yaml (release b)',
    ]);
  });
});
