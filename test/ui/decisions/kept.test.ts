// SPDX-License-Identifier: Apache-2.0
// Pages about records that `check` itself made, with their stored inputs: findings, differences, proof and replay.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { readArchive } from '../../../engine/archive/index.ts';
import { html } from '../../../reports/html/html.ts';
import { HIDDEN } from '../../../reports/html/yaml/index.ts';
import { readRecorded } from '../../../reports/ledger/recorded.ts';
import { compareSets } from '../../../ui/diff/compare.ts';
import { diffPart } from '../../../ui/diff/index.ts';
import { countersign } from '../../cli/world.ts';
import { plain } from '../approvals/world.ts';
import { bodyOf, NOW, testSources, visitorWith, wordsOf } from '../site.ts';
import { bytesOf, titleOf, worldOver } from './world.ts';

const KEYS = resolve('examples/people/keys');
const PEOPLE = readFileSync('examples/people/countersign.yaml', 'utf8');
const PROJECT = `environments:
  - {name: production, tier: production, approvals: [{role: security, count: 1, from: [security]}]}
policies: [{path: rules}]
statements: {directory: signed}
ledger: {directory: .countersign}
${PEOPLE.slice(PEOPLE.indexOf('people:\n'))}`;

const RULE = `# METADATA
# title: No debugging
# description: Debugging is off.
# custom: {severity: high, controls: [soc2:CC6.8], remedy: "turn debugging off"}
package countersign.rules.shop.debug
deny contains {"msg": "<i>debugging</i> is on", "path": "/data/debug", "fix": [{"op": "replace", "path": "/data/debug", "value": "false"}]} if input.object.data.debug == "true"
`;

const SECRET = 'hunter2-never-shown';
const manifests = (debug: boolean, more: string): string => `apiVersion: v1
kind: Secret
metadata: {name: db, namespace: shop}
stringData: {${debug ? 'second: x, ' : ''}key: ${SECRET}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: web, namespace: shop, labels: {team: web}}
data: {debug: "${debug}", colour: blue, DB_PASSWORD: ${SECRET}${debug}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: ${more}, namespace: shop}
`;

let world: Awaited<ReturnType<typeof worldOver>>;
let sources: Awaited<ReturnType<typeof testSources>>;
let root = '';
const put = (name: string, content: string | Uint8Array): string => {
  mkdirSync(dirname(join(root, name)), { recursive: true });
  writeFileSync(join(root, name), content);
  return join(root, name);
};
const run = (...argv: string[]) => countersign(argv, { now: () => NOW });
const as = (person: string) => [
  '--project',
  join(root, 'countersign.yaml'),
  '--env',
  'production',
  '--key',
  join(KEYS, `${person}.TEST.pem`),
];
const decisionOf = (name: string) => readRecorded(join(root, `${name}.json`)).decision;
const pageOf = (name: string) => world.get(`/ui/decisions/${decisionOf(name).id}`);

beforeAll(async () => {
  sources = await testSources({ project: PROJECT });
  root = dirname(sources.place.state);
  mkdirSync(join(root, 'signed'));
  put('rules/debug.rego', RULE);
  const [good, bad] = [put('good.yaml', manifests(false, 'old')), put('bad.yaml', manifests(true, 'new'))];
  const outcomes = [
    await run('approve', good, ...as('bob')),
    await run('check', good, ...as('alice'), '--application', 'shop', '--record', join(root, 'good.json')),
    await run('check', bad, ...as('alice'), '--application', 'shop', '--record', join(root, 'bad.json')),
  ];
  if (outcomes.map(({ exit }) => exit).join() !== '0,0,1') throw new Error(JSON.stringify(outcomes));
  world = await worldOver(sources);
});
afterAll(async () => {
  await world.close();
  await sources.close();
});

