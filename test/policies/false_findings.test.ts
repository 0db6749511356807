// SPDX-License-Identifier: Apache-2.0
// The shipped rules together with what the engine finds for them: fragments of pods, and harmless values of Secrets.
import { describe, expect, it } from '@jest/globals';
import { openEvaluator } from '../../engine/evaluate/index.ts';
import type { JsonValue } from '../../engine/manifest/index.ts';
import { loadPolicy } from '../../engine/policy/index.ts';
import { generatedValues } from '../../engine/record/harmless.ts';
import { readStoredInputs } from '../../engine/replay/inputs.ts';
import { openRegoBuiltins } from '../../engine/toolchain/builtins.ts';
import { changeOf, documentOf, FACTS } from '../engine/evaluator.ts';
import { builtRules } from './built.ts';
import { TOOLCHAIN } from './loaded.ts';

const PODS =
  `added-capabilities apparmor host-namespaces host-path host-ports priority privilege-escalation privileged run-as-non-root
  runtime-socket seccomp-unconfined sysctls`.split(/\s+/);
const CODES = [
  ...PODS.map((name) => `pod.${name}`),
  'images.latest',
  'rbac.cluster-admin',
  'secrets.environment',
  'secrets.plaintext',
];
const policy = loadPolicy(builtRules(CODES), {
  ...{ name: 'rules', revision: '', parameters: {}, data: {}, limits: {} },
  builtins: openRegoBuiltins(TOOLCHAIN),
});
const evaluator = openEvaluator({ policies: [policy], enforcement: {}, storesInputs: true });
const metadata = { name: 'web', namespace: 'shop' };

/** The findings as `rule path`, without the given start of the path. */
const found = (object: JsonValue, start = ''): readonly string[] =>
  evaluator
    .review(changeOf(object, { phase: 'check' }), FACTS)
    .decision.findings.map(({ rule, path }) => `${rule} ${path?.replace(start, '')}`.trim())
    .sort();

