// SPDX-License-Identifier: Apache-2.0
// What a record binds of its Project. prove.test.ts compares signed records with edited Projects.
import { hash } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import { hasSameApprovers, policiesDigestOf } from '../../../engine/record/binding.ts';
import { readDecision } from '../../../engine/record/predicate.ts';
import { projectOf } from '../evaluator.ts';
import { hex, statementWith } from './fixture.ts';

describe('a record without a digest of its approvers', () => {
  it('has the same approvers only under the Project that it was decided under', () => {
    const approvalRule = {
      required: [{ role: 'operations', count: 1 }],
      got: [{ digest: { sha256: hex('9') }, person: 'bob', role: 'operations' }],
      excluded: [],
    };
    const isSameUnder = (projectDigest?: object): boolean =>
      hasSameApprovers(
        readDecision(statementWith({ approvalRule, projectDigest })),
        projectOf({ digest: hex('a') }),
      );
    expect([{ sha256: hex('a') }, { sha256: hex('b') }, undefined].map(isSameUnder)).toEqual([
      true,
      false,
      false,
    ]);
  });
});

describe('the digest of the policies of a record', () => {
  const policy = (name: string, revision: string, digit: string): object => ({
    name,
    revision,
    digest: { sha256: hex(digit) },
    sources: { sha256: hex('0') },
  });
  const policies = [
    policy('pack', '0.1.0', '1'),
    policy('crds', '1', '2'),
    policy('images', '1', '3'),
    { ...policy('labels', '1', '4'), content: { sha256: hex('5') } },
  ];

  it('is the one that the record states', () => {
    const stated = { settingsDigest: { sha256: hex('c') }, policiesDigest: { sha256: hex('d') } };
    expect(policiesDigestOf(readDecision(statementWith({ policies, ...stated })))).toBe(hex('d'));
  });

  it('is otherwise computed without packs and definitions, from the content of each policy if it is known', () => {
    expect(policiesDigestOf(readDecision(statementWith({ policies })))).toBe(
      hash('sha256', `${hex('3')}\n${hex('5')}\n`),
    );
  });
});
