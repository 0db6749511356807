// SPDX-License-Identifier: Apache-2.0
// What ordinary charts need from a protected environment: a new namespace, writes of hooks, tests, and changes of immutable fields.
import { join } from 'node:path';
import { grant, serviceAccount } from '../accounts.ts';
import { type Access, call, field, must } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { waitFor } from '../process.ts';
import { program } from '../programs.ts';
import { podsOf, waitUntilReady } from '../workloads.ts';
import { writeMailChart } from './mail-chart.ts';
import { expectExit, PATIENCE } from './shop.ts';
import type { Stage } from './stage.ts';

const MAIL = '/api/v1/namespaces/mail';
const DEFINITION = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/boxes.mail.example';
const DEPLOYMENT = '/apis/apps/v1/namespaces/mail/deployments/mail';
const INSTALL = 'helm install mail deploy/mail --namespace mail --create-namespace';

async function expectDenied(reason: string, ...request: Parameters<typeof call>): Promise<void> {
  expectParts('answer', (await call(...request)).message, ['countersign: denied', reason]);
}

const releaseMail = (stage: Stage, ...flags: readonly string[]) =>
  stage.release('mail', [
    join(stage.repository.work, 'deploy/mail'),
    ...['--release', 'mail', '--namespace', 'mail', ...flags],
  ]);

/** The name of the pod with a label, and the token that a kubelet would mount into it. */
async function podWith({ cluster: { access } }: Stage, label: string): Promise<Access & { name: string }> {
  const find = async () => (await podsOf(access, 'mail', label))[0];
  const { name, uid } = await waitFor(`a pod has the label ${label}`, find, PATIENCE);
  const spec = { boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name, uid } };
  const issued = await must(access, 'POST', `${MAIL}/serviceaccounts/mail/token`, { spec });
  return { ...access, name, token: String(field(issued, 'status', 'token')) };
}

async function protectMail(stage: Stage): Promise<void> {
  const { access } = stage.cluster;
  for (const name of ['mail', 'default']) await grant(access, 'cluster-admin', { namespace: 'mail', name });
  writeMailChart(join(stage.repository.work, 'deploy/mail'));
  stage.configure({ namespaces: ['shop', 'mail'], clusterScoped: true });
  await stage.scene.restart();
  const isGuarded = async (): Promise<true | undefined> =>
    (
      await call(access, 'POST', '/api/v1/namespaces?dryRun=All', { metadata: { name: 'mail' } })
    ).message.includes('delivery.candidates') || undefined;
  await waitFor('the webhook protects the namespace mail', isGuarded, PATIENCE);
}

async function createNamespace(stage: Stage): Promise<void> {
  await stage.check('--create-namespace is denied until a set has objects in that namespace', async () => {
    expectParts('helm', await expectExit(stage, INSTALL, 1), ['delivery.candidates', '/Namespace//mail']);
    await releaseMail(stage);
  });
  await stage.check('a Namespace with other content, or from another user, is denied', async () => {
    const create = (user: string, labels: object): Promise<void> =>
      expectDenied('/Namespace//mail', stage.cluster.person(user), 'POST', '/api/v1/namespaces', {
        metadata: { name: 'mail', labels },
      });
    await create('deploy-job', { name: 'mail', 'pod-security.kubernetes.io/enforce': 'privileged' });
    await create('deploy-job', { name: 'shop' });
    await create('alice', { name: 'mail' });
  });
}

