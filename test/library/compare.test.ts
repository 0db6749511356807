// SPDX-License-Identifier: Apache-2.0
import { afterAll, describe, expect, it } from '@jest/globals';
import { exactText } from '../../engine/record/canonical.ts';
import { endDefaulting } from '../../engine/toolchain/defaulting.ts';
import { type CompareOptions, compare } from '../../library/index.ts';
import { runs } from '../cases.ts';
import { TOOLCHAIN } from '../engine/delivery/compare/objects.ts';
import { diceOf, setOf, WIDGETS } from '../engine/delivery/compare/sets.ts';
import { changed, changesIn, randomManifestText, respelled } from '../engine/delivery/compare/variants.ts';

afterAll(() => endDefaulting(TOOLCHAIN));

const file = (content: string) => [{ name: 'objects.yaml', content }];
const map = (name: string, rest = 'data: {a: b}', labels = '{}'): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, labels: ${labels}}\n${rest}\n`;

describe('compare', () => {
  it('gives each object its result', async () => {
    const approved = file([map('a'), map('b'), map('c')].join('---\n'));
    const given = file(
      [map('d'), map('b', 'data: {a: c}'), map('a', 'data: {a: b}\nbinaryData: {}')].join('---\n'),
    );
    const none = { differences: [], kept: [] };
    expect(await compare({ approved, given, namespace: 'shop' })).toEqual({
      same: false,
      objects: [
        { id: '/ConfigMap/shop/a', result: 'same', ...none },
        {
          id: '/ConfigMap/shop/b',
          result: 'different',
          differences: [{ path: '/data/a', approved: '"b"', given: '"c"' }],
          kept: [],
        },
        { id: '/ConfigMap/shop/c', result: 'missing', ...none },
        { id: '/ConfigMap/shop/d', result: 'unapproved', ...none },
      ],
    });
  }, 120_000);

  it('lets no manifest unpin another path than a checksum or a caBundle', async () => {
    const text = (value: string): string =>
      `apiVersion: v1\nkind: Pod\nmetadata: {name: a, annotations: {checksum/a: ${value}, b: ${value}}}\nspec: {containers: [{name: a, image: ${value}}]}\n`;
    const pathsOf = async (given: string) => {
      const { objects } = await compare({ approved: file(text('countersign/unpinned')), given: file(given) });
      return objects.flatMap(({ differences }) => differences.map(({ path }) => path)).sort();
    };
    const others = ['/metadata/annotations/b', '/spec/containers/0/image'];
    expect(await pathsOf(text('abcdef01'))).toEqual(others);
    const missing = text('countersign/unpinned').replace('checksum/a: countersign/unpinned, ', '');
    expect(await pathsOf(missing)).toEqual(['/metadata/annotations/checksum~1a']);
  }, 120_000);

  it('allows marks, mutations and stored values only if they are named', async () => {
    const marked = file(map('a', 'data: {a: b}', '{app.kubernetes.io/managed-by: Helm}'));
    const options: readonly Partial<CompareOptions>[] = [
      {},
      { tools: ['helm'] },
      { mutations: { labels: ['app.*'] } },
      { stored: marked },
    ];
    const results = await Promise.all(
      options.map((more) => compare({ approved: file(map('a')), given: marked, ...more })),
    );
    expect(results.map(({ same }) => same)).toEqual([false, true, true, true]);
  });

  it.each<readonly [string, string, object]>([
    ['no approved manifests', 'USAGE', { approved: [] }],
    ['an unknown tool', 'USAGE', { tools: ['argo'] }],
    ['a path without a slash', 'USAGE', { mutations: { paths: ['spec'] } }],
    ['an invalid Kubernetes version', 'USAGE', { kubernetes: 'latest' }],
    ['a file that is missing', 'INPUT_UNREADABLE', { given: ['gone.yaml'] }],
    ['a document that is not a Kubernetes object', 'INPUT_SHAPE', { given: file('a: b') }],
    ['two objects with one id', 'INPUT_DUPLICATE_OBJECT', { given: file(`${map('a')}---\n${map('a', '')}`) }],
  ])('rejects %s with %s', async (_, code, options) => {
    await expect(
      compare({ approved: file(map('a')), given: file(map('a')), ...options }),
    ).rejects.toMatchObject({ code });
  });

  const count = runs(8, 1000);
  it(`allows another spelling and denies a single change of ${count} generated sets`, async () => {
    const definitions = file(JSON.stringify(WIDGETS));
    const wrong: string[] = [];
    for (let seed = 0; seed < count; seed++) {
      const dice = diceOf(`library ${seed}`);
      const set = setOf(dice, 'web');
      const spelled = (objects: readonly unknown[]) =>
        file(
          randomManifestText(
            objects.map((one) => respelled(one, dice)),
            dice,
          ),
        );
      const approved = spelled(set);
      const same = await compare({ approved, given: spelled(dice.shuffled(set)), definitions });
      if (!same.same) wrong.push(`set ${seed} is denied: ${JSON.stringify(same.objects)}`);
      const target = dice.one(set);
      const change = dice.one(changesIn(target));
      const given = spelled(set.map((one) => (one === target ? changed(one, change) : one)));
      const results = (await compare({ approved, given, definitions })).objects
        .map(({ result }) => result)
        .sort();
      if (results.join() !== 'different,same,same')
        wrong.push(`set ${seed} with ${exactText(change.pointer)}: ${results}`);
    }
    expect(wrong).toEqual([]);
  }, 900_000);
});
