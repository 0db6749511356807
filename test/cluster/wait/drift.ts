// SPDX-License-Identifier: Apache-2.0
// Readiness and drift, as `wait`, `status` and `audit` show them. These checks stop the server, so they come last.
import { run } from '../../../cli/run.ts';
import { AUDIENCE, GITLAB_JOB, ISSUER, sign } from '../../attest/tokens/provider.ts';
import { must } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import type { Approved } from '../delivery/office.ts';
import { waitUntilGuarded } from '../delivery/scene.ts';
import { IMAGE, workload } from '../healing/objects.ts';
import { PATIENCE } from '../healing/scene.ts';
import { freePort, waitFor } from '../process.ts';
import { startServe } from '../serve.ts';
import { CONFIG_MAPS, configMap, type Stage } from './stage.ts';

const DEPLOYMENTS = '/apis/apps/v1/namespaces/shop/deployments';
const CONFIGURATIONS = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';
const CHANGED = '/ConfigMap/shop/till is changed at /data/value';

/** Returns a function that runs a command until it has this exit code and prints these texts. Its lines are joined. */
async function commandsOf({ access, scene, directory, issuerKey }: Stage) {
  const now = Math.floor(Date.now() / 1000);
  const claims = { ...GITLAB_JOB, iss: ISSUER, sub: 'shop', aud: AUDIENCE, iat: now - 5, exp: now + 900 };
  const env = { KUBECONFIG: access.kubeconfig, TOKEN: await sign(issuerKey, claims) };
  return async (args: readonly string[], exit: number, ...texts: readonly string[]): Promise<string> => {
    let [output, code] = ['', -1];
    const print = (text: string): void => {
      output += text;
    };
    const project =
      args[0] === 'status' && args.includes('--server') ? [] : ['--project', scene.office.projectFile];
    const attempt = async (): Promise<true | undefined> => {
      output = '';
      code = await run([...args, '--env', 'production', ...project], {
        ...{
          env,
          now: () => new Date(),
          homeDirectory: directory,
          userId: process.getuid?.(),
          out: print,
          err: print,
        },
        ...{
          stdin: async () => new Uint8Array(),
          outIsTerminal: false,
          errIsTerminal: false,
          onStop: () => undefined,
        },
      });
      output = output.replace(/\s+/g, ' ');
      return (code === exit && texts.every((text) => output.includes(text))) || undefined;
    };
    await waitFor(args.join(' '), attempt, { patienceMs: 30_000 }).catch(() => undefined);
    expectSame(`the exit code of ${args.join(' ')} (${output})`, code, exit);
    expectParts(`the output of ${args.join(' ')}`, output, texts);
    return output;
  };
}

export async function readinessAndDrift(stage: Stage): Promise<void> {
  const { access, scene, check, waits, ledger, server } = stage;
  const web = { ...workload('Deployment', 'till', []), metadata: { name: 'till', namespace: 'shop' } };
  const change = await scene.release([configMap('till', '1'), web], { flags: ['--application', 'till'] });
  await must(access, 'POST', CONFIG_MAPS, configMap('till', '1'));
  await must(access, 'POST', DEPLOYMENTS, web);

  await check('wait --ready names the workload of a complete set until it is available', async () => {
    await waits(change, [...ledger, '--grace', '1m'], 0, 'complete, with 2 of 2 objects read back');
    await waits(change, [...server, '--ready', '--timeout', '0s'], 7, 'not ready: apps/Deployment/shop/till');
    // No controller runs in this cluster.
    const status = {
      observedGeneration: 1,
      replicas: 1,
      updatedReplicas: 1,
      readyReplicas: 1,
      availableReplicas: 1,
    };
    await must(access, 'PATCH', `${DEPLOYMENTS}/till/status`, { status });
    await waits(change, [...server, '--ready'], 0, 'and ready since');
  });
  await withoutWebhook(stage, change);
}

async function withoutWebhook(stage: Stage, change: Approved): Promise<void> {
  const { access, scene, check, waits, ledger, server } = stage;
  const shows = await commandsOf(stage);
  const before = new Date().toISOString();

  await check('audit finds a ConfigMap that was edited while no webhook ran, without a ledger', async () => {
    await shows(['audit'], 0, 'drift was checked only in part');
    await scene.stop();
    await must(access, 'DELETE', CONFIGURATIONS);
    const edit = () => must(access, 'PUT', `${CONFIG_MAPS}/till?fieldManager=night`, configMap('till', '2'));
    await waitFor('the API server has dropped the webhook', () => edit().catch(() => undefined), PATIENCE);
    // Another check has made this Rollout without an approval, so it would be drift too.
    await must(access, 'DELETE', '/apis/argoproj.io/v1alpha1/namespaces/shop/rollouts/web');
    await shows(['audit'], 1, 'differs from the newest at /data/value', 'delivery.drift');
  });

  const port = await freePort();
  const ui = ['--server', `http://127.0.0.1:${port}`, '--id-token', 'TOKEN'];
  const serve = await startServe(scene.settings, 'again', [
    ...['--project', scene.office.projectFile, '--kubeconfig', access.kubeconfig, '--register'],
    ...['--url', scene.serve.url, '--ui-listen', String(port)],
  ]);
  try {
    await waitUntilGuarded(access, serve);
    let during = '';
    await check(
      'status and audit show the drift and the result of the gap, and wait reports no success',
      async () => {
        for (const source of [ledger, ui]) {
          await shows(
            ['status', ...source],
            0,
            `${CHANGED}; last field manager "night"`,
            'afterwards:',
            'differed at',
          );
          await shows(['audit', ...source], 1, 'is changed at /data/value; last field manager "night"');
        }
        during = new Date().toISOString();
        for (const source of [ledger, server]) await waits(change, source, 6, `drift: ${CHANGED}`);
      },
    );
    await check('the drift ends for all three when the approved object is applied again', async () => {
      await must(access, 'PUT', `${CONFIG_MAPS}/till`, configMap('till', '1'));
      await waits(change, [...server, '--grace', '1m'], 0);
      await shows(['status', ...ui], 0, 'drift none as of ');
      await shows(['audit', ...ledger], 0, 'no drift');
    });
    await check('status --at says what ran then, who approved it, and which drift was open', async () => {
      const ran = [
        `application till, 2 objects, set sha256:${change.set}`,
        'ready since',
        IMAGE,
        'bob (security)',
        'carol (security)',
      ];
      for (const source of [ledger, ui]) {
        await shows(['status', '--at', during, ...source], 0, ...ran, CHANGED);
        const earlier = await shows(['status', '--at', before, ...source], 0, ...ran);
        expectSame('drift before the edit', earlier.includes(CHANGED), false);
        await shows(['status', '--at', '2020-01-01T00:00:00Z', ...source], 0, 'ran unknown');
      }
    });
  } finally {
    await serve.running.stop('SIGTERM');
  }
}
