// SPDX-License-Identifier: Apache-2.0
// `deploy` against a real server without a cluster. The cluster suite has the part that applies.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { allowedSet, changeOf } from '../../../cli/deploy/request.ts';
import { withServer } from '../../../cli/people/context.ts';
import { readChange, readContent } from '../../../cli/server/changes.ts';
import { type Office, openOffice } from '../people/office.ts';

let office: Office;
beforeAll(async () => {
  office = await openOffice();
});
afterAll(() => office.close());

/** Deploys one ConfigMap. The command after `--` copies its input to the file `NAME.applied`. */
async function deploy(name: string, text: string, ...flags: readonly string[]) {
  const [file, applied] = [office.path(`${name}.json`), office.path(`${name}.applied`)];
  writeFileSync(
    file,
    JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { text } }),
  );
  const own = ['--project', office.path('own.yaml'), '--env', 'production', '--format', 'json'];
  const { exit, out, err } = await office.as('alice', [
    'deploy',
    file,
    ...own,
    ...flags,
    '--',
    'tee',
    applied,
  ]);
  const { id, result, state } = JSON.parse(out || '{}');
  return { id, err, end: { exit, result, state, isApplied: existsSync(applied) } };
}

describe('deploy', () => {
  it('ends with 7 while approvals are missing, and applies exactly the objects afterwards', async () => {
    const { id, end, err } = await deploy('web', 'one', '--timeout', '1s');
    expect(end).toEqual({ exit: 7, result: 'waiting', state: 'waiting', isApplied: false });
    expect(err).toContain(`approvers run: countersign approve ${id} --env production`);
    for (const person of ['bob', 'carol']) await office.as(person, ['approve', id]);
    // Nothing is stored, so the exit code must not be 0.
    expect((await deploy('web', 'one', '--timeout', '0s')).end).toEqual({
      exit: 7,
      result: 'timed-out',
      state: 'released',
      isApplied: true,
    });
    expect(JSON.parse(readFileSync(office.path('web.applied'), 'utf8')).items).toEqual([
      {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: 'web', namespace: 'shop' },
        data: { text: 'one' },
      },
    ]);
  });

  it('ends with 1 if a rule denies the change, or an approver rejects it', async () => {
    const denied = await deploy('mail', 'forbidden');
    expect(denied.end).toEqual({ exit: 1, result: 'denied', state: 'denied', isApplied: false });
    expect(denied.err).toContain('the text is forbidden');
    const { id } = await deploy('mail', 'two', '--no-wait');
    const waiting = deploy('mail', 'two');
    await office.as('bob', ['reject', id, '--reason', 'not today']);
    expect((await waiting).end).toEqual({ exit: 1, result: 'denied', state: 'rejected', isApplied: false });
  });

  it('guesses no application for a rollback while none is known to run', async () => {
    const own = ['--project', office.path('own.yaml'), '--env', 'production'];
    const { exit, err } = await office.as('alice', [
      'deploy',
      '--rollback',
      '--no-wait',
      ...own,
      '--',
      'true',
    ]);
    expect([exit, err.match(/the application needs a name|recently changed: .*/g)]).toEqual([
      2,
      ['the application needs a name', 'recently changed: "mail", "web"'],
    ]);
  });

  it('refuses a response with other objects, another application, or a release that no record allows', async () => {
    const [set, other] = [
      await office.ask('news', { news: 'one' }),
      await office.ask('blog', { news: 'two' }),
    ];
    const context = office.contextOf('production');
    await withServer(context, async (server) => {
      const [view, otherView] = [await readChange(server, set), await readChange(server, other)];
      const { objects } = await readContent(server, { environment: 'production', set });
      const run = { ...context, server, application: 'news' };
      expect(changeOf(view, objects, run).set).toBe(set);
      expect(() => changeOf(otherView, objects, run)).toThrow('is not the one that was signed');
      expect(() => changeOf({ ...view, set: other }, objects, run)).toThrow(
        'its id is not the digest of its objects',
      );
      expect(() => changeOf(view, objects, { ...run, application: 'blog' })).toThrow(
        'it belongs to another application',
      );
      expect(() => changeOf({ ...view, state: 'released' }, objects, run)).toThrow('no record allows it');
      // A rollback has no view, and is verified by this function alone.
      expect(() => allowedSet({ listing: view.listing, objects, record: view.record }, run)).toThrow(
        'no record allows it',
      );
    });
  });

  it('sends the request again after the last approval if a rule reads the values of a Secret', async () => {
    const [file, applied] = [office.path('login.json'), office.path('login.applied')];
    const secret = {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'login' },
      stringData: { password: 'changeme' },
    };
    writeFileSync(file, JSON.stringify(secret));
    const own = ['--project', office.path('own.yaml'), '--env', 'production'];
    const { promise: asked, resolve } = Promise.withResolvers<string>();
    const err = (text: string): void => {
      const id = /countersign approve (\w+)/.exec(text)?.[1];
      if (id !== undefined) resolve(id);
    };
    // The command fails after it has copied the objects, which ends the run.
    const command = ['sh', '-c', 'cat > "$0"; exit 1', applied];
    const waiting = office.as('alice', ['deploy', file, ...own, '--format', 'json', '--', ...command], {
      err,
    });
    const id = await asked;
    await office.as('bob', ['approve', id]);
    expect((await office.as('carol', ['approve', id])).exit).toBe(0);
    const { state, findings } = JSON.parse((await waiting).out);
    expect({ state, findings }).toMatchObject({
      state: 'released',
      findings: [{ message: 'the password is known' }],
    });
    expect(JSON.parse(readFileSync(applied, 'utf8')).items[0].stringData).toEqual(secret.stringData);
  });
});
