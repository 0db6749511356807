// SPDX-License-Identifier: Apache-2.0
// Commands on a Project with the files of two teams.
import { mkdirSync, rmSync } from 'node:fs';
import { afterAll, describe, expect, it, jest } from '@jest/globals';
import { parseJson } from '../../base/json/parse.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject } from '../../project/project.ts';
import { packProject, unpackProject } from '../../project/released/pack.ts';
import { predicateOf, type Shop, shopOf } from './people/shop.ts';
import { countersign } from './world.ts';

// What is recorded is compiled afresh.
jest.setTimeout(120_000);

const reader = openYamlReader(findInstallation().toolchain);
const shops: Shop[] = [];
afterAll(() => {
  for (const { folder } of shops) rmSync(folder, { recursive: true });
});

const teamText = (team: string, keys = ''): string => `environments: [{name: ${team}/production${keys}}]\n`;

function organisation(): Shop {
  const shop = shopOf();
  shops.push(shop);
  const rest = shop
    .read('countersign.yaml')
    .replace(/environments:\n.*\n.*\n/, '')
    .replaceAll('"production","staging"', '"*"');
  shop.put(
    'countersign.yaml',
    `${rest}include: [{files: teams/*.yaml, teams: [pay, shop]}]
environments:
  - {name: $team/production, tier: production, namespaces: [$team]}
  - {name: review/*, tier: development, namespaces: [review-*]}
minimums:
  - {match: {tier: production}, approvals: [{role: security, count: 1, from: [security]}]}
`,
  );
  mkdirSync(shop.path('teams'));
  for (const team of ['pay', 'shop']) shop.put(`teams/${team}.yaml`, teamText(team));
  return shop;
}

const digestOf = (file: string): string | undefined => findProject(file, reader)?.project.digest;

describe('a Project with teams', () => {
  it('keeps an approval when another team edits its file, and voids it when its own team does', async () => {
    const shop = organisation();
    const target = [shop.path('deploy'), '--env', 'shop/production'];
    const record = ['--record', shop.path('r.json'), '--state', shop.path('state')];
    const check = async (): Promise<number> => (await shop.as('alice', ['check', ...target, ...record])).exit;
    await shop.as('bob', ['approve', ...target], '11:00:00');
    shop.put('teams/pay.yaml', teamText('pay', ', packs: [{name: network}], deployers: [bob]'));
    const afterOther = await check();
    shop.put('teams/shop.yaml', teamText('shop', ', failOn: low'));
    expect([afterOther, await check()]).toEqual([0, 1]);
  });

  it('keeps its digest when it is rendered or packed', async () => {
    const shop = organisation();
    const file = shop.path('countersign.yaml');
    shop.put('teams/pay.yaml', teamText('pay', ', failOn: low'));
    const found = findProject(file, reader);
    const copies = [
      shop.put('rendered.yaml', (await countersign(['render', file])).out),
      found ? unpackProject(packProject(file, found, reader).archive, shop.path('unpacked')) : '',
    ];
    expect(copies.map(digestOf)).toEqual([digestOf(file), digestOf(file)]);
  });

  it('does not load without the files of its teams', async () => {
    const shop = organisation();
    rmSync(shop.path('teams'), { recursive: true });
    expect(await countersign(['render', shop.path('countersign.yaml')])).toMatchObject({
      exit: 3,
      err: expect.stringContaining('includes "teams/*.yaml", which matches no file'),
    });
  });

  it('gives an instance of review/* its own namespace and application', async () => {
    const shop = organisation();
    const file = shop.put('deploy/web.yaml', 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\n');
    const record = ['--record', shop.path('r.json'), '--state', shop.path('state'), '--application', 'web'];
    const { out } = await shop.as('ci', ['check', file, '--env', 'review/42', '--format', 'json', ...record]);
    expect(parseJson(out)).toMatchObject({ verdict: 'allow' });
    expect(predicateOf(shop)).toMatchObject({ scope: { environment: 'review/*', application: '42/web' } });
    expect(JSON.stringify(predicateOf(shop))).toContain('ConfigMap/review-42/web');
  });

  it('keeps an instance of review/* away from the others', async () => {
    const shop = organisation();
    const object = (kind: string, metadata: string): string =>
      shop.put(`${kind}.yaml`, `{apiVersion: v1, kind: ${kind}, metadata: {${metadata}}}`);
    const plain = object('ConfigMap', 'name: web');
    const foreign = object('Secret', 'name: web, namespace: review-43');
    const commands = [
      ['check', foreign],
      ['check', plain, '--namespace', 'review-43'],
      ['check', plain, '--delete', foreign],
      ['check', object('Namespace', 'name: review-43')],
      ['break-glass'],
    ];
    const results = [];
    for (const words of commands) results.push(await shop.run([...words, '--env', 'review/42']));
    const refused = { exit: 2, err: expect.stringMatching(/(another|every) instance of "review\/\*"/) };
    expect(results).toMatchObject(commands.map(() => refused));
  });

  it('lets protect add an environment, and leaves those of its teams alone', async () => {
    const shop = organisation();
    const protect = (namespace: string) =>
      shop.run(['protect', namespace, '--approvers', 'bob', '--deployers', 'alice', '--need', '1']);
    expect([await protect('pay'), await protect('tools')]).toMatchObject([
      { exit: 2, err: expect.stringContaining('"pay/production" shares its entry with other teams') },
      { exit: 0 },
    ]);
    expect(shop.read('countersign.yaml')).toContain(
      '{name: $team/production, tier: production, namespaces: [$team]}',
    );
  });
});
