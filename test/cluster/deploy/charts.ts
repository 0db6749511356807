// SPDX-License-Identifier: Apache-2.0
// `deploy` with the real Helm: one release through its whole life with Helm 4, and one with Helm 3.
import { dirname } from 'node:path';
import { expectParts, expectSame } from '../checks/tally.ts';
import { waitFor } from '../process.ts';
import { program } from '../programs.ts';
import { printed, type Scene } from './scene.ts';

const WEB = 'chart --release web';

/** Templates that render differently for each state of the release. */
const STATE = `apiVersion: v1
kind: ConfigMap
metadata: {name: {{ .Release.Name }}-state}
data:
  release: {{ .Release.IsUpgrade }}/{{ .Release.Revision }}
  {{ if .Release.IsUpgrade }}upgraded: "yes"{{ end }}
  probe: {{ dig "metadata" "labels" "probe" "none" (lookup "v1" "Namespace" "" "default") | quote }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
  annotations: {checksum/random: {{ randAlphaNum 9 | sha256sum | quote }}}
stringData: {random: {{ randAlphaNum 9 | quote }}, given: {{ .Values.password | default "first" }}}
`;

const FAREWELL = `apiVersion: v1
kind: ConfigMap
metadata: {name: {{ .Release.Name }}-farewell, annotations: {helm.sh/hook: post-delete}}
`;

/** Makes the API server refuse one object of the release api, as a quota or another webhook might. */
const REFUSING_POLICY = `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: refuse}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [configmaps]}]}
  validations: [{expression: "object.metadata.name != 'api-state'", reason: Forbidden}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: refuse}
spec: {policyName: refuse, validationActions: [Deny]}
`;

const history = async (scene: Scene, release: string): Promise<readonly string[]> =>
  JSON.parse(await scene.run(`helm history ${release} -n shop -o json`)).map(
    ({ status }: { status: string }) => status,
  );

const settings = async (scene: Scene, release: string): Promise<readonly unknown[]> => [
  await scene.stored(`configmaps/${release}`, 'data', 'GREETING'),
  await scene.stored(`configmaps/${release}-banner`, 'data', 'TEXT'),
  await scene.stored(`configmaps/${release}-state`, 'data', 'release'),
];

export function writeChart(scene: Scene): void {
  scene.write('chart/templates/state.yaml', STATE);
  scene.write('chart/templates/farewell.yaml', FAREWELL);
}

/** Kills `deploy` and its Helm as soon as Helm has stored this revision. The scheduler rests meanwhile, so the hook cannot finish. */
async function killAt(scene: Scene, flags: string, secret: string): Promise<void> {
  scene.cluster.scheduler.signal('SIGSTOP');
  try {
    const running = scene.start(`countersign deploy ${flags}`);
    await scene.approve(running);
    await printed(running, /applying it/);
    await waitFor(secret, () => scene.stored(`secrets/${secret}`), { patienceMs: 30_000, running }).catch(
      (error: unknown) => {
        throw new Error(`${String(error)}\n${running.output().slice(-2000)}`);
      },
    );
    await running.stop('SIGKILL');
  } finally {
    scene.cluster.scheduler.signal('SIGCONT');
  }
}

