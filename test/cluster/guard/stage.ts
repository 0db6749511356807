// SPDX-License-Identifier: Apache-2.0
// An API server that sends a client certificate, the chart's roles as Helm installs them, and a webhook that runs as the chart's account.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { CHART } from '../../../scripts/manifests.ts';
import { AUDIENCE, GITLAB_JOB, ISSUER, jwksOf, providerKey, sign } from '../../attest/tokens/provider.ts';
import { type ClientCa, openClientCa } from '../../webhook/client_certificates.ts';
import { serviceAccount } from '../accounts.ts';
import { type Access, must } from '../api.ts';
import { helmOf } from '../chart/scene.ts';
import { startControlPlane } from '../control-plane.ts';
import { type Scene, startScene } from '../delivery/scene.ts';
import type { PartSetting } from '../part.ts';
import { openTerminal, runCommand, snippetOf } from '../script.ts';

export interface Stage {
  readonly admin: Access;
  /** The chart's service account. */
  readonly account: Access;
  readonly scene: Scene;
  /** The webhook's port, for a caller without a client certificate. */
  readonly webhook: Access;
  readonly clients: ClientCa;
  /** The file of `--client-ca`. */
  readonly caFile: string;
  /** Runs Helm with the chart and its values. */
  helm(command: string, ...args: string[]): Promise<string>;
  /** Runs a command line in the folder of the Project, as the administrator. */
  shell(command: string): Promise<{ code: unknown; output: string }>;
  check(text: string, attempt: () => Promise<unknown>): Promise<void>;
  stop(): Promise<unknown>;
}

const PAGE = 'guides/webhook.md#require-the-api-servers-certificate';
const NAMESPACES = {
  ...{ countersign: {}, shop: {}, open: {}, 'team-a': {}, 'team-test': {} },
  labelled: { tier: 'production' },
};
const VALUES = {
  image: { repository: 'registry.example/countersign', tag: '1' },
  warnOnly: false,
  audit: { everySeconds: 0 },
  project: stringify({
    ...{ apiVersion: 'countersign.dev/v1alpha1', kind: 'Project' },
    environments: [
      {
        ...{ name: 'production', require: ['record'], namespaces: ['shop', 'team-*', 'later'] },
        namespaceSelector: { matchExpressions: [{ key: 'tier', operator: 'In', values: ['production'] }] },
      },
      { name: 'testing', namespaces: ['team-test', '*'] },
    ],
  }),
};

/** Writes the files of the manual for the API server. Only their folder and the webhook's name differ. Returns the flag for them. */
async function admissionFlag(folder: string, clients: ClientCa): Promise<string> {
  mkdirSync(folder);
  const local = (name: string): string =>
    snippetOf(PAGE, name)
      .replaceAll('/etc/kubernetes/countersign', folder)
      .replace('countersign.countersign.svc', '"*"');
  const { key, cert } = await clients.issue('kube-apiserver-admission');
  const files = {
    ...{
      'admission.yaml': local('admission-configuration'),
      'kubeconfig.yaml': local('admission-kubeconfig'),
    },
    ...{ 'client.key': key, 'client.crt': cert },
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text, { mode: 0o600 });
  return `--admission-control-config-file=${join(folder, 'admission.yaml')}`;
}

export async function openStage(setting: PartSetting): Promise<Stage> {
  const { programs, directory, tally } = setting;
  const clients = await openClientCa();
  const [caFile, values] = [join(directory, 'client-ca.pem'), join(directory, 'values.json')];
  writeFileSync(caFile, clients.ca);
  writeFileSync(values, JSON.stringify(VALUES));
  const flags = [await admissionFlag(join(directory, 'admission'), clients)];
  const plane = await startControlPlane(programs, join(directory, 'control-plane'), { flags });
  const { access: admin, auditLog } = plane;
  for (const [name, labels] of Object.entries(NAMESPACES))
    await must(admin, 'POST', '/api/v1/namespaces', { metadata: { name, labels } });
  const helm: Stage['helm'] = (command, ...args) =>
    helmOf(programs.helm, { admin, auditLog, directory, tally }, 'countersign')(
      command,
      CHART,
      '--values',
      values,
      ...args,
    );
  await helm('install');
  const account = await serviceAccount(admin, 'countersign', 'countersign');
  const issuerKey = await providerKey('one', 'ES256');
  writeFileSync(join(directory, 'jwks.json'), jwksOf(issuerKey.jwk));
  const scene = await startScene({ ...admin, kubeconfig: account.kubeconfig }, directory, {
    project: {
      recordSources: [{ folder: 'changes', every: '1s', mayFailFor: '3s' }],
      issuers: [
        { name: 'ci', issuer: ISSUER, audience: AUDIENCE, kind: 'gitlab', jwks: { file: '../jwks.json' } },
      ],
      ui: { jobs: [{ issuer: 'ci', subjects: ['shop'], environments: ['production'] }] },
    },
    environment: { namespaces: ['shop', 'later'], callers: 'any', requester: 'asserted' },
    flags: [
      '--ui-listen',
      '0',
      '--refresh',
      '10',
      '--client-ca',
      caFile,
      '--client-name',
      'kube-apiserver-admission',
    ],
  });
  const { state } = scene.settings;
  const now = Math.floor(Date.now() / 1000);
  const claims = {
    ...GITLAB_JOB,
    iss: ISSUER,
    sub: 'shop',
    aud: AUDIENCE,
    iat: now - 5,
    exp: now + 600,
    jti: 'job',
  };
  const env = {
    ...{ KUBECONFIG: admin.kubeconfig, SERVER: scene.serve.url, STATE: state },
    PAGES: (await scene.logged('pages on ')).slice('pages on '.length),
    TOKEN: await sign(issuerKey, claims),
  };
  const terminal = openTerminal(setting, { cwd: scene.office.folder, env });
  return {
    ...{ admin, account, scene, clients, caFile, helm },
    webhook: {
      ...admin,
      url: scene.serve.url,
      ca: readFileSync(join(state, 'ca.pem'), 'utf8'),
      token: 'none',
    },
    shell: (command) => runCommand(command, terminal),
    check: (text, attempt) => tally.check(text, () => attempt().then(() => undefined)),
    stop: () =>
      Promise.all([scene.serve.running, plane.apiServer, plane.etcd].map((one) => one.stop('SIGKILL'))),
  };
}
