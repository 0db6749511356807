// SPDX-License-Identifier: Apache-2.0
// The four commands with the organisation's login. A job of GitLab asks, bob approves on the command line, the provider changes its keys,
// and a member of a group approves in the web UI.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setDefaultCACertificates } from 'node:tls';
import { claimsOf, GITLAB_JOB, jwksOf, providerKey, sign } from '../../attest/tokens/provider.ts';
import { plain } from '../../ui/approvals/world.ts';
import { openClient } from '../../ui/client.ts';
import { startProvider } from '../../ui/provider.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { printed } from '../deploy/scene.ts';
import { commandsOf, README, withFlags } from '../four/lines.ts';
import type { Person } from '../four/people.ts';
import { openProxy } from '../four/proxy.ts';
import { greetingOf, idOf, inScene, type Scene, setUp } from '../four/scene.ts';
import { newTlsIdentity, serveTls, type TlsIdentity } from '../four/tls.ts';
import type { PartSetting } from '../part.ts';

const ACCOUNTS = {
  bob: { email: 'bob@shop.example', email_verified: true },
  carol: { email: 'carol@shop.example', email_verified: true, groups: ['sre'] },
};

/** Every machine of the organisation trusts its CA, and so does its image of the server. */
export async function run(setting: PartSetting): Promise<void> {
  const [identity, file] = [await newTlsIdentity(), join(setting.directory, 'ca.crt')];
  const before = process.env['NODE_EXTRA_CA_CERTS'] ?? '';
  writeFileSync(file, identity.ca);
  process.env['NODE_EXTRA_CA_CERTS'] = file;
  setDefaultCACertificates([identity.ca]);
  try {
    await inScene(setting, (scene) => play(scene, identity));
  } finally {
    process.env['NODE_EXTRA_CA_CERTS'] = before;
  }
}

async function play(scene: Scene, identity: TlsIdentity): Promise<void> {
  const { alice, bob, check, stage } = scene;
  const key = await providerKey('one', 'RS256');
  const gitlab = await serveTls(identity, (_, response) => response.end(jwksOf(key.jwk)));
  const ingress = await openProxy(identity, () => ({
    port: /"event":"ui".*"port":(\d+)/.exec(stage.replicas.get(0)?.running.output() ?? '')?.[1],
  }));
  const redirects = ['http://127.0.0.1:18250/callback', `${ingress.url}/ui/callback`];
  const provider = await startProvider({ accounts: ACCOUNTS, site: { ...identity, redirects } });
  /** The command as a job of a project runs it, without an SSH key. */
  const inJob = async (project: string, command: string): Promise<string> => {
    const iat = Math.floor(Date.now() / 1000);
    const paths = { project_path: project, job_project_path: project };
    const own = { iss: gitlab.url, sub: `project_path:${project}:ref_type:branch:ref:main`, jti: project };
    const token = await sign(
      key,
      claimsOf({ ...GITLAB_JOB, ...paths, ...own, iat, nbf: iat, exp: iat + 3600 }),
    );
    return `COUNTERSIGN_ID_TOKEN=${token} SSH_AUTH_SOCK= HOME=$(mktemp -dp "$HOME") ${command}`;
  };
  try {
    alice.env['GITLAB_HOST'] = gitlab.url;
    const line = commandsOf('guides/approvals.md#sign-with-your-organisations-login');
    await setUp(scene, {
      protect: withFlags(
        line.replace(/https:\S+/, provider.issuer),
        '--deployers gitlab:shop/web,alice@shop.example,alice=login:alice',
      ),
      install: withFlags(README.install, `--ui-url ${ingress.url} --set ui.behindProxy=true`),
    });
    await check('a job of another project may not ask', async () => {
      await alice.run(await inJob('shop/other', README.deploy), 5, ['role']);
      return undefined;
    });
    const deploy = alice.start(await inJob('shop/web', README.deploy));
    const id = await idOf(deploy);
    await check("bob approves the job's change on the command line, by his login", async () => {
      await approveByLogin(bob, id);
      await printed(deploy, /1 of 2 approvals, by bob/);
      return undefined;
    });
    provider.rotate();
    await check("after a change of the provider's keys, carol approves at the printed link", async () => {
      const [, link = ''] = await printed(deploy, /^link: (\S+)$/m);
      await approveInBrowser(link);
      await deploy.end(0, [`applied: change ${id}`]);
      expectSame('greeting', await greetingOf(scene), 'Hello');
      return undefined;
    });
    await provider.close();
    await stage.replicas.get(0)?.stop();
    await check('the printed command verifies both approvals without provider and server', async () => {
      const command = /^verify: (.*)$/m.exec(deploy.output())?.[1] ?? 'false';
      await alice.run(command, 0, ['bob', 'carol@shop.example']);
      return undefined;
    });
  } finally {
    for (const service of [gitlab, ingress]) service.close();
    await provider.close();
  }
}

/** Bob's browser opens each address that the command prints: one for his requests, and one for his signature. */
async function approveByLogin(bob: Person, id: string): Promise<void> {
  const running = bob.start(README.approve(id));
  const [, first = ''] = await printed(running, /log in at (\S+)\n/);
  const browser = openClient(new URL(first).origin);
  browser.account = 'bob';
  await browser.get(first);
  await printed(running, /\[y\/N\]/);
  running.type('y');
  const [, second = ''] = await printed(running, /\[y\/N\].*log in at (\S+)\n/s);
  await browser.get(second);
  await running.end(0, [`change ${id} waits for `]);
}

async function approveInBrowser(link: string): Promise<void> {
  const { origin, pathname } = new URL(link);
  const browser = openClient(origin);
  const page = await browser.logIn('carol', pathname);
  expectParts('the page', page.text, ['waits for approval', 'web-banner', 'value="approve"']);
  const [, action = ''] = /<form [^>]*action="(\/ui\/changes\/[^"]+)"/.exec(page.text) ?? [];
  const preview = await browser.post(action, { answer: 'approve', role: 'approver' });
  const fields = [...preview.text.matchAll(/<input type="hidden" name="([^"]+)" value="([^"]*)">/g)];
  const form = Object.fromEntries(fields.map(([, name, value = '']) => [name, plain(value)]));
  const { status, text } = await browser.post(action, form);
  expectSame(`the status of ${text}`, status, 200);
}
