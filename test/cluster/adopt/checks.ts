// SPDX-License-Identifier: Apache-2.0
// Runs the commands of docs/reference/delivery.md, and asks the API server what they have approved.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { claimedRecord } from '../../../engine/delivery/bundle/index.ts';
import { readListing } from '../../../engine/record/listing.ts';
import { type Access, field, kubectl, list, must } from '../api.ts';
import { expectParts, expectSame, type Tally } from '../checks/tally.ts';
import type { Scene } from '../delivery/scene.ts';
import { workload } from '../healing/objects.ts';
import { runCommand, type Script, type Terminal } from '../script.ts';
import { ADOPTED_IDS, PASSWORD, RUNNING } from './objects.ts';

export interface Stage {
  readonly access: Access;
  readonly scene: Scene;
  readonly script: Script;
  readonly terminal: Terminal;
}

export const listOf = (items: readonly object[]): string =>
  JSON.stringify({ apiVersion: 'v1', kind: 'List', items });

/** Runs a block of the page, and waits until the webhook has read the bundle that it has published. */
async function release(
  { script, terminal, scene }: Stage,
  block: string,
  bundle: string,
): Promise<readonly string[]> {
  const outputs = await script.run(block, terminal);
  const record = claimedRecord(readFileSync(join(terminal.cwd, bundle, 'record.json')))?.digest;
  await scene.logged('"event":"delivery"', `"record":"${record}"`);
  return outputs;
}

/** The number of objects that the webhook lets through on creation. The API server notices only afterwards that they exist. */
async function admitted({ access }: Stage, args: readonly string[], input?: string): Promise<number> {
  const { stderr } = await kubectl(access, ['create', '--dry-run=server', ...args], input);
  const others = stderr
    .split('\n')
    .filter((line) => line.startsWith('Error') && !line.includes('AlreadyExists'));
  if (others.length > 0) throw new Error(stderr);
  return stderr.split('AlreadyExists').length - 1;
}

export async function adoption(stage: Stage, tally: Tally): Promise<void> {
  const { access, terminal } = stage;
  const read = (path: string): string => readFileSync(join(terminal.cwd, path), 'utf8');
  const create = (object: object) =>
    kubectl(access, ['create', '-n', 'shop', '--dry-run=server', '-f', '-'], JSON.stringify(object));

  await tally.check('before the adoption, a running object cannot be created again', async () => {
    expectParts('the answer', (await create(workload('Deployment', 'api', [], 2))).stderr, [
      'delivery.candidates',
    ]);
    return undefined;
  });
  await tally.check(
    'adopt proposes what people applied, and nothing that controllers or Helm made',
    async () => {
      const [output = ''] = await release(stage, 'adopt', 'adopted.change');
      expectSame(
        'the set',
        readListing(read('adopted.change/set.txt'))?.objects.map(({ id }) => id),
        ADOPTED_IDS,
      );
      expectParts('the output', output, [
        "Helm's release Secrets: 1",
        '--application adopted --record adopted.record.json --bundle adopted.change',
      ]);
      return undefined;
    },
  );
  await tally.check('the files have no secret value and no value that the server assigned', async () => {
    const text = [
      ...readdirSync(join(terminal.cwd, 'adopted')).map((name) => `adopted/${name}`),
      'adopted.change/objects.jsonl',
    ]
      .map(read)
      .join('');
    const unwanted = [
      PASSWORD,
      btoa(PASSWORD),
      'nodePort',
      'nodeName:',
      'controller-uid',
      'kube-api-access',
      'resourceVersion',
      'clusterIP: 1',
    ];
    expectSame(
      'found',
      unwanted.filter((one) => text.includes(one)),
      [],
    );
    return undefined;
  });
  await tally.check('each object matches at admission, as it was written and as it was adopted', async () => {
    expectSame(
      'as written',
      await admitted(stage, ['-n', 'shop', '-f', '-'], listOf(RUNNING)),
      RUNNING.length,
    );
    expectSame(
      'as adopted',
      await admitted(stage, ['-f', join(terminal.cwd, 'adopted')]),
      ADOPTED_IDS.length,
    );
    return undefined;
  });
  await tally.check('a changed object does not match', async () => {
    expectParts('the answer', (await create(workload('Deployment', 'api', [], 3))).stderr, [
      'delivery.content',
      '/spec/replicas',
    ]);
    return undefined;
  });
  await tally.check('applying the files by mistake leaves the values of a Secret', async () => {
    for (const how of [[], ['--server-side', '--force-conflicts']]) {
      const { stderr } = await kubectl(access, ['apply', ...how, '-f', join(terminal.cwd, 'adopted')]);
      expectParts('the answer', stderr, ['values-left-out-do-not-apply']);
    }
    expectSame(
      'the value',
      field(await must(access, 'GET', '/api/v1/namespaces/shop/secrets/database'), 'data', 'password'),
      btoa(PASSWORD),
    );
    return undefined;
  });
}

export async function chart(stage: Stage, tally: Tally): Promise<void> {
  const helm = async (args: string): Promise<void> => {
    const { code, output } = await runCommand(`helm ${args} --namespace shop`, stage.terminal);
    if (code !== 0) throw new Error(output);
  };
  await tally.check(
    'a checked chart has what helm install and upgrade send, with hooks and crds/',
    async () => {
      await release(stage, 'bundle', 'change');
      await helm('install web chart');
      await helm('upgrade web chart');
      await must(
        stage.access,
        'GET',
        '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/gadgets.shop.example',
      );
      return undefined;
    },
  );
  await tally.check('--delete approves helm uninstall with its hooks', async () => {
    const { stderr } = await kubectl(stage.access, [
      'delete',
      'service',
      'web',
      '-n',
      'shop',
      '--dry-run=server',
    ]);
    expectParts('a delete before', stderr, ['delivery.delete']);
    await release(stage, 'delete', 'change');
    await helm('uninstall web');
    const names = (await list(stage.access, '/api/v1/namespaces/shop/configmaps')).map((one) =>
      field(one, 'metadata', 'name'),
    );
    expectSame('the ConfigMaps', names, ['kube-root-ca.crt', 'texts', 'web-after', 'web-before', 'web-kept']);
    expectSame('blocks that did not run', stage.script.unused(), []);
    return undefined;
  });
}
