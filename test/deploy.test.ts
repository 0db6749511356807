// SPDX-License-Identifier: Apache-2.0
// The Helm chart, rendered by our own renderer, and the plain manifests that are made from it. The cluster suite installs both.

import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { parseCommand } from '../cli/args.ts';
import { serve } from '../cli/serve/serve.ts';
import { openChartRenderer, plainManifests, renderChart } from '../scripts/manifests.ts';
import { ALWAYS_READ } from '../webhook/doctor/reading.ts';
import { EVALUATED_RESOURCES } from '../webhook/registration/configuration/rules.ts';
import { countersign } from './cli/world.ts';
import { type ChartObject, objectOf, objectsOf, podOf, rightsOf } from './deploy/objects.ts';

const readUtf8 = (file: string): string => readFileSync(file, 'utf8');
const EVERYTHING = readUtf8('test/deploy/everything.yaml');
const IMAGE = 'image: {repository: registry.example/countersign, tag: "1"}';
const PLAIN = ['deploy/countersign.yaml', 'deploy/countersign-postgres.yaml'];

const renderer = openChartRenderer();
afterAll(() => renderer.close());
let everything = '';
let least: readonly ChartObject[] = [];
beforeAll(async () => {
  everything = await renderChart(renderer, [EVERYTHING]);
  least = objectsOf(await renderChart(renderer, [IMAGE, 'name: gate\naudit: {everySeconds: 0}'], 'policy'));
});

describe('the plain manifests', () => {
  it('match the rendered chart (run npm run generate -- manifests after a change)', async () => {
    const made = await plainManifests(renderer);
    expect(Object.fromEntries(Object.keys(made).map((file) => [file, readUtf8(file)]))).toEqual(made);
  });

  it('deny with one replica, like the manifests of the released version', () => {
    const warns = PLAIN.map((file) => podOf(objectsOf(readUtf8(file))).args.includes('--warn'));
    expect(warns).toEqual([false, true]);
  });
});

