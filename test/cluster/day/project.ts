// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { start, waitFor } from '../process.ts';
import { LAUNCHER } from '../serve.ts';
import { REGISTRIES } from './charts.ts';

/** The Project of the day. */
export interface DayProject {
  readonly file: string;
  /** Writes the file again. A server reads it when it starts. */
  readonly write: (enforce: 'warn' | 'deny', exemptions?: readonly object[]) => void;
}

/** Runs `countersign init`. Of its Project, only namespaces, registries, the mode and `require` are changed. */
export async function initProject(directory: string): Promise<DayProject> {
  const cwd = join(directory, 'project');
  mkdirSync(cwd);
  const init = start({
    name: 'init',
    program: process.execPath,
    args: [LAUNCHER, 'init'],
    log: join(directory, 'init.log'),
    cwd,
  });
  const code = await waitFor('countersign init ends', init.ended, { patienceMs: 120_000 });
  await init.stop('SIGKILL');
  if (code !== 0) throw new Error(`countersign init ended with ${code}: ${init.output()}`);
  const file = join(cwd, 'countersign.yaml');
  const project = parseDocument(readFileSync(file, 'utf8'));
  project.setIn(['environments', 0, 'namespaces'], ['default', 'early-*', 'late-*']);
  project.setIn(['environments', 0, 'packs', 0, 'parameters', 'images.registry', 'registries'], REGISTRIES);
  // The day is about rules. Its charts are installed without records.
  project.setIn(['environments', 0, 'require'], ['policy']);
  project.deleteIn(['environments', 0, 'enforceRecord']);
  const write: DayProject['write'] = (enforce, exemptions) => {
    project.setIn(['environments', 0, 'enforce'], enforce);
    if (exemptions !== undefined) project.set('exemptions', exemptions);
    writeFileSync(file, project.toString());
  };
  return { file, write };
}
