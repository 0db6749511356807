// SPDX-License-Identifier: Apache-2.0
// The helmfiles of test/render/helmfiles, and the comparison of their objects with those of the real helmfile.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { parseAllDocuments } from 'yaml';

const FOLDER = join(import.meta.dirname, 'helmfiles');
const LAUNCHER = join(import.meta.dirname, '../../cli/launcher.cjs');

interface HelmfileCase {
  readonly path: string;
  readonly environment?: string;
}

export const HELMFILE_CASES: readonly HelmfileCase[] = [
  { path: 'values/helmfile.yaml' },
  { path: 'environments/helmfile.yaml.gotmpl', environment: 'production' },
  { path: 'environments/helmfile.yaml.gotmpl', environment: 'staging' },
  { path: 'folder/helmfile.d' },
  { path: 'patches/helmfile.yaml' },
  { path: 'added/helmfile.yaml' },
];

/** helmfile prints releases in an order of its own, and packs folders into charts, so the objects are compared and not the text. */
function objectsOf(
  program: string,
  parameters: readonly string[],
  env: NodeJS.ProcessEnv,
): readonly unknown[] {
  const ended = spawnSync(program, parameters, { cwd: FOLDER, env, encoding: 'utf8' });
  if (ended.status !== 0) throw new Error(`${program}: exit ${ended.status}: ${ended.stderr}`);
  const objects = parseAllDocuments(ended.stdout).filter((one) => one.has('kind'));
  const nameOf = (one: (typeof objects)[number]): string => String(one.getIn(['metadata', 'name']));
  return objects.toSorted((a, b) => nameOf(a).localeCompare(nameOf(b))).map((one): unknown => one.toJS());
}

/** Says how the objects differ, if they do. helmfile runs the programs in `tools`. */
export function helmfileFault(
  { path, environment }: HelmfileCase,
  helmfile: string,
  tools: readonly string[],
): string | undefined {
  const home = mkdtempSync(join(tmpdir(), 'countersign-helmfile-'));
  const PATH = [...tools.map((tool) => dirname(tool)), process.env['PATH']].join(delimiter);
  const env = { PATH, HOME: home, HELMFILE_CASE: 'given', HELMFILE_UPGRADE_NOTICE_DISABLED: '1' };
  try {
    const real = objectsOf(
      helmfile,
      ['--file', path, '--environment', environment ?? 'default', 'template', '--skip-deps'],
      env,
    );
    const chosen = environment === undefined ? [] : ['--project', 'project.yaml', '--env', environment];
    const ours = objectsOf(
      process.execPath,
      [LAUNCHER, 'render', path, '--helmfile-var', 'HELMFILE_CASE=given', ...chosen],
      env,
    );
    if (real.length > 0 && isDeepStrictEqual(ours, real)) return undefined;
    return `helmfile prints\n${JSON.stringify(real, null, 1)}\ncountersign prints\n${JSON.stringify(ours, null, 1)}`;
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}
