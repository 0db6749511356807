// SPDX-License-Identifier: Apache-2.0
import { expect, it } from '@jest/globals';
import type { Project } from '../../../engine/config/project.ts';
import { projectChangeText, projectStatement } from '../../../engine/record/project_change.ts';

const NOW = new Date('2026-11-24T12:00:00Z');
const [FIRST, SECOND] = ['a'.repeat(64), 'b'.repeat(64)];
const projectOf = (digest: string, more: object = {}): Project => ({
  ...{ digest, unmapped: 'deny', policies: [] },
  environments: [{ name: 'production', tier: 'production', ...more }],
});
const predicateOf = (project: Project, earlier?: unknown) =>
  JSON.parse(projectStatement(project, earlier, NOW)).predicate;

it('the statement of a Project names its cluster and the Project before it', () => {
  const first = predicateOf(projectOf(FIRST));
  const second = predicateOf(projectOf(SECOND, { cluster: 'eu-1' }), first);
  expect([first, second].map(({ cluster, previous }) => [cluster, previous])).toEqual([
    [undefined, undefined],
    [{ name: 'eu-1' }, FIRST],
  ]);
});

it.each([
  [{}, undefined],
  [{ digest: FIRST }, 'the first Project aaaaaaaaaaaa came into force'],
  [
    { digest: SECOND, previous: FIRST },
    'the Project bbbbbbbbbbbb replaced aaaaaaaaaaaa: the same people and keys',
  ],
  [
    { digest: SECOND, previous: FIRST, changes: ['added bob'] },
    'the Project bbbbbbbbbbbb replaced aaaaaaaaaaaa: added bob',
  ],
])('the sentence about %j is %j', (predicate, sentence) => {
  expect(projectChangeText(predicate)).toBe(sentence);
});

it('the statement of a Project with 6,000 environments fits, and still names the team that changed', () => {
  const statementOf = (deployer: string, earlier?: unknown): string => {
    const environments = Array.from({ length: 6000 }, (_, index) => ({
      ...{ name: `team${index % 2000}/stage${index}`, tier: 'production' as const },
      deployers: [index === 7 ? deployer : 'ann'],
    }));
    return projectStatement({ ...projectOf(FIRST), environments }, earlier, NOW);
  };
  const text = statementOf('bob', JSON.parse(statementOf('ann')).predicate);
  expect(text.length).toBeLessThan(256 * 1024);
  expect(JSON.parse(text).predicate.changes).toEqual([
    expect.stringMatching(/^\+ authority \w{32} in team7$/),
    expect.stringMatching(/^- authority \w{32} in team7$/),
  ]);
});

it('the statement of a Project with too many teams has one digest, and counts the changes that do not fit', () => {
  const environments = Array.from({ length: 4000 }, (_, index) => ({
    ...{ name: `team${index}/production`, tier: 'production' as const },
    deployers: ['ann'],
  }));
  const project = { ...projectOf(SECOND), environments, waivers: { from: ['bob'] } };
  const earlier = {
    digest: FIRST,
    authority: Array.from({ length: 5000 }, (_, index) => `deployer ${index}`),
  };
  const { authority, changes } = predicateOf(project, earlier);
  expect([authority, changes.at(-1)]).toEqual([
    [expect.stringMatching(/^authority \w{32} of the Project$/)],
    `and ${5001 - (changes.length - 1)} more`,
  ]);
});
