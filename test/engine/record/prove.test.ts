// SPDX-License-Identifier: Apache-2.0
import { hash } from 'node:crypto';
import { afterAll, describe, expect, it } from '@jest/globals';
import { readTrust } from '../../../attest/index.ts';
import { credentialsDigest, digestOfAll } from '../../../engine/config/binding.ts';
import type { Project } from '../../../engine/config/project.ts';
import { proveRecord, type RecordExpectations } from '../../../engine/record/prove.ts';
import { appendTo, newSigner, open, temporaryFolders, trustedKey, trustOf } from '../../attest/fixture.ts';
import { projectOf } from '../evaluator.ts';
import { hex, LISTING, largeStatementWith, statementWith } from './fixture.ts';

const folders = temporaryFolders();
const signer = newSigner();
const ledger = open(folders.make());
afterAll(async () => {
  await ledger.close();
  folders.removeAll();
});

/** The failed checks of a record with these fields. */
async function failed(
  predicate: object,
  wanted: Partial<RecordExpectations> = {},
  statement = statementWith(predicate),
): Promise<readonly string[]> {
  const record = Buffer.from(JSON.stringify(await appendTo(ledger, signer, statement)));
  const trust = readTrust(trustOf([trustedKey(signer, { environments: ['*'] })], [ledger]));
  const { checks } = proveRecord(record, trust, {
    at: new Date('2026-11-24T12:00:00Z'),
    policyDigests: [],
    ...wanted,
  });
  return checks.flatMap(({ name, holds, detail }) => (holds ? [] : [`${name}: ${detail}`]));
}

describe('a record', () => {
  it('of an audit allows no deployment', async () => {
    expect(await failed({ phase: 'audit' })).toEqual([
      'decision: the verdict is allow, with no findings, in an audit, which allows no deployment',
    ]);
    const omittedFindings = [{ rule: 'a', result: 'warn', count: 2 }];
    expect(await failed({ phase: 'audit', omittedFindings })).toEqual([
      'decision: the verdict is allow, with 2 findings, in an audit, which allows no deployment',
    ]);
  });

  it('must be about the subject of its statement', async () => {
    const statement = JSON.parse(statementWith({}).toString());
    statement.subject = [{ name: 'set.txt', digest: { sha256: 'a'.repeat(64) } }];
    expect(await failed({}, {}, Buffer.from(JSON.stringify(statement)))).toEqual([
      expect.stringMatching(
        /^set: \d+ objects, sha256:\w+, which does not match the subject of the statement$/,
      ),
    ]);
  });

  it('counts objects that are to be deleted', async () => {
    const id = '/Pod/shop/gone';
    const set = { objects: [], deletes: [id], digest: { sha256: hash('sha256', `-  ${id}\n`) } };
    expect(await failed({ set, phase: 'audit' })).toEqual([expect.stringMatching(/^decision: /)]);
  });

  it('that is limited to clusters requires the name of one', async () => {
    const scope = { environment: 'production', clusters: ['a'], operations: ['CREATE'] };
    expect(await failed({ scope })).toEqual([
      'scope: limited to CREATE; clusters "a", and the cluster to compare with is missing (--cluster)',
    ]);
    expect(await failed({ scope }, { cluster: 'b' })).toEqual([
      'scope: limited to CREATE; clusters "a", not for cluster "b"',
    ]);
    expect(await failed({ scope }, { cluster: 'a' })).toEqual([]);
    expect(await failed({ scope }, { cluster: { is: 'any' } })).toEqual([]);
  });
});

describe('a record that is compared with a Project', () => {
  const person = (name: string, subject = name) => ({
    name,
    identities: [{ issuer: 'https://login.example', subject }],
  });
  const people = [person('alice'), person('bob')];
  const edited: Project = {
    ...projectOf(),
    digest: hex('b'),
    settingsDigests: { production: hex('c') },
    people,
  };
  const unbound = {
    projectDigest: { sha256: hex('a') },
    scope: { environment: 'production', operations: ['CREATE'] },
  };
  const bound = { ...unbound, settingsDigest: { sha256: hex('c') }, policiesDigest: { sha256: hex('d') } };
  const approved = {
    ...bound,
    requester: { id: 'alice', how: 'oidc', trust: 'verified' },
    approvalRule: {
      required: [{ role: 'operations', count: 1 }],
      got: [{ digest: { sha256: hex('9') }, person: 'bob', role: 'operations' }],
      excluded: [],
    },
  };
  const approversDigest = {
    sha256: digestOfAll(['bob', 'alice'].map((name) => credentialsDigest(edited, name))),
  };
  const refused = [`project: decided under the Project sha256:${hex('a')}, not sha256:${hex('b')}`];

  it('holds only for the same Project if it binds no environment', async () => {
    expect(await failed(unbound, { project: { ...edited, digest: hex('a') } })).toEqual([]);
    expect(await failed(unbound, { project: edited })).toEqual(refused);
    expect(await failed({}, { project: edited })).toEqual([
      `project: decided under no Project, not sha256:${hex('b')}`,
    ]);
  });

  it('holds after an edit only if the settings of its environment are the same', async () => {
    expect(await failed(bound, { project: edited })).toEqual([]);
    for (const settingsDigests of [{ production: hex('e') }, { staging: hex('c') }])
      expect(await failed(bound, { project: { ...edited, settingsDigests } })).toEqual(refused);
  });

  it('holds after an edit only if its approvers and its requester have the same logins', async () => {
    const record = { ...approved, approversDigest };
    expect(await failed(record, { project: { ...edited, people: [...people, person('carol')] } })).toEqual(
      [],
    );
    for (const others of [
      [person('alice'), person('bob', 'other')],
      [person('alice', 'other'), person('bob')],
    ])
      expect(await failed(record, { project: { ...edited, people: others } })).toEqual(refused);
    expect(await failed(approved, { project: edited })).toEqual(refused);
  });
});

describe('the record of a large set', () => {
  const scope = { operations: ['CREATE'], namespaces: ['shop'] };
  const missing = `set: the list of 1 objects is missing: sha256:${hash('sha256', LISTING)} (keep FILE.set.txt beside the record; a ledger has it in the folder "sets" of the state folder) [RECORD_LIST]`;

  it('verifies only with its listing', async () => {
    expect(await failed({}, { lists: () => LISTING }, largeStatementWith({ scope }))).toEqual([]);
    expect(await failed({}, {}, largeStatementWith())).toEqual([missing]);
    expect(await failed({}, {}, largeStatementWith({ scope }))).toEqual([
      missing,
      'scope: limited to CREATE; namespaces "shop", and the namespaces of the objects are not known',
    ]);
  });

  it('causes an error if its listing cannot be read', async () => {
    const fault = new Error('the disk is broken');
    const lists = (): never => {
      throw fault;
    };
    await expect(failed({}, { lists }, largeStatementWith())).rejects.toBe(fault);
  });
});
