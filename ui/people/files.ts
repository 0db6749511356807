// SPDX-License-Identifier: Apache-2.0
// Reads the files of signed statements, such as approvals and waivers, for the web UI. They come from the Project's folder and from its
// record sources.
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { AttestError } from '../../attest/error.ts';
import type { FileProof, StatementFile } from '../../engine/approvals/index.ts';
import { EngineError } from '../../engine/index.ts';
import { itemName, itemOf } from '../../project/changes/items.ts';
import { claimOf } from '../../project/changes/statement.ts';
import { openStore } from '../../project/changes/stores/index.ts';
import { loginIssuer, provedFile, statementsFolder } from '../../project/people/standing.ts';
import { fileState, statementFiles } from '../../project/people/statements.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Sources } from '../site/index.ts';
import { accessOf, storesOf } from './stores.ts';

/** Signed files, and a message for each folder or source that could not be read. */
export interface Files {
  readonly files: readonly StatementFile[];
  readonly troubles: readonly string[];
}

async function attempt(read: () => Promise<readonly StatementFile[]>, source: string): Promise<Files> {
  try {
    return { files: await read(), troubles: [] };
  } catch (error) {
    const isKnown = error instanceof EngineError || error instanceof AttestError;
    return { files: [], troubles: [`${source} could not be read${isKnown ? `: ${error.message}` : ''}`] };
  }
}

/** The statements of the record sources. A server has them already; without one, the sources are read here. */
export async function publishedFiles(sources: Sources, found: LoadedProject): Promise<Files> {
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

/** Reads the files of the Project's folder, adds the published ones, and verifies those that were signed by a login. */
type FileReader = (found: LoadedProject, published: Files, now: Date) => Promise<Files>;

/**
 * Opens the reader. It caches each file's verified login (`proof`) until the Project or the issuer's keys change (`basis`). The folder's
 * files are read as the Project's own (`true`): there, a lock, revocation or rejection that does not verify denies.
 */
export function openFileReader(): FileReader {
  let last = { basis: '', proofs: new Map<string, FileProof>() };
  return async (found, published, now) => {
    const { project } = found;
    const [folder, keys] = [statementsFolder(found), loginIssuer(project)?.jwks?.file];
    const { files, troubles } = await attempt(async () => {
      const all = [...published.files, ...(folder === undefined ? [] : statementFiles(folder, true))];
      const basis = `${project.digest} ${keys !== undefined && existsSync(keys) && fileState(keys)}`;
      const [known, proofs] = [basis === last.basis ? last.proofs : undefined, new Map<string, FileProof>()];
      const proved: StatementFile[] = [];
      for (const file of all) {
        const digest = hash('sha256', file.bytes);
        const proof = known?.get(digest) ?? (await provedFile(file, project, now)).proof;
        if (proof?.ok) proofs.set(digest, proof);
        proved.push(proof === undefined ? file : { ...file, proof });
      }
      last = { basis, proofs };
      return proved;
    }, 'the signed statements');
    return { files, troubles: [...published.troubles, ...troubles] };
  };
}
