// SPDX-License-Identifier: Apache-2.0
// The checks of Argo CD: the Application `web` syncs by itself, and the Application `manual` syncs when a person asks.
import { join } from 'node:path';
import { parse } from 'yaml';
import { call, field, must } from '../api.ts';
import { readAuditLog } from '../audit-log.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { waitFor } from '../process.ts';
import { snippetOf } from '../script.ts';
import { pathOf, waitUntilReady } from '../workloads.ts';
import { APPLICATIONS, type ArgoCd, syncOperation, trackBy, waitForSync } from './argo-cd.ts';
import { mustKubectl } from './install.ts';
import {
  drift,
  expectDenialsOnlyTo,
  expectExit,
  PATIENCE,
  settingsOf,
  VALUES,
  WEB,
  waitForDenials,
  waitForSettings,
} from './shop.ts';
import type { Stage } from './stage.ts';

const CONTROLLER = 'argocd-application-controller';

const ROLE_FILE = 'deploy/chart/templates/role.yaml';

/** A role and a binding that change with the greeting. Argo CD widens them before it applies them. */
const ROLE = `apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: {{ .Release.Name }}}
rules:
  - {apiGroups: [""], resources: [configmaps], resourceNames: [{{ .Values.greeting | lower }}], verbs: [get, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: {{ .Release.Name }}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }}}
subjects:
  - {kind: User, name: {{ .Values.greeting | lower }}}
`;

/** The Application of the page, with the suite's repository. */
const documented = ({ repository }: Stage): string =>
  snippetOf('guides/delivery.md#deploy-with-argo-cd', 'application').replace(
    /(?<=repoURL: ).*/,
    repository.url,
  );

/** The number of writes that Argo CD has tried in `shop`. */
const writes = ({ cluster }: Stage): number =>
  readAuditLog(cluster.auditLog).filter(
    ({ user, namespace }) => user.endsWith(CONTROLLER) && namespace === 'shop',
  ).length;

const metadataOf = async ({ cluster }: Stage, name: string): Promise<unknown> =>
  field(await must(cluster.access, 'GET', pathOf({ ...WEB, name })), 'metadata');

/** Automated sync with annotation tracking and client-side apply. The Application is deleted afterwards, and its objects stay. */
export async function automatedSync(stage: Stage): Promise<void> {
  const { access } = stage.cluster;
  const { repository } = stage;
  const from = ['--from', join(repository.work, 'deploy/application.yaml')];
  const wait = (bundle: string): Promise<string> =>
    stage.scene.office.must(
      ...['wait', bundle, '--env', 'production', '--timeout', '3m'],
      ...['--argo-cd', 'argocd/web', '--kubeconfig', access.kubeconfig],
    );
  await stage.check(
    'automated sync applies the approved chart, with its hook and a tracking annotation',
    async () => {
      repository.write({ 'deploy/application.yaml': documented(stage), [ROLE_FILE]: ROLE });
      const { bundle } = await stage.release('web', from);
      repository.push();
      await must(access, 'POST', APPLICATIONS, parse(documented(stage)));
      await wait(bundle);
      await stage.waitUntilApplied(bundle);
      const id = field(await metadataOf(stage, 'web'), 'annotations', 'argocd.argoproj.io/tracking-id');
      expectSame('annotation', id, 'web:apps/Deployment:shop/web');
      expectSame('denials', stage.denials(), []);
    },
  );
  await stage.check('two people approve a Helm-based production change, and Argo CD applies it', async () => {
    await stage.script.run('change', stage.terminal);
    await stage.waitUntilApplied(join(repository.work, 'change'));
    expectSame('settings', await settingsOf(stage, 'web'), ['Welcome', 'Sale']);
    const rights = await mustKubectl(access, [
      'get',
      'role,rolebinding',
      '--output=jsonpath={..resourceNames} {..subjects[*].name}',
    ]);
    expectSame('names in the role and the binding', rights, '["welcome"] welcome');
    expectDenialsOnlyTo(stage, CONTROLLER);
  });
  await stage.check('self-heal repairs drift', async () => {
    await drift(stage, 'web');
    await waitForSettings(stage, 'web', ['Welcome', 'Sale']);
    await waitForSync(access, 'web', repository.head());
    expectSame('denials', stage.denials(), []);
  });
  await stage.check('the automated sync of an unapproved commit is denied before it starts', async () => {
    const before = writes(stage);
    stage.edit(VALUES, 'sha256:6', 'sha256:7');
    stage.edit(VALUES, 'banner: Sale', 'banner: ""');
    const commit = repository.push();
    const command = `countersign wait change/ --env production --argo-cd argocd/web --revision ${commit} --grace 0s`;
    expectParts('wait', await expectExit(stage, command, 1), [`no record approves revision`, commit]);
    expectSame('writes', writes(stage), before);
    expectSame('denials', stage.denials(), [`${CONTROLLER} update applications/web`]);
  });
  await stage.check(
    'once that commit is approved, Argo CD prunes an object and changes the image',
    async () => {
      const { bundle } = await stage.release('web', from);
      await wait(bundle);
      await stage.waitUntilApplied(bundle);
      await waitUntilReady(access, WEB, 2);
      await waitForSettings(stage, 'web', ['Welcome', undefined]);
      expectDenialsOnlyTo(stage, CONTROLLER);
    },
  );
  await stage.check('a revert needs a new record, but no new approvals', async () => {
    await stage.script.run('revert', stage.terminal);
    await stage.waitUntilApplied(join(repository.work, 'change'));
    expectSame('settings', await settingsOf(stage, 'web'), ['Welcome', 'Sale']);
    expectDenialsOnlyTo(stage, CONTROLLER);
  });
  await must(access, 'DELETE', `${APPLICATIONS}/web`);
}

