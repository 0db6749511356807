// SPDX-License-Identifier: Apache-2.0
// What a server says about approvals that were given under other settings or policies than its own.
import { expect, it } from '@jest/globals';
import {
  type Approval,
  type ApprovalRequirement,
  approvalFindings,
  countApprovals,
} from '../../../engine/approvals/approval.ts';
import { setOfEntries } from '../../../engine/record/set.ts';

const SIGNED = '2026-11-24T11:00:00Z';
const OWN = { settingsDigest: 's', policiesDigest: 'p' };
const MISSING = 'role "security" has 0 of 1 approvals of sha256:set (bob approved for another version of the';

function messagesOf(binding: NonNullable<Approval['binding']>, loaded: string): readonly string[] {
  const approval: Approval = {
    ...{
      id: 'id',
      person: 'bob',
      environment: 'live',
      role: 'security',
      digest: 'set',
      projectDigest: 'earlier',
    },
    ...{ binding, time: SIGNED, expires: '2026-11-25T00:00:00Z', how: 'key' },
  };
  const requirement: ApprovalRequirement = {
    ...{
      rules: [{ role: 'security', count: 1, from: ['bob'] }],
      people: [{ name: 'bob' }],
      requester: 'verified',
    },
    ...{ projectDigest: 'current', settingsDigest: OWN.settingsDigest, given: [approval] },
  };
  const context = {
    ...{ environment: 'live', setDigest: 'set', time: new Date('2026-11-24T12:00:00Z') },
    ...{ policiesDigest: OWN.policiesDigest, loadedMs: Date.parse(`2026-11-24T${loaded}:00Z`) },
    origin: { requester: { id: 'alice', how: 'key', trust: 'verified' }, authors: [] },
  } as const;
  return approvalFindings(countApprovals(requirement, context), requirement, context).map(
    ({ message }) => message,
  );
}

it('an approval counts under another Project with the same settings and policies', () => {
  expect(messagesOf(OWN, '10:00')).toEqual([]);
});

it.each([
  ['Project', { ...OWN, settingsDigest: 'other' }],
  ['policies', { ...OWN, policiesDigest: 'other' }],
])(
  'a server is out of date only if the approval for another version of the %s is newer than its load',
  (what, binding) => {
    expect(messagesOf(binding, '10:00')).toEqual([
      `${MISSING} ${what}): the server's Project is out of date`,
    ]);
    expect(messagesOf(binding, '11:30')).toEqual([`${MISSING} ${what})`]);
  },
);

it('an author whom a forge names for a set of version 1 cannot approve the same objects in version 2', () => {
  const entries = [{ id: '/ConfigMap/shop/a', apiVersion: 'v1', digest: 'a'.repeat(64) }];
  const set = setOfEntries(entries, { application: 'web' });
  const signed: Approval = {
    ...{ id: 'signed', person: 'bob', environment: 'live', role: 'security', digest: set.digest },
    ...{ projectDigest: 'current', time: SIGNED, expires: '2026-11-25T00:00:00Z', how: 'key' },
  };
  const imported = {
    ...{ issuer: 'https://git.example', project: 'shop/web', number: '42', commit: 'c'.repeat(40) },
    ...{ approver: { subject: '7', name: 'carol' }, authors: [], isAccepted: true, authorNames: ['bob'] },
    via: 'merge-request',
  } as const;
  const given = [
    signed,
    { ...signed, id: 'import', person: 'carol', digest: setOfEntries(entries).digest, imported },
  ];
  const rules = [{ role: 'security', count: 1, from: ['bob'] }];
  const { got, excluded } = countApprovals(
    { rules, people: [{ name: 'bob' }], requester: 'asserted', projectDigest: 'current', given },
    { environment: 'live', setDigest: set.digest, set, time: new Date(SIGNED), origin: { authors: [] } },
  );
  expect([got, excluded]).toEqual([
    [],
    [
      { person: 'bob', why: 'author' },
      { person: 'carol', why: 'set' },
    ],
  ]);
});
