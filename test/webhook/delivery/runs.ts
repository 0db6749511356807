// SPDX-License-Identifier: Apache-2.0
// The runs that a server signs, and the soaks that follow from them. The world's environment is the earlier one of a promotion.
import { describe, expect, it } from '@jest/globals';
import { ledgerProgress } from '../../../engine/delivery/gitops/progress/ledger.ts';
import { eventsOf } from '../../../engine/delivery/timeline/timeline.ts';
import type { JsonObject } from '../../../engine/manifest/index.ts';
import { appliedImagesOf } from '../../../engine/process/evidence.ts';
import { promotedImages } from '../../../engine/process/soak.ts';
import { PRODUCTION } from '../../engine/delivery/bundle/approved.ts';
import { config, job, web } from './things.ts';
import { openWorld, type Thing, type World, type WorldOptions } from './world.ts';

const RULE = { from: ['production'], soak: '2h' };
const LATER = { elsewhere: [{ ...PRODUCTION, name: 'live', promotion: RULE }] };
const [A, B] = [`sha256:${'a'.repeat(64)}`, `sha256:${'b'.repeat(64)}`];
const WEB = 'apps/Deployment/shop/web';

const open = (options: WorldOptions = {}): Promise<World> =>
  openWorld({ readsCluster: true, project: LATER, ...options });

const app = (digest: string, text = '1', replicas = 2): Thing =>
  web(`1@${digest}`, { spec: { replicas }, container: { env: [{ name: 'TEXT', value: text }] } });

type Replica = Pick<World, 'tend'>;

/** Stores a Deployment with a status, and lets the watches see it. */
async function report(
  world: World,
  thing: Thing,
  generation: number,
  ...counts: readonly number[]
): Promise<void> {
  const [availableReplicas = 0, replicas = 2, updatedReplicas = replicas] = counts;
  const status = { observedGeneration: generation, replicas, updatedReplicas, availableReplicas };
  await world.plant({ ...thing, metadata: { ...thing.metadata, generation }, status });
  world.inspection();
}

async function passMinutes(world: World, minutes: number, ...replicas: readonly Replica[]): Promise<void> {
  world.time = new Date(world.time.getTime() + minutes * 60_000);
  for (const replica of replicas.length > 0 ? replicas : [world]) await replica.tend();
}

/** A world in which the image A has just become ready. */
async function started(options?: WorldOptions) {
  const world = await open(options);
  const set = await world.deploy([app(A)], { application: 'web' });
  await report(world, app(A), 1, 2);
  await world.tend();
  return { world, set };
}

const appliedIn = (world: World) => world.ledger.flatMap((text) => appliedImagesOf(Buffer.from(text)) ?? []);

/** The state of an image's soak, and its signed minutes. */
function soak(world: World, digest = A, isLasting = true): string {
  const noted = world.inspection().situation.timeline.revoked.keys();
  const revoked = [...noted].map((one) => ({ environment: 'production', digest: one }));
  const [found] =
    promotedImages(
      [{ ref: 'web', digest, ...(isLasting && { isLasting }) }],
      { applied: appliedIn(world), revoked },
      { environment: 'live', rule: RULE, time: world.time },
    )[0]?.soaks ?? [];
  return found === undefined || found.state === 'missing'
    ? 'missing'
    : `${found.state} ${Math.round((Date.parse(found.until) - Date.parse(found.from)) / 60_000)}`;
}