describe('the chart', () => {
  it('renders only objects that the default pack allows', async () => {
    const { exit, out } = await countersign(['check', '-'], { input: everything });
    expect({ exit, out }).toEqual({
      exit: 0,
      out: 'allowed: 0 failures, 0 warnings in 18 objects, 14 rules\n',
    });
  });

  it('starts the server only with flags that exist', () => {
    const all = [everything, ...PLAIN.map(readUtf8)].map((text) => podOf(objectsOf(text)).args);
    expect(all.map(([verb, ...argv]) => [verb, parseCommand(serve, argv).positionals])).toEqual(
      all.map(() => ['serve', []]),
    );
  });

  it('only warns by default, and follows the name and the namespace of the release', () => {
    expect(podOf(least).args).toEqual([
      'serve',
      '--listen=[::]:8443',
      '--state=/state',
      '--in-cluster',
      '--namespace=policy',
      '--register',
      '--configuration=gate',
      '--service=gate',
      '--parameters=/etc/countersign/parameters.yaml',
      '--refresh=60',
      '--warn',
    ]);
    expect(least.map(({ kind, metadata }) => [kind, metadata.namespace, metadata.name].join(' '))).toEqual([
      'PriorityClass  gate',
      'NetworkPolicy policy gate',
      'PodDisruptionBudget policy gate',
      'ServiceAccount policy gate',
      'ConfigMap policy gate-parameters',
      'ClusterRole  gate',
      'ClusterRoleBinding  gate',
      'Service policy gate',
      'StatefulSet policy gate',
      'ValidatingWebhookConfiguration  gate',
    ]);
  });

  it('lets the audit list exactly the kinds that the webhook evaluates', () => {
    const { rules = [] } = objectOf(objectsOf(everything), 'ClusterRole');
    const listed = rules
      .filter(({ verbs }) => verbs.join() === 'list')
      .flatMap(({ apiGroups, resources }) => resources.map((resource) => `${apiGroups}/${resource}`));
    expect(listed.sort()).toEqual(
      EVALUATED_RESOURCES.map(({ group, resource }) => `${group}/${resource}`).sort(),
    );
  });

  it('grants no permission for a disabled feature, and access to no Secret but its own', () => {
    const resources = new Set(rightsOf(least).map(({ resource }) => resource));
    expect([...resources].sort().join(' ')).toBe(
      'cronjobs daemonsets deployments events jobs pods replicasets replicationcontrollers statefulsets validatingwebhookconfigurations',
    );
    const secrets = rightsOf(objectsOf(everything)).filter(({ resource }) => resource === 'secrets');
    expect(new Set(secrets.map(({ namespace, name }) => `${namespace}/${name}`))).toEqual(
      new Set(['countersign/countersign-keys']),
    );
  });

  it('lets the server list and watch the protected namespaces only, and never their Secrets', async () => {
    const environments = [
      { name: 'production', require: ['record'], namespaces: ['shop', 'team-*', 'flux-system'] },
      { name: 'abroad', cluster: 'us', require: ['record'], namespaces: ['abroad'] },
      { name: 'testing', namespaces: ['testing'] },
    ];
    const project = JSON.stringify({ apiVersion: 'countersign.dev/v1alpha1', kind: 'Project', environments });
    const render = async (readBack: object): Promise<readonly ChartObject[]> => {
      const values = { warnOnly: false, cluster: 'eu', exemptNamespaces: ['flux-system'], project, readBack };
      return objectsOf(await renderChart(renderer, [IMAGE, JSON.stringify(values)]));
    };
    const bound = (objects: readonly ChartObject[]) =>
      objects.flatMap(({ roleRef, metadata }) =>
        roleRef?.name === 'countersign-reader' ? (metadata.namespace ?? '*') : [],
      );
    const objects = await render({
      namespaces: ['team-a'],
      resources: [{ apiGroups: ['shop.example'], resources: ['*'] }],
    });
    const rights = rightsOf(objects.filter(({ metadata }) => metadata.name === 'countersign-reader'));
    expect(bound(objects)).toEqual(['shop', 'team-a']);
    expect(bound(await render({ allNamespaces: true }))).toEqual(['*', 'shop']);
    expect(new Set(rights.map(({ verb }) => verb))).toEqual(new Set(['list', 'watch']));
    expect(rights).toEqual(
      expect.arrayContaining(
        [...ALWAYS_READ, { group: 'shop.example', resource: '*' }].map((one) => expect.objectContaining(one)),
      ),
    );
    expect(
      rightsOf(objects).filter(({ group, resource }) => group === '' && ['secrets', '*'].includes(resource)),
    ).toEqual([]);
    for (const [group, resource, why] of [
      ['', 'secrets', 'never reads'],
      ['', '*', 'never reads'],
      ['*', 'secrets', 'schema'],
    ])
      await expect(render({ resources: [{ apiGroups: [group], resources: [resource] }] })).rejects.toThrow(
        why,
      );
  });

  it('mounts the CA for client certificates', async () => {
    const values = 'clientCa: {configMap: admission-ca, names: [apiserver]}';
    const { args, mounts } = podOf(objectsOf(await renderChart(renderer, [IMAGE, values])));
    expect([args.slice(-2), mounts.at(-1)]).toEqual([
      ['--client-ca=/etc/client-ca/ca.crt', '--client-name=apiserver'],
      { name: 'client-ca', mountPath: '/etc/client-ca', readOnly: true },
    ]);
  });

  it('pins a signed Project in arguments, and mounts neither a Project nor parameters', async () => {
    const signedProject = {
      reference: 'oci://a.example/b:c',
      keys: ['one\ntwo'],
      minRelease: 3,
      name: 'project/b/d',
    };
    const registries = {
      credentialsSecret: 'pull',
      privateHosts: ['a.example'],
      tokenServices: ['git.example'],
    };
    const values = { warnOnly: false, signedProject, registries, bootstrapNamespaces: ['flux-system'] };
    const objects = objectsOf(await renderChart(renderer, [IMAGE, JSON.stringify(values)]));
    const { args, env, mounts } = podOf(objects);
    expect(args.slice(8, -1)).toEqual([
      '--exempt-namespace=flux-system',
      '--project=oci://a.example/b:c',
      '--project-key=one\ntwo',
      '--project-min-release=3',
      '--project-name=project/b/d',
      '--refresh=60',
      '--allow-private=a.example',
      '--token-service=git.example',
    ]);
    expect([
      parseCommand(serve, args.slice(1)).positionals,
      env.at(-1),
      mounts.map(({ name }) => name),
    ]).toEqual([
      [],
      { name: 'DOCKER_CONFIG', value: '/etc/registries' },
      ['state', 'tmp', 'api-access', 'registries'],
    ]);
  });

  it('gives the server a token for each cloud, and only for that cloud', async () => {
    const workloadIdentity = {
      aws: { roleArn: 'arn:role' },
      azure: { clientId: 'c', tenantId: 't' },
      gke: true,
    };
    const objects = objectsOf(
      await renderChart(renderer, [IMAGE, JSON.stringify({ registries: { workloadIdentity } })]),
    );
    const { env, mounts } = podOf(objects);
    expect(env.slice(-6)).toEqual([
      { name: 'AWS_ROLE_ARN', value: 'arn:role' },
      { name: 'AWS_WEB_IDENTITY_TOKEN_FILE', value: '/var/run/secrets/countersign/aws' },
      { name: 'AZURE_CLIENT_ID', value: 'c' },
      { name: 'AZURE_TENANT_ID', value: 't' },
      { name: 'AZURE_FEDERATED_TOKEN_FILE', value: '/var/run/secrets/countersign/azure' },
      { name: 'GCE_METADATA_HOST', value: 'metadata.google.internal' },
    ]);
    expect(mounts).toContainEqual({
      name: 'cloud-access',
      mountPath: '/var/run/secrets/countersign',
      readOnly: true,
    });
    expect(JSON.stringify(objects).match(/(?<="audience":")[^"]+/g)).toEqual([
      'sts.amazonaws.com',
      'api://AzureADTokenExchange',
    ]);
  });

  it('gives the server the variables of a Secret, and starts without it', async () => {
    const objects = objectsOf(await renderChart(renderer, [IMAGE, 'variables: {secret: mine}']));
    expect(JSON.stringify(objects)).toContain('"envFrom":[{"secretRef":{"name":"mine","optional":true}}]');
  });

  it('sends requests through a proxy, except those inside the cluster', async () => {
    const envOf = async (proxy: object) =>
      podOf(objectsOf(await renderChart(renderer, [IMAGE, JSON.stringify({ proxy })]))).env.slice(-3);
    expect(await envOf({ url: 'http://proxy.example:3128', noProxy: ['10.0.0.0/8'] })).toEqual([
      { name: 'HTTPS_PROXY', value: 'http://proxy.example:3128' },
      { name: 'HTTP_PROXY', value: '$(HTTPS_PROXY)' },
      {
        name: 'NO_PROXY',
        value:
          '$(KUBERNETES_SERVICE_HOST),.svc,.cluster.local,metadata.google.internal,169.254.169.254,10.0.0.0/8',
      },
    ]);
    expect((await envOf({ urlSecret: { name: 'proxy' } }))[0]).toEqual({
      name: 'HTTPS_PROXY',
      valueFrom: { secretKeyRef: { name: 'proxy', key: 'url' } },
    });
  });

  it('renders the same without the values that an earlier release lacks', async () => {
    const lacking = {
      signedProject: null,
      registries: null,
      proxy: null,
      bootstrapNamespaces: null,
      owners: null,
      readBack: null,
      clientCa: null,
      ui: null,
    };
    expect(await renderChart(renderer, [EVERYTHING, JSON.stringify(lacking)])).toBe(everything);
  });

  it('keeps each byte of the Project and its files', () => {
    const { project, files } = parse(EVERYTHING);
    const found = objectsOf(everything).find(({ metadata }) => metadata.name === 'countersign-project');
    expect(found?.data).toEqual({
      'countersign.yaml': project,
      'policies__names.rego': files['policies/names.rego'],
    });
  });

  it('passes the password from its Secret, and the variables of OpenTelemetry as text', () => {
    expect(podOf(objectsOf(everything)).env.slice(3)).toEqual([
      { name: 'PGPASSWORD', valueFrom: { secretKeyRef: { name: 'countersign-postgres', key: 'password' } } },
      { name: 'OTEL_SERVICE_NAME', value: 'admission' },
      { name: 'OTEL_TRACES_SAMPLER_ARG', value: '0.5' },
    ]);
  });

  it('has the version of the package, and a schema and a row in the manual for each value', () => {
    const { version } = JSON.parse(readUtf8('package.json'));
    expect(parse(readUtf8('deploy/helm/countersign/Chart.yaml'))).toMatchObject({
      version,
      appVersion: version,
    });
    const values = Object.keys(parse(readUtf8('deploy/helm/countersign/values.yaml')));
    const { properties } = JSON.parse(readUtf8('deploy/helm/countersign/values.schema.json'));
    // A parent chart sets these two.
    expect(Object.keys(properties)).toEqual([...values, 'global', 'enabled']);
    const manual = readUtf8('deploy/README.md');
    expect(values.filter((value) => !new RegExp(`\`${value}[\`.]`).test(manual))).toEqual([]);
  });
});

