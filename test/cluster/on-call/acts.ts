// SPDX-License-Identifier: Apache-2.0
// Each act of `onCall` with its undo, and the requests that go beyond an act.
import { join } from 'node:path';
import { field } from '../api.ts';
import { expectParts } from '../checks/tally.ts';
import { waitForRecord } from '../healing/scene.ts';
import { podsOf } from '../workloads.ts';
import { objectsWith } from './objects.ts';
import type { Shift } from './shift.ts';

const DEBUG_IMAGE = `registry.example/debug@sha256:${'b'.repeat(64)}`;

/** `id` is the object that drifts, and `recorded` the object of the record if that differs. */
interface Act {
  readonly act: string;
  readonly id: string;
  readonly recorded?: string;
  readonly command: string;
  readonly undo: string;
}

const patch = (object: string, spec: object): string =>
  `patch ${object} --type=merge -p ${JSON.stringify({ spec })}`;
const debug = (pod: string, image = DEBUG_IMAGE, profile = 'restricted'): string =>
  `debug ${pod} --image=${image} --profile=${profile}`;
const podOf = async ({ access }: Shift, name: string): Promise<string> =>
  (await podsOf(access, 'shop', `app=${name}`))[0]?.name ?? '';

async function actsOf(shift: Shift): Promise<readonly Act[]> {
  const [web, search] = [await podOf(shift, 'web'), await podOf(shift, 'search')];
  const deployment = (name: string): string => `apps/Deployment/shop/${name}`;
  return [
    {
      act: 'scale',
      id: deployment('api'),
      recorded: 'autoscaling/Scale/shop/api',
      command: 'scale deployment/api --replicas=0',
      undo: 'scale deployment/api --replicas=1',
    },
    {
      act: 'scale',
      id: deployment('queue'),
      command: patch('deployment/queue', { replicas: 2 }),
      undo: patch('deployment/queue', { replicas: 1 }),
    },
    {
      act: 'pause',
      id: deployment('web'),
      command: 'rollout pause deployment/web',
      undo: 'rollout resume deployment/web',
    },
    {
      act: 'pause',
      id: 'batch/CronJob/shop/backup',
      command: patch('cronjob/backup', { suspend: true }),
      undo: patch('cronjob/backup', { suspend: false }),
    },
    {
      act: 'run-job',
      id: 'batch/Job/shop/now',
      command: 'create job now --from=cronjob/report',
      undo: 'delete job now',
    },
    {
      act: 'label-pod',
      id: `/Pod/shop/${web}`,
      command: `label pod ${web} quarantine=yes`,
      undo: `label pod ${web} quarantine-`,
    },
    {
      act: 'debug',
      id: `/Pod/shop/${search}`,
      command: debug(search),
      undo: `delete pod ${search} --wait=false`,
    },
  ];
}

const ROLLOUT: Act = {
  ...{ act: 'pause', id: 'argoproj.io/Rollout/shop/canary' },
  ...{ command: patch('rollout/canary', { paused: true }), undo: patch('rollout/canary', { paused: null }) },
};