describe('the run of an image', () => {
  it('is signed at its start, and when its soak is reached', async () => {
    const { world, set } = await started();
    const from = world.time.toISOString();
    await passMinutes(world, 119);
    expect(soak(world)).toBe('running 0');
    await passMinutes(world, 1);
    const until = world.time.toISOString();
    await passMinutes(world, 60);
    const run = { image: A, workloads: [WEB], how: 'ready', from, sets: [set.digest], records: [set.record] };
    expect([
      soak(world),
      appliedIn(world).map(({ application, images, runs }) => [application, images, runs]),
    ]).toEqual([
      'finished 120',
      [
        ['web', [A], []],
        ['web', [A], [{ ...run, until: from }]],
        ['web', [A], [{ ...run, until }]],
      ],
    ]);
  });

  it.each([
    ['pods that are never ready', 2, [0]],
    ['one ready pod of two', 2, [1]],
    ['no replicas', 0, [0, 0]],
  ])('does not begin with %s', async (_what, replicas, counts) => {
    const world = await open();
    await world.deploy([app(A, '1', replicas)]);
    await report(world, app(A, '1', replicas), 1, ...counts);
    await world.tend();
    await passMinutes(world, 180);
    expect(soak(world)).toBe('missing');
  });

  it.each([
    ['a pod becomes unready', 'interrupted 60', (world: World) => report(world, app(A), 1, 1)],
    [
      'the workload is scaled to zero',
      'interrupted 60',
      (world: World) => report(world, app(A, '1', 0), 2, 0, 0),
    ],
    ['the workload drifts', 'interrupted 60', (world: World) => report(world, app(A, 'drift'), 2, 2)],
    ['the image drifts', 'replaced 60', (world: World) => report(world, app(B), 2, 2)],
    ['the watch is lost', 'interrupted 60', (world: World) => world.forbidden.add('Deployment')],
    [
      'the same tag gets another digest',
      'replaced 60',
      (world: World) => world.deploy([app(B)], { application: 'web' }),
    ],
  ])('ends when %s', async (_what, state, happen) => {
    const { world } = await started();
    await passMinutes(world, 60);
    await happen(world);
    await passMinutes(world, 120);
    expect([soak(world), soak(world, B)]).toEqual([state, 'missing']);
  });

  it('begins again after a crash that was over before the server looked', async () => {
    const { world } = await started();
    await passMinutes(world, 100);
    await report(world, app(A), 1, 1);
    await report(world, app(A), 1, 2);
    await passMinutes(world, 20);
    expect(soak(world)).toBe('interrupted 100');
    await world.tend();
    await passMinutes(world, 120);
    expect(soak(world)).toBe('finished 120');
  });

  it('goes on through the rolling update and the scaling of later sets', async () => {
    const { world } = await started();
    await passMinutes(world, 60);
    await world.publish([app(A, '2')], { application: 'web' });
    for (const counts of [[2, 3, 1], [1, 2, 1], [1, 2, 2], [2]]) {
      await report(world, app(A, '2'), 2, ...counts);
      await passMinutes(world, 1);
    }
    await world.publish([app(A, '2', 4)], { application: 'web' });
    for (const counts of [
      [2, 4],
      [4, 4],
    ]) {
      await report(world, app(A, '2', 4), 3, ...counts);
      await passMinutes(world, 1);
    }
    await passMinutes(world, 52);
    expect([soak(world), appliedIn(world).at(-1)?.runs[0]?.sets.length]).toEqual(['finished 120', 3]);
  });

  it('ends with a rolling update that never finishes', async () => {
    const { world } = await started();
    await passMinutes(world, 115);
    await world.publish([app(A, '2')], { application: 'web' });
    await report(world, app(A, '2'), 2, 2, 3, 1);
    await passMinutes(world, 5);
    expect(soak(world)).toBe('running 0');
    await passMinutes(world, 5);
    expect(soak(world)).toBe('interrupted 115');
  });

  it('stays finished after a later set, and is void after a revocation', async () => {
    const { world, set } = await started();
    await passMinutes(world, 120);
    await world.deploy([app(B)], { application: 'web' });
    await passMinutes(world, 1);
    expect(soak(world)).toBe('finished 120');
    await world.change(set, { revoked: { message: 'bob revoked it' } });
    await world.tend();
    expect(soak(world)).toBe('revoked 120');
  });

  it('counts for a Job once its set is ready, but not for a Deployment with that image', async () => {
    const world = await open();
    await world.deploy([job(`1@${A}`), config('settings')]);
    await passMinutes(world, 120);
    expect(soak(world, A, false)).toBe('missing');
    await world.plant({ ...job(`1@${A}`), status: { conditions: [{ type: 'Complete', status: 'True' }] } });
    await passMinutes(world, 1);
    await passMinutes(world, 120);
    expect([soak(world, A, false), soak(world)]).toEqual(['finished 120', 'missing']);
    expect(appliedIn(world).at(-1)?.storedOnly).toEqual([A]);
  });

  const spec = job(`1@${A}`)['spec'] ?? {};
  const cron = { ...job(), kind: 'CronJob', spec: { schedule: '0 * * * *', jobTemplate: { spec } } };
  const custom = { ...job(), apiVersion: 'apps.example/v1', kind: 'CloneSet', spec };
  const [EARLY, LATE] = ['2026-11-24T10:00:00Z', '2026-11-24T11:00:00Z'];

  it.each<[string, Thing, JsonObject, JsonObject]>([
    [
      'the last Job of a CronJob has failed',
      cron,
      { lastScheduleTime: LATE, lastSuccessfulTime: EARLY, active: [{ name: 'running' }] },
      { lastScheduleTime: LATE, lastSuccessfulTime: EARLY },
    ],
    [
      'a custom kind lacks a ready pod',
      custom,
      { replicas: 2, readyReplicas: 2 },
      { replicas: 2, readyReplicas: 1 },
    ],
    ['a custom kind is not ready', custom, {}, { conditions: [{ type: 'Ready', status: 'False' }] }],
  ])('ends when %s', async (_what, thing, good, bad) => {
    const world = await open();
    await world.deploy([thing]);
    await world.plant({ ...thing, status: good });
    await world.tend();
    await passMinutes(world, 60);
    await world.plant({ ...thing, status: bad });
    await passMinutes(world, 120);
    expect(soak(world, A, false)).toBe('interrupted 60');
  });

  it('does not begin for a suspended CronJob', async () => {
    const world = await open();
    await world.deploy([{ ...cron, spec: { ...cron.spec, suspend: true } }]);
    await world.tend();
    await passMinutes(world, 120);
    expect(appliedIn(world).map(({ images, runs }) => ({ images, runs }))).toEqual([
      { images: [A], runs: [] },
    ]);
  });

  it('is not signed, and no image is listed, outside a promotion', async () => {
    const { world } = await started({ project: {} });
    await passMinutes(world, 120);
    expect(world.ledger.filter((text) => /"(?:images|runs|repeats)"/.test(text))).toEqual([]);
  });

  it('does not change what a waiting pipeline learns', async () => {
    const { world, set } = await started();
    const awaited = {
      environment: 'production',
      set: set.digest,
      record: set.record,
      time: set.time,
      objects: new Map(),
    };
    const progress = () =>
      ledgerProgress(
        world.ledger.map((text) => Buffer.from(text)),
        awaited,
        {},
        'ready',
      );
    const before = progress();
    await report(world, app(A), 1, 0);
    await passMinutes(world, 5);
    expect([soak(world), progress()]).toEqual(['interrupted 0', before]);
  });

  it('is in a snapshot while it goes on', async () => {
    const { world } = await started();
    const kinds = (): readonly string[] =>
      eventsOf(world.inspection().situation.timeline, '').flatMap(({ kind }) =>
        /^(?:ran|listed)$/.test(kind) ? kind : [],
      );
    expect(kinds()).toEqual(['listed', 'ran']);
    await report(world, app(A), 1, 0);
    await world.tend();
    expect(kinds()).toEqual(['listed']);
  });
});

