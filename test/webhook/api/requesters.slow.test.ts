// SPDX-License-Identifier: Apache-2.0
// A change waits for days. Meanwhile others ask for it again, and the Project changes.
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { bodyDigest, requestMessage, signatureHeader } from '../../../attest/requests/index.ts';
import { generateKeyPair, readSigner } from '../../../attest/sign/key.ts';
import { listChanges, readChange, requestRollback, sendStatement } from '../../../cli/server/changes.ts';
import type { Server } from '../../../cli/server/server.ts';
import { signEnvelope } from '../../../cli/sign/key.ts';
import { outlineOf } from '../../../engine/approvals/outline.ts';
import { readListing } from '../../../engine/record/listing.ts';
import { draftBytes } from '../../../project/people/draft.ts';
import { makeKey, signed } from '../../attest/ssh/openssh.ts';
import { ISSUER } from '../../attest/tokens/provider.ts';
import { configMap, type Desk, openDesk, secret } from './desk.ts';

jest.setTimeout(90_000);
let desk: Desk;
beforeAll(async () => {
  desk = await openDesk();
});
afterAll(() => desk.close());

it('somebody who has asked for objects cannot approve them, however often others ask again', async () => {
  const objects = [configMap('again', 'forbidden')];
  const change = await desk.ask(desk.as('alice'), 'again', objects);
  for (const _ of ['second', 'third']) await desk.ask(desk.as('bob'), 'again', objects);
  await expect(desk.decide('alice', change)).rejects.toThrow('alice wrote the change');
});

it('a release does not cover other values of a Secret that a rule denies', async () => {
  const change = await desk.ask(desk.as('alice'), 'vault', [secret('vault', 'correct horse')]);
  await desk.decide('bob', change);
  await desk.decide('carol', change);
  await expect(desk.ask(desk.as('alice'), 'vault', [secret('vault', 'admin')])).rejects.toThrow(
    /a rule denies it with these Secrets: .*the password is \[redacted\]/,
  );
  expect((await desk.ask(desk.as('alice'), 'vault', [secret('vault', 'battery')])).state).toBe('released');
});

it('a change expires when the SSH key that asked for it is removed', async () => {
  const file = join(desk.state, 'ssh');
  const key = `"ssh":[${JSON.stringify(makeKey(file))}],`;
  await desk.restart((project) =>
    project.replace('"keys":["alice"]', `${key}$&`).replace('"deployers":[', '$&"alice",'),
  );
  const { trust, ...job } = desk.as('alice');
  const call: Server['call'] = (request) => {
    const fields = {
      ...{ serverKey: trust.keys[0]?.der ?? Buffer.alloc(0), method: 'POST', path: request.path },
      ...{ time: Math.floor(Date.now() / 1000), nonce: '0'.repeat(32), digest: bodyDigest(request.body) },
    };
    return desk.send(
      0,
      request,
      signatureHeader(fields, signed(file, requestMessage(fields), 'countersign-request')),
    );
  };
  const change = await desk.ask({ ...job, trust, call }, 'stolen', [configMap('stolen')]);
  expect(await desk.decide('bob', change)).toMatchObject({ state: 'waiting' });
  await desk.restart((project) => project.replace(key, ''));
  expect(await desk.decide('carol', change)).toMatchObject({ state: 'expired' });
});

it('nobody who has started a job with a listed subject can approve its objects', async () => {
  const pipeline = `${JSON.stringify({ name: 'pipeline', identities: [{ issuer: ISSUER, subject: 'job' }] })},`;
  await desk.restart((project) => project.replace('"people":[', `$&${pipeline}`));
  try {
    const change = await desk.ask(desk.as('alice'), 'started', [configMap('started')]);
    expect(change).toMatchObject({ state: 'waiting', requester: 'pipeline' });
    await expect(desk.decide('alice', change)).rejects.toThrow('alice wrote the change');
    await desk.ask(desk.as('bob'), 'started', [configMap('started')]);
    for (const name of ['alice', 'bob'] as const)
      await expect(desk.decide(name, change)).rejects.toThrow(`${name} wrote the change`);
  } finally {
    await desk.restart((project) => project.replace(pipeline, ''));
  }
});

it("a token counts for the server's own address, and for no other", async () => {
  const listFor = (aud: string) => listChanges(desk.as('alice', { aud }));
  await listFor('countersign@https://countersign.example');
  for (const aud of ['countersign@https://other.example', 'other@https://countersign.example'])
    await expect(listFor(aud)).rejects.toThrow('the token is for');
});

it('a change is not checked again and again if only the check knows that an approver wrote it', async () => {
  const importer = readSigner(generateKeyPair().privateKeyPem);
  const key = { name: 'import', publicKey: importer.publicKeyPem, uses: ['import'], environments: ['*'] };
  await desk.restart((project) => project.replace('"trust":{"keys":[', `$&${JSON.stringify(key)},`));
  const change = await desk.ask(desk.as('alice'), 'merged', [configMap('merged')]);
  const outline = outlineOf(readListing(change.listing) ?? { objects: [] });
  const [bob, carol] = [
    { subject: '2', name: 'bob' },
    { subject: '3', name: 'carol' },
  ];
  const imported = draftBytes({
    kind: 'approval',
    subject: [{ name: 'set.txt', digest: { sha256: 'a'.repeat(64) } }],
    predicate: {
      ...{ environment: 'production', role: 'approver', projectDigest: { sha256: 'a'.repeat(64) } },
      ...{ time: change.time, expires: new Date(Date.now() + 3_600_000).toISOString() },
      ...(outline && { outline: { ...outline, revision: 'earlier' } }),
      imported: {
        ...{ issuer: ISSUER, project: 'shop/web', via: 'merge-request', number: '1', target: 'main' },
        ...{ commit: 'a'.repeat(40), approver: carol, authors: [bob] },
      },
    },
  });
  await sendStatement(desk.as('alice'), 'production', await signEnvelope(imported, importer));
  await desk.decide('bob', change);
  expect(await desk.decide('carol', change)).toMatchObject({ note: 'it waits for 1 approval' });
});

it('a change expires when its requester gets another name, under which they could approve it', async () => {
  const change = await desk.ask(desk.as('alice'), 'renamed', [configMap('renamed')]);
  await desk.restart((project) =>
    project
      .replace('"deployers":["alice",', '"deployers":[')
      .replace('"name":"alice","groups"', '"name":"alicia","groups"'),
  );
  await desk.decide('alice', change);
  await desk.decide('bob', change);
  expect([
    (await readChange(desk.as('bob'), change.set)).state,
    await desk.admits(configMap('renamed')),
  ]).toEqual(['expired', false]);
});

it('a caller who may only read cannot roll back where no deployers are named', async () => {
  const ui = { jobs: [{ issuer: 'jobs', projects: ['shop/web'], environments: ['*'] }] };
  await desk.restart((project) =>
    JSON.stringify({ ...JSON.parse(project.replace(/"deployers":\[.*?\],/, '')), ui }),
  );
  await expect(
    requestRollback(desk.as('bob'), 'production', { application: 'vault', set: 'a'.repeat(64) }),
  ).rejects.toThrow('names no deployers');
});
