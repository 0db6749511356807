// SPDX-License-Identifier: Apache-2.0
// How many people a rule wants is a whole number from 1 (go-tuf CVE-2026-23992: a threshold of 0 asked for nobody).
import { resolve } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { signatoriesOf } from '../../../engine/approvals/index.ts';
import { credentialsDigest } from '../../../engine/config/binding.ts';
import { type Project, readProject } from '../../../engine/config/project.ts';
import { EngineError } from '../../../engine/error.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { trustOf } from '../../../project/people/standing.ts';
import { expectThrown } from '../../expect.ts';

const reader = openYamlReader(resolve('engine/toolchain/built'));
const project = (environment: string, top = ''): Project => {
  const text = `apiVersion: countersign.dev/v1alpha1
kind: Project
people: [{name: carol}, {name: bob}]
environments: [{name: production, tier: production, ${environment}}]
${top}`;
  return readProject({ name: 'countersign.yaml', bytes: Buffer.from(text) }, reader);
};

describe('the approval settings of an environment', () => {
  it('are read as they are written', () => {
    const approvals = 'approvals: [{role: security, count: 2, from: [carol, bob]}]';
    expect(project(approvals).environments[0]?.approvals).toEqual([
      { role: 'security', count: 2, from: ['carol', 'bob'] },
    ]);
  });

  it.each([
    'approvals: [{role: security, count: 0, from: [carol]}]',
    'approvals: [{role: security, count: -1, from: [carol]}]',
    'approvals: [{role: security, count: 1.5, from: [carol]}]',
    'approvals: [{role: security, count: "2", from: [carol]}]',
    'approvals: [{role: security, from: [carol]}]',
    'approvals: [{role: security, count: 1, from: []}]',
    'approvals: [{role: security, count: 1}]',
    'approvals: []',
    'approvals: [{role: "s\\u0435curity", count: 1, from: [carol]}]',
    'breakGlass: {from: [carol], quorum: 0}',
    'breakGlass: {from: [carol], longestHours: 0}',
    'breakGlass: {}',
    'requester: anybody',
  ])('are refused: %s', (environment) => {
    expectThrown(() => project(environment), EngineError, 'PROJECT_SCHEMA');
  });

  it.each([
    'waivers: {from: []}',
    'waivers: {longestDays: {high: 3}}',
    'waivers: {from: [carol], longestDays: {high: -1}}',
    'login: {issuer: work, uses: [approval], environments: [production]}',
    "issuers: [{name: work, issuer: 'https://l.example', audience: c, kind: generic, jwks: {url: 'https://l.example/k'}}]\nlogin: {issuer: work, uses: [approval], environments: [production]}",
  ])('are refused: %s', (top) => {
    expectThrown(() => project('namespaces: [shop]', top), EngineError, 'PROJECT_SCHEMA');
  });
});

describe('the groups of a provider', () => {
  const withPeople = (people: string, names = 'email'): Project => {
    const text = `apiVersion: countersign.dev/v1alpha1
kind: Project
issuers: [{name: work, issuer: 'https://l.example', audience: c, kind: generic}]
login: {issuer: work, uses: [approval], environments: ['*'], groups: {map: {SRE Team: [approvers]}, names: ${names}}}
people: [${people}]
ui: {administrators: [approvers]}
environments: [{name: production, tier: production, deployers: [approvers], approvals: [{role: approver, count: 3, from: [approvers]}]}]`;
    return readProject({ name: 'countersign.yaml', bytes: Buffer.from(text) }, reader);
  };

  it('fill any quorum, and are listed among the people who can sign', () => {
    const conditions = {
      from: ['approvers'],
      uses: ['approval'],
      environment: 'production',
      now: new Date(0),
    } as const;
    const stated = withPeople('{name: bob, groups: [approvers], email: bob@shop.example}');
    expect(signatoriesOf(stated, trustOf(stated), conditions)).toEqual([
      { name: 'bob', by: ['login'] },
      { name: 'members of SRE Team', by: ['login'] },
    ]);
  });

  it("make a record bind each approver's address", () => {
    const digests = ['a', 'A', 'b'].map((local) =>
      credentialsDigest(withPeople(`{name: bob, email: ${local}@shop.example}`), 'bob'),
    );
    expect(digests.map((digest) => digest === digests[0])).toEqual([true, true, false]);
  });

  it.each([
    ['a person whom the login cannot recognise', '{name: bob}', 'email'],
    ['an address alone where subjects name people', '{name: bob, email: b@shop.example}', 'subject'],
    [
      'two spellings of one address',
      '{name: bob, email: b@shop.example}, {name: rob, email: B+2@shop.example}',
      'email',
    ],
    [
      'an address alone for somebody who is also known without the login',
      "{name: bob, email: b@shop.example, identities: [{issuer: 'https://gitlab.com', subject: '7'}]}",
      'email',
    ],
    ['an address outside ASCII', '{name: bob, email: b\u043Eb@shop.example}', 'email'],
    ['a person with the name of a group', '{name: approvers, email: b@shop.example}', 'email'],
  ])('are refused with %s', (_, people, names) => {
    expectThrown(() => withPeople(people, names), EngineError, 'PROJECT_SCHEMA');
  });
});
