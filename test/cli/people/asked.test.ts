// SPDX-License-Identifier: Apache-2.0
// Who asks for a change, by the token of their job: whoever is known there must not pass for a stranger, and approve what they ask for.
import { expect, it } from '@jest/globals';
import { type Approval, approvalFindings, exclusionsOf } from '../../../engine/approvals/approval.ts';
import type { Forge, LoginRule, Person } from '../../../engine/config/people.ts';
import type { JsonObject } from '../../../engine/manifest/index.ts';
import { identifyRequester } from '../../../project/people/standing.ts';
import { projectOf } from '../../engine/evaluator.ts';

const GITHUB = 'https://github.com';
const ACTIONS = 'https://token.actions.githubusercontent.com';
const forge = (kind: Forge['kind'], issuer: string): Forge => ({ name: 'f', kind, api: issuer, issuer });

it.each([
  ['a subject', ACTIONS, 'repo:shop/web', [], true],
  ['the user of a job of GitHub', ACTIONS, 'x', [forge('github', GITHUB)], true],
  ['no user of a forge that is not declared', ACTIONS, 'x', [], false],
  ['no user of another GitHub', ACTIONS, 'x', [forge('github', 'https://git.example')], false],
  [
    'the token of a GitHub Enterprise Server',
    'https://git.example/_services/token',
    'x',
    [forge('github', 'https://git.example')],
    true,
  ],
  [
    'no user of a server that calls itself one',
    'https://evil.example/github.com',
    'x',
    [forge('github', GITHUB)],
    false,
  ],
  ['no number of a GitLab', ACTIONS, 'x', [forge('gitlab', GITHUB)], false],
] as const)(
  'the requester is identified from an id token only as the Project declares: %s',
  (_, issuer, subject, forges, isKnown) => {
    const identities = [
      { issuer: ACTIONS, subject: 'repo:shop/web' },
      ...[GITHUB, 'https://git.example'].map((one) => ({ issuer: one, subject: '2' })),
    ];
    const project = projectOf({ people: [{ name: 'bob', identities }], forges });
    const tokens = [{ issuer, subject, norm: { userId: '2' } }];
    expect(identifyRequester({ project, directory: '.' }, { tokens, authors: [] }).requester).toEqual(
      isKnown
        ? { id: 'bob', how: 'oidc', trust: 'verified' }
        : { id: `${issuer} 2`, how: 'oidc', trust: 'asserted' },
    );
  },
);

const [GITLAB, LOGIN] = ['https://gitlab.com', 'https://login.shop.example'];
const gitlabJob = (claims: JsonObject = {}, user = 'dev'): JsonObject => ({
  ...{ issuer: GITLAB, provider: 'gitlab', subject: 'job', claims },
  norm: { userId: '7', user },
});
const githubJob = { issuer: ACTIONS, provider: 'github', subject: 'job', norm: { userId: '7' } };
const at = (issuer: string, subject: string): Person => ({
  name: 'bob',
  groups: ['approvers'],
  identities: [{ issuer, subject }],
});
const byAddress: Person = { name: 'bob', groups: ['approvers'], email: 'Bob@shop.example' };
const withAddress = (email: string): JsonObject => gitlabJob({ user_email: email });
const SRE = { map: { sre: ['approvers'] } };