describe('the page of a denied check', () => {
  it('has the message, the line, the fix and the way to a waiver', async () => {
    const page = await pageOf('bad');
    const body = bodyOf(page);
    expect(titleOf(page)).toBe('Denied: fix 1 failure, then get it approved');
    expect(body).toContain('&lt;i&gt;debugging&lt;/i&gt; is on');
    expect(plain(body)).toContain(
      'bad.yaml:6. Lines of the stored input:</figcaption><pre><span>data:</span><span class="here">  debug: "true"</span>',
    );
    expect(plain(wordsOf(page))).toContain('check --fix data: − debug: "true" + debug: "false"');
    expect(wordsOf(page)).toContain('Get the approval of bob or carol as security');
    expect(body).toContain(
      '/ui/approvals/production/waive?rule=shop.debug&amp;object=%2FConfigMap%2Fshop%2Fweb',
    );
  });

  it('compares the set with the last release, and shows no secret', async () => {
    const page = await pageOf('bad');
    expect(wordsOf(page)).toContain('2 changed, 1 new, 1 no longer in the set');
    expect(wordsOf(page)).toContain('− DB_PASSWORD: (hidden) + DB_PASSWORD: (hidden)');
    expect(wordsOf(page)).toContain('stringData: + second: (hidden)');
    for (const one of [page, await pageOf('good')]) expect(bodyOf(one)).not.toContain(SECRET);
  });
});

describe('a diff', () => {
  const diffHtml = (diff: ReturnType<typeof compareSets>): string => html`${diffPart(diff)}`.text;

  it('says that only digests are known if the inputs are elsewhere', () => {
    const diff = compareSets({
      state: join(root, 'elsewhere'),
      now: { decision: decisionOf('bad') },
      before: { decision: decisionOf('good') },
    });
    expect(diffHtml(diff)).toContain(
      'shows the lines of 0 of 3 new or changed objects in full.</b> Only digests are known of 3 objects',
    );
  });

  it.each([
    ['/ConfigMap/shop/script', `run: ${'x'.repeat(1000)}… (20 more characters)`, true],
    ['/ConfigMap/shop/script', `password: ${HIDDEN}`, true],
    ['/Secret/shop/script', `password: ${HIDDEN}`, false],
  ])('warns if a new value of %s is hidden or cut, unless it is a Secret', (id, text, warns) => {
    const diff = compareSets({ state: join(root, 'elsewhere'), now: { decision: decisionOf('bad') } });
    const objects = [{ id, state: 'new', digest: '0', lines: [{ kind: 'added', text }] }] as const;
    const shown = diffHtml(diff.kind === 'compared' ? { ...diff, objects } : diff);
    expect(shown.includes('shop/script are hidden or cut on this page')).toBe(warns);
  });

  it('shows deletions first, and links to those that do not fit', () => {
    const decision = decisionOf('bad');
    const deletes = Array.from({ length: 300 }, (_, index) => `/ConfigMap/shop/old${index}`);
    const objects = [{ id: '/Pod/shop/web', apiVersion: 'v1', digest: { sha256: '0'.repeat(64) } }];
    const now = { decision: { ...decision, set: { digest: decision.set.digest, objects, deletes } } };
    const namesIn = (text: string): readonly string[] => text.match(/(?<=shop\/)old\d+/g) ?? [];
    const first = diffHtml(compareSets({ state: root, now }));
    const second = diffHtml(compareSets({ state: root, now, view: { list: 'deleted', from: 200 } }));
    expect(first).toMatch(/200 of 300 objects.*\?list=deleted&amp;from=200.*Pod shop.web/s);
    expect([...namesIn(first), ...namesIn(second)]).toEqual(deletes.map((id) => id.split('/')[3]));
  });

  it('does not show an object that has another digest than the record', () => {
    const bundled = new Map([['/ConfigMap/shop/new', Buffer.from('{"harmless":true}')]]);
    const text = diffHtml(
      compareSets({ state: join(root, 'elsewhere'), now: { decision: decisionOf('bad'), bundled } }),
    );
    expect([text.includes('harmless'), text.includes('Only digests are known of 3 objects')]).toEqual([
      false,
      true,
    ]);
  });
});

