// SPDX-License-Identifier: Apache-2.0
// The gate for syncs, and `wait --argo-cd`. Argo CD does not run here: the checks send its writes, in the form that it gives them.
import { call, field, must } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { APPLICATIONS, syncOperation } from '../deliverers/argo-cd.ts';
import { PATIENCE } from '../healing/scene.ts';
import { waitFor } from '../process.ts';
import { configMap, type Stage } from './stage.ts';

const [APPROVED, OTHER] = ['a1'.repeat(20), 'b2'.repeat(20)];
const SHOP = `${APPLICATIONS}/shop`;
const source = { repoURL: 'https://git.example.com/shop.git', path: 'shop', targetRevision: 'main' };

const application = (name: string, namespace: string, more: object = {}): object => ({
  ...{ apiVersion: 'argoproj.io/v1alpha1', kind: 'Application', metadata: { name } },
  spec: { project: 'default', source, destination: { server: 'https://kubernetes.default.svc', namespace } },
  ...more,
});

export async function syncs(stage: Stage): Promise<void> {
  const { access, scene, check, waits } = stage;
  const change = await scene.release([configMap('by-argo', '1')], { checkFlags: ['--revision', APPROVED] });
  const denied = async (method: string, path: string, body: object, text: string): Promise<void> => {
    const { status, message } = await call(access, method, path, body);
    expectSame(`status (${message})`, status, 403);
    expectParts('denial', message, ['delivery.sync', text]);
  };
  await must(access, 'POST', APPLICATIONS, application('shop', 'shop'));

  await check(
    'a sync of an unapproved revision is denied, in an Application outside all environments',
    async () => {
      await denied('PATCH', SHOP, syncOperation(OTHER), `no record approves revision "${OTHER}"`);
      await denied('PATCH', SHOP, { operation: { sync: {} } }, 'no record approves revision "main"');
      await denied(
        'PATCH',
        SHOP,
        { operation: { sync: { revision: APPROVED, manifests: ['{}'] } } },
        'local manifests',
      );
      await denied('POST', APPLICATIONS, application('new', 'shop', syncOperation(OTHER)), OTHER);
    },
  );
  await check(
    'a sync to an unprotected environment passes, but cannot be turned to a protected one',
    async () => {
      await must(access, 'POST', APPLICATIONS, application('staging', 'staging', syncOperation(OTHER)));
      await denied(
        'PATCH',
        `${APPLICATIONS}/staging`,
        { spec: { destination: { namespace: 'shop' } } },
        OTHER,
      );
    },
  );
  await check('a dry run passes, but cannot be turned into a real sync', async () => {
    await must(access, 'PATCH', SHOP, { operation: { sync: { revision: OTHER, dryRun: true } } });
    await denied('PATCH', SHOP, { operation: { sync: { dryRun: null } } }, OTHER);
    await must(access, 'PATCH', SHOP, { operation: null });
  });
  await check('a sync of the approved revision passes, and so do its status writes and its end', async () => {
    await must(access, 'PATCH', SHOP, syncOperation(APPROVED));
    await denied('PATCH', SHOP, { operation: { sync: { revision: OTHER } } }, OTHER);
    await must(access, 'PATCH', SHOP, { status: { sync: { status: 'Synced', revision: APPROVED } } });
    await waits(
      change,
      ['--argo-cd', 'argocd/shop', '--read-only', '--timeout', '0s'],
      7,
      'a sync is running',
    );
    await must(access, 'PATCH', SHOP, { operation: null, status: { health: { status: 'Degraded' } } });
    await waits(change, ['--argo-cd', 'argocd/shop', '--read-only'], 6, 'the Application is Degraded');
  });
  await check('wait asks Argo CD for a refresh, and ends when the Application is healthy', async () => {
    const refresh = 'argocd.argoproj.io/refresh';
    const isAsked = async () => field(await must(access, 'GET', SHOP), 'metadata', 'annotations', refresh);
    const refreshed = {
      metadata: { annotations: { [refresh]: null } },
      status: { health: { status: 'Healthy' } },
    };
    const answering = waitFor('wait asks for a refresh', isAsked, PATIENCE).then(() =>
      must(access, 'PATCH', SHOP, refreshed),
    );
    await Promise.all([stage.runBlock('wait-argo-cd', change), answering]);
  });
}