it.each<[string, JsonObject, readonly Person[], LoginRule['groups'], string, string]>([
  ['a listed account at GitLab', gitlabJob(), [at(GITLAB, '7')], undefined, 'bob', 'verified'],
  ['a listed account at GitHub', githubJob, [at(GITHUB, '7')], undefined, 'bob', 'verified'],
  ['a listed address', withAddress('BOB@shop.example'), [byAddress], undefined, 'bob', 'verified'],
  [
    'another account than the approvers have',
    gitlabJob(),
    [at(GITLAB, '8')],
    undefined,
    `${GITLAB} 7`,
    'verified',
  ],
  ['another account at GitHub', githubJob, [at(GITHUB, '8')], undefined, `${ACTIONS} 7`, 'verified'],
  [
    'another address, which an approver may also have',
    withAddress('dev@shop.example'),
    [byAddress],
    undefined,
    `${GITLAB} 7`,
    'asserted',
  ],
  [
    'the address of a person who has another account',
    withAddress('bob@shop.example'),
    [{ ...byAddress, ...at(GITLAB, '8') }],
    undefined,
    `${GITLAB} 7`,
    'asserted',
  ],
  [
    'a possible member of a group',
    withAddress('Dev+ci@shop.example'),
    [],
    SRE,
    'dev@shop.example',
    'asserted',
  ],
  [
    'a listed address, which a member of a group may have given up',
    withAddress('bob@shop.example'),
    [byAddress],
    SRE,
    'bob',
    'asserted',
  ],
  [
    'a listed address with its account at the provider',
    withAddress('bob@shop.example'),
    [{ ...byAddress, ...at(LOGIN, '1') }],
    SRE,
    'bob',
    'verified',
  ],
  ['an approver has no account there', gitlabJob(), [at(GITHUB, '7')], undefined, `${GITLAB} 7`, 'asserted'],
  ['the token has no address', gitlabJob(), [byAddress], undefined, `${GITLAB} 7`, 'asserted'],
  [
    "a spelling of an approver's address",
    withAddress('bob+ci@shop.example'),
    [byAddress],
    undefined,
    `${GITLAB} 7`,
    'asserted',
  ],
  ['members of a group, and no address', githubJob, [], SRE, `${ACTIONS} 7`, 'asserted'],
  [
    'members who are named by subject',
    withAddress('dev@shop.example'),
    [],
    { ...SRE, names: 'subject' },
    `${GITLAB} 7`,
    'asserted',
  ],
  [
    'a possible member without address',
    withAddress('dev@shop.example'),
    [{ ...at(LOGIN, '1'), groups: [] }],
    SRE,
    'dev@shop.example',
    'asserted',
  ],
  [
    'a bot, which an approver may own',
    gitlabJob({}, 'project_1_bot_ab'),
    [at(GITLAB, '8')],
    undefined,
    `${GITLAB} 7`,
    'asserted',
  ],
  [
    'an address from an issuer that is not the login',
    { issuer: GITLAB, subject: 's', claims: { email: 'bob@shop.example', email_verified: true } },
    [byAddress],
    undefined,
    `${GITLAB} s`,
    'asserted',
  ],
])(
  'a requester is proved only if no approver can hide behind the token: %s',
  (_, token, people, groups, id, trust) => {
    const project = projectOf({
      people,
      environments: [
        {
          name: 'production',
          tier: 'production',
          approvals: [{ role: 'approver', count: 1, from: ['approvers'] }],
        },
      ],
      issuers: [{ name: 'work', issuer: LOGIN, audience: 'countersign', kind: 'generic' }],
      login: { issuer: 'work', uses: ['approval'], environments: ['*'], ...(groups && { groups }) },
    });
    const origin = identifyRequester({ project, directory: '.' }, { tokens: [token], authors: [] });
    expect(origin).toEqual({ requester: { id, how: 'oidc', trust }, authors: [] });
  },
);

it.each<[string, JsonObject, Person, string, string]>([
  ['an approver', gitlabJob(), at(GITLAB, '7'), 'bob', 'verified'],
  ['none of the approvers', gitlabJob(), at(GITLAB, '8'), `${GITLAB} 7`, 'verified'],
  ['perhaps an approver', gitlabJob(), byAddress, `${GITLAB} 7`, 'asserted'],
  ['an unlisted bot', gitlabJob({}, 'project_1_bot_ab'), at(GITLAB, '8'), `${GITLAB} 7`, 'asserted'],
])(
  'the starter of a job whose subject is listed counts as an author: %s',
  (_, token, bob, starter, trust) => {
    const approvals = [{ role: 'approver', count: 1, from: ['approvers'] }];
    const project = projectOf({
      people: [bob, { name: 'pipeline', identities: [{ issuer: GITLAB, subject: 'job' }] }],
      environments: [{ name: 'production', tier: 'production', approvals }],
    });
    expect(identifyRequester({ project, directory: '.' }, { tokens: [token], authors: [] })).toEqual({
      requester: { id: 'pipeline', how: 'oidc', trust, starter },
      authors: [starter],
    });
  },
);

