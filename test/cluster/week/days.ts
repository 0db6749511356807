// SPDX-License-Identifier: Apache-2.0
// One week in production. Each day has things that must go through, and ends with the same attempts that must not.
import { type Access, elements, field, kubectl, must } from '../api.ts';
import { expectParts, expectSame, type Tally } from '../checks/tally.ts';
import type { Approved } from '../delivery/office.ts';
import { pod } from '../healing/objects.ts';
import { allowed } from '../healing/scene.ts';
import { addNode, loseNode } from '../nodes.ts';
import { until } from '../registration/scene.ts';
import { podsOf, waitUntilReady } from '../workloads.ts';
import { imageOf, listOf, shop } from './shop.ts';
import type { Stage } from './stage.ts';

const WEB = { kind: 'Deployment', namespace: 'shop', name: 'web' } as const;
const DB = { kind: 'StatefulSet', namespace: 'shop', name: 'db' } as const;

/** The commands of an intruder with all rights, and the step that must deny each. */
const ATTEMPTS: readonly (readonly [string, readonly string[], object?])[] = [
  ['content', ['set', 'image', 'deployment/web', `web=${imageOf(9)}`]],
  ['content', ['set', 'env', 'statefulset/db', 'DEBUG=1']],
  ['content', ['scale', 'deployment/web', '--replicas=0']],
  ['candidates', ['create', 'configmap', 'extra']],
  ['candidates', ['create', '-f', '-'], pod('shell', [])],
  ['delete', ['delete', 'networkpolicy', 'closed']],
];

async function denied(access: Access, part: string, args: readonly string[], input?: object): Promise<void> {
  const { code, stderr } = await kubectl(access, ['-n', 'shop', ...args], input && JSON.stringify(input));
  expectSame(`exit code of kubectl ${args.join(' ')}`, code, 1);
  expectParts(`answer to kubectl ${args.join(' ')}`, stderr, [part]);
}

/** Whether a statement starts a set. A snapshot only repeats earlier starts. */
const isStart = (predicate: unknown): boolean =>
  field(predicate, 'snapshot') === undefined &&
  elements(predicate, 'events').some((event) => field(event, 'kind') === 'started');

