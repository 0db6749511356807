// SPDX-License-Identifier: Apache-2.0
// Servers on this machine for what a repository refers to: files, a Helm repository and Git. test/attest/oci/registry.ts has the registry.
// They answer in the process of the test, so the product must not be run with a synchronous call. Their host is `localhost`, which
// `LISTED` allows.
import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTlsServer, type ServerOptions } from 'node:https';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { stringify } from 'yaml';
import { writeArchive } from '../../engine/archive/index.ts';
import { digestOf, type FakeRegistry, type Override } from '../attest/oci/registry.ts';

type Files = Readonly<Record<string, string>>;

/** The `registries` of a Project that may reach these servers. */
export const LISTED = [{ host: 'localhost', private: true }];

/** A server of files. */
interface WebServer {
  /** Such as `http://localhost:41234`. */
  readonly url: string;
  /** The bodies by path, such as `/base.yaml`. */
  readonly files: Map<string, string | Uint8Array>;
  readonly seen: { readonly url: string; readonly authorization: string | undefined }[];
  override: Override | undefined;
  close(): Promise<void>;
}

/** Starts a server of files, with https if `tls` is given. `otherwise` answers the requests for other paths. */
async function startWeb(tls?: ServerOptions, otherwise?: Override): Promise<WebServer> {
  const answer = (request: IncomingMessage, response: ServerResponse): void => {
    const { url = '', headers } = request;
    web.seen.push({ url, authorization: headers.authorization });
    if (web.override?.(request, response)) return;
    const body = web.files.get(url);
    if (body !== undefined) response.end(body);
    else if (!otherwise?.(request, response)) response.writeHead(404).end();
  };
  const server = tls === undefined ? createServer(answer) : createTlsServer(tls, answer);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  const web: WebServer = {
    url: `${tls === undefined ? 'http' : 'https'}://localhost:${typeof address === 'object' ? address?.port : 0}`,
    files: new Map(),
    seen: [],
    override: undefined,
    close: () => {
      server.closeAllConnections();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
  return web;
}

const archiveOf = (files: Files, prefix = ''): Uint8Array =>
  writeArchive(
    Object.entries(files).map(([path, text]) => ({ path: prefix + path, bytes: Buffer.from(text) })),
    'test',
  );

/** Packs a chart. It gets a Chart.yaml unless `files` has one. */
export const packChart = (name: string, version: string, files: Files = {}): Uint8Array =>
  archiveOf({ 'Chart.yaml': stringify({ apiVersion: 'v2', name, version }), ...files }, `${name}/`);

/** A Helm repository. */
export interface ChartServer extends WebServer {
  /** Adds or replaces a version, and returns its archive. `entry` replaces fields of its entry in the index. */
  add(name: string, version: string, files?: Files, entry?: object): Uint8Array;
}

export async function startCharts(tls?: ServerOptions): Promise<ChartServer> {
  const web = await startWeb(tls);
  const entries: Record<string, { readonly version: string }[]> = {};
  const add: ChartServer['add'] = (name, version, files, entry) => {
    const [archive, file] = [packChart(name, version, files), `${name}-${version}.tgz`];
    const added = {
      name,
      version,
      digest: digestOf(archive).slice('sha256:'.length),
      urls: [file],
      ...entry,
    };
    entries[name] = [...(entries[name] ?? []).filter((each) => each.version !== version), added];
    web.files.set(`/${file}`, archive);
    web.files.set('/index.yaml', stringify({ apiVersion: 'v1', entries }, { indentSeq: false }));
    return archive;
  };
  return Object.assign(web, { add });
}

/** Stores one layer under `repository:tag`, and returns the digest of the manifest. */
function pushLayer(
  { blobs, manifests }: FakeRegistry,
  name: string,
  mediaType: string,
  bytes: Uint8Array,
): string {
  const layers = [{ mediaType, digest: digestOf(bytes), size: bytes.length }];
  const manifest = Buffer.from(JSON.stringify({ schemaVersion: 2, layers }));
  blobs.set(digestOf(bytes), Buffer.from(bytes));
  manifests.set(name, manifest).set(name.replace(/:.*/, `:${digestOf(manifest)}`), manifest);
  return digestOf(manifest);
}

/** Does what `helm push` does, for a repository such as `charts/web`. Returns the digest of the manifest. */
export const pushChart = (
  registry: FakeRegistry,
  repository: string,
  version: string,
  files?: Files,
): string =>
  pushLayer(
    registry,
    `${repository}:${version.replace('+', '_')}`,
    'application/vnd.cncf.helm.chart.content.v1.tar+gzip',
    packChart(repository.replace(/.*\//, ''), version, files),
  );

/** Does what `flux push artifact` does, for `repository:tag`. Returns the digest of the manifest. */
export const pushArtifact = (registry: FakeRegistry, name: string, files: Files): string =>
  pushLayer(registry, name, 'application/vnd.cncf.flux.content.v1.tar+gzip', archiveOf(files));

/** Git over HTTP. The repository `name` has the address `${url}/${name}`, and the default branch `main`. */
export interface GitServer extends WebServer {
  /** The folder of the repositories. */
  readonly folder: string;
  /** Commits files and whatever else is in the repository's folder, and returns the commit. The first call creates the repository. */
  commit(name: string, files: Files): string;
  /** Runs Git in a repository, and returns its output. */
  git(name: string, ...args: string[]): string;
}

export async function startGit(tls?: ServerOptions): Promise<GitServer> {
  const folder = mkdtempSync(join(tmpdir(), 'countersign-git-server-'));
  const env = { PATH: process.env['PATH'], HOME: folder, GIT_CONFIG_NOSYSTEM: '1' };
  const web = await startWeb(tls, (request, response) => {
    backend(request, response, { ...env, GIT_PROJECT_ROOT: folder });
    return true;
  });
  const user = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
  const git: GitServer['git'] = (name, ...args) =>
    execFileSync('git', [...user, ...args], {
      cwd: join(folder, name),
      env,
      encoding: 'utf8',
      stdio: 'pipe',
    }).trim();
  const commit: GitServer['commit'] = (name, files) => {
    if (mkdirSync(join(folder, name), { recursive: true }) !== undefined)
      git(name, 'init', '--template=', '--initial-branch=main');
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name, path)), { recursive: true });
      writeFileSync(join(folder, name, path), text);
    }
    git(name, 'add', '--all');
    git(name, 'commit', '--allow-empty', '--message=change');
    return git(name, 'rev-parse', 'HEAD');
  };
  const { close: stop } = web;
  const close = (): Promise<void> => stop().then(() => rmSync(folder, { recursive: true, force: true }));
  return Object.assign(web, { folder, commit, git, close });
}