/** Syncs that a person asks for, with label tracking and server-side apply. */
export async function manualSync(stage: Stage, { server }: ArgoCd): Promise<void> {
  const { access } = stage.cluster;
  const { repository, terminal } = stage;
  const path = `${APPLICATIONS}/manual`;
  const application = parse(documented(stage));
  application.metadata = { name: 'manual', finalizers: ['resources-finalizer.argocd.argoproj.io'] };
  application.spec.source.helm = { releaseName: 'api' };
  application.spec.syncPolicy = {};
  const from = ['--from', join(repository.work, 'deploy/manual.json')];
  const ask = (commit: string) =>
    call(server, 'PATCH', path, syncOperation(commit, ['ServerSideApply=true']));
  const sync = async (commit: string): Promise<string> => {
    const { status, message } = await ask(commit);
    return status === 200 ? (await waitForSync(access, 'manual', commit)).message : message;
  };
  const synced = ['successfully synced'];
  const first = { commit: '', bundle: '' };
  await stage.check(
    "a person's sync is denied before its approval, and passes after it with a tracking label",
    async () => {
      await trackBy(access, 'label');
      repository.write({ [ROLE_FILE]: null, 'deploy/manual.json': JSON.stringify(application) });
      first.commit = repository.push();
      await must(access, 'POST', APPLICATIONS, application);
      expectParts('answer', await sync(first.commit), ['delivery.sync', 'no record approves revision']);
      first.bundle = (await stage.release('api', from)).bundle;
      expectParts('result', await sync(first.commit), synced);
      await stage.waitUntilApplied(first.bundle);
      const label = field(await metadataOf(stage, 'api'), 'labels', 'app.kubernetes.io/instance');
      expectSame('label', label, 'manual');
      expectSame('denials', stage.denials(), ['argocd-server patch applications/manual']);
    },
  );
  await stage.check('a sync to the earlier commit passes only after a declared rollback', async () => {
    stage.edit(VALUES, 'Welcome', 'Howdy');
    await stage.release('api', from);
    expectParts('result', await sync(repository.push()), synced);
    expectParts('answer', await sync(first.commit), ['delivery.sync']);
    expectSame('before', await settingsOf(stage, 'api'), ['Howdy', 'Sale']);
    await stage.script.run('rollback', { ...terminal, env: { ...terminal.env, PREVIOUS: first.bundle } });
    await waitFor(
      'the sync passes',
      async () => (await ask(first.commit)).status === 200 || undefined,
      PATIENCE,
    );
    expectParts('result', (await waitForSync(access, 'manual', first.commit)).message, synced);
    expectSame('after', await settingsOf(stage, 'api'), ['Welcome', 'Sale']);
    expectSame('denials', stage.denials(), ['argocd-server patch applications/manual']);
  });
  await stage.check(
    'with an overridden parameter the sync starts, and the object that differs is denied',
    async () => {
      const helm = { parameters: [{ name: 'greeting', value: 'Bye' }] };
      await must(server, 'PATCH', path, { spec: { source: { helm } } });
      expectParts('result', await sync(first.commit), ['approved "Welcome", given "Bye"']);
      expectSame('settings', await settingsOf(stage, 'api'), ['Welcome', 'Sale']);
      expectSame('denials', stage.denials(), [`${CONTROLLER} patch configmaps/api`]);
    },
  );
  await stage.check('the objects stay when somebody deletes their Application', async () => {
    await must(server, 'DELETE', path);
    const objects = ['configmaps/api', 'configmaps/api-banner', 'deployments/api', 'services/api'];
    await waitForDenials(
      stage,
      objects.map((one) => `${CONTROLLER} delete ${one}`),
    );
    expectSame('settings', await settingsOf(stage, 'api'), ['Welcome', 'Sale']);
  });
}
