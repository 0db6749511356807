// SPDX-License-Identifier: Apache-2.0
// `init --template`: copies a deployment project from the shipped examples, so that the template and the example are the same files.
import { lstatSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { oneLine } from '../../base/escape/log.ts';
import { bytewise, firstFew } from '../../base/text.ts';
import { writing } from '../../project/files/whole.ts';
import { findInstallation } from '../../project/installation.ts';
import { makeFolder } from '../../project/ledger/state.ts';
import { PROJECT_FILE } from '../../project/project.ts';
import { UsageError } from '../exit.ts';

export const TEMPLATE = 'organisation';

const FILES_SHOWN = 3;

/** Writes the files of a template into a folder, and returns the lines to print. It writes nothing if one of them exists. */
export function writeTemplate(name: string, directory: string): readonly string[] {
  if (name !== TEMPLATE)
    throw new UsageError(`--template ${JSON.stringify(name)} is not known`, `use --template ${TEMPLATE}`);
  const { root } = findInstallation();
  const source = join(root, 'examples', name);
  const files = readdirSync(source, { recursive: true, encoding: 'utf8' })
    .filter((file) => lstatSync(join(source, file)).isFile())
    .sort(bytewise)
    .map((file) => ({ from: join(source, file), to: join(directory, file) }));
  refuseExisting(files.map(({ to }) => to));
  makeFolder(directory);
  for (const { from, to } of files)
    writing(to, () => {
      mkdirSync(dirname(to), { recursive: true });
      writeFileSync(to, readFileSync(from), { flag: 'wx' });
    });
  return [
    `${join(directory, PROJECT_FILE)}: the Project, with three tiers and their minimums; the platform team owns it`,
    `${join(directory, 'teams')}: a file for each of the teams pay and shop, which that team owns`,
    `${join(directory, 'apps')}: a small application for each team`,
    '',
    `next${directory === '.' ? '' : `, in ${directory}`}:`,
    `  1. countersign render ${PROJECT_FILE} shows what holds in each environment`,
    `  2. put your teams, your people with their SSH keys, your registry and your Prometheus into ${PROJECT_FILE}`,
    '  3. run countersign install --cluster test, then --cluster live, then --cluster test again; add --local or --image to each',
    `the guide is ${join(root, 'docs', 'guides', 'process.md')}`,
  ].map(oneLine);
}

/** A link counts as existing even if its target is missing. */
function refuseExisting(paths: readonly string[]): void {
  const existing = paths
    .filter((path) => writing(path, () => lstatSync(path, { throwIfNoEntry: false })) !== undefined)
    .map((path) => JSON.stringify(path));
  if (existing.length > 0)
    throw new UsageError(
      `${firstFew(existing, FILES_SHOWN)} ${existing.length === 1 ? 'exists' : 'exist'}`,
      `nothing was changed; name an empty folder, as in countersign init deployment --template ${TEMPLATE}`,
    );
}
