// SPDX-License-Identifier: Apache-2.0
// People sign with SSH keys, through the real ssh-keygen and an agent of this test.
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { openLedger } from '../../../attest/index.ts';
import { verifySshSignature } from '../../../attest/ssh/index.ts';
import type { Io } from '../../../cli/io.ts';
import { findSshSigner, ownSshKeys } from '../../../cli/sign/ssh.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../../project/installation.ts';
import { findProject } from '../../../project/project.ts';
import { ENV, keygen, makeKey } from '../../attest/ssh/openssh.ts';
import { countersign, worldOf } from '../world.ts';
import { APPROVALS, checked, shopOf } from './shop.ts';

jest.setTimeout(120_000);

const shop = shopOf(`${APPROVALS}, require: [policy, record]`);
const { path } = shop;
const LOCKED = path('home/.ssh/id_ecdsa');
const WITH_AGENT = { ...ENV, SSH_AUTH_SOCK: path('agent') };
const agent = spawn('ssh-agent', ['-D', '-a', path('agent')], {
  env: ENV,
  stdio: ['ignore', 'pipe', 'ignore'],
});
const listening = once(agent.stdout, 'data');
mkdirSync(path('home/.ssh'), { recursive: true });
const lines = {
  bob: makeKey(path('bob')),
  carol: makeKey(LOCKED, ['-t', 'ecdsa', '-a', '1', '-N', 'open sesame']),
  dave: makeKey(path('dave')),
};

beforeAll(async () => {
  const ledger = openLedger({ directory: path('state'), now: () => new Date(0), create: true });
  const logs = JSON.stringify([ledger.trustedRoot()]);
  await ledger.close();
  const text = shop
    .read('countersign.yaml')
    .replace('trust: {', `trust: {logs: ${logs}, `)
    .replace('keys: [bob]', `ssh: ["${lines.bob}"]`)
    .replace('keys: [carol, token]}', `ssh: ["${lines.carol}"]}\n  - {name: dave, ssh: ["${lines.dave}"]}`)
    .replace('[staging]}', '[staging], approvals: [{role: tester, count: 1, from: [dave]}]}');
  shop.put('countersign.yaml', text);
  await listening;
  execFileSync('ssh-add', [path('bob')], { env: WITH_AGENT, stdio: 'ignore' });
  rmSync(path('bob'));
});
afterAll(() => {
  agent.kill();
  rmSync(shop.folder, { recursive: true, force: true });
});

const run = (argv: readonly string[], env: Io['env'] = ENV) =>
  countersign([...argv, '--env', 'production', '--project', path('countersign.yaml')], { env });

function signerWith(world: Partial<Io>, file?: string) {
  const found = findProject(path('countersign.yaml'), openYamlReader(findInstallation().toolchain));
  if (found === undefined) throw new Error('the Project is missing');
  return findSshSigner(found.project, worldOf({ env: ENV, ...world }), file);
}
const MESSAGE = Buffer.from('a request');
const sign = async (world: Partial<Io>, file: string) =>
  (await signerWith(world, file))?.sign(MESSAGE, 'test');
const fault = (code: string, text: string) => ({ code, message: expect.stringContaining(text) });

