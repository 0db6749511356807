// SPDX-License-Identifier: Apache-2.0
// The webhook is switched on in a cluster whose workloads break its rules. They keep healing, and nothing new gets in.
import { join } from 'node:path';
import { type Access, call, field, run as runProgram } from '../api.ts';
import { expectSame } from '../checks/tally.ts';
import { growth, nextRun, noWayAround, replacements } from '../healing/controllers.ts';
import { baseline, cronJob, mesh, pod, workload } from '../healing/objects.ts';
import { changes } from '../healing/people.ts';
import { apply, PATIENCE, switchOn, writeProject } from '../healing/scene.ts';
import type { PartSetting } from '../part.ts';
import { waitFor } from '../process.ts';
import { LAUNCHER, serveSettings } from '../serve.ts';
import { startWholeCluster } from '../whole.ts';
import { createNamespace, waitUntilReady } from '../workloads.ts';

const OLD = [
  ['shop', 'Deployment', 'web', ['privileged', 'hostPID'], 2],
  ['shop', 'StatefulSet', 'db', ['privileged'], 1],
  ['shop', 'DaemonSet', 'agent', ['privileged'], 1],
  ['shop', 'Deployment', 'meshed', ['meshed'], 1],
  ['strict', 'Deployment', 'web', ['privileged'], 2],
  ['strict', 'StatefulSet', 'meshed', ['meshed'], 1],
  ['strict', 'Deployment', 'shell', ['stdin'], 1],
  ['legacy', 'Deployment', 'web', [], 1],
] as const;

const PROJECT = {
  environments: [
    { name: 'shop', tier: 'production', namespaces: ['shop'], packs: [baseline()], existing: 'warn' },
    { name: 'strict', tier: 'production', namespaces: ['strict'], packs: [baseline()] },
  ],
};

async function fill(access: Access): Promise<void> {
  await Promise.all(['shop', 'strict', 'legacy'].map((name) => createNamespace(access, name)));
  await apply(access, 'strict', cronJob('nightly', ['privileged']));
  await apply(access, 'default', mesh());
  const isMeshed = async (): Promise<unknown> => {
    const probe = pod('probe', [], { labels: { mesh: 'on' } });
    return field(
      (await call(access, 'POST', '/api/v1/namespaces/shop/pods?dryRun=All', probe)).body,
      'spec',
      'containers',
      1,
    );
  };
  await waitFor('the cluster adds sidecars', isMeshed, PATIENCE);
  await Promise.all(
    OLD.map(async ([namespace, kind, name, faults, replicas]) => {
      await apply(access, namespace, workload(kind, name, faults, replicas));
      await waitUntilReady(access, { kind, namespace, name });
    }),
  );
}

export async function run({ programs, directory, tally }: PartSetting): Promise<void> {
  const people = ['alice', 'system:serviceaccount:kube-system:replicaset-controller'];
  const cluster = await startWholeCluster(programs, join(directory, 'cluster'), { people });
  try {
    await fill(cluster.access);
    const settings = await serveSettings(directory);
    const serve = await switchOn(cluster.access, settings, ['--project', writeProject(directory, PROJECT)]);
    const healing = { cluster, state: settings.state, tally };
    await replacements(healing);
    await changes(healing);
    await growth(healing);
    await noWayAround(healing);
    await nextRun(healing);
    await serve.running.stop('SIGTERM');
    await tally.check(
      'replay repeats every decision from its stored owner, without the cluster',
      async () => {
        const { code, stdout, stderr } = await runProgram(
          process.execPath,
          [LAUNCHER, 'replay', '--partial', '--from', '2000-01-01', '--state', settings.state],
          '',
          180_000,
        );
        expectSame(`exit code (${stdout}${stderr})`, code, 0);

        // Decisions in a namespace without an environment keep no inputs.
        const [, count = '0'] = /^replayed (\d+) records: \1 the same, 0 differ$/m.exec(stdout) ?? [];
        expectSame(`more than 40 records are the same (${stdout})`, Number(count) > 40, true);
        return `${count} records`;
      },
    );
  } finally {
    await cluster.stop();
  }
}
