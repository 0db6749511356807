// SPDX-License-Identifier: Apache-2.0
// The faults of the keys `deployers` and `server` that the schema cannot find.
import { expect, it } from '@jest/globals';
import { deployerFaults } from '../../../engine/config/deployers.ts';
import { serverFaults } from '../../../engine/config/server.ts';

it('refuses a deployer who is no person, no group and no job of a declared forge', () => {
  const job = (issuer: string) => ({ issuer, project: 'shop/web' });
  const deployers = ['alice', 'dev', 'sre', job('lab'), 'bob', job('hub'), job('login')];
  const faults = deployerFaults({
    environments: [{ name: 'production', tier: 'production', deployers }],
    people: [{ name: 'alice', groups: ['dev'] }],
    issuers: [
      { name: 'lab', issuer: 'https://gitlab.example', audience: 'a', kind: 'gitlab' },
      { name: 'login', issuer: 'https://login.example', audience: 'a', kind: 'generic' },
    ],
    login: { issuer: 'login', uses: ['approval'], environments: ['*'], groups: { map: { theirs: ['sre'] } } },
  });
  expect(faults).toEqual([
    { message: '"bob" is neither a person nor a group under people', pointer: '/environments/0/deployers/4' },
    { message: 'issuer "hub" is not declared', pointer: '/environments/0/deployers/5' },
    {
      message: 'issuer "login" must be of kind gitlab or github to name a project',
      pointer: '/environments/0/deployers/6',
    },
  ]);
});

it('refuses a server without an address, and two servers for one cluster', () => {
  const bare = { key: '', log: {} };
  const [any, eu] = [
    { ...bare, service: 'a/b' },
    { ...bare, url: 'https://eu.example', cluster: 'eu' },
  ];
  expect([...serverFaults({ server: bare }), ...serverFaults({ server: [any, eu, any, eu] })]).toEqual([
    { message: 'a server requires url or service', pointer: '/server' },
    { message: 'only one server may be without a cluster', pointer: '/server/2' },
    { message: 'cluster "eu" already has a server', pointer: '/server/3' },
  ]);
});
