// SPDX-License-Identifier: Apache-2.0
// Compares remote bases, `helmCharts` and dependencies with the real tools. Both download from the same servers on this machine.
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { LISTED, startCharts, startGit } from '../remote/servers.ts';

const LAUNCHER = join(import.meta.dirname, '../../cli/launcher.cjs');

const objectNamed = (name: string, data = '{a: b}'): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\ndata: ${data}\n`;

const DB = {
  'values.yaml': 'size: 1\nkept: a\n',
  'templates/a.yaml': objectNamed(
    '{{ .Release.Name }}-{{ .Chart.Name }}',
    '{version: v{{ .Chart.Version }}, namespace: {{ .Release.Namespace }}, values: {{ toJson .Values | quote }} }',
  ),
};

const filesFor = (git: string, web: string): Readonly<Record<string, string>> => ({
  'countersign.yaml': JSON.stringify({
    apiVersion: 'countersign.dev/v1alpha1',
    kind: 'Project',
    registries: LISTED,
    environments: [{ name: 'test', tier: 'staging', namespaces: ['shop'], packs: [{ name: 'baseline' }] }],
  }),
  'overlay/kustomization.yaml': `namespace: shop
resources: ["${git}/a/base//deploy?ref=v1", "${web}/c.yaml"]
components: ["${git}/a/base.git/part?version=v1"]
patches: [{path: "${web}/patch.yaml"}]
configMapGenerator: [{name: generated, behavior: merge, files: ["${web}/text"]}]
helmCharts:
  - {name: db, repo: "${web}", version: 2.0.0, releaseName: own, valuesFile: "${web}/values.yaml", valuesInline: {size: 3}}
`,
  'chart/Chart.yaml': `apiVersion: v2
name: web
version: 1.0.0
dependencies:
  - {name: db, repository: "${web}", version: ">=1.0 <2", alias: old, import-values: [{parent: p, child: c}], tags: [a]}
  - {name: db, repository: "${web}", version: 2.0.0, condition: db.enabled}
`,
});

/** Says how a stream differs from that of the real tool, if one does. */
export async function remotesFault(helm: string, kustomize: string): Promise<string | undefined> {
  const [git, web] = await Promise.all([startGit(), startCharts()]);
  const home = mkdtempSync(join(tmpdir(), 'countersign-remotes-'));
  const cwd = join(home, 'repository');
  const run = async (program: string, ...args: readonly string[]): Promise<string> =>
    (await promisify(execFile)(program, args, { cwd, env: { PATH: process.env['PATH'], HOME: home } }))
      .stdout;
  const ours = (...args: readonly string[]): Promise<string> =>
    run(process.execPath, LAUNCHER, 'render', '--fetch', ...args);
  try {
    for (const version of ['1.1.0', '2.0.0']) web.add('db', version, DB);
    const served = {
      'c.yaml': objectNamed('c'),
      'patch.yaml': objectNamed('a', '{c: d}'),
      text: 'hello',
      'values.yaml': 'kept: b',
    };
    for (const [name, text] of Object.entries(served)) web.files.set(`/${name}`, text);
    git.commit('a/inner', {
      'kustomization.yaml': `helmCharts: [{name: db, repo: "${web.url}", version: 1.1.0}]`,
    });
    git.commit('a/base', {
      'deploy/kustomization.yaml': `resources: [../base, "${git.url}/a/inner.git"]\nconfigMapGenerator: [{name: generated, literals: [a=b]}]`,
      'base/kustomization.yaml': 'resources: [a.yaml]',
      'base/a.yaml': objectNamed('a'),
      'part/kustomization.yaml': 'kind: Component\ncommonAnnotations: {part: added}',
    });
    git.git('a/base', 'tag', 'v1');
    for (const [name, text] of Object.entries(filesFor(git.url, web.url))) {
      mkdirSync(dirname(join(cwd, name)), { recursive: true });
      writeFileSync(join(cwd, name), text);
    }
    const overlay = [
      await ours('overlay'),
      await run(kustomize, 'build', 'overlay', '--enable-helm', '--helm-command', helm),
    ];
    // Helm writes Chart.lock, which must then count instead of the newer version.
    await run(helm, 'dependency', 'update', 'chart');
    const real = await run(helm, 'template', 'chart');
    rmSync(join(cwd, 'chart/charts'), { recursive: true });
    web.add('db', '1.2.0', DB);
    const [mine, theirs] =
      [overlay, [await ours('chart', '--namespace', 'default'), real]].find(
        ([one, other]) => one !== other,
      ) ?? [];
    return mine === undefined ? undefined : `the real tool prints\n${theirs}\ncountersign prints\n${mine}`;
  } finally {
    await Promise.all([git.close(), web.close()]);
    rmSync(home, { recursive: true, force: true });
  }
}