/** Why an approval by the login with subject 7 and a new address is not counted, after this token has asked. */
function afterNewAddress(token: JsonObject, issuer: string, people: readonly Person[] = []): unknown {
  const rules = [{ role: 'approver', count: 1, from: ['approvers'] }];
  const project = projectOf({
    people,
    environments: [{ name: 'production', tier: 'production', approvals: rules }],
    issuers: [{ name: 'work', issuer, audience: 'countersign', kind: 'generic' }],
    login: { issuer: 'work', uses: ['approval'], environments: ['*'], groups: SRE },
  });
  const origin = identifyRequester({ project, directory: '.' }, { tokens: [token], authors: [] });
  const approval: Approval = {
    ...{ person: 'new@shop.example', account: '7', groups: ['approvers'], how: 'login', role: 'approver' },
    ...{ id: '', environment: 'production', digest: '', projectDigest: '' },
    ...{ time: '1970-01-01T00:00:00Z', expires: '1970-01-02T00:00:00Z' },
  };
  const exclude = exclusionsOf(
    { rules, people, requester: 'verified', projectDigest: '', given: [] },
    { environment: 'production', setDigest: '', time: new Date(0), origin },
  );
  return [origin.requester?.trust, exclude(approval)];
}

it('a requester who is known by address cannot approve under a new one', () => {
  const claims = { email: 'bob@shop.example', email_verified: true, groups: ['sre'] };
  const login = (subject: string): JsonObject => ({ issuer: LOGIN, subject, claims });
  expect([
    afterNewAddress(login('7'), LOGIN),
    afterNewAddress(login('7'), LOGIN, [byAddress]),
    afterNewAddress(withAddress('dev@private.example'), GITLAB, [byAddress]),
    afterNewAddress(login('8'), LOGIN),
    // An approval by key has no account to compare.
    afterNewAddress(withAddress('dev@private.example'), GITLAB, [{ ...byAddress, keys: ['bob'] }]),
  ]).toEqual([
    ['verified', 'requester'],
    ['verified', 'requester'],
    ['verified', 'requester'],
    ['verified', undefined],
    ['asserted', 'requester'],
  ]);
});

it('the person who signed a request with an SSH key is its requester', () => {
  const found = { project: projectOf({}), directory: '.' };
  expect(identifyRequester(found, { tokens: [], authors: [], person: { name: 'bob' } })).toEqual({
    requester: { id: 'bob', how: 'key', trust: 'verified' },
    authors: [],
  });
});

it.each([
  [{ id: `${GITLAB} 7` }, `under people with identities: [{issuer: "${GITLAB}", subject: "7"}];`],
  [{ id: 'dev@shop.example' }, 'under people with email: "dev@shop.example";'],
  [{ id: 'pipeline', starter: 'dev@shop.example' }, 'under people with email: "dev@shop.example";'],
  [{ id: 'bob' }, 'bob=login:SUBJECT'],
])('the denial of the unproved account %j names the entry to add', (who, entry) => {
  const people = [byAddress];
  const requirement = { rules: [], people, requester: 'verified', projectDigest: '', given: [] } as const;
  const origin = { requester: { ...who, how: 'oidc', trust: 'asserted' }, authors: [] } as const;
  const context = { environment: 'production', setDigest: '', time: new Date(0), origin };
  expect(approvalFindings({ required: [], got: [], excluded: [] }, requirement, context)).toMatchObject([
    { rule: 'approval.requester', remedy: expect.stringContaining(entry) },
  ]);
});
