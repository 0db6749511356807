// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import { EngineError, type Source } from '../../../engine/index.ts';
import { refuseUnstable, settleRendering, UNSTABLE } from '../../../engine/render/stable.ts';
import { thrownBy } from '../../expect.ts';
import { frame } from './place.ts';

const config = (name: string, value: string): string =>
  `---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata: {a: ${value}}\n`;
const source = (...texts: readonly string[]): Source => ({
  name: 'web',
  bytes: Buffer.from(texts.join('')),
  origins: [{ line: 1, file: 'web/templates/a.yaml' }],
});
const namesOf = (first: Source, second: Source): readonly string[] =>
  settleRendering(first, second, frame.yaml).unstable.map(({ object }) => object.name);

describe('objects that differ in each rendering', () => {
  it('are found by their content, not by their position', () => {
    const first = source(config('a', 'x'), config('b', 'one'), config('c', 'z'));
    expect(namesOf(first, source(config('c', 'z'), config('b', 'two'), config('a', 'x')))).toEqual(['b']);
    expect(namesOf(first, first)).toEqual([]);
    expect(
      namesOf(first, source('# another comment\n', config('a', 'x'), config('b', 'one'), config('c', 'z'))),
    ).toEqual([]);
  });

  it('include objects that are missing in one rendering', () => {
    const first = source(config('a', 'x'));
    expect(namesOf(first, source(config('a', 'x'), config('b', 'y')))).toEqual(['b']);
    expect(namesOf(source(config('a', 'x'), config('b', 'y')), first)).toEqual(['b']);
    expect(namesOf(source(config('a', 'x'), config('a', 'x')), first)).toEqual(['a']);
  });

  it('are reported with their template, and cannot be recorded', () => {
    const findings = settleRendering(source(config('a', 'x')), source(config('a', 'y')), frame.yaml).unstable;
    const location = { file: 'web', line: 5, column: 8, source: 'web/templates/a.yaml' };
    expect(findings).toMatchObject([
      {
        rule: UNSTABLE,
        result: 'warn',
        object: { apiVersion: 'v1', kind: 'ConfigMap', name: 'a' },
        location,
      },
    ]);
    refuseUnstable([]);
    const error = thrownBy(() => refuseUnstable(findings));
    expect(error).toBeInstanceOf(EngineError);
    expect(error).toMatchObject({
      code: 'RENDER_UNSTABLE',
      message: 'ConfigMap "a" renders differently each time at /data/a, so it cannot be recorded',
      location,
      problems: [],
    });
    expect(thrownBy(() => refuseUnstable([...findings, ...findings]))).toMatchObject({ problems: [{}, {}] });
  });

  const [ONE, TWO] = ['a'.repeat(64), 'b'.repeat(64)];
  const pem = (text: string): string =>
    Buffer.from(`-----BEGIN CERTIFICATE-----\n${text}\n-----END CERTIFICATE-----\n`).toString('base64');
  const object = (kind: string, metadata: string, rest = '', apiVersion = 'v1'): string =>
    `---\napiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {${metadata}}\n${rest}\n`;
  const annotated = (key: string): string => object('Pod', `name: a, annotations: {${key}: VALUE}`);
  const service = (value: string): string =>
    object('APIService', 'name: a', `spec:\n  caBundle: ${value}`, 'apiregistration.k8s.io/v1');
  const hook = (events: string): string =>
    object('Pod', `name: VALUE, annotations: {helm.sh/hook: "${events}"}`);
  const settled = (template: string, first: string, second: string) =>
    settleRendering(
      source(template.replaceAll('VALUE', first)),
      source(template.replaceAll('VALUE', second)),
      frame.yaml,
    );

  it.each([
    [object('Secret', 'name: a', 'stringData: {a: VALUE}'), 'x', 'y', 'x'],
    [annotated('checksum/secret'), ONE, TWO, 'countersign/unpinned'],
    [
      object('Pod', 'name: a, annotations: {checksum: VALUE, shop.example/config-checksum: "VALUE"}'),
      ONE,
      TWO,
      'countersign/unpinned',
    ],
    [service('VALUE'), pem('AA'), pem('BB'), 'countersign/unpinned'],
    [service('|\n    VALUE'), pem('AA'), pem('BB'), 'countersign/unpinned'],
    [hook('test-success'), 'web-test-ab', 'web-test-ac', 'web-test-%random%'],
    [hook('test'), 'a-b', 'c-b', 'test-%random%'],
  ])('are accepted, with a placeholder where the set would differ: %#', (template, first, second, wanted) => {
    const { source: result, unstable } = settled(template, first, second);
    expect([Buffer.from(result.bytes).toString(), unstable]).toEqual([
      template.replaceAll('VALUE', wanted),
      [],
    ]);
  });

  it.each([
    ['/spec/containers/0/image', object('Pod', 'name: a', 'spec: {containers: [{image: VALUE}]}'), ONE, TWO],
    ['/spec/command/0', `${annotated('checksum/a')}spec: {command: [VALUE]}\n`, ONE, TWO],
    ['/rules/0/verbs', object('Role', 'name: a', 'rules: [{verbs: VALUE}]'), '[get]', '[get, list]'],
    ['/stringData/x', object('Secret', 'name: a', 'stringData: {VALUE: a}'), 'x', 'z'],
    ['/data/caBundle', object('ConfigMap', 'name: a', 'data: {caBundle: VALUE}'), pem('AA'), pem('BB')],
    ['/spec/caBundle', service('VALUE'), 'AAAA', 'BBBB'],
    ['/metadata/annotations/checksum~1a', annotated('checksum/a'), 'x', 'z'],
    ['/metadata/annotations/checksum~1a', annotated('checksum/a'), `"\\x61${ONE}"`, TWO],
    ['/metadata/annotations/rollme', annotated('rollme'), ONE, TWO],
    [
      '/metadata/annotations/container.apparmor.security.beta.kubernetes.io~1checksum',
      annotated('container.apparmor.security.beta.kubernetes.io/checksum'),
      ONE,
      TWO,
    ],
    ['/metadata/name', hook('test,post-install'), 'a', 'b'],
  ])('are refused if they differ at %s', (path, template, first, second) => {
    expect(settled(template, first, second).unstable[0]?.path).toBe(path);
  });

  it('are not searched in an unreadable stream', () => {
    expect(namesOf(source('a: [\n'), source(config('a', 'x')))).toEqual([]);
  });
});