describe('the section "verify it yourself"', () => {
  /** Downloads the files that a page links to, and runs the commands that it prints. */
  async function verified(name: string): Promise<readonly string[]> {
    const body = bodyOf(await pageOf(name));
    for (const [, address = '', file = ''] of body.matchAll(/href="([^"]+)" download="([^"]+)"/g)) {
      const bytes = bytesOf(await world.get(address));
      const files = file.endsWith('.tar.gz') ? readArchive(bytes, file) : [{ path: file, bytes }];
      for (const one of files) put(join(name, one.path), one.bytes);
    }
    put(join(name, 'countersign.yaml'), readFileSync(join(root, 'countersign.yaml')));
    const results: string[] = [];
    for (const [, command = ''] of body.matchAll(/countersign (verify record [^<]+)/g)) {
      const isFile = (word: string): boolean => readdirSync(join(root, name)).includes(word);
      const { exit, out } = await run(
        ...command.split(' ').map((word) => (isFile(word) ? join(root, name, word) : word)),
      );
      results.push(`${exit} ${out.trim().split('record.json: ').at(-1)}`);
    }
    return results;
  }

  it('confirms an allow, also with the statements of people', async () => {
    expect(await verified('good')).toEqual(['0 verified, allowed', '0 verified, allowed']);
    expect(readFileSync(join(root, 'good', 'set.txt'), 'utf8')).toBe(
      readFileSync(join(root, 'good.json.set.txt'), 'utf8'),
    );
  });

  it('confirms a denial as a denial', async () => {
    expect(await verified('bad')).toEqual(['1 the record holds, but it says deny: not an allow']);
  });
});

describe('a replay', () => {
  const rego = 'package main\ndeny contains json.marshal(input) if input.data.colour == "blue"\n';

  it('lists the changes that new Rego would have denied, without its messages, as the printed command does', async () => {
    const address = await world.replay({ environment: 'production', file: rego });
    const page = await world.get(address);
    const { id } = decisionOf('good');
    expect(titleOf(page)).toBe('It would have denied 1 more of 2 decisions');
    expect(bodyOf(page)).toContain(`href="/ui/decisions/${id}"`);
    expect(bodyOf(page)).not.toContain(SECRET);
    expect(bodyOf(await world.get(`${address}?format=csv`))).toBe(
      `decision,result,time,rules,teams,reason\r\n${id},newly denied,${NOW.toISOString()},main.deny,web,\r\n`,
    );
    expect(readdirSync(sources.place.state).filter((name) => name.startsWith('replay-'))).toEqual([]);
    for (const other of [visitorWith({ isAdministrator: false }), visitorWith({ scope: ['staging'] })])
      await expect(world.get(address, other)).rejects.toMatchObject({ code: 'UI_NOT_FOUND' });

    const files = new Map([
      ['proposed.yaml', join(root, 'countersign.yaml')],
      ['proposed.rego', put('proposed/proposed.rego', rego)],
    ]);
    const words = /countersign (replay [^<]+)/.exec(plain(bodyOf(page)))?.[1]?.split(/[\s\\]+/) ?? [];
    const { out } = await run(
      ...words.map((word) => files.get(word) ?? word),
      '--project',
      join(root, 'countersign.yaml'),
    );
    expect(out).toContain(`newly denied: ${id} (production): main.deny\n`);
  });

  it('names the line of Rego that does not compile, and keeps the form', async () => {
    const page = await world.get(
      await world.replay({ environment: 'production', rego: 'package main\ndeny contains </textarea>' }),
    );
    expect(titleOf(page)).toBe('The proposed policies cannot be loaded');
    expect(wordsOf(page)).toContain(' proposed.rego:2: ');
    expect(bodyOf(page)).toContain('deny contains &lt;/textarea&gt;</textarea>');
  });

  it('counts a rule of the Project among the rules, with its own page', async () => {
    expect(titleOf(await world.get('/ui/policies'))).toBe('1 of 1 rule fired in 30 days');
    expect(wordsOf(await world.get('/ui/policies/rules/shop.debug'))).toMatch(
      /No debugging This rule denies in production\. .*turn debugging off/,
    );
  });
});