export async function withHelm4(scene: Scene): Promise<void> {
  await scene.check('without Helm, or as a user who is no deliverer, nobody is asked', async () => {
    const bare = await scene.run(
      `PATH=$(dirname $(command -v countersign)):$(dirname $(command -v ssh-keygen)) countersign deploy ${WEB}`,
      2,
    );
    expectParts('output', bare, ['no helm is on the PATH']);
    const other = await scene.run(
      `countersign deploy ${WEB} --kubeconfig ${scene.cluster.person('bob').kubeconfig}`,
      5,
    );
    expectParts('output', other, ['nobody is asked', 'is not listed as a deliverer']);
  });
  await scene.check(
    'an installation that is killed in its hook is finished without new approvals',
    async () => {
      await killAt(scene, `${WEB} --reason "first version" --ticket SHOP-1`, 'sh.helm.release.v1.web.v1');
      expectSame('history', await history(scene, 'web'), ['pending-install']);
      const output = await scene.run(`countersign deploy ${WEB} --no-wait`);
      expectParts('output', output, ['is stored and ready in production']);
      expectSame('settings', await settings(scene, 'web'), ['Hello', 'Sale', 'false/1']);
      expectParts('verify', await scene.run(/^verify: (.*)$/m.exec(output)?.[1] ?? 'false'), [
        'verified, approved',
        'bob',
        'carol',
      ]);
      expectSame('what Git sees of the record', await scene.run('git status --porcelain .countersign'), '');
    },
  );
  await scene.check('the unchanged chart needs no approval and no new revision', async () => {
    expectParts('output', await scene.run(`countersign deploy ${WEB} --no-wait`), [
      'has these objects already',
    ]);
    expectSame('history', await history(scene, 'web'), ['deployed']);
  });
  const upgrade = `${WEB} --set greeting=Welcome,banner=`;
  await scene.check('deploy stops if Helm renders something else after the approvals', async () => {
    const running = scene.start(`countersign deploy ${upgrade}`);
    await printed(running, /waiting for bob and carol/);
    await scene.run('kubectl label namespace default probe=changed');
    await scene.approve(running);
    expectParts('output', await scene.end(running, 6), [
      '+   GREETING: Welcome',
      'delete ConfigMap shop/web-banner',
      'ConfigMap shop/web-state differs at /data/probe',
    ]);
    expectSame('history', await history(scene, 'web'), ['deployed']);
    await scene.run('kubectl label namespace default probe-');
  });
  await scene.check('the upgrade is rendered as an upgrade, and removes an object', async () => {
    await scene.run(`countersign deploy ${upgrade} --no-wait`);
    expectSame('settings', await settings(scene, 'web'), ['Welcome', undefined, 'true/2']);
  });
  await scene.check('a rollback needs no approval, and repeating it stays there', async () => {
    await scene.run(`countersign deploy ${WEB} --rollback`);
    expectParts('output', await scene.run(`countersign deploy ${WEB} --rollback`), [
      'was rolled back already',
    ]);
    expectSame('settings', await settings(scene, 'web'), ['Hello', 'Sale', 'false/1']);
    expectSame('history', await history(scene, 'web'), ['superseded', 'superseded', 'deployed']);
  });
  await scene.check('a removal is approved, runs the delete hook, and can be repeated', async () => {
    await scene.deploy('--release web --remove');
    expectParts('output', await scene.run('countersign deploy --release web --remove --no-wait'), [
      'has removed web',
    ]);
    expectSame('settings', await settings(scene, 'web'), [undefined, undefined, undefined]);
    expectSame('the hook', await scene.stored('configmaps/web-farewell', 'kind'), 'ConfigMap');
    await scene.run('helm status web -n shop', 1);
  });
}

export async function withHelm3(scene: Scene): Promise<void> {
  const deploy = `PATH=${dirname(program('helm3'))}:$PATH countersign deploy chart --release api`;
  await scene.check('Helm 3 installs a chart, and upgrades it with a new value of a Secret', async () => {
    for (const [flags, password, release] of [
      ['', 'first', 'false/1'],
      ['--set password=second,banner=', 'second', 'true/2'],
    ] as const) {
      const running = scene.start(`${deploy} ${flags}`);
      await scene.approve(running);
      await scene.end(running);
      expectSame('settings', await settings(scene, 'api'), [
        'Hello',
        flags === '' ? 'Sale' : undefined,
        release,
      ]);
      expectSame('the Secret', await scene.stored('secrets/api', 'data', 'given'), btoa(password));
    }
  });
  await scene.check('a rollback that Helm 3 has left half done is finished', async () => {
    const probe = 'kubectl -n shop annotate configmap api-state countersign.dev/probe=1 --dry-run=server';
    scene.write('refuse.yaml', REFUSING_POLICY);
    await scene.run(`kubectl apply -f refuse.yaml && while ${probe}; do sleep 0.2; done`);
    await scene.run(`${deploy} --rollback`, 6);
    await scene.run(`kubectl delete -f refuse.yaml && until ${probe}; do sleep 0.2; done`);
    await scene.run(`${deploy} --rollback`);
    expectSame('settings', await settings(scene, 'api'), ['Hello', 'Sale', 'false/1']);
    expectSame('the added field', await scene.stored('configmaps/api-state', 'data', 'upgraded'), undefined);
  });
}
