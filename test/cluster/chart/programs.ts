// SPDX-License-Identifier: Apache-2.0
// The programs that only this part needs: Helm 3 beside the suite's Helm 4, and Prometheus' promtool.
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { buildPrograms } from '../go.ts';

const BUILD = join(import.meta.dirname, '..', '.build');

export async function helm3(): Promise<string> {
  const program = { name: 'helm', package: 'helm.sh/helm/v3/cmd/helm@v3.22.0' };
  return (await buildPrograms([program], join(BUILD, 'helm3'))).get('helm') ?? '';
}

/** The promtool in PATH, or that of Debian's package. The package is only unpacked, because installing it would start a server. */
export function promtool(): string {
  if (spawnSync('promtool', ['--version']).status === 0) return 'promtool';
  const program = join(BUILD, 'bin', 'promtool');
  if (existsSync(program)) return program;
  const cwd = join(BUILD, 'prometheus');
  mkdirSync(cwd, { recursive: true });
  // Debian 13 has a package for promtool alone.
  const download = (): boolean =>
    ['promtool', 'prometheus'].some((name) => spawnSync('apt-get', ['download', name], { cwd }).status === 0);
  if (!download() && !(spawnSync('apt-get', ['update']).status === 0 && download()))
    throw new Error(
      'promtool is missing, and apt-get cannot download it: install Prometheus and add it to PATH',
    );
  execFileSync('dpkg-deb', ['--extract', readdirSync(cwd).find((file) => file.endsWith('.deb')) ?? '', '.'], {
    cwd,
  });
  renameSync(join(cwd, 'usr/bin/promtool'), program);
  rmSync(cwd, { recursive: true });
  return program;
}
