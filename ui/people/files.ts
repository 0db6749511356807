// SPDX-License-Identifier: Apache-2.0
// Reads the signed files of the Project's folder and of its record sources.
import { AttestError } from '../../attest/error.ts';
import { EngineError } from '../../engine/index.ts';
import type { StatementFile } from '../../engine/people/index.ts';
import { itemName, itemOf } from '../../project/changes/items.ts';
import { claimOf } from '../../project/changes/statement.ts';
import { openStore } from '../../project/changes/stores/index.ts';
import { provedFile, statementsFolder } from '../../project/people/standing.ts';
import { statementFiles } from '../../project/people/statements.ts';
import type { Found } from '../../project/project.ts';
import type { Sources } from '../site/index.ts';
import { accessOf, storesOf } from './stores.ts';

/** Signed files, and a message for each place that could not be read. */
export interface Files {
  readonly files: readonly StatementFile[];
  readonly troubles: readonly string[];
}

async function attempt(read: () => Promise<readonly StatementFile[]>, place: string): Promise<Files> {
  try {
    return { files: await read(), troubles: [] };
  } catch (error) {
    const isKnown = error instanceof EngineError || error instanceof AttestError;
    return { files: [], troubles: [`${place} could not be read${isKnown ? `: ${error.message}` : ''}`] };
  }
}

/** The statements of the record sources. A server has them already; without one, the sources are read here. */
export async function publishedFiles(sources: Sources, found: Found): Promise<Files> {
  const { server } = sources;
  if (server !== undefined) return attempt(() => server.published(), 'the published statements');
  const all = await Promise.all(
    storesOf(sources, found).map((address) =>
      attempt(async () => {
        const store = openStore(address, accessOf(sources, found));
        try {
          const entries = ((await store.list()) ?? []).filter(({ kind }) => kind === 'statement');
          const files: StatementFile[] = [];
          for (const entry of entries) files.push(publishedFile((await entry.read()).bytes));
          return files.filter(({ bytes }) => claimOf(bytes) !== undefined);
        } finally {
          await store.close();
        }
      }, `the record source ${address.name}`),
    ),
  );
  return { files: all.flatMap(({ files }) => files), troubles: all.flatMap(({ troubles }) => troubles) };
}

/** A file with the name that it has in a record source. */
export const publishedFile = (bytes: Uint8Array): StatementFile => ({
  name: itemName(itemOf('statement', bytes)),
  bytes,
  isOwn: false,
});

/** The files of the Project's folder and the published ones, with the proofs of their logins. */
export async function allFiles(found: Found, published: Files, now: Date): Promise<Files> {
  const folder = statementsFolder(found);
  const { files, troubles } = await attempt(() => {
    const all = [...published.files, ...(folder === undefined ? [] : statementFiles(folder, true))];
    return Promise.all(all.map((file) => provedFile(file, found.project, now)));
  }, 'the signed statements');
  return { files, troubles: [...published.troubles, ...troubles] };
}
