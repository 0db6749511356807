// SPDX-License-Identifier: Apache-2.0
// Declared operators. Neither cert-manager nor Flagger runs here: the suite sends requests that are reconstructed from their source
// (cert-manager: pkg/controller/certificates/{keymanager,issuing}; Flagger: pkg/canary/deployment_controller.go).
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { call, field, must, run } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { allowed, PATIENCE, waitForRecord } from '../healing/scene.ts';
import { waitFor } from '../process.ts';
import { LAUNCHER } from '../serve.ts';
import { waitUntilReady } from '../workloads.ts';
import { NEXT_IMAGE, templateOf, workloadOf } from './objects.ts';
import { denied, ownedBy, PLAYED, type Stage } from './stage.ts';

const SECRETS = '/api/v1/namespaces/shop/secrets';
const DEPLOYMENTS = '/apis/apps/v1/namespaces/shop/deployments';
const CERTIFICATES = '/apis/cert-manager.io/v1/namespaces/shop';

export async function certManager({ cluster, scene, tally }: Stage): Promise<void> {
  const access = cluster.person(PLAYED.certManager);
  const owned = await ownedBy(access, `${CERTIFICATES}/certificates/tls`);
  const secretOf = (name: string, value: string, metadata: object): object => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, labels: { 'controller.cert-manager.io/fao': 'true' }, ...metadata },
    type: 'kubernetes.io/tls',
    data: { 'tls.crt': btoa(value), 'tls.key': btoa(value) },
  });
  const APPLY = [
    'apply',
    '--server-side',
    '--force-conflicts',
    '--field-manager=cert-manager-certificates-issuing',
    '-f',
    '-',
  ];
  await tally.check('cert-manager (reconstructed requests) issues and renews a certificate', async () => {
    const key = await must(access, 'POST', SECRETS, {
      metadata: { generateName: 'tls-', labels: { 'cert-manager.io/next-private-key': 'true' }, ...owned },
      data: { 'tls.key': btoa('key') },
    });
    const request = {
      apiVersion: 'cert-manager.io/v1',
      kind: 'CertificateRequest',
      metadata: { name: 'tls-1', ...owned },
    };
    await must(access, 'POST', `${CERTIFICATES}/certificaterequests`, request);
    for (const value of ['first', 'renewed'])
      await allowed(access, 'shop', APPLY, secretOf('tls', value, owned));
    await must(access, 'DELETE', `${SECRETS}/${field(key, 'metadata', 'name')}`);
    const record = await waitForRecord(
      scene.settings.state,
      '/Secret/shop/tls',
      (one) => field(one, 'actor', 'owner') !== undefined,
    );
    expectSame(
      'actor',
      [field(record, 'actor', 'class'), field(record, 'actor', 'owner')],
      ['operator', 'cert-manager.io/Certificate/shop/tls'],
    );
    return undefined;
  });
  await tally.check('cert-manager can neither invent an owner nor take over an approved Secret', async () => {
    const invented = JSON.parse(JSON.stringify(owned).replace('"name":"tls"', '"name":"other"'));
    await denied(
      access,
      APPLY,
      ['the owner Certificate "other" does not exist'],
      secretOf('other', 'a', invented),
    );
    const patch = JSON.stringify({ metadata: owned });
    return denied(
      access,
      ['patch', 'secret/db', '--type=merge', '-p', patch],
      ['an owner of kind cert-manager.io/Certificate'],
    );
  });
}

export async function flagger({ cluster, tally }: Stage): Promise<void> {
  const access = cluster.person(PLAYED.flagger);
  await tally.check(
    'Flagger (reconstructed requests) makes the primary Deployment, scales the canary and promotes it',
    async () => {
      const owned = await ownedBy(access, '/apis/flagger.app/v1beta1/namespaces/shop/canaries/canary');
      const name = 'canary-primary';
      await must(access, 'POST', DEPLOYMENTS, {
        ...workloadOf('Deployment', name),
        metadata: { name, ...owned },
      });
      await must(access, 'POST', '/api/v1/namespaces/shop/services', {
        metadata: { name, ...owned },
        spec: { selector: { app: name }, ports: [{ port: 80 }] },
      });
      await waitUntilReady(access, { kind: 'Deployment', namespace: 'shop', name });
      for (const replicas of [0, 1])
        await must(access, 'PATCH', `${DEPLOYMENTS}/canary`, { spec: { replicas } });
      const template = {
        ...templateOf(name),
        metadata: { labels: { app: name }, annotations: { 'flagger-id': 'promoted' } },
      };
      await must(access, 'PUT', `${DEPLOYMENTS}/${name}`, {
        ...workloadOf('Deployment', name, { template }),
        metadata: { name, ...owned },
      });
      await waitUntilReady(access, { kind: 'Deployment', namespace: 'shop', name });
      return undefined;
    },
  );
  await tally.check('Flagger cannot change the image of an approved Deployment', () =>
    denied(
      access,
      ['set', 'image', 'deployment/canary', `web=${NEXT_IMAGE}`],
      ['this operator may only change /spec/replicas'],
    ),
  );
}

/** Restarts the server with the patched Project, and stops it. */
export async function learning({ cluster, scene, tally }: Stage): Promise<void> {
  const { office, settings } = scene;
  const scale = async (): Promise<number> =>
    (
      await call(cluster.person(PLAYED.scaler), 'PATCH', `${DEPLOYMENTS}/canary/scale`, {
        spec: { replicas: 2 },
      })
    ).status;
  await tally.check(
    'audit --learn proposes an unknown autoscaler, and its patch lets the autoscaler through',
    async () => {
      expectSame('status before', await scale(), 403);
      const learn = [LAUNCHER, 'audit', '--learn', '--state', settings.state];
      const { code, stdout, stderr } = await run(
        'env',
        ['-C', office.folder, process.execPath, ...learn],
        '',
        180_000,
      );
      expectSame(`exit code (${stderr})`, code, 0);
      const entry = {
        user: PLAYED.scaler,
        kinds: ['apps/Deployment'],
        paths: ['/spec/replicas'],
        environments: ['production'],
      };
      expectParts('patch', stdout, [JSON.stringify(entry)]);
      expectSame(
        `a person in the patch (${stdout})`,
        /^\+.*"user":"(?!system:serviceaccount:)/m.test(stdout),
        false,
      );
      writeFileSync(join(office.folder, 'learnt.patch'), stdout);
      const applied = await run('git', ['-C', office.folder, 'apply', 'learnt.patch']);
      expectSame(`git apply (${applied.stderr})`, applied.code, 0);
      await scene.stop();
      const restarted = scene.serve.running.again();
      try {
        await waitFor('the autoscaler may scale', async () => (await scale()) === 200 || undefined, PATIENCE);
      } finally {
        await restarted.stop('SIGTERM');
      }
      return undefined;
    },
  );
}