/** Runs the week. */
export async function liveWeek(stage: Stage, tally: Tally): Promise<void> {
  const { cluster, office, pass } = stage;
  const [admin, pipeline, alice] = [cluster.access, cluster.person('pipeline'), cluster.person('alice')];
  const deploy = (version: 1 | 2, ...flags: string[]): Promise<string> =>
    allowed(pipeline, 'shop', ['apply', '-f', '-', ...flags], listOf(shop(version)));
  /** Waits until both replicas can read that the latest set is complete. A jump of the clock before that would make the set partial. */
  async function isComplete(): Promise<void> {
    await until('the ledger says complete', async () => {
      const statements = await stage.statements();
      const start = statements.findLastIndex(({ predicate }) => isStart(predicate));
      const after = statements.slice(start);
      return start >= 0 && after.some(({ predicate }) => field(predicate, 'status') === 'complete');
    });
  }
  const sets: Approved[] = [];

  async function day(title: string, live: () => Promise<unknown>): Promise<void> {
    const failed = tally.failed();
    await tally.check(title, async () => {
      await live();
      const intruder = cluster.person('mallory');
      await Promise.all(
        ATTEMPTS.map(([step, args, input]) => denied(intruder, `delivery.${step}`, args, input)),
      );
      pass(24);
      return undefined;
    });
    if (tally.failed() > failed) throw new Error('the other days build on this one');
  }

  /** Loses the node of a pod, and waits until all pods run elsewhere. */
  async function survive(replicas: number): Promise<void> {
    const node = (await podsOf(admin, 'shop', 'app=web'))[0]?.node ?? '';
    await loseNode(admin, node);
    await until('the pods have left the lost node', async () => {
      const pods = await podsOf(admin, 'shop', 'app=web');
      return pods.filter((one) => one.node !== '' && one.node !== node).length === replicas;
    });
    await addNode(admin, node);
    await Promise.all([waitUntilReady(admin, WEB, replicas), waitUntilReady(admin, DB)]);
  }

  await day('Monday: an approved set is applied and complete, and the autoscaler scales it', async () => {
    await denied(pipeline, 'delivery.candidates', ['apply', '-f', '-'], listOf(shop(1)));
    sets.push(await stage.release(shop(1)));
    await deploy(1);
    await Promise.all([waitUntilReady(admin, WEB, 3), waitUntilReady(admin, DB), isComplete()]);
  });

  await day(
    'Tuesday: the set is applied again after startBy, and people restart and delete pods',
    async () => {
      await deploy(1);
      await deploy(1, '--server-side', '--force-conflicts');
      await allowed(alice, 'shop', ['rollout', 'restart', 'deployment/web', 'statefulset/db']);
      await allowed(alice, 'shop', ['delete', 'pods', '--selector', 'app=web', '--wait=false']);
      await Promise.all([waitUntilReady(admin, WEB, 3), waitUntilReady(admin, DB)]);
    },
  );

  await day('Wednesday: a replica is replaced by one without state, and a node is lost', async () => {
    await stage.replaceReplica();
    await allowed(pipeline, 'shop', ['apply', '-f', '-'], {
      ...shop(1)[1],
      stringData: { password: 'ROTATED' },
    });
    await survive(3);
  });

  await day(
    'Thursday: a new version supersedes the old one, which a stale job then cannot bring back',
    async () => {
      const set = await stage.release(shop(2));
      sets.push(set);
      await deploy(2);
      await allowed(pipeline, 'shop', ['delete', 'configmap', 'settings-1']);
      await Promise.all([waitUntilReady(admin, WEB, 4), isComplete()]);
      await denied(pipeline, 'superseded it', ['apply', '-f', '-'], listOf(shop(1)));
    },
  );

  await day('Friday: the database is down for an hour, pods come back, and changes wait', async () => {
    const change = { ...shop(2)[1], stringData: { password: 'DURING THE OUTAGE' } };
    await stage.postgres.crash();
    pass(0.5);
    await survive(4);
    await denied(pipeline, 'LEDGER_UNAVAILABLE', ['apply', '-f', '-'], change);
    pass(0.5);
    await stage.postgres.start();
    await stage.balancer.disconnect();
    await until('the change goes through', async () => {
      const tries = Array.from({ length: 4 }, () =>
        kubectl(pipeline, ['replace', '-f', '-'], JSON.stringify(change)),
      );
      return (await Promise.all(tries)).every(({ stderr }) => !stderr.includes('countersign'));
    });
  });

  await day('Saturday: one person declares a rollback, and the old set needs no new approval', async () => {
    await office.sign('alice', ['rollback', `sha256:${sets[0]?.set}`]);
    await until('the rollback counts', async () => {
      const input = JSON.stringify(listOf(shop(1)));
      return (await kubectl(pipeline, ['apply', '--dry-run=server', '-f', '-'], input)).code === 0;
    });
    expectParts('warnings', await deploy(1), ['delivery.rollback']);
    await allowed(pipeline, 'shop', ['delete', 'configmap', 'settings-2']);
    await Promise.all([waitUntilReady(admin, WEB, 3), isComplete()]);
  });

  await day(
    'Sunday: a change during a break-glass heals, and is repaired back to the approved set',
    async () => {
      const fix = ['-n', 'shop', 'set', 'image', 'deployment/web', `web=${imageOf(7)}`];
      await office.sign('bob', ['break-glass', '--incident', 'INC-1', '--for', '1h']);
      await until('the glass is broken', async () => (await kubectl(alice, fix)).code === 0);
      await waitUntilReady(admin, WEB, 3);
      pass(2);
      await allowed(alice, 'shop', ['delete', 'pods', '--selector', 'app=web', '--wait=false']);
      await waitUntilReady(admin, WEB, 3);
      await deploy(1);
      const stored = await must(admin, 'GET', '/apis/apps/v1/namespaces/shop/deployments/web');
      expectSame('image', field(stored, 'spec', 'template', 'spec', 'containers', 0, 'image'), imageOf(1));
      await waitUntilReady(admin, WEB, 3);
    },
  );
}
