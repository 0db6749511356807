// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import { readAccepted } from '../../../engine/config/accepted.ts';
import { EngineError } from '../../../engine/error.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../../project/installation.ts';

const reader = openYamlReader(findInstallation().toolchain);
const CONTEXT = { time: new Date('2026-11-24T12:00:00Z'), environments: ['production', 'eu/1'] };
const HEAD = 'apiVersion: countersign.dev/v1alpha1\nkind: AcceptedFindings\n';
const ENTRY = '{rule: a.b, object: /Pod/shop/web, message: m, accepted: 2026-11-24}';

const read = (text: string) =>
  readAccepted({ name: 'accepted.yaml', bytes: Buffer.from(text) }, reader, CONTEXT);

function refusal(text: string): readonly string[] {
  try {
    read(text);
  } catch (error) {
    if (!(error instanceof EngineError)) throw error;
    const problems = error.problems.map(({ message, location }) => `${location?.line}: ${message}`);
    return [error.code, ...problems];
  }
  return [];
}

describe('a file of accepted findings', () => {
  it('has entries for each environment', () => {
    expect(read(`${HEAD}environments:\n  production:\n    - ${ENTRY}\n  eu/1: []\n`)).toEqual({
      production: [{ rule: 'a.b', object: '/Pod/shop/web', message: 'm', accepted: '2026-11-24' }],
      'eu/1': [],
    });
  });

  it.each([
    ['', ['INPUT_EMPTY']],
    ['a: [\n', ['INPUT_SYNTAX']],
    [`${HEAD}environments: {}\nenvironments: {}\n`, ['INPUT_DUPLICATE_KEY']],
    [
      `${HEAD}environments: {}\n---\n${HEAD}environments: {}\n`,
      ['ACCEPTED_SHAPE', 'undefined: the file must have exactly one document'],
    ],
    [`${HEAD}environments: {}\nmore: 1\n`, ['ACCEPTED_SHAPE', '4: unknown key "more"']],
    [
      `${HEAD}environments:\n  eu/2: []\n`,
      ['ACCEPTED_SHAPE', '4: the Project has no environment "eu/2": correct the name, or remove it'],
    ],
    [
      `${HEAD}environments:\n  eu/1:\n    - ${ENTRY}\n    - ${ENTRY.replace('-24', '-23')}\n`,
      ['ACCEPTED_SHAPE', '6: this finding is accepted twice'],
    ],
    [
      `${HEAD}environments:\n  eu/1:\n    - ${ENTRY.replace('a.b', 'approval.missing')}\n`,
      ['ACCEPTED_SHAPE', '5: findings of "approval.missing" can never be accepted'],
    ],
    [
      `${HEAD}environments:\n  eu/1:\n    - ${ENTRY.replace('11-24', '13-24')}\n    - ${ENTRY.replace('11-24', '11-26').replace('a.b', 'c')}\n`,
      [
        'ACCEPTED_SHAPE',
        '5: "2026-13-24" is not a date: write it as YYYY-MM-DD',
        '6: 2026-11-26 is in the future',
      ],
    ],
  ])('is refused if it is wrong: %j', (text, expected) => {
    expect(refusal(text)).toEqual(expected);
  });
});
