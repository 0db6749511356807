// SPDX-License-Identifier: Apache-2.0
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { examineProtection } from '../../../cli/doctor/protection.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { findProject } from '../../../project/project.ts';
import { countersign } from '../world.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'countersign-init-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function put(path: string, text: string): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}
const read = (path: string): string => readFileSync(join(folder, path), 'utf8');

/** The lines of the new Project from `environments` to `unmapped`. */
async function environments(): Promise<string> {
  const { exit, err } = await countersign(['init', folder]);
  expect({ exit, err }).toEqual({ exit: 0, err: '' });
  return read('countersign.yaml')
    .replace(/^[\s\S]*environments:\n/, '')
    .replace(/# warn: the webhook blocks[\s\S]*$/, '');
}

const pod = (image: string, namespace?: string): string =>
  [
    'apiVersion: v1',
    'kind: Pod',
    `metadata: {name: web${namespace === undefined ? '' : `, namespace: ${namespace}`}}`,
    `spec: {containers: [{name: web, image: ${JSON.stringify(image)}}]}`,
    '',
  ].join('\n');

const OVERLAYS = `  # from overlays/production
  - name: production
    tier: production
    # what countersign check reads for this environment
    paths: [charts, overlays/production, redis.yaml]
    # the namespaces that the manifests name
    namespaces: [acme, api, redis]
    # and the objects without a namespace: ClusterRole, CustomResourceDefinition, …; the webhook evaluates those of the whole cluster
    clusterScoped: true
    # the webhook requires that the rules pass, and that a signed record of countersign check lists the object
    require: [policy, record]
    # approvers sign each deletion, the application and the revision; an object that a change only leaves out stays protected
    implicitDeletes: deny
    # a change without a record only warns; remove this line once your pipeline publishes its records (see the end of this file)
    enforceRecord: warn
    # warn: the webhook denies only what a change adds, so that what runs today can be scaled and restarted
    existing: warn
    # before you switch the webhook on, let the rules only warn (also in check); countersign rollout shows what they would deny
    # enforce: warn
    # findings of high and critical severity block, all others warn
    failOn: high
    # faults that existed before only warn with: countersign check --against COMMIT
    against: allow
    packs:
      - name: baseline
        version: 2
        parameters:
          # the registries that images may come from: host, or host/path
          # for the webhook, add those of injected sidecars and of images that operators start
          images.registry:
            registries: [docker.io/library, ghcr.io/acme, registry.acme.example]
  # from overlays/staging
  - name: staging
    tier: staging
    # what countersign check reads for this environment
    paths: [overlays/staging]
    # the namespaces that the manifests name
    namespaces: [acme-staging]
    # warn: the webhook denies only what a change adds, so that what runs today can be scaled and restarted
    existing: warn
    # before you switch the webhook on, let the rules only warn (also in check); countersign rollout shows what they would deny
    # enforce: warn
    # findings of high and critical severity block, all others warn
    failOn: high
    # faults that existed before only warn with: countersign check --against COMMIT
    against: allow
    packs:
      - name: baseline
        version: 2
        parameters:
          # the registries that images may come from: host, or host/path
          # for the webhook, add those of injected sidecars and of images that operators start
          images.registry:
            registries: [docker.io/library, ghcr.io/acme, registry.acme.example]
`;

describe('the Project of a new repository', () => {
  it('has the environments, namespaces and registries of overlays, charts and manifests', async () => {
    put('base/kustomization.yaml', 'resources: [pod.yaml]\n');
    put('base/pod.yaml', pod('ghcr.io/acme/web:1'));
    for (const [name, namespace] of [
      ['production', 'acme'],
      ['staging', 'acme-staging'],
    ])
      put(`overlays/${name}/kustomization.yaml`, `namespace: ${namespace}\nresources:\n  - ../../base\n`);
    put('charts/api/Chart.yaml', 'apiVersion: v2\nname: api\nversion: 1.0.0\n');
    put('charts/api/templates/pod.yaml', pod('{{ .Values.image }}', 'api'));
    put('charts/api/values.yaml', 'image: registry.acme.example/api:2\n');
    put('redis.yaml', pod('redis:8', 'redis'));
    expect(await environments()).toBe(OVERLAYS);
  });

  it('has the environments, namespaces and values that .gitlab-ci.yml deploys', async () => {
    put('chart/Chart.yaml', 'apiVersion: v2\nname: api\nversion: 1.0.0\n');
    put('chart/templates/pod.yaml', pod('{{ .Values.image }}', '"{{ .Release.Namespace }}"'));
    put('deploy/one.yaml', 'image: one.example/api:2\n');
    put('k8s/web.yaml', pod('two.example/web'));
    put(
      '.gitlab-ci.yml',
      `.helm: {script: ['helm upgrade --install api ./chart -n "$NS" -f deploy/one.yaml']}
live: {extends: .helm, environment: production, variables: {NS: shop-$CI_ENVIRONMENT_NAME}}
trial: {environment: {name: staging, kubernetes: {namespace: trial}}, script: [!reference [.a, b], kubectl apply -f k8s/]}
review: {environment: review/$CI_COMMIT_REF_SLUG, script: [./deploy]}
`,
    );
    const lines = (await environments()).split('\n').map((line) => line.trim());
    expect(lines.filter((line) => /^(?:- name: [ps]|paths|chart|namespaces|registries)/.test(line))).toEqual([
      ...[
        '- name: production',
        'paths: [chart]',
        'chart: [deploy/one.yaml]',
        'namespaces: [shop-production]',
      ],
      'registries: [one.example]',
      ...['- name: staging', 'paths: [k8s]', 'namespaces: [trial]', 'registries: [two.example]'],
    ]);
  });

  it('gives an environment the overlay that its job builds', async () => {
    for (const name of ['eu', 'us']) {
      put(`k8s/${name}/kustomization.yaml`, `resources: [web.yaml]\nnamespace: ${name}\n`);
      put(`k8s/${name}/web.yaml`, pod('one.example/web'));
    }
    put(
      '.gitlab-ci.yml',
      `a: {environment: production, script: [kustomize build k8s/eu | kubectl apply -f -]}
b: {environment: staging, script: [kubectl kustomize k8s/us | kubectl apply -f -]}`,
    );
    expect((await environments()).match(/paths: .*/g)).toEqual(['paths: [k8s/eu]', 'paths: [k8s/us]']);
  });

  it('leaves no values file unchecked, and names the values that it has no place for', async () => {
    put('chart/Chart.yaml', 'apiVersion: v2\nname: api\nversion: 1.0.0\n');
    put('chart/templates/pod.yaml', pod('one.example/api:2'));
    for (const file of ['chart/values-eu.yaml', 'a.yaml', 'b.yaml']) put(file, 'size: 1\n');
    const script = ['chart/values-eu.yaml', 'a.yaml', 'b.yaml'].map(
      (file) => `helm upgrade api chart -f ${file}`,
    );
    put('.gitlab-ci.yml', JSON.stringify({ live: { environment: 'production', script } }));
    const { out } = await countersign(['init', folder]);
    expect(read('countersign.yaml').match(/(?:paths|chart): .*/g)).toEqual([
      'paths: ["."]',
      'chart: [a.yaml]',
    ]);
    expect(out).toContain('note: the Project lacks a release of production: chart with b.yaml;');
  });

  it('takes no component for an environment, and says what it did not fetch', async () => {
    put('overlays/dev/kustomization.yaml', 'kind: Component\n');
    put('web/kustomization.yaml', 'resources: [https://git.example/web.git//base?ref=v1]\n');
    const { exit, out } = await countersign(['init', folder, '--offline']);
    expect({ exit, names: read('countersign.yaml').match(/^ {2}- name: .*/gm) }).toEqual({
      exit: 0,
      names: ['  - name: production'],
    });
    expect(out).toContain('note: 1 part could not be read: ');
  });

  it('can accept records once the comments at its end are removed', async () => {
    await environments();
    put(
      'countersign.yaml',
      read('countersign.yaml').replace(/^# recordSources:[\s\S]*/m, (lines) => lines.replaceAll(/^# /gm, '')),
    );
    const project = findProject(
      join(folder, 'countersign.yaml'),
      openYamlReader('engine/toolchain/built'),
    )?.project;
    expect(project && examineProtection(project).map(({ message }) => message)).toEqual([
      'environment "production" admits changes without a record, because it has "enforceRecord: warn"',
    ]);
  });

  it('reads large files, and ignores unreadable files and installed packages', async () => {
    put('broken.yaml', 'a: [\n');
    put('large.yaml', `# ${'x'.repeat(2 ** 20)}\n${pod('a.example/web', 'large')}`);
    put('node_modules/other/pod.yaml', pod('b.example/web', 'other'));
    put('broken/Chart.yaml', 'name: [\n');
    put('broken/templates/a.yaml', '{{ fail "no" }}');
    put('closed/pod.yaml', pod('c.example/web', 'closed'));
    chmodSync(join(folder, 'closed'), 0);
    symlinkSync('.', join(folder, 'loop'));
    symlinkSync('/etc', join(folder, 'outside'));
    put('web.yaml', pod('acme.example/web', 'web'));
    try {
      expect(await environments()).toContain('namespaces: [');
      expect(read('countersign.yaml')).toMatch(/\bweb\b/);
      expect(read('countersign.yaml')).toMatch(/namespaces: .*large, web/);
      expect(read('countersign.yaml')).not.toMatch(/b\.example/);
    } finally {
      chmodSync(join(folder, 'closed'), 0o700);
    }
  });

  it('can be used by the next command', async () => {
    put('web.yaml', pod('acme.example/web', 'web'));
    const { out } = await countersign(['init', folder]);
    expect(out).toContain(`\nnext: cd ${JSON.stringify(folder)} && countersign check\n`);
  });

  it('is not changed by a second call', async () => {
    put('countersign.yaml', 'kind: Mine\n');
    expect(await countersign(['init', folder])).toEqual({
      exit: 2,
      out: '',
      err: `countersign: ${JSON.stringify(join(folder, 'countersign.yaml'))} exists\nhint: nothing was changed; to start again, remove it first\n`,
    });
    expect(existsSync(join(folder, '.countersign'))).toBe(false);
  });
});
