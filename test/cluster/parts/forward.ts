// SPDX-License-Identifier: Apache-2.0
// Commands reach a server without a public address by a port-forward: through a real API server and the kubelet that KWOK plays, to a
// `countersign serve` on loopback.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateKeyPair } from '../../../attest/sign/key.ts';
import { makeKey } from '../../attest/ssh/openssh.ts';
import { serviceAccount } from '../accounts.ts';
import { type Access, field, must, run as runProgram } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import type { PartSetting } from '../part.ts';
import { waitFor } from '../process.ts';
import { LAUNCHER, type Serve, serveSettings, startServe } from '../serve.ts';
import { startWholeCluster } from '../whole.ts';
import { createNamespace, podsOf, waitUntilReady } from '../workloads.ts';

const NAMESPACE = 'guard';
const RBAC = `/apis/rbac.authorization.k8s.io/v1/namespaces/${NAMESPACE}`;
const DEPLOYMENTS = `/apis/apps/v1/namespaces/${NAMESPACE}/deployments`;
const labels = { app: 'server' };

export async function run({ programs, directory, tally: { check } }: PartSetting): Promise<void> {
  const settings = await serveSettings(directory);
  const cluster = await startWholeCluster(programs, join(directory, 'cluster'), { forwardTo: settings.port });
  const { access } = cluster;
  let serve: Serve | undefined;
  try {
    await createServices(access);
    const [key, manifests] = [join(directory, 'alice'), join(directory, 'large.json')];
    const stated = {
      ...{
        apiVersion: 'countersign.dev/v1alpha1',
        kind: 'Project',
        people: [{ name: 'alice', ssh: [makeKey(key)] }],
      },
      environments: [
        {
          name: 'testing',
          tier: 'testing',
          namespaces: ['shop'],
          packs: [{ name: 'pss-baseline' }],
          deployers: ['alice'],
          require: ['policy', 'record'],
        },
      ],
    };
    const projectOf = (name: string, more: object): string => {
      writeFileSync(join(directory, name), JSON.stringify({ ...stated, ...more }));
      return join(directory, name);
    };
    const flags = [
      '--project',
      projectOf('served.yaml', {}),
      '--host',
      `server.${NAMESPACE}.svc`,
      '--ui-listen',
      '0',
    ];
    serve = await startServe(settings, 'forward', flags);
    const { keys, logs } = JSON.parse(readFileSync(join(settings.state, 'trust.json'), 'utf8'));
    const server = {
      ...{ service: `${NAMESPACE}/server`, key: keys[0].publicKey, log: logs[0] },
      uid: field(await must(access, 'GET', '/api/v1/namespaces/kube-system'), 'metadata', 'uid'),
      ca: readFileSync(join(settings.state, 'ca.crt'), 'utf8'),
    };
    const countersign = (user: Access, args: readonly string[], other: object = {}) => {
      const project = projectOf('own.yaml', { server: { ...server, ...other } });
      return runProgram(process.execPath, [
        LAUNCHER,
        ...args,
        '--project',
        project,
        '--key',
        key,
        '--kubeconfig',
        user.kubeconfig,
      ]);
    };
    const expectRefusal = async (user: Access, other: object, text: string): Promise<undefined> => {
      const { code, stdout, stderr } = await countersign(user, ['records', 'list'], other);
      expectSame('the result', [code === 0, stdout], [false, '']);
      expectParts('the error', stderr, [text]);
    };
    const client = await serviceAccount(access, NAMESPACE, 'client');

    await check('without the right to forward a port, the error names the Role', () =>
      expectRefusal(client, {}, '-client'),
    );
    await grantForwarding(access, 'client');
    await check(
      'with only that right, a check of 4 MiB reaches the server, and its record verifies',
      async () => {
        const objects = Array.from({ length: 8 }, (_, index) => ({
          ...{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: `part-${index}`, namespace: 'shop' } },
          data: { text: 'x'.repeat(512 * 1024) },
        }));
        writeFileSync(manifests, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }));
        const { code, stderr } = await countersign(client, ['check', manifests, '--server']);
        expectSame(`the exit code (${stderr})`, code, 0);
        return undefined;
      },
    );
    await check(
      'the API of the web UI is behind the same port-forward, also after a change of the CA',
      async () => {
        const { code, stdout, stderr } = await countersign(client, ['records', 'list'], { ca: access.ca });
        expectSame(`the exit code (${stderr})`, code, 0);
        expectParts('the output', stdout + stderr, ['allow', 'testing', 'the server has a new CA']);
        return undefined;
      },
    );
    await check('audit asks the server for drift', async () => {
      await createNamespace(access, 'shop');
      const { stdout, stderr } = await countersign(access, ['audit', '--env', 'testing']);
      const why =
        'no key of the webhook has signed a statement about this environment; countersign doctor checks the server';
      expectSame(`the warnings (${stdout})`, stderr, `warning: drift was not checked: ${why}\n`);
      return undefined;
    });
    await check('a server with another key is refused', () =>
      expectRefusal(client, { key: generateKeyPair().publicKeyPem }, 'has another key'),
    );
    await check('a certificate for another Service is refused', () =>
      expectRefusal(client, { service: `${NAMESPACE}/other` }, 'ERR_TLS_CERT_ALTNAME_INVALID'),
    );
    await check('another cluster is refused', () =>
      expectRefusal(access, { uid: 'another' }, "is not the cluster of the Project's server"),
    );
    await serve.running.stop('SIGKILL');
    await check('a pod that does not listen is an error', () =>
      expectRefusal(client, {}, 'SERVER_UNAVAILABLE'),
    );
    await must(access, 'DELETE', `${DEPLOYMENTS}/server`);
    await waitFor(
      'the pod is gone',
      async () => (await podsOf(access, NAMESPACE, 'app=server')).length === 0 || undefined,
      { patienceMs: 60_000 },
    );
    await check('a Service without a ready pod is an error', () =>
      expectRefusal(client, {}, 'has no ready pod'),
    );
  } finally {
    await serve?.running.stop('SIGKILL');
    await cluster.stop();
  }
}

/** Two Services of one pod. The server's certificate has the name of the first. */
async function createServices(access: Access): Promise<void> {
  await createNamespace(access, NAMESPACE);
  const containers = [
    { name: 'server', image: 'registry.example/server', ports: [{ name: 'https', containerPort: 8443 }] },
  ];
  const spec = {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers } },
  };
  await must(access, 'POST', DEPLOYMENTS, { metadata: { name: 'server' }, spec });
  for (const name of ['server', 'other'])
    await must(access, 'POST', `/api/v1/namespaces/${NAMESPACE}/services`, {
      metadata: { name },
      spec: { selector: labels, ports: [{ name: 'https', port: 443, targetPort: 'https' }] },
    });
  await waitUntilReady(access, { kind: 'Deployment', namespace: NAMESPACE, name: 'server' });
}

async function grantForwarding(access: Access, name: string): Promise<void> {
  const rights = { services: ['get'], pods: ['list'], 'pods/portforward': ['get', 'create'] };
  const rules = Object.entries(rights).map(([resource, verbs]) => ({
    apiGroups: [''],
    resources: [resource],
    verbs,
  }));
  await must(access, 'POST', `${RBAC}/roles`, { metadata: { name }, rules });
  await must(access, 'POST', `${RBAC}/rolebindings`, {
    metadata: { name },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name },
    subjects: [{ kind: 'ServiceAccount', namespace: NAMESPACE, name }],
  });
}