async function runHook(stage: Stage): Promise<void> {
  const { access } = stage.cluster;
  const installed = expectExit(stage, INSTALL, 0);
  const hook = await Promise.race([
    podWith(stage, 'job-name=setup'),
    installed.then(() => Promise.reject(new Error('Helm did not wait for its hook'))),
  ]);
  const secret = (name: string, more: object = {}) =>
    [
      'POST',
      `${MAIL}/secrets`,
      { metadata: { name }, stringData: { key: 'generated-value' }, ...more },
    ] as const;
  const conversion = (clientConfig: object) =>
    ['PATCH', DEFINITION, { spec: { conversion: { webhook: { clientConfig } } } }] as const;
  const caBundle = Buffer.from(access.ca).toString('base64');
  await stage.check('a running hook creates a Secret, and sets the caBundle of its definition', async () => {
    await must(hook, ...secret('certificate'));
    await must(hook, ...conversion({ caBundle }));
  });
  await stage.check(
    'a hook creates no token, writes over no approved Secret, and changes no more',
    async () => {
      const metadata = { name: 'token', annotations: { 'kubernetes.io/service-account.name': 'mail' } };
      const token = { metadata, type: 'kubernetes.io/service-account-token' };
      await expectDenied('may not create a Secret of type', hook, ...secret('token', token));
      await expectDenied('delivery.secret', hook, ...secret('login'));
      await expectDenied('delivery.content', hook, ...conversion({ url: 'https://127.0.0.1/other' }));
    },
  );
  await stage.check('another account, and another pod of the same account, create no Secret', async () => {
    await expectDenied(
      'delivery.candidates',
      await serviceAccount(access, 'mail', 'default'),
      ...secret('a'),
    );
    await expectDenied('does not belong to the hook', await podWith(stage, 'app=mail'), ...secret('a'));
  });
  await must(access, 'PATCH', `${MAIL}/pods/${hook.name}/status`, { status: { phase: 'Succeeded' } });
  await stage.check(
    '--create-namespace installs an approved chart, also into an existing namespace',
    async () => {
      await installed;
      await expectExit(stage, `helm create deploy/empty && rm -r deploy/empty/templates`, 0);
      for (const helm of ['helm', program('helm3')])
        await expectExit(
          stage,
          `${helm} install empty deploy/empty -n mail --create-namespace && ${helm} uninstall empty -n mail`,
          0,
        );
    },
  );
  await stage.check("after its run, the hook's account writes nothing", async () => {
    const reason = 'only while its hook Job "setup" or Pod "probe" runs';
    await expectDenied(reason, hook, ...secret('late'));
    // Without a caBundle the definition would be the approved object again, which needs no hook.
    const other = Buffer.from(access.ca.repeat(2)).toString('base64');
    await expectDenied(reason, hook, ...conversion({ caBundle: other }));
  });
}

async function runTest(stage: Stage): Promise<void> {
  await stage.check('helm test runs an approved test again and again, but no changed one', async () => {
    await expectExit(stage, 'helm test mail -n mail && helm test mail -n mail', 0);
    await expectExit(stage, 'helm upgrade mail deploy/mail -n mail --set host=other', 0);
    expectParts('helm', await expectExit(stage, 'helm test mail -n mail', 1), [
      'approved "probe", given "other"',
    ]);
  });
}

async function changeSelector(stage: Stage): Promise<void> {
  const job = stage.cluster.person('deploy-job');
  await stage.check(
    'a Deployment is deleted and created to change its selector, once that is approved',
    async () => {
      await expectDenied('delivery.delete', job, 'DELETE', DEPLOYMENT);
      const { bundle } = await releaseMail(stage, '--set', 'app=post');
      await must(job, 'DELETE', DEPLOYMENT);
      await expectExit(stage, 'helm upgrade mail deploy/mail -n mail --set app=post', 0);
      await waitUntilReady(job, { kind: 'Deployment', namespace: 'mail', name: 'mail' });
      await stage.waitUntilApplied(bundle);
      expectSame('pods', (await podsOf(job, 'mail', 'app=post')).length, 1);
      await expectDenied('delivery.delete', job, 'DELETE', DEPLOYMENT);
    },
  );
  await stage.check('a claim is not deleted to change its class, because its data would go', async () => {
    await releaseMail(stage, '--set', 'app=post,class=fast');
    await expectDenied('delivery.delete', job, 'DELETE', `${MAIL}/persistentvolumeclaims/spool`);
  });
}

export async function ordinaryCharts(stage: Stage): Promise<void> {
  for (const act of [protectMail, createNamespace, runHook, runTest, changeSelector]) await act(stage);
}
