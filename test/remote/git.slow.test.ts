// SPDX-License-Identifier: Apache-2.0
// Git repositories from a real `git http-backend`, and over a stand-in for ssh.
import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { withProxies } from '../../base/proxy.ts';
import type { RemoteRepository } from '../../engine/render/remote.ts';
import { openAccess } from '../../project/remote/download/access.ts';
import { downloadRepository } from '../../project/remote/download/git.ts';
import { GIT_LIMITS } from '../../project/remote/download/git_program.ts';
import { ensureCertificate } from '../../webhook/registration/tls/certificate.ts';
import { startOutside } from '../proxy/outside.ts';
import { useScene } from './scene.ts';
import { type GitServer, startGit } from './servers.ts';

const scene = useScene();
let server: GitServer;
let other: GitServer;
let first: string;
beforeEach(async () => {
  [server, other] = await Promise.all([startGit(), startGit()]);
  first = server.commit('base', { 'a.yaml': 'first' });
});
afterEach(() => Promise.all([server.close(), other.close()]));

const base = (more: Partial<RemoteRepository> = {}): RemoteRepository => ({
  kind: 'git',
  url: `${server.url}/base`,
  ...more,
});
const textOf = async (remote: RemoteRepository, path = 'a.yaml', env = {}): Promise<string> =>
  readFileSync(join((await scene.fetch(remote, { env })).path, path), 'utf8');
const failure = (text: string, code = 'RENDER_FETCH') => ({
  code,
  message: expect.stringContaining(text),
  hint: expect.any(String),
});

it('downloads a commit, a tag, a range and a branch, and warns of those that move', async () => {
  server.git('base', 'tag', '--annotate', '--message=one', 'v1.0.0');
  const second = server.commit('base', { 'a.yaml': 'second' });
  const cases = [
    [{ ref: first }, 'first', 0],
    [{ ref: first.slice(0, 8) }, 'first', 0],
    [{ ref: 'v1.0.0' }, 'first', 0],
    [{ semver: '1.x' }, 'first', 1],
    [{ ref: 'refs/heads/main' }, 'second', 1],
    [{}, 'second', 1],
  ] as const;
  for (const [more, text, warnings] of cases)
    expect([await textOf(base(more)), (await scene.run(base(more))).warnings().length]).toEqual([
      text,
      warnings,
    ]);
  expect(scene.pins()).toMatchObject({
    [`git ${server.url}/base semver 1.x`]: { version: 'refs/tags/v1.0.0', revision: first },
    [`git ${server.url}/base`]: {
      version: 'HEAD',
      revision: second,
      files: expect.stringMatching(/^sha256:/),
    },
  });
  expect(await scene.outcome(base({ ref: 'none' }))).toEqual(failure('no tag or branch "none"'));
});

it('refuses a tag that has moved, and downloads the pinned commit of a branch unless that is gone', async () => {
  server.git('base', 'tag', 'v1');
  for (const ref of ['v1', 'main']) await scene.fetch(base({ ref }));
  server.commit('base', { 'a.yaml': 'second' });
  server.git('base', 'tag', '--force', 'v1');
  scene.dropCache();
  // A server of this version sends only the tips of refs.
  scene.write('.gitconfig', '[protocol]\nversion = 0');
  expect(await scene.outcome(base({ ref: 'v1' }))).toEqual(failure('lock pins', 'RENDER_DIGEST'));
  expect(await textOf(base({ ref: 'main' }))).toBe('first');
  const orphan = server.git('base', 'commit-tree', '-m', 'new', 'HEAD^{tree}');
  for (const ref of ['refs/tags/v1', 'refs/heads/main']) server.git('base', 'update-ref', ref, orphan);
  scene.dropCache();
  expect(await scene.outcome(base({ ref: 'main' }))).toEqual(failure(`is now ${orphan}`, 'RENDER_DIGEST'));
});

it('runs no filter or hook, and keeps no link that leaves the folder', async () => {
  const secret = scene.write('secret', 'secret');
  for (const [name, target] of Object.entries({
    inside: 'a.yaml',
    absolute: secret,
    up: '..',
    chained: 'up/..',
  }))
    symlinkSync(target, join(server.folder, 'base', name));
  server.commit('base', { '.gitattributes': '* filter=mark export-ignore' });
  scene.write('hooks/reference-transaction', `#!/bin/sh\ntouch ${scene.at('ran')}`, 0o755);
  scene.write(
    '.gitconfig',
    `[filter "mark"]\nsmudge = touch ${scene.at('ran')}\n[core]\nhooksPath = ${scene.at('hooks')}`,
  );
  const { path } = await scene.fetch(base({ ref: first.slice(0, 8) })).then(() => scene.fetch(base()));
  expect([readdirSync(path), existsSync(scene.at('ran'))]).toEqual([
    ['.gitattributes', 'a.yaml', 'inside'],
    false,
  ]);
});

it('refuses addresses and refs that would run a program or read a folder', async () => {
  const [folder, touch] = [join(server.folder, 'base'), `touch ${scene.at('ran')}`];
  for (const url of [
    `ext::${touch}`,
    `file://${folder}`,
    folder,
    `--upload-pack=${touch}`,
    `ssh://-oProxyCommand=${touch}/a`,
    'localhost:-a',
  ])
    expect(await scene.outcome(base({ url }))).toEqual(failure('its address must be'));
  for (const ref of ['--upload-pack=x', 'main:refs/heads/x', '*'])
    expect(await scene.outcome(base({ ref }))).toEqual(failure('its ref must be'));
  expect([existsSync(scene.at('ran')), server.seen]).toEqual([false, []]);
});