describe('the run of an image over time that a server has not seen', () => {
  it('begins again after a restart', async () => {
    const { world } = await started();
    const next = await world.replica();
    await passMinutes(world, 120, next);
    expect(soak(world)).toBe('running 0');
    await passMinutes(world, 119, next);
    expect(soak(world)).toBe('running 0');
  });

  it('begins again after the process was suspended', async () => {
    const { world } = await started();
    world.steadyMs += 120_000;
    await passMinutes(world, 120);
    expect(soak(world)).toBe('running 0');
  });

  it.each([
    ['answers the new one', false],
    ['stops before it has read the question', true],
  ])('goes on in a rolling restart if the old replica %s', async (_what, stops) => {
    const { world } = await started({ isShared: true });
    const next = await world.replica();
    await passMinutes(world, 60, world, next);
    if (stops) {
      world.ledger.pop();
      world.handOver();
    }
    await passMinutes(world, 1, world, next);
    await passMinutes(world, 59, next);
    expect(soak(world)).toBe('finished 120');
  });

  it('begins again if no other replica answers', async () => {
    const { world } = await started({ isShared: true });
    const next = await world.replica();
    await passMinutes(world, 100, next);
    world.steadyMs += 20_000;
    await passMinutes(world, 20, next);
    expect(soak(world)).toBe('running 20');
  });
});
