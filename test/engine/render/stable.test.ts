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

  it('are not searched in an unreadable stream', () => {
    expect(namesOf(source('a: [\n'), source(config('a', 'x')))).toEqual([]);
  });
});
