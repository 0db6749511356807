// SPDX-License-Identifier: Apache-2.0
// Has `argocd appset generate` expand each set of sets.ts, and compares the result with expected.json. A jest test compares ours with it.
import { execFile, execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { at } from '../../../base/json/fields.ts';
import { expectSame, type Tally } from '../../cluster/checks/tally.ts';
import { freePort, type Running, start, stopAllAtExit, waitFor } from '../../cluster/process.ts';
import { program } from '../../cluster/programs.ts';
import { serveApi } from './api.ts';
import { FILES, REPOSITORY, SETS } from './sets.ts';

const EXPECTED = join(import.meta.dirname, 'expected.json');

function writeRepository(folder: string): string {
  for (const [name, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  for (const words of [
    'init -q',
    'add .',
    '-c user.name=test -c user.email=test@example.com commit -q -m files',
  ])
    execFileSync('git', words.split(' '), { cwd: folder });
  return `file://${folder}`;
}

/** Starts Argo CD's server on `port`, with its repo server and cache. */
async function startServer(directory: string, apiPort: number, port: number): Promise<readonly Running[]> {
  const [cachePort, repoPort] = [await freePort(), await freePort()];
  const kubeconfig = join(directory, 'kubeconfig');
  writeFileSync(
    kubeconfig,
    JSON.stringify({
      'current-context': 'own',
      clusters: [{ name: 'own', cluster: { server: `http://127.0.0.1:${apiPort}` } }],
      contexts: [{ name: 'own', context: { cluster: 'own', namespace: 'argocd' } }],
    }),
  );
  const cache = start({
    name: 'valkey',
    program: program('valkey-server'),
    args: ['--bind', '127.0.0.1', '--port', String(cachePort), '--save', ''],
    log: join(directory, 'valkey.log'),
    cwd: directory,
  });
  const startAs = async (name: string, ready: string, args: readonly string[]): Promise<Running> => {
    const shared = [
      '--address=127.0.0.1',
      '--metrics-address=127.0.0.1',
      `--metrics-port=${await freePort()}`,
    ];
    const running = start({
      name,
      program: program('argocd'),
      args: [...shared, `--redis=127.0.0.1:${cachePort}`, ...args],
      log: join(directory, `${name}.log`),
      env: {
        ARGOCD_BINARY_NAME: name,
        ARGOCD_FAKE_IN_CLUSTER: 'true',
        ARGOCD_GPG_ENABLED: 'false',
        ARGOCD_PLUGINSOCKFILEPATH: directory,
        ARGOCD_ASK_PASS_SOCK: join(directory, 'ask.sock'),
        KUBECONFIG: kubeconfig,
        TMPDIR: directory,
      },
    });
    await waitFor(`${name} listens`, () => running.output().includes(ready) || undefined, {
      patienceMs: 60_000,
      running,
    });
    return running;
  };
  return [
    cache,
    await startAs('argocd-repo-server', 'listening on', [`--port=${repoPort}`, '--disable-tls']),
    await startAs('argocd-server', 'serving on port', [
      ...[`--port=${port}`, '--insecure', '--disable-auth'],
      ...[
        `--repo-server=127.0.0.1:${repoPort}`,
        '--repo-server-plaintext',
        `--dex-server=127.0.0.1:${await freePort()}`,
      ],
    ]),
  ];
}

/** The `spec` of each Application that Argo CD generates. */
async function generated(
  set: object,
  url: string,
  directory: string,
  port: number,
): Promise<readonly unknown[]> {
  const file = join(directory, 'set.json');
  writeFileSync(file, JSON.stringify(set).replaceAll(REPOSITORY, url));
  const server = [`--server=127.0.0.1:${port}`, '--plaintext', `--config=${join(directory, 'config')}`];
  const { stdout } = await promisify(execFile)(program('argocd'), [
    'appset',
    'generate',
    file,
    '-o',
    'json',
    ...server,
  ]);
  const applications: unknown = JSON.parse(stdout.replaceAll(url, REPOSITORY));
  return [applications].flat().map((one) => at(one, 'spec'));
}

export async function compareApplicationSets(tally: Tally): Promise<void> {
  stopAllAtExit();
  const directory = mkdtempSync(join(tmpdir(), 'countersign-argo-'));
  const [apiPort, port] = [await freePort(), await freePort()];
  const api = serveApi(apiPort);
  const url = writeRepository(join(directory, 'repository'));
  const running = await startServer(directory, apiPort, port);
  const isUpdated = process.env['UPDATE_GOLDEN'] === '1';
  const expected: Record<string, unknown> = isUpdated ? {} : JSON.parse(readFileSync(EXPECTED, 'utf8'));
  for (const [name, set] of Object.entries(SETS))
    await tally.check(`ApplicationSet: ${name}`, async () => {
      const specs = await generated(set, url, directory, port);
      expected[name] ??= isUpdated ? specs : undefined;
      // Argo CD lists clusters in no fixed order.
      const sorted = (list: unknown): readonly string[] =>
        [list]
          .flat()
          .map((one) => JSON.stringify(one))
          .sort();
      expectSame('the Applications', sorted(specs), sorted(expected[name]));
      return undefined;
    });
  if (isUpdated) writeFileSync(EXPECTED, `${JSON.stringify(expected)}\n`);
  await Promise.all(running.map((one) => one.stop('SIGKILL')));
  api.close().closeAllConnections();
  rmSync(directory, { recursive: true, force: true });
}