// These tests come last, because they add a record to the ledger.
describe('a change of more than 300 objects', () => {
  const object = (kind: string, name: string, more = {}, apiVersion = 'v1'): string =>
    JSON.stringify({ apiVersion, kind, metadata: { name, namespace: 'shop' }, ...more });
  const names = Array.from({ length: 300 }, (_, index) => `c${index}`);
  const keys = Array.from({ length: 7000 }, (_, index) => `key${index}`);
  const labels = { app: 'web' };
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: 'web', image: 'a.example/web:1' }] },
  };
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' };
  const KINDS =
    /RoleBinding.*access rights.*Deployment.*workloads.*Secret: 1 to be deleted.*ConfigMap: 301 new, 2 gone/s;
  let file = '';
  beforeAll(async () => {
    const objects = [
      ...names.map((name) => object('ConfigMap', name)),
      object('ConfigMap', 'long', { data: Object.fromEntries(keys.map((key) => [key, 'x'])) }),
      object('Service', 'web', { spec: { ports: [{ port: 80 }] } }),
      object('Deployment', 'web', { spec: { selector: { matchLabels: labels }, template } }, 'apps/v1'),
      object('RoleBinding', 'admin', { roleRef }, 'rbac.authorization.k8s.io/v1'),
    ];
    file = put('many.yaml', objects.map((one) => `---\n${one}\n`).join(''));
    await run('check', file, ...as('alice'), '--application', 'shop', '--record', join(root, 'many.json'));
  }, 120_000);

  it('begins with the dangerous kinds on its page, whose links lead to every object and line', async () => {
    const first = `/ui/decisions/${decisionOf('many').id}`;
    const pages = new Map([[first, '']]);
    for (const address of pages.keys()) {
      const body = bodyOf(await world.get(address));
      pages.set(address, body);
      for (const [, link = ''] of body.matchAll(/href="([^"]+)&#35;objects"/g))
        if (!pages.has(link.replaceAll('&amp;', '&'))) pages.set(link.replaceAll('&amp;', '&'), '');
    }
    const [table = '', rest = ''] = pages.get(first)?.split('Objects by kind')[1]?.split('</table>') ?? [];
    expect(table).toMatch(/RoleBinding.*access rights.*Deployment.*workloads.*Service.*ConfigMap.*>301</s);
    expect(rest).toMatch(
      /RoleBinding shop.admin.*cluster-admin.*Deployment shop.web.*Service shop.web.*ConfigMap shop.c0/s,
    );
    const words = new Set([...pages.values()].join().match(/\w+/g));
    expect([...names, ...keys].filter((name) => !words.has(name))).toEqual([]);
  }, 120_000);

  it('is counted by kind in the terminal, and listed in the same order', async () => {
    const target = as('bob').slice(0, 4);
    const { out } = await countersign(
      ['approve', file, ...target, '--delete', put('db.json', object('Secret', 'db'))],
      {
        now: () => NOW,
      },
    );
    const lines = out.split('\n');
    expect(lines.filter((line) => line.startsWith('kind ')).join()).toMatch(KINDS);
    expect(
      lines
        .filter((line) => /^(?:new|object|delete) /.test(line))
        .slice(0, 4)
        .map((line) => line.split(' ')[1]),
    ).toEqual([
      'rbac.authorization.k8s.io/RoleBinding/shop/admin',
      'apps/Deployment/shop/web',
      '/Secret/shop/db',
      '/Service/shop/web',
    ]);
    expect(lines.filter((line) => /^(?:new|object) .ConfigMap/.test(line))).toHaveLength(301);
  }, 120_000);
});