/** Answers a request with `git http-backend`, which is a CGI program. */
function backend(request: IncomingMessage, response: ServerResponse, env: NodeJS.ProcessEnv): void {
  const { pathname, search } = new URL(request.url ?? '', 'http://localhost');
  const child = spawn('git', ['http-backend'], {
    stdio: ['pipe', 'pipe', 'ignore'],
    env: {
      ...env,
      GIT_HTTP_EXPORT_ALL: '1',
      REQUEST_METHOD: request.method,
      PATH_INFO: pathname.replace(/\.git(?=\/)/, ''),
      QUERY_STRING: search.slice(1),
      CONTENT_TYPE: request.headers['content-type'],
      HTTP_CONTENT_ENCODING: request.headers['content-encoding'],
      HTTP_GIT_PROTOCOL: request.headers['git-protocol']?.toString(),
    },
  });
  request.pipe(child.stdin).on('error', () => undefined);
  void child.stdout.toArray().then((chunks) => {
    const output = Buffer.concat(chunks);
    const end = output.indexOf('\r\n\r\n');
    const lines = output.toString('latin1', 0, end).split('\r\n');
    const { Status = '200', ...headers } = Object.fromEntries(lines.map((line) => line.split(': ')));
    response.writeHead(Number.parseInt(Status, 10), headers).end(output.subarray(end + 4));
  });
}
