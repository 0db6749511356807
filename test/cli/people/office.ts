// SPDX-License-Identifier: Apache-2.0
// A real server with a Project that names it, and people with real SSH keys. Bob's key is only in a real ssh-agent.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseCommand } from '../../../cli/args.ts';
import type { Io } from '../../../cli/io.ts';
import { approve } from '../../../cli/people/approve.ts';
import { signingContext, withServer } from '../../../cli/people/context.ts';
import { requestChange } from '../../../cli/server/changes.ts';
import { readDocuments } from '../../../engine/manifest/index.ts';
import { listSet } from '../../../engine/record/set.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { openServerAt } from '../../../library/server.ts';
import { findInstallation } from '../../../project/installation.ts';
import { openConnection } from '../../../project/server/connection.ts';
import { ENV, makeKey } from '../../attest/ssh/openssh.ts';
import { reviewOf } from '../../webhook/harness.ts';
import { countersign, type Outcome, worldOf } from '../world.ts';

const GROUPS = { alice: ['approvers'], bob: ['approvers'], carol: ['approvers'], dave: ['owners'] } as const;

const LAUNCHER = fileURLToPath(new URL('../../../cli/launcher.cjs', import.meta.url));
const RULES =
  'package main\n\ndeny_word contains "the text is forbidden" if input.data.text == "forbidden"\n' +
  '\nwarn_password contains "the password is known" if input.stringData.password == "changeme"\n';

const environmentOf = (name: string, namespace: string, approvals: readonly object[]) => ({
  ...{ name, tier: 'production', namespaces: [namespace], require: ['policy', 'record'] },
  ...{ implicitDeletes: 'deny', deployers: ['alice'], approvals, breakGlass: { from: ['approvers'] } },
});

const configMap = (name: string, text: string, namespace: string) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace },
  data: { text },
});

export type Office = Awaited<ReturnType<typeof openOffice>>;

/** Alice deploys. `production` needs two approvers, and `bank` an approver and the owner dave. `more` is added to the Project. */
export async function openOffice(more: object = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'countersign-ids-'));
  const path = (...names: readonly string[]): string => join(folder, ...names);
  const people = Object.entries(GROUPS).map(([name, groups]) => {
    mkdirSync(path(name, '.ssh'), { recursive: true });
    return { name, groups, email: `${name}@shop.example`, ssh: [makeKey(path(name, '.ssh', 'id_ed25519'))] };
  });
  const agent = spawn('ssh-agent', ['-D', '-a', path('agent')], {
    env: ENV,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  await once(agent.stdout, 'data');
  const withAgent = { ...ENV, SSH_AUTH_SOCK: path('agent') };
  execFileSync('ssh-add', [path('bob', '.ssh', 'id_ed25519')], { env: withAgent, stdio: 'ignore' });
  rmSync(path('bob', '.ssh'), { recursive: true });

  const approver = { role: 'approver', from: ['approvers'] };
  const stated = {
    ...{ apiVersion: 'countersign.dev/v1alpha1', kind: 'Project', policies: [{ path: 'main.rego' }] },
    environments: [
      environmentOf('production', 'shop', [{ ...approver, count: 2 }]),
      environmentOf('bank', 'bank', [
        { ...approver, count: 1 },
        { role: 'owner', count: 1, from: ['owners'] },
      ]),
    ],
    ...{ waivers: { from: ['approvers'] }, people, ...more },
  };
  const file = path('countersign.yaml');
  let aheadMs = 0;
  const now = (): Date => new Date(Date.now() + aheadMs);
  const start = () => openServerAt({ project: file, state: path('state'), now });
  writeFileSync(path('main.rego'), RULES);
  writeFileSync(file, JSON.stringify(stated));
  // The first start creates the keys that `server` names.
  await (await start()).close();
  const trust = JSON.parse(readFileSync(path('state', 'trust.json'), 'utf8'));
  const keys = { key: trust.keys[0].publicKey, log: trust.logs[0] };
  writeFileSync(file, JSON.stringify({ ...stated, server: { url: 'https://countersign.example', ...keys } }));
  const server = await start();
  const own = path('own.yaml');
  writeFileSync(own, JSON.stringify({ ...stated, server: { url: server.url, ca: server.ca, ...keys } }));

  const world = (name: string): Partial<Io> => ({
    env: name === 'bob' ? withAgent : ENV,
    homeDirectory: path(name),
    now,
  });
  function contextOf(environment: string) {
    const argv = ['--project', own, '--env', environment];
    return signingContext(parseCommand(approve, argv), worldOf(world('alice')));
  }
  return {
    path,
    contextOf,
    now,
    /** Moves the clock of the server and the commands. */
    pass(ms: number): void {
      aheadMs += ms;
    },
    /** Starts the real program as bob. */
    launch: (argv: readonly string[]) =>
      spawn(process.execPath, [LAUNCHER, ...argv, '--project', own], {
        env: { ...withAgent, HOME: path('bob') },
        stdio: ['pipe', 'ignore', 'ignore'],
      }),
    /** Runs a command as this person, who answers `y` by default. */
    as: (
      name: string,
      argv: readonly string[],
      io: Partial<Io> & { input?: string } = {},
    ): Promise<Outcome> =>
      countersign([...argv, ...(argv.includes('--project') ? [] : ['--project', own])], {
        ...world(name),
        input: 'y\n',
        ...io,
      }),
    /** Writes a copy of the people's Project with one text replaced. */
    edited(from: string, to: string): readonly string[] {
      writeFileSync(path('edited.yaml'), readFileSync(own, 'utf8').replace(from, to));
      return ['--project', path('edited.yaml')];
    },
    url: server.url,
    /** Alice asks for ConfigMaps with these texts, by their names. Returns the digest of the change. */
    async ask(
      application: string,
      texts: Readonly<Record<string, string>>,
      {
        environment = 'production',
        ...more
      }: { environment?: string; revision?: string; reason?: string } = {},
    ): Promise<string> {
      const namespace = environment === 'production' ? 'shop' : environment;
      const objects = Object.entries(texts).map(([name, text]) =>
        JSON.stringify(configMap(name, text, namespace)),
      );
      const source = { name: 'all.yaml', bytes: Buffer.from(objects.join('\n')) };
      const { digest } = listSet(
        readDocuments([source], openYamlReader(findInstallation().toolchain)),
        false,
      );
      const request = {
        ...{ apiVersion: 'countersign.dev/v1alpha1', kind: 'CheckRequest', application, setDigest: digest },
        ...{ reason: 'the winter sale', ticket: 'SHOP-7', ...more },
        files: [{ name: source.name, content: source.bytes.toString('base64') }],
      };
      return (await withServer(contextOf(environment), (one) => requestChange(one, environment, request)))
        .set;
    },
    /** Has the webhook admit a ConfigMap, which puts its change in force. */
    async admit(name: string, text: string): Promise<boolean> {
      const review = reviewOf({
        ...{ object: configMap(name, text, 'shop'), name, namespace: 'shop' },
        kind: { group: '', version: 'v1', kind: 'ConfigMap' },
        resource: { group: '', version: 'v1', resource: 'configmaps' },
      });
      const connection = openConnection({ url: new URL(server.url), ca: server.ca, hint: '' });
      const request = { path: '/v1/admit', body: Buffer.from(JSON.stringify(review)), resultName: 'answer' };
      return JSON.parse(
        Buffer.from(await connection.send(request, undefined).finally(connection.close)).toString(),
      ).response.allowed;
    },
    async close(): Promise<void> {
      agent.kill();
      await server.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