const release = (values: JsonValue): JsonValue => ({
  ...{ apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease', metadata },
  spec: { values },
});
const argo = (kind: string, spec: JsonValue): JsonValue => ({
  apiVersion: 'argoproj.io/v1alpha1',
  kind,
  metadata,
  spec,
});
const secret = (key: string, text: string): JsonValue => ({
  ...{ apiVersion: 'v1', kind: 'Secret', metadata },
  data: { [key]: Buffer.from(text).toString('base64') },
});
const SAFE = { runAsNonRoot: true, allowPrivilegeEscalation: false };

describe('the values of a release', () => {
  it.each<[JsonValue, ...string[]]>([
    [
      { containers: { app: { securityContext: { privileged: true } } } },
      'pod.privileged /containers/app/securityContext/privileged',
    ],
    [
      { containers: [{ securityContext: { runAsUser: 0 } }] },
      'pod.run-as-non-root /containers/0/securityContext/runAsUser',
    ],
    [
      { containerSecurityContext: { capabilities: { add: ['NET_ADMIN'] } } },
      'pod.added-capabilities /containerSecurityContext/capabilities/add',
    ],
    [
      { hostPID: true, securityContext: { privileged: true } },
      'pod.host-namespaces /hostPID',
      'pod.privileged /securityContext/privileged',
    ],
    [
      { securityContext: { allowPrivilegeEscalation: true } },
      'pod.privilege-escalation /securityContext/allowPrivilegeEscalation',
    ],
    [
      { podSecurityContext: { seccompProfile: { type: 'Unconfined' } } },
      'pod.seccomp-unconfined /podSecurityContext/seccompProfile',
    ],
    [
      { podSecurityContext: { sysctls: [{ name: 'kernel.msgmax' }] } },
      'pod.sysctls /podSecurityContext/sysctls',
    ],
    [
      { persistence: { a: { hostPath: '/run' } } },
      'pod.host-path /persistence/a/hostPath',
      'pod.runtime-socket /persistence/a/hostPath',
    ],
    [{ extraVolumes: [{ hostPath: { path: '/dev' } }] }, 'pod.host-path /extraVolumes/0/hostPath'],
    [{ volumes: [{ hostPath: { path: '/dev' } }] }, 'pod.host-path /volumes/0/hostPath'],
    [{ hostNetwork: { enabled: true } }, 'pod.host-namespaces /hostNetwork'],
    [{ ports: { web: { hostPort: 80 } } }, 'pod.host-ports /ports/web/hostPort'],
    [{ priorityClassName: 'system-node-critical' }, 'pod.priority /priorityClassName'],
    [{ env: { DB_PASSWORD: 'Plum7-kettle' } }, 'secrets.environment /env/DB_PASSWORD'],
    [{ rbac: { clusterRoleName: 'cluster-admin' } }, 'rbac.cluster-admin /rbac/clusterRoleName'],
    [{ image: { tag: 'latest' } }, 'images.latest /image/tag'],
    [{ image: { repository: 'm.example/web', tag: 'latest' } }, 'images.latest /image'],
    [{ image: 'm.example/web', imageTag: 'latest' }, 'images.latest /image'],
    [
      { extraContainers: [{ image: 'busybox', securityContext: SAFE }] },
      'images.latest /extraContainers/0/image',
    ],
    [
      { sidecars: [{ image: 'a:1', securityContext: { ...SAFE, privileged: true } }] },
      'pod.privileged /sidecars/0/securityContext/privileged',
    ],
  ])('are denied once for %j', (values, ...expected) => {
    expect(found(release(values), '/spec/values')).toEqual(expected);
  });

  it.each<JsonValue>([
    { image: { repository: 'm.example/web' } },
    { image: { registry: 'm.example', repository: 'web', tag: '' } },
    { controller: { image: 'm.example/web' } },
    {
      containers: { app: { image: { repository: 'web', tag: '1' }, securityContext: { privileged: false } } },
    },
    { init: { enabled: false, containers: { a: { securityContext: { runAsUser: 0 } } } } },
    {
      podSecurityPolicy: { privileged: true },
      volumes: { a: {} },
      hostPath: { enabled: false, path: '/a' },
      hostPort: 0,
    },
    {
      env: {
        A_PASSWORD: 'op://shop/db1/password',
        B_PASSWORD: 'bws:1f0c2d3e-aaaa',
        C_PASSWORD: 'ref+vault://a/b1',
      },
    },
  ])('are allowed with %j', (values) => {
    expect(found(release(values))).toEqual([]);
  });

  it.each<[string, JsonValue]>([
    ['valuesObject/a/privileged', { valuesObject: { a: { privileged: true } } }],
    ['values', { values: 'a:\n  securityContext:\n    privileged: true\n' }],
    ['values', { values: 'b: [\n  1]\na: &a\n  name: {{name}}\n  privileged: true\nc: *a\n' }],
    ['parameters/0', { parameters: [{ name: 'containers[0].securityContext.privileged', value: 'true' }] }],
  ])('are found in %s of an Application', (path, helm) => {
    expect(found(argo('Application', { sources: [{ helm }] }), '/spec/sources/0/helm/')).toEqual([
      `pod.privileged ${path}`,
    ]);
  });
});

describe('a podSpecPatch', () => {
  const patched = (podSpecPatch: string): readonly string[] =>
    found(argo('Workflow', { podSpecPatch }), '/spec/podSpecPatch');

  it.each<[string, ...string[]]>([
    ['containers:\n- name: main\n  resources:\n    limits: {memory: 3Gi}\n'],
    ['{\n  "nodeSelector": {"a": "b"},\n  "terminationGracePeriodSeconds": 5\n}\n'],
    ['{"containers":[{"name":"main","securityContext":{"privileged":true}}]}', 'pod.privileged'],
    ['hostNetwork: true\nsecurityContext: {runAsUser: 0}', 'pod.host-namespaces', 'pod.run-as-non-root'],
    ['volumes: [{name: a, hostPath: {path: /dev}}]', 'pod.host-path'],
  ])('is read: %j', (patch, ...expected) => {
    expect(patched(patch)).toEqual(expected);
  });

  it.each([
    'nodeSelector: {a: "{{inputs.parameters.a}}"}',
    'containers: [{name: main, image: other}]',
    'containers: [{name: main, securityContext: {Privileged: true}}]',
    'containers: [{name: main, securityContext: {capabilities: {drop: []}}}]',
    'containers: [{name: main, resources: {limits: {memory: 0}}}]',
    'containers: [{name: main, $patch: replace}]',
    'securityContext: null',
    'automountServiceAccountToken: true',
    'a: [',
  ])('is denied by each rule about pods if it may do more than it shows: %j', (patch) => {
    expect(patched(patch)).toEqual(CODES.filter((code) => !/^rbac|plaintext/.test(code)).sort());
  });
});

describe('a value of a Secret', () => {
  it.each([
    ...[
      'op://shop/db/password',
      'vault:secret/data/db#password',
      'ref+awssecrets://db#/a',
      '<path:a/b#c | base64encode>',
      'bws:1f0c-22',
    ].map((text) => ['password', text]),
    ['password', '{{ .password }}'],
    ['url', 'https://charts.example'],
    ['url', 'git@git.example:shop/web.git'],
    ['DB_HOST', 'db.shop:5432'],
    ['username', 'shop'],
    ['database', 'warehouseorders'],
    ['AUTHENTIK_LOG_LEVEL', 'debug'],
    ['KEYCLOAK_REALM', 'shop'],
    ['MQTT_QOS', '0'],
    ['FLUSH', '30s'],
    ['GEOIP', '/geoip/GeoLite2-City.mmdb'],
    ['SIDECAR', 'm.example/shop/web:main'],
    ['SIDECAR_IMAGE', 'web:1'],
    ['SEARCH_BATCHSIZE', '5242880'],
    ['CHAT_OUTPUTFORMAT', 'all'],
    ['SMTP_AUTHMECHANISM', 'plain'],
    ['RESTIC_REPOSITORY', 's3:unknowntocountersign/shop'],
    ['api-key', 'MISSING'],
    ['api-key', 'dummy-api_key'],
    ['app.yaml', 'contact: mailto:team@shop.example'],
    ['identity.key', '<place-holder for libp2p private key>'],
    ['VAPID_PUBLIC_KEY', 'B9f2c41d7b83e05a6c1f4'],
    ['AZURE_CLIENT_ID', '3f2b8c1e-7a4d-4e9b-9c55-0d1e2f3a4b5c'],
    ['DATABASE_URL', 'postgres://shop:$(DB_PASSWORD)@db/shop'],
    ['ca.pem', '-----BEGIN CERTIFICATE-----\nMIIB9a8b7c\n-----END CERTIFICATE-----\n'],
    [
      'alertmanager.yaml',
      'route:\n  receiver: mail\nauth_password_file: /etc/mail/password\nbasic_auth:\n  username: a\n',
    ],
  ])('is no credential: %s is %j', (key, text) => {
    expect(found(secret(key, text))).toEqual([]);
  });

  it.each([
    ['password', 'kettle'],
    ['password', 'changeme'],
    ['password', 'dummy-9f2c41'],
    ['password', '$ecret'],
    ['password', 'kettle$(SUFFIX)'],
    ['password', ['$', '{PASSWORD:=kettle}'].join('')],
    ['admin', 'kettle'],
    ['admin', '123456'],
    ['support', '123456'],
    ['account', '123456'],
    ['billing-service', 'kettle'],
    ['AUTHENTIK_SECRET_KEY', 'kettle'],
    ['KEYCLOAK_ADMIN', 'kettle'],
    ['PASSWORD', '12'],
    ['PASSWORD', '/ket/tle'],
    ['TOKEN_PREFIX', 'kettle'],
    ['SMTP_AUTHMECHANISM', 'kettle'],
    ['CHAT', '/hooks/9f2c41d7b83e05a6c1f4'],
    ['SEARCH_INDEX', '9f2c41d7b83e05a6c1f4'],
    ['SEARCH_INDEX', 'qWeRtZuIoPaSdFgH'],
    ['RESTIC_REPOSITORY', 's3:https://shop:kettle@s3.example/shop'],
    ['sops_kms__list_0__map_enc', 'kettle'],
    ['user', 'shop:kettle'],
    ['url', 'https://shop:kettle@charts.example'],
    ['url', 'https://kettle@charts.example'],
    ['url', 'https://charts.example?token=kettle'],
    ['address', 'https://chat.example/hooks/9f2c41d7b83e05a6c1f4'],
    ['app.yaml', 'db:\n  password: kettle\n'],
    ['app.yaml', 'db:\n  password: |\n    kettle\n'],
    ['app.yaml', 'tokens:\n  - kettle\n'],
    ['app.yaml', 'env:\n- name: DB_PASSWORD\n  value: kettle\n'],
    ['app.yaml', 'header:\n  Authorization: Bearer kettle\n'],
    ['app.yaml', 'passwords:\n  admin: kettle\n'],
    ['app.yaml', ['password: $', '{DB_PASSWORD:kettle}'].join('')],
    ['app.yaml', 'users:\n  admin: kettle\n'],
    ['app.yaml', 'users: {admin: kettle}'],
    ['passwords.yaml', 'admin: kettle\n'],
    ['PASSWORD_APP_USER', 'kettle'],
    ['DB_URL', 'jdbc:oracle:thin:shop/kettle@db:1521/shop'],
    ['DB_URL', 'postgres://shop:ket/tle@db/shop'],
    ['init.sh', 'DB=shop\nmysql -pkettle\n'],
    ['redis.conf', 'port = 1\nrequirepass kettle\n'],
    ['.dockerconfigjson', '{"auths":{"r.example":{"auth":"YTpi"}}}'],
  ])('is denied: %s is %j', (key, text) => {
    expect(found(secret(key, text))).toEqual([`secrets.plaintext /data/${key}`]);
  });

  it('that SOPS added to a file of variables is no credential', () => {
    const stringData = {
      sops_mac: 'ENC[AES256_GCM,data:c2hvcA==,iv:aXY=,tag:dGFn,type:str]',
      sops_lastmodified: '2026-04-22T16:51:23Z',
      sops_kms__list_0__map_enc: 'AQICAHgL6WvsvxWJrxwLulz1m91xJ5',
      sops_password: 'kettle',
    };
    expect(found({ apiVersion: 'v1', kind: 'Secret', metadata, stringData })).toEqual([
      'secrets.plaintext /stringData/sops_password',
    ]);
  });

  it.each<[string, string, boolean]>([
    ['a8Xk2', 'Zq71p', true],
    ['postgres://shop:a8Xk2@db', 'postgres://shop:Zq71p@db', true],
    ['salt: a8Xk2\npassword: kettle', 'salt: Zq71p\npassword: kettle', false],
    ['-----BEGIN RSA PRIVATE KEY-----\na8Xk2', '-----BEGIN RSA PRIVATE KEY-----\nZq71p', true],
    ['admin:$2a$10$a8Xk2', 'admin:$2a$10$Zq71p', false],
    ['kettle', 'kettle', false],
  ])('that renders as %j and as %j is generated: %s', (first, second, is) => {
    expect(generatedValues(secret('a', first), secret('a', second))).toEqual(is ? ['/data/a'] : []);
  });

  it('that only one of two renderings has is not generated', () => {
    expect(generatedValues(secret('a', 'kettle'), secret('b', 'a8Xk2'))).toEqual([]);
  });
});

it('stored inputs give the same input to the rules, and those of earlier versions the earlier one', () => {
  const documents = [
    { ...documentOf(secret('password', 'a8Xk2')), generated: ['/data/password'] },
    { ...documentOf(release({ privileged: true })), index: 1 },
  ];
  const evaluation = evaluator.review(changeOf({}, { documents, phase: 'check' }), FACTS);
  const stored = Buffer.from(evaluation.storedInputs?.().bytes ?? []).toString();
  const again = (text: string) =>
    evaluator.review(readStoredInputs(Buffer.from(text)).change, FACTS).decision;
  expect(evaluation.decision.findings.map(({ rule }) => rule)).toEqual(['pod.privileged']);
  expect(again(stored)).toEqual(evaluation.decision);
  const earlier = stored.replace(/"harmless":\{.*?\},/, '').replace('"hasFragments":true,', '');
  expect(again(earlier).findings.map(({ rule }) => rule)).toEqual(['secrets.plaintext']);
});
