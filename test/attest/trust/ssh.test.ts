// SPDX-License-Identifier: Apache-2.0
import { expect, it } from '@jest/globals';
import { readTrust } from '../../../attest/trust/index.ts';

const blob = Buffer.concat([Buffer.from('\0\0\0\x0bssh-ed25519\0\0\0\x20'), Buffer.alloc(32, 9)]);
const keyOf = (name: string, more: object = {}) => ({
  ...{ name, person: 'bob', publicKey: `ssh-ed25519 ${blob.toString('base64')}` },
  ...{ uses: ['approval'], environments: [name], ...more },
});
const namesOf = (...keys: readonly object[]) =>
  readTrust({ apiVersion: 'countersign.dev/v1alpha1', kind: 'Trust', keys, logs: [] }).keys.map(
    ({ name }) => name,
  );

it('an SSH key may be listed again for another environment of the same person', () => {
  expect(namesOf(keyOf('staging'), keyOf('production'))).toEqual(['staging', 'production']);
});

it.each([{ person: 'carol' }, { environments: ['staging'] }, { environments: ['*'] }])(
  'but not with %j',
  (more) => {
    expect(() => namesOf(keyOf('staging'), keyOf('production', more))).toThrow(
      expect.objectContaining({ code: 'TRUST_SHAPE' }),
    );
  },
);

it('an SSH key never signs records', () => {
  expect(() => namesOf(keyOf('staging', { uses: ['record'] }))).toThrow(
    'an SSH key cannot have the use record',
  );
});