export async function refuseOthers(shift: Shift): Promise<void> {
  const { tally, denied } = shift;
  const web = await podOf(shift, 'web');
  await tally.check(
    'each act is denied to a user who is not on call, and the denial names onCall and the act',
    async () => {
      for (const { act, command } of await actsOf(shift))
        await denied('eve', command, `"onCall" with may: [${act}]`);
    },
  );
  await tally.check('an entry at the top of the Project allows only its own acts', async () => {
    await shift.allowed('cleo', `label pod ${web} a=b --dry-run=server`);
    await denied('cleo', 'scale deployment/web --replicas=0', '"onCall" with may: [scale]');
  });
  await tally.check('a request that does an act and anything else is denied', async () => {
    await denied('ann', patch('deployment/web', { replicas: 0, minReadySeconds: 5 }), 'delivery.content');
    await denied(
      'ann',
      `patch pod ${web} -p {"metadata":{"labels":{"a":"b"},"annotations":{"a":"b"}}}`,
      'delivery.candidates',
    );
    await denied('ann', `create job own --image=${DEBUG_IMAGE}`, 'delivery.candidates');
  });
  await tally.check(
    'debug is denied with another image, with privileges, on a copy and on a node',
    async () => {
      await denied(
        'ann',
        debug(web, DEBUG_IMAGE.replace('debug', 'debug-evil')),
        'delivery.on-call',
        'debugImages',
      );
      await denied('ann', debug(web, DEBUG_IMAGE, 'sysadmin'), 'delivery.on-call', 'securityContext');
      await denied('ann', `${debug(web)} --copy-to=copy`, 'delivery.candidates');
      await denied('ann', debug('node/node-1'), 'delivery.candidates');
    },
  );
  await tally.check('an act must pass the rules, also where only a record is required', async () => {
    await denied('ann', debug(web, DEBUG_IMAGE, 'netadmin'), 'capabilities');
    await denied('ann', `${debug('till', DEBUG_IMAGE, 'netadmin')} --namespace=till`, 'capabilities');
    await shift.allowed('ann', `${debug('till')} --namespace=till`);
  });
}

export async function doActs(shift: Shift): Promise<void> {
  const { tally, scene, allowed, waitForDrift } = shift;
  const acts = [...(await actsOf(shift)), ROLLOUT];
  await tally.check('each act passes, and its record names the person and the act', async () => {
    for (const { act, id, recorded = id, command } of acts) {
      await allowed('ann', command);
      const isOfAct = (record: unknown): boolean =>
        field(record, 'verdict') === 'allow' &&
        field(record, 'actor', 'id') === 'ann' &&
        field(record, 'findings', 0, 'rule') === `delivery.on-call.${act}`;
      await waitForRecord(scene.settings.state, recorded, isOfAct);
    }
  });
  for (const { act, id } of acts)
    await tally.check(`${act} of ${id} shows as drift with its person`, async () => {
      await waitForDrift(id, { user: 'ann', under: 'on-call' });
    });
  await tally.check('explain names the act, and replay repeats all decisions', async () => {
    const { state } = scene.settings;
    const record = await waitForRecord(
      state,
      'batch/Job/shop/now',
      (one) => field(one, 'verdict') === 'allow',
    );
    const id = String(field(record, 'id'));
    expectParts('explain', await scene.office.must('explain', id, '--state', state), [
      'ann',
      'Act on call: run-job',
    ]);
    await scene.office.must(
      'replay',
      '--from',
      '2020-01-01',
      '--state',
      state,
      '--trust',
      join(state, 'trust.json'),
    );
  });
  await tally.check('a Job can be suspended and resumed, but deleted only by a person on call', async () => {
    for (const suspend of [true, false]) await allowed('ann', patch('job/now', { suspend }));
    await shift.denied('eve', 'delete job now', '"onCall" with may: [run-job]');
  });
  await tally.check('each act can be undone, which ends its drift', async () => {
    for (const { undo } of acts) await allowed('ann', undo);
    for (const { id } of acts) await waitForDrift(id);
  });
  await tally.check('the drift of an act also ends when the new state is approved', async () => {
    const id = 'apps/Deployment/shop/api';
    await allowed('ann', 'scale deployment/api --replicas=0');
    await waitForDrift(id, { user: 'ann', under: 'on-call' });
    await shift.deliver(objectsWith(0));
    await waitForDrift(id);
  });
  await tally.check('doctor lists the people on call', async () => {
    const printed = await scene.office.must('doctor', '--kubeconfig', shift.access.kubeconfig).catch(String);
    expectParts('doctor', printed, [
      'group sre, in production: scale, pause',
      'user cleo, in till: label-pod',
    ]);
  });
}
