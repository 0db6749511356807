// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import { differenceText } from '../../../cli/people/sets/change_text.ts';

const ID = 'apps/Deployment/shop/web';
const setOf = (objects: Readonly<Record<string, object>>, deletes: readonly string[] = []) => ({
  objects: new Map(Object.entries(objects).map(([id, object]) => [id, Buffer.from(JSON.stringify(object))])),
  deletes,
});
const MANY = Object.fromEntries(Array.from({ length: 200 }, (_, index) => [`a${index}`, 1]));

describe('the difference between a change and what runs', () => {
  it('has old and new values below their keys, each deletion, and the objects that stay', () => {
    const web = (image: string) => ({ spec: { replicas: 2, containers: [{ name: 'web', image }] } });
    const running = setOf({
      [ID]: web('web:1'),
      '/Service/shop/a': {},
      '/Service/shop/b': {},
      '/Service/shop/c': {},
    });
    const change = setOf({ [ID]: web('web:2'), '/Service/shop/a': {} }, ['/Service/shop/b']);
    expect(differenceText(change, running).split('\n')).toEqual([
      'change Deployment shop/web',
      '    spec:',
      '      containers:',
      '        - name: web',
      '  -       image: web:1',
      '  +       image: web:2',
      'delete Service shop/b',
      'keep Service shop/c',
      'objects: 1 to change, 1 to delete, 1 left out but not deleted, 1 unchanged',
      '',
    ]);
  });

  it('spells a quantity as people write it', () => {
    const change = setOf({ [ID]: { limits: { cpu: '500e-3' } } });
    expect(differenceText(change, undefined).split('\n')[2]).toBe('  +   cpu: "500e-3"  # 500m');
  });

  it('cuts only a long new object, and then names the command that shows all', () => {
    const change = setOf({ [ID]: { ...MANY, privileged: true } });
    const end = (text: string): readonly string[] => text.trimEnd().split('\n').slice(-3);
    expect(end(differenceText(change, undefined, { showAll: 'COMMAND' }))).toEqual([
      '  … 81 more lines',
      'objects: 1 to create',
      '81 lines not shown; to see all: COMMAND',
    ]);
    expect(end(differenceText(change, undefined))[1]).toBe('  + privileged: true');
    expect(end(differenceText(change, setOf({ [ID]: {} }), { showAll: 'COMMAND' }))[1]).toBe(
      '  + privileged: true',
    );
  });

  it('escapes foreign text, and hides a credential only for a log', () => {
    const change = setOf({
      '/ConfigMap/shop/\u001b[2J': { password: 'hunter22', script: 'a\u001b[1A\n::error::b\n' },
    });
    expect(differenceText(change, undefined).split('\n').slice(0, 5)).toEqual([
      'create ConfigMap shop/\\u001b[2J',
      '  + password: hunter22',
      '  + script: |',
      '  +   a\\u001b[1A',
      '  +   ::error::b',
    ]);
    expect(differenceText(change, undefined, { hidesCredentials: true })).not.toContain('hunter22');
  });
});
