// SPDX-License-Identifier: Apache-2.0
// The acts that `onCall` allows without a record.
import { describe, expect, it } from '@jest/globals';
import type { OnCall } from '../../../engine/config/on_call.ts';
import type { JsonObject } from '../../../engine/manifest/index.ts';
import { web } from './things.ts';
import { openWorld, rulesOf, type Thing, type World } from './world.ts';

const ANN: OnCall = {
  users: ['ann'],
  may: ['scale', 'pause', 'run-job', 'label-pod', 'debug'],
  debugImages: ['registry.example/debug', 'busybox:1.37'],
};
const DRY = { user: 'ann', dryRun: true };

const jobSpec = (container: JsonObject = {}): JsonObject => ({
  template: {
    spec: {
      restartPolicy: 'Never',
      containers: [{ name: 'report', image: 'registry.example/report:1', ...container }],
    },
  },
});
const cronJob = (spec: JsonObject = {}): Thing => ({
  ...{ apiVersion: 'batch/v1', kind: 'CronJob', metadata: { name: 'report', namespace: 'shop' } },
  spec: { schedule: '0 3 * * *', jobTemplate: { spec: jobSpec() }, ...spec },
});
const manualJob = (spec: JsonObject = jobSpec(), metadata: JsonObject = {}, owner = 'report'): Thing => ({
  ...{ apiVersion: 'batch/v1', kind: 'Job', spec },
  metadata: {
    ...{ name: 'now', namespace: 'shop', annotations: { 'cronjob.kubernetes.io/instantiate': 'manual' } },
    ownerReferences: [{ apiVersion: 'batch/v1', kind: 'CronJob', name: owner, uid: 'u', controller: true }],
    ...metadata,
  },
});
const pod = (metadata: JsonObject = {}, spec: JsonObject = {}): Thing => ({
  ...{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web-1', namespace: 'shop', ...metadata } },
  spec: { containers: [{ name: 'web', image: 'registry.example/web:1' }], ...spec },
});
const update = (world: World, oldObject: Thing, object: Thing, more: object = {}) =>
  world.send(object, { operation: 'UPDATE', object, oldObject, ...more }, DRY);

describe('a person on call', () => {
  it('may do one act and nothing else, and may start only approved workloads', async () => {
    const world = await openWorld({ environment: { onCall: [ANN] } });
    await world.deploy([web(), cronJob()]);
    await world.plant(web('1', { name: 'old' }));
    const ask = async (thing: Thing): Promise<unknown> => rulesOf(await world.apply(thing, DRY)).at(-1);
    const labelled = async (metadata: JsonObject): Promise<unknown> =>
      rulesOf(await update(world, pod(), pod(metadata))).at(-1);
    expect({
      zero: await ask(web('1', { spec: { replicas: 0 } })),
      more: await ask(web('1', { spec: { replicas: 9 } })),
      pause: await ask(web('1', { spec: { paused: true } })),
      suspend: await ask(cronJob({ suspend: true })),
      label: await labelled({ labels: { quarantine: 'yes' } }),
      withImage: await ask(web('2', { spec: { replicas: 0 } })),
      twoActs: await ask(web('1', { spec: { replicas: 0, paused: true } })),
      withAnnotation: await labelled({ labels: { quarantine: 'yes' }, annotations: { a: 'b' } }),
      stopUnapproved: await ask(web('1', { name: 'old', spec: { replicas: 0 } })),
      startUnapproved: await ask(web('1', { name: 'old', spec: { replicas: 3 } })),
    }).toEqual({
      zero: 'on-call.scale',
      more: 'on-call.scale',
      pause: 'on-call.pause',
      suspend: 'on-call.pause',
      label: 'on-call.label-pod',
      withImage: 'content /spec/template/spec/containers/0/image',
      twoActs: expect.stringMatching(/^content \/spec\/(?:paused|replicas)$/),
      withAnnotation: 'candidates',
      stopUnapproved: 'on-call.scale',
      startUnapproved: 'on-call',
    });
  });

  it('may run only the template of an approved CronJob, and delete only such a Job', async () => {
    const world = await openWorld({ environment: { onCall: [ANN] } });
    await world.deploy([cronJob(), manualJob(jobSpec(), { name: 'approved' })]);
    const ask = async (thing: Thing): Promise<unknown> => rulesOf(await world.apply(thing, DRY)).at(-1);
    const remove = async (thing: Thing): Promise<unknown> => rulesOf(await world.remove(thing, DRY)).at(-1);
    expect({
      exact: await ask(manualJob()),
      variable: await ask(manualJob(jobSpec({ env: [{ name: 'A', value: '1' }] }))),
      parallel: await ask(manualJob({ ...jobSpec(), completions: 1, parallelism: 50 })),
      label: await ask(manualJob(jobSpec(), { labels: { app: 'web' } })),
      otherCronJob: await ask(manualJob(jobSpec(), {}, 'other')),
      deleted: await remove(manualJob()),
      scheduled: await remove(manualJob(jobSpec(), { annotations: {} })),
      approved: await remove(manualJob(jobSpec(), { name: 'approved' })),
    }).toEqual({
      exact: 'on-call.run-job',
      variable: 'content /spec/template/spec/containers/0/env/0',
      parallel: 'content /spec/parallelism',
      label: 'content /metadata/labels/app',
      otherCronJob: 'on-call',
      deleted: 'on-call.run-job',
      scheduled: 'delete',
      approved: 'on-call',
    });
  });

  it('may debug only with a listed image, and without privileges, mounts or references', async () => {
    const world = await openWorld({ environment: { onCall: [ANN] } });
    const ask = async (image: string, more: JsonObject = {}): Promise<unknown> => {
      const debugged = pod({}, { ephemeralContainers: [{ name: 'debugger', image, ...more }] });
      const answer = await update(world, pod(), debugged, { subResource: 'ephemeralcontainers' });
      return rulesOf(answer).join().replace('on-call /spec/ephemeralContainers/0/', '');
    };
    const digest = `@sha256:${'a'.repeat(64)}`;
    const allowed = [
      'registry.example/debug:1',
      `registry.example/debug/net${digest}`,
      'docker.io/library/busybox:1.37',
    ];
    const refused = [
      'registry.example/debug-evil',
      'registry.example:5000/debug',
      'registry.example/debug/../web',
      'busybox',
      `busybox:1.37${digest}`,
    ];
    const wide = [
      { securityContext: { privileged: true } },
      { securityContext: { capabilities: { add: ['SYS_ADMIN'] } } },
      { env: [{ name: 'A', valueFrom: { secretKeyRef: { name: 'database', key: 'a' } } }] },
      { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
    ];
    expect({
      allowed: await Promise.all(allowed.map((image) => ask(image))),
      refused: await Promise.all(refused.map((image) => ask(image))),
      wide: await Promise.all(wide.map((more) => ask('registry.example/debug', more))),
    }).toEqual({
      allowed: allowed.map(() => 'on-call.debug'),
      refused: refused.map(() => 'image'),
      wide: ['securityContext', 'securityContext', 'env', 'volumeMounts'],
    });
  });

  it.each(['hostPID', 'hostNetwork', 'hostIPC'])('may not debug a pod with %s', async (key) => {
    const world = await openWorld({ environment: { onCall: [ANN] } });
    const ephemeralContainers = [{ name: 'debugger', image: 'registry.example/debug' }];
    const [stored, debugged] = [pod({}, { [key]: true }), pod({}, { [key]: true, ephemeralContainers })];
    const answer = await update(world, stored, debugged, { subResource: 'ephemeralcontainers' });
    expect(rulesOf(answer)).toEqual([`on-call /spec/${key}`]);
  });

  it('is listed by user or group, for an act and an environment, and the denial of anybody else names the key', async () => {
    const onCall: readonly OnCall[] = [
      { groups: ['sre'], may: ['label-pod'], environments: ['production'] },
      { users: ['ben'], may: ['label-pod'], environments: ['staging'] },
      { users: ['cleo'], may: ['scale'] },
    ];
    const world = await openWorld({ project: { onCall } });
    const ask = async (username: string, ...groups: readonly string[]): Promise<unknown> => {
      const { findings } = await update(world, pod(), pod({ labels: { a: 'b' } }), {
        userInfo: { username, groups },
      });
      return findings.map(({ result, message, remedy }) => `${result}: ${remedy?.split(';')[0] ?? message}`);
    };
    const denial = ['fail: people on call may do this: list the user under "onCall" with may: [label-pod]'];
    expect([await ask('ann', 'sre'), await ask('ben'), await ask('cleo'), await ask('sre')]).toEqual([
      ['skip: onCall allows label-pod for "ann"'],
      ...[denial, denial, denial],
    ]);
  });

  it('is checked by the rules even if the environment requires only a record, also when pausing a Rollout', async () => {
    const world = await openWorld({ environment: { require: ['record'], onCall: [ANN] } });
    const rollout = (spec: JsonObject): Thing => ({
      ...web('1', { spec }),
      apiVersion: 'argoproj.io/v1alpha1',
      kind: 'Rollout',
    });
    await world.deploy([web()]);
    const answers = [
      await world.apply(web(), DRY),
      await world.apply(web('1', { spec: { replicas: 0 } }), DRY),
      await update(world, rollout({}), rollout({ paused: true })),
    ];
    expect(answers.map((one) => [...rulesOf(one), one.skipsRules])).toEqual([
      ['approved', true],
      ['on-call.scale', undefined],
      ['on-call.pause', undefined],
    ]);
  });
});
