// SPDX-License-Identifier: Apache-2.0
import { expect, it } from '@jest/globals';
import type { Identity } from '../../../engine/config/deployers.ts';
import type { Environment } from '../../../engine/config/project.ts';
import { mayRead } from '../../../engine/config/readers.ts';
import { projectOf } from '../evaluator.ts';

const GITLAB = 'https://gitlab.example';
const project = projectOf({
  issuers: [{ name: 'gitlab', issuer: GITLAB, audience: 'a', kind: 'gitlab', jwks: { file: 'jwks.json' } }],
  waivers: { from: ['waiver'] },
  ui: {
    administrators: ['administrator'],
    viewers: [
      { from: ['viewer'], environments: ['*'] },
      { from: ['tester'], environments: ['testing'] },
    ],
    jobs: [{ issuer: 'gitlab', projects: ['audit/*'], environments: ['production'] }],
  },
});
const open: Environment = { name: 'production', tier: 'production', namespaces: ['shop'] };
const production: Environment = {
  ...open,
  deployers: ['deployer', { issuer: 'gitlab', project: 'shop/web' }],
  approvals: [{ role: 'approver', count: 1, from: ['approver'] }],
  breakGlass: { from: ['on-call'] },
};
const person = (name: string): Identity => ({ person: { name }, oidc: [] });
const job = (path: string, name = 'nobody'): Identity => ({
  ...person(name),
  oidc: [{ issuer: GITLAB, subject: 'job', norm: { project: path } }],
});

it('lets only people with a role in the environment read it', () => {
  const readers = ['deployer', 'approver', 'on-call', 'waiver', 'viewer', 'administrator'];
  expect(
    [...readers, 'tester', 'nobody'].filter((name) => mayRead(project, production, person(name))),
  ).toEqual(readers);
});

it('lets a job read as a deployer or by ui.jobs, and never by the other roles of the person who started it', () => {
  const jobs = [
    job('shop/web'),
    job('audit/nightly'),
    job('stranger/app', 'approver'),
    job('stranger/app', 'deployer'),
  ];
  expect(jobs.map((one) => mayRead(project, production, one))).toEqual([true, true, false, false]);
});

it('gives nobody a role if the environment names no deployers', () => {
  expect([job('shop/web'), person('nobody'), { oidc: [] }].map((one) => mayRead(project, open, one))).toEqual(
    [false, false, false],
  );
});
