// SPDX-License-Identifier: Apache-2.0
// Installs buildah and mmdebstrap, and runs containers with them: without a daemon, and in a store of the suite's own.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type KubectlAnswer, run } from '../cluster/api.ts';

const PROGRAMS = ['buildah', 'mmdebstrap'];
const PATIENCE_MS = 900_000;

const succeeds = (program: string, ...words: string[]): boolean =>
  spawnSync(program, words, { stdio: 'ignore' }).status === 0;

/** Installs the missing programs from Debian. Returns why this machine cannot build and run an image, or undefined if it can. */
export function prepareMachine(): string | undefined {
  if (process.platform !== 'linux') return 'containers require Linux';
  if (process.getuid?.() !== 0) return 'only root can run a container as other users on folders of the suite';
  if (!succeeds('unshare', '--mount', 'true')) return 'this machine allows no mount namespace';
  const missing = PROGRAMS.filter((program) => !succeeds(program, '--version'));
  if (missing.length === 0) return undefined;
  const isInstalled =
    succeeds('apt-get', 'update') &&
    succeeds('apt-get', 'install', '-y', '--no-install-recommends', ...missing);
  return isInstalled ? undefined : `apt-get cannot install ${missing.join(' and ')}`;
}

/** Makes every later buildah of this process keep its images below `folder`. */
export function useStore(folder: string): void {
  const file = join(folder, 'storage.conf');
  const places = { driver: 'vfs', graphroot: join(folder, 'images'), runroot: join(folder, 'running') };
  const lines = Object.entries(places).map(([key, value]) => `${key} = ${JSON.stringify(value)}\n`);
  writeFileSync(file, `[storage]\n${lines.join('')}`);
  process.env['CONTAINERS_STORAGE_CONF'] = file;
}

/** Runs a program that must succeed, and returns its standard output. */
export async function must(program: string, ...words: string[]): Promise<string> {
  const { code, stdout, stderr } = await run(program, words, '', PATIENCE_MS);
  if (code !== 0) throw new Error(`${program} ${words.join(' ')}: exit ${code}\n${stderr.slice(-3000)}`);
  return stdout.trim();
}

/** A container of an image. */
export interface Container {
  /** The folder with its files. */
  readonly root: string;
  /** The arguments of buildah that run the entrypoint of the image with `args`, as a runtime does. */
  readonly command: (flags: readonly string[], args: readonly string[]) => string[];
  readonly run: (flags: readonly string[], args: readonly string[]) => Promise<KubectlAnswer>;
}

export async function openContainer(image: string): Promise<Container> {
  const name = await must('buildah', 'from', '--pull-never', image);
  const inspected: { OCIv1: { config: { Entrypoint: string[] } } } = JSON.parse(
    await must('buildah', 'inspect', name),
  );
  const command: Container['command'] = (flags, args) => [
    ...['run', '--isolation', 'chroot', '--cap-drop', 'ALL', ...flags, name, '--'],
    ...inspected.OCIv1.config.Entrypoint,
    ...args,
  ];
  return {
    root: await must('buildah', 'mount', name),
    command,
    run: (flags, args) => run('buildah', command(flags, args), '', PATIENCE_MS),
  };
}