describe('the signer', () => {
  const homeDirectory = path('home');

  it('is the person whose key is in the agent or in ~/.ssh, and must be chosen if these are two', async () => {
    const own = await ownSshKeys(worldOf({ env: WITH_AGENT, homeDirectory }));
    expect(own.map(({ line }) => `${line} a comment`)).toEqual([lines.bob, lines.carol]);
    const signers = await Promise.all(
      [{ env: WITH_AGENT }, { homeDirectory }, {}].map((world) => signerWith(world)),
    );
    expect(signers.map((one) => one?.person.name)).toEqual(['bob', 'carol', undefined]);
    await expect(signerWith({ env: WITH_AGENT, homeDirectory })).rejects.toMatchObject({
      message: 'you have SSH keys of several people: "bob", "carol"',
      hint: expect.stringContaining('--key'),
    });
  });

  it('asks for a passphrase once', async () => {
    const askPassword = jest.fn(async () => 'open sesame');
    const signer = await signerWith({ askPassword }, `${LOCKED}.pub`);
    for (const namespace of ['one', 'two']) {
      const signature = (await signer?.sign(MESSAGE, namespace)) ?? Buffer.of();
      expect(verifySshSignature(signature, MESSAGE, namespace)?.line).toBe(signer?.key.line);
    }
    expect(askPassword).toHaveBeenCalledTimes(1);
  });

  it('leaves a key in a pipe for the reader of other keys', async () => {
    // Reading this pipe would never end, because nobody writes to it.
    execFileSync('mkfifo', [path('pipe')]);
    expect(await signerWith({}, path('pipe'))).toBeUndefined();
  });

  it('says why it cannot sign', async () => {
    await expect(sign({}, LOCKED)).rejects.toMatchObject(fault('KEY_PASSWORD', 'is locked, and no terminal'));
    await expect(sign({ env: { ...ENV, COUNTERSIGN_PASSWORD: 'no' } }, LOCKED)).rejects.toMatchObject(
      fault('KEY_PASSWORD', 'is wrong'),
    );
    await expect(sign({}, path('bob.pub'))).rejects.toMatchObject(
      fault('KEY_UNREADABLE', 'the SSH agent is empty or not running'),
    );
    await expect(sign({ env: { PATH: shop.folder } }, path('dave'))).rejects.toMatchObject(
      fault('KEY_UNREADABLE', 'cannot run ssh-keygen'),
    );
    makeKey(path('stranger'));
    await expect(sign({}, path('stranger'))).rejects.toMatchObject(
      fault('KEY_MISMATCH', 'belongs to no person'),
    );
    keygen(['-s', path('stranger'), '-I', 'dave', path('dave.pub')]);
    await expect(sign({}, path('dave-cert.pub'))).rejects.toMatchObject(
      fault('KEY_KIND', 'this is an SSH certificate'),
    );
  });
});

describe('an approval by an SSH key', () => {
  const verify = () => run(['verify', 'change', path('change')]);
  beforeAll(async () => {
    const argv = ['approve', path('deploy'), '--key', path('bob.pub'), '--out', path('signed/bob.json')];
    expect(await run(argv, WITH_AGENT)).toMatchObject({ exit: 0 });
  });

  it('is verified by the lines of the manual with ssh-keygen alone, and not after a change', () => {
    const page = readFileSync(join(import.meta.dirname, '../../../docs/reference/records.md'), 'utf8');
    const script = /^jq -r \.payload approval\.json[^`]+/m.exec(page)?.[0] ?? 'false';
    const audit = () => spawnSync('sh', ['-ec', script], { cwd: shop.folder, env: ENV, encoding: 'utf8' });
    copyFileSync(path('signed/bob.json'), path('approval.json'));
    expect(audit()).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(/^Good "countersign" signature for bob /),
    });
    const payload = Buffer.from(shop.read('statement.json').replace('production', 'staging')).toString(
      'base64',
    );
    shop.put('approval.json', JSON.stringify({ ...JSON.parse(shop.read('approval.json')), payload }));
    expect(audit().status).toBe(255);
  });

  it('cannot be revoked in production by a person of staging, and SSH keys sign no record', async () => {
    expect(
      await run(['revoke', path('signed/bob.json'), '--reason', 'wrong', '--key', path('dave')]),
    ).toMatchObject({
      exit: 5,
      err: expect.stringContaining('is not trusted for environment "production"'),
    });
    const record = ['--record', path('r.json'), '--state', path('state'), '--key', path('dave')];
    expect(await run(['check', path('deploy'), ...record])).toMatchObject({
      exit: 5,
      err: expect.stringContaining('it is an SSH key'),
    });
  });

  it('counts in a check and in its change bundle until the key is removed', async () => {
    expect(await checked(shop, 'alice', ['--bundle', path('change')])).toMatchObject({ exit: 0 });
    expect(await verify()).toMatchObject({ exit: 0 });
    expect(
      (await shop.run(['verify', 'record', path('r.json'), '--approvals', path('signed')])).out,
    ).toContain('ok  approvals: 1 of 1 as "security" by bob (by key)\n');
    shop.put(
      'countersign.yaml',
      shop.read('countersign.yaml').replace(lines.bob, shop.read('stranger.pub').trim()),
    );
    expect(await verify()).toMatchObject({ exit: 1 });
    expect(await checked(shop, 'alice')).toMatchObject({ exit: 1, decision: { verdict: 'deny' } });
  });
});
