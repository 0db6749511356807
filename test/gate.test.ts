// SPDX-License-Identifier: Apache-2.0
import { existsSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { fits, planSuites } from '../scripts/gate/plan.ts';
import { SUITES, type Suite } from '../scripts/gate/steps.ts';

const ROOT = resolve(import.meta.dirname, '..');
const suite = (name: string, about: string): Suite => ({
  name,
  about: [about],
  command: ['true'],
  minutes: 10,
});
const named = (suites: readonly Suite[], commits: number, changed: readonly string[]): string[] =>
  planSuites(suites, { commits, changed }).map(({ suite: { name }, reason }) => `${name}: ${reason}`);

describe('the plan of the gate', () => {
  const seven = ['a', 'b', 'c', 'd', 'e', 'f', 'g'].map((name) => suite(name, `engine/${name}`));

  it('runs each suite at least once in five commits when nothing has changed', () => {
    for (const suites of [seven, SUITES]) {
      for (let from = 0; from < 40; from++) {
        const runs = [0, 1, 2, 3, 4].flatMap((more) =>
          planSuites(suites, { commits: from + more, changed: [] }),
        );
        expect(new Set(runs.map((one) => one.suite))).toEqual(new Set(suites));
      }
    }
  });

  it('runs the suites whose subject has changed first, each once', () => {
    expect(named(seven, 5, ['engine/c/read.ts', 'engine/f', 'engine/gone.ts', 'engine/ab'])).toEqual([
      'f: changed',
      'c: changed',
      'a: turn',
    ]);
  });

  it('runs the suite with the most changed files first', () => {
    expect(named(seven, 5, ['engine/f/a.ts', 'engine/c/a.ts', 'engine/c/b.ts'])).toEqual([
      'c: changed',
      'f: changed',
      'a: turn',
    ]);
  });

  it('begins with another suite at each commit, so that none is always the last', () => {
    const everything = seven.map(({ about }) => about[0] ?? '');
    const firsts = [0, 1, 2, 3, 4, 5, 6].map((commits) => named(seven, commits, everything)[0]);
    expect(firsts).toEqual(['a', 'b', 'c', 'd', 'e', 'f', 'g'].map((name) => `${name}: changed`));
  });

  it('starts a suite only when it will be done in time', () => {
    const one = suite('a', 'engine');
    expect(fits({ suite: one, reason: 'changed' }, 34)).toBe(true);
    expect(fits({ suite: one, reason: 'changed' }, 34.1)).toBe(false);
    expect(
      [24, 24.1].map((at) => fits({ suite: { ...one, ownBuildMinutes: 10 }, reason: 'changed' }, at)),
    ).toEqual([true, false]);
    expect(fits({ suite: one, reason: 'turn' }, 30)).toBe(true);
    expect(fits({ suite: one, reason: 'turn' }, 30.1)).toBe(false);
    expect(fits({ suite: one, reason: 'all' }, 600)).toBe(true);
  });
});

describe('the suites of the gate', () => {
  it.each(SUITES.map((one) => [one.name, one] as const))('%s is about files that exist', (_, { about }) => {
    expect(about.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
  });

  it('run each part of the cluster suite once', () => {
    const named = SUITES.flatMap(({ command }) => (command.includes('test:cluster') ? command.slice(4) : []));
    expect(named.map((part) => `${part}.ts`).sort()).toEqual(
      readdirSync(join(ROOT, 'test/cluster/parts')).sort(),
    );
  });

  it('are short enough for the limit', () => {
    expect(SUITES.filter(({ minutes }) => minutes > 20)).toEqual([]);
  });
});