describe('the web UI in the chart', () => {
  const render = async (ui: object): Promise<readonly ChartObject[]> => {
    const project = `${parse(EVERYTHING).project}login: {issuer: work}\n`;
    return objectsOf(
      await renderChart(renderer, [EVERYTHING, JSON.stringify({ project, ui: { enabled: true, ...ui } })]),
    );
  };
  const flagsOf = (objects: readonly ChartObject[]): readonly string[] =>
    podOf(objects).args.filter((one) => one.startsWith('--ui-'));
  const addedTo = (objects: readonly ChartObject[]): readonly string[] => {
    const namesOf = (all: readonly ChartObject[]) =>
      new Set(rightsOf(all).map(({ verb, resource }) => `${verb} ${resource}`));
    const before = namesOf(objectsOf(everything));
    return [...namesOf(objects)].filter((name) => !before.has(name)).sort();
  };
  const READING = [
    'create subjectaccessreviews',
    ...'applications events helmreleases kustomizations rollouts'.split(' ').map((name) => `list ${name}`),
  ];

  it('stays inside the pod without an address, and has only read permissions', async () => {
    const objects = await render({});
    expect([flagsOf(objects), objects.length, addedTo(objects)]).toEqual([
      ['--ui-listen=127.0.0.1:8080'],
      objectsOf(everything).length,
      READING,
    ]);
  });

  it('gets a Service, an Ingress and a port in the NetworkPolicy, and access to logs only on request', async () => {
    const from = [{ podSelector: {} }];
    const secrets = {
      tlsSecret: 'tls',
      sessionSecret: { name: 's' },
      loginSecret: { name: 'l' },
      loginCa: { name: 'c' },
    };
    const objects = await render({
      url: 'https://pages.example',
      logs: true,
      from,
      ingress: { enabled: true },
      ...secrets,
    });
    const { args, mounts, volumes, env } = podOf(objects);
    expect([flagsOf(objects), parseCommand(serve, args.slice(1)).positionals, addedTo(objects)]).toEqual([
      [
        '--ui-listen=[::]:8080',
        '--ui-url=https://pages.example',
        '--ui-cert=/etc/ui-tls/tls.crt',
        '--ui-key=/etc/ui-tls/tls.key',
        '--ui-secret-file=/etc/ui-session/secret',
      ],
      [],
      [...READING, 'get pods/log'].sort(),
    ]);
    const names = ['ui-tls', 'ui-session', 'ui-login', 'ui-ca'];
    expect([
      volumes.slice(-4).map(({ name }) => name),
      mounts.slice(-4).map(({ mountPath }) => mountPath),
    ]).toEqual([names, names.map((name) => `/etc/${name}`)]);
    expect(env).toContainEqual({ name: 'COUNTERSIGN_LOGIN_SECRET_FILE', value: '/etc/ui-login/secret' });
    expect(objects.filter(({ metadata }) => metadata.name === 'countersign-ui')).toMatchObject([
      { kind: 'Service', spec: { sessionAffinity: 'ClientIP', ports: [{ port: 443, targetPort: 'ui' }] } },
      { kind: 'Ingress', spec: { tls: [{ hosts: ['pages.example'] }], rules: [{ host: 'pages.example' }] } },
    ]);
    expect(objectOf(objects, 'NetworkPolicy').spec?.['ingress']).toContainEqual({
      ports: [{ protocol: 'TCP', port: 8080 }],
      from,
    });
  });

  it('tells the GKE load balancer how to check its health, and listens on each address family', async () => {
    const project = `${parse(EVERYTHING).project}login: {issuer: work}\n`;
    const ui = { enabled: true, url: 'https://pages.example', sessionSecret: { name: 's' } };
    const texts = [EVERYTHING, JSON.stringify({ project, ui })];
    const objects = objectsOf(
      await renderChart(renderer, texts, 'countersign', ['cloud.google.com/v1/BackendConfig']),
    );
    const annotations = {
      'cloud.google.com/app-protocols': '{"ui":"HTTPS"}',
      'cloud.google.com/backend-config': '{"default":"countersign-ui"}',
    };
    expect(objects.filter(({ kind }) => kind === 'Service' || kind === 'BackendConfig')).toMatchObject([
      { spec: { ipFamilyPolicy: 'PreferDualStack' } },
      { metadata: { annotations }, spec: { ipFamilyPolicy: 'PreferDualStack' } },
      {
        spec: {
          healthCheck: { type: 'HTTPS', requestPath: '/healthz' },
          sessionAffinity: { affinityType: 'GENERATED_COOKIE' },
        },
      },
    ]);
  });

  it('is refused with an address but no login, and with replicas that share no secret', async () => {
    const ui = { enabled: true, url: 'https://pages.example' };
    await expect(renderChart(renderer, [IMAGE, JSON.stringify({ ui })])).rejects.toThrow(
      'ui.url requires a login',
    );
    await expect(render(ui)).rejects.toThrow('set ui.sessionSecret.name');
  });
});
