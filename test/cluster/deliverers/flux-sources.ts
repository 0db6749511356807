// SPDX-License-Identifier: Apache-2.0
// A reconstruction of Flux's source-controller, which applies nothing and takes minutes to build. It packs the branch `main` of one
// repository for every GitRepository and HelmChart, serves the archives on loopback, and writes the status that the real one writes.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Access, field, list, must } from '../api.ts';
import { freePort } from '../process.ts';
import { git, type Repository } from './repository.ts';

const API = '/apis/source.toolkit.fluxcd.io/v1';

/** What the reconstruction works with. */
export interface SourceSettings {
  readonly access: Access;
  readonly repository: Repository;
  readonly helm: string;
  readonly directory: string;
}

interface Archive {
  readonly revision: string;
  readonly bytes: Buffer;
}

/** Starts serving, and returns the function that stops it. */
export async function startSources(settings: SourceSettings): Promise<() => Promise<void>> {
  const archives = new Map<string, Archive>();
  const port = await freePort();
  const server = createServer((request, response) => {
    const archive = archives.get((request.url ?? '').slice(1));
    response.writeHead(archive === undefined ? 404 : 200).end(archive?.bytes);
  });
  await once(server.listen(port, '127.0.0.1').unref(), 'listening');

  const reconcile = async (plural: string, source: unknown): Promise<void> => {
    const [namespace, name, generation] = ['namespace', 'name', 'generation'].map((key) =>
      field(source, 'metadata', key),
    );
    const commit = settings.repository.head();
    const path = `${plural}/${namespace}/${name}/${generation}-${commit}.tar.gz`;
    const requestedAt = field(source, 'metadata', 'annotations', 'reconcile.fluxcd.io/requestedAt');
    const isCurrent =
      field(source, 'status', 'artifact', 'path') === path &&
      field(source, 'status', 'lastHandledReconcileAt') === requestedAt;
    if (isCurrent || field(source, 'spec', 'suspend') === true) return;
    const pack = plural === 'helmcharts' ? packChart : packCommit;
    const archive = archives.get(path) ?? pack(settings, commit, source);
    archives.set(path, archive);
    const status = statusOf(archive, { path, url: `http://127.0.0.1:${port}/${path}`, generation });
    const target = `${API}/namespaces/${namespace}/${plural}/${name}/status?fieldManager=source-controller`;
    await must(settings.access, 'PATCH', target, {
      status: { ...status, lastHandledReconcileAt: requestedAt },
    });
  };
  const log = (error: unknown): void => appendFileSync(join(settings.directory, 'sources.log'), `${error}\n`);
  let isRunning = true;
  const loop = (async (): Promise<void> => {
    while (isRunning) {
      for (const plural of ['gitrepositories', 'helmcharts'])
        for (const source of (await list(settings.access, `${API}/${plural}`).catch(log)) ?? [])
          await reconcile(plural, source).catch(log);
      await sleep(400);
    }
  })();
  return async () => {
    isRunning = false;
    await loop;
    server.close().closeAllConnections();
  };
}

function packCommit({ repository }: SourceSettings, commit: string): Archive {
  const bytes = execFileSync('git', ['archive', '--format=tar.gz', commit], { cwd: repository.origin });
  return { revision: `main@sha1:${commit}`, bytes };
}

function packChart({ repository, helm, directory }: SourceSettings, commit: string, chart: unknown): Archive {
  const folder = join(directory, `chart-${field(chart, 'metadata', 'uid')}-${commit}`);
  const [files, packed] = [join(folder, 'files'), join(folder, 'packed')];
  mkdirSync(files, { recursive: true });
  git(repository.origin, `--work-tree=${files}`, 'checkout', commit, '--', '.');
  const path = join(files, String(field(chart, 'spec', 'chart')));
  const own = /^version: *(\S+)/m.exec(readFileSync(join(path, 'Chart.yaml'), 'utf8'))?.[1];
  const isByRevision = field(chart, 'spec', 'reconcileStrategy') === 'Revision';
  const revision = isByRevision ? `${own}+${commit.slice(0, 12)}` : String(own);
  execFileSync(helm, ['package', path, '--version', revision, '--destination', packed], { stdio: 'pipe' });
  return { revision, bytes: readFileSync(join(packed, readdirSync(packed)[0] ?? '')) };
}

function statusOf(
  { revision, bytes }: Archive,
  { path, url, generation }: { path: string; url: string; generation: unknown },
): object {
  const now = new Date().toISOString().replace(/\.\d+/, '');
  const digest = `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
  return {
    observedGeneration: generation,
    artifact: { path, url, revision, digest, size: bytes.length, lastUpdateTime: now },
    conditions: ['Ready', 'ArtifactInStorage'].map((type) => ({
      type,
      status: 'True',
      reason: 'Succeeded',
      message: `stored artifact for revision '${revision}'`,
      observedGeneration: generation,
      lastTransitionTime: now,
    })),
  };
}
