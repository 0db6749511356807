// SPDX-License-Identifier: Apache-2.0
// A webhook that gets everything from a registry: its Project, the approved changes and the statements. Its ledger is in PostgreSQL.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { generateKeyPair } from '../../../attest/sign/index.ts';
import { type Access, type ApiAnswer, call, run } from '../api.ts';
import { expectSame } from '../checks/tally.ts';
import { type Office, openOffice } from '../delivery/office.ts';
import { waitUntilGuarded } from '../delivery/scene.ts';
import { STDIN_RULE } from '../healing/objects.ts';
import { PATIENCE } from '../healing/scene.ts';
import { waitFor } from '../process.ts';
import { scriptOf } from '../script.ts';
import { LAUNCHER, type ServeSettings, serveSettings, startServe } from '../serve.ts';
import type { Registry } from './registry.ts';

export interface Scene {
  readonly office: Office;
  readonly registry: Registry;
  readonly settings: ServeSettings;
  /** The URL of the server's ledger. */
  readonly ledger: string;
  /** Publishes a bundle or a statement to the registry, and returns its tag. */
  publish(path: string): Promise<string>;
  /** Runs a block of docs/reference/delivery.md in the Project's folder, and returns its output. */
  documented(block: 'change' | 'statement' | 'project'): Promise<string>;
  /** Publishes the Project's file as it is now, signed by a stranger. */
  publishAsStranger(): Promise<unknown>;
  /** Changes the Project's file. */
  edit(change: (text: string) => string): void;
  /** Creates a ConfigMap of `configMap`. */
  create(name: string, query?: '?dryRun=All'): Promise<ApiAnswer>;
  /** Waits until a dry run of that ConfigMap gets an answer that fits. */
  until(name: string, fits: (answer: ApiAnswer) => boolean): Promise<ApiAnswer>;
  /** Waits until the running server has logged a line with all of these texts. */
  logged(...texts: readonly string[]): Promise<string>;
  restart(): Promise<void>;
  stop(): Promise<unknown>;
}

export const configMap = (name: string): object => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace: 'shop' },
  data: { name },
});

/** Runs the program outside the Project's folder, and returns its standard output. It must succeed. */
export async function countersign(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(process.execPath, [LAUNCHER, ...args], '', PATIENCE.patienceMs);
  expectSame(`exit code of countersign ${args.join(' ')} (${stderr})`, code, 0);
  return stdout;
}

/** Runs the commands of the page. Only the registry differs: it is the one on loopback, which speaks http. */
function documentedIn(cwd: string, { host }: Registry): Scene['documented'] {
  const program = `#!/bin/bash\nexec '${process.execPath}' '${LAUNCHER}' "\${@/registry.shop.example/${host}}" --plain-http\n`;
  mkdirSync(join(cwd, 'bin'));
  writeFileSync(join(cwd, 'bin', 'countersign'), program, { mode: 0o755 });
  const env = { PATH: [join(cwd, 'bin'), process.env['PATH']].join(delimiter) };
  return async (block) =>
    (
      await scriptOf('reference/delivery.md#publish-changes-statements-and-the-project').run(block, {
        cwd,
        env,
      })
    ).join('');
}

interface Parts {
  readonly access: Access;
  readonly registry: Registry;
  readonly ledger: string;
  readonly directory: string;
}

export async function startScene({ access, registry, ledger, directory }: Parts): Promise<Scene> {
  const [changes, project] = [
    `oci://${registry.host}/shop/changes`,
    `oci://${registry.host}/shop/project:production`,
  ];
  const recordSources = [
    { oci: changes, every: '1s' },
    { ledger: 'own', every: '1s' },
  ];
  const office = await openOffice(directory, {
    project: { recordSources, policies: [{ path: 'policy' }] },
    environment: { callers: 'any', requester: 'asserted' },
  });
  mkdirSync(join(office.folder, 'policy'));
  writeFileSync(join(office.folder, 'policy', 'stdin.rego'), STDIN_RULE);
  for (const name of ['platform', 'mallory'])
    writeFileSync(join(office.folder, `${name}.pem`), generateKeyPair().privateKeyPem, { mode: 0o600 });
  const documented = documentedIn(office.folder, registry);
  const key = /--project-key (\S+)/.exec(await documented('project'))?.[1] ?? '';
  const settings = await serveSettings(directory);
  const flags = [
    ...['--project', project, '--project-key', key],
    ...[
      '--refresh',
      '10',
      '--plain-http',
      '--ledger',
      ledger,
      '--key',
      office.keyOf('alice'),
      '--kubeconfig',
      access.kubeconfig,
    ],
    ...['--register', '--url', `https://127.0.0.1:${settings.port}`],
  ];
  let serve = await startServe(settings, 'first', flags);
  await waitUntilGuarded(access, serve);
  const create: Scene['create'] = (name, query) =>
    call(access, 'POST', `/api/v1/namespaces/shop/configmaps${query ?? ''}`, configMap(name));
  const patience = () => ({ ...PATIENCE, running: serve.running });
  const lineWith = (texts: readonly string[]): string | undefined =>
    serve.running
      .output()
      .split('\n')
      .find((line) => texts.every((text) => line.includes(text)));
  return {
    ...{ office, registry, settings, ledger, documented, create },
    publishAsStranger: () =>
      countersign(
        'publish',
        office.projectFile,
        project,
        '--key',
        join(office.folder, 'mallory.pem'),
        '--plain-http',
      ),
    publish: async (path) =>
      (await office.must('publish', path, changes, '--plain-http')).trim().slice(changes.length + 1),
    edit: (change) => writeFileSync(office.projectFile, change(readFileSync(office.projectFile, 'utf8'))),
    until: (name, fits) =>
      waitFor(
        `the answer about ${name} is ${fits}`,
        async () => [await create(name, '?dryRun=All')].find(fits),
        patience(),
      ),
    logged: (...texts) =>
      waitFor(`the webhook logs ${texts.join(' and ')}`, () => lineWith(texts), patience()),
    restart: async () => {
      await serve.running.stop('SIGTERM');
      serve = await startServe(settings, 'second', flags);
      await waitUntilGuarded(access, serve);
    },
    stop: () => serve.running.stop('SIGKILL'),
  };
}