it("uses the user's helper and insteadOf, and gives no other host their credentials", async () => {
  const basic = `Basic ${Buffer.from('ida:secret').toString('base64')}`;
  server.override = ({ url = '', headers }, response) => {
    if (url.startsWith('/moved')) response.writeHead(301, { location: other.url + url }).end();
    else if (headers.authorization !== basic)
      response.writeHead(401, { 'www-authenticate': 'Basic realm="r"' }).end();
    return response.headersSent;
  };
  expect(await scene.outcome(base())).toEqual(failure('terminal prompts disabled'));
  scene.write(
    '.gitconfig',
    `[credential "${server.url}"]\nhelper = "!printf 'username=ida\\\\npassword=secret\\\\n' #"\n[url "${server.url}/"]\ninsteadOf = localhost:\n[http]\nextraHeader = Authorization: Bearer job`,
  );
  expect(await textOf(base({ url: 'localhost:base' }))).toBe('first');
  other.commit('moved', { 'a.yaml': 'moved' });
  expect(await textOf(base({ url: `${server.url.replace('//', '//ida:secret@')}/moved` }))).toBe('moved');
  expect(other.seen.filter(({ authorization }) => authorization !== undefined)).toEqual([]);
});

it('contacts no private host that is not listed: by address, redirect or submodule', async () => {
  const hidden = `${other.url.replace('localhost', '127.0.0.1')}/inner`;
  server.override = ({ url = '' }, response) =>
    url.startsWith('/moved') && Boolean(response.writeHead(302, { location: `${hidden}/info/refs` }).end());
  scene.write('.gitconfig', `[http "${server.url}"]\nfollowRedirects = true`);
  const withModule = (url: string): void => {
    server.commit('base', { '.gitmodules': `[submodule "x"]\npath = lib\nurl = ${url}` });
    server.git(
      'base',
      'update-index',
      '--add',
      '--cacheinfo',
      `160000,${server.commit('inner', { 'a.yaml': 'inner' })},lib`,
    );
    server.git('base', 'commit', '--message=module');
  };
  withModule(hidden);
  for (const more of [{ url: hidden }, { url: `${server.url}/moved` }, { submodules: true } as const])
    expect(await scene.outcome(base(more))).toEqual(failure('it is a private address'));
  expect(other.seen).toEqual([]);
  withModule('../inner');
  expect(await textOf(base({ submodules: true }), 'lib/a.yaml')).toBe('inner');
});

it("connects with the user's ssh, to listed hosts only", async () => {
  const ssh = scene.write(
    'ssh',
    `#!/bin/sh\nfor last; do :; done\ncd ${server.folder} && eval "git \${last#git-}"`,
    0o755,
  );
  const env = { GIT_SSH_COMMAND: ssh };
  for (const url of ['git@localhost:base', `ssh://git@localhost${server.folder}/base`]) {
    expect(await scene.outcome(base({ url }), { env, registries: [] })).toEqual(
      failure('it is a private address'),
    );
    expect(await textOf(base({ url }), 'a.yaml', env)).toBe('first');
  }
});

it("is reached through the proxy with the Project's certificates, also if only the proxy knows its name", async () => {
  const tls = await ensureCertificate({ directory: scene.at('ca'), names: ['git.example'], now: new Date() });
  const [outside, secure] = await Promise.all([
    startOutside(['git.example']),
    startGit({ key: tls.key, cert: tls.cert }),
  ]);
  outside.ports.set('git.example:443', Number(new URL(secure.url).port));
  const commit = secure.commit('base', {});
  const access = openAccess(scene.options());
  const rules = {
    ...access.rules,
    resolve: async () => [],
    certificates: new Map([['git.example', tls.caCert]]),
  };
  const found = await withProxies({ HTTPS_PROXY: outside.proxy }, () =>
    downloadRepository(base({ url: 'https://git.example/base.git' }), undefined, { ...access, rules }),
  ).finally(() => Promise.all([outside.close(), secure.close()]));
  expect(found).toEqual({ version: 'HEAD', revision: commit, content: [] });
});

it('stops at the limits of size and time, and leaves no connection open', async () => {
  const limited = (limits: object) =>
    downloadRepository(base(), undefined, openAccess(scene.options()), { ...GIT_LIMITS, ...limits });
  server.commit('base', { zeros: '0'.repeat(100_000) });
  await expect(limited({ bytes: 50_000 })).rejects.toThrow('too many or too large files');
  await expect(limited({ files: 1 })).rejects.toThrow('too many or too large files');
  server.commit('base', { noise: randomBytes(100_000).toString('hex') });
  await expect(limited({ bytes: 50_000 })).rejects.toThrow('more than 50000 bytes');
  const closed: Promise<unknown>[] = [];
  server.override = ({ socket }) => closed.push(new Promise((resolve) => socket.on('close', resolve))) > 0;
  await expect(limited({ timeoutMs: 1_000 })).rejects.toThrow('Git took more than');
  await Promise.all(closed);
});

it('says so if Git is not installed', async () => {
  expect(await scene.outcome(base(), { env: { PATH: scene.at('none') } })).toEqual(
    failure('git is not installed'),
  );
});
