// SPDX-License-Identifier: Apache-2.0
// Caches the verified signed statements (waivers, approvals, revocations, locks) of each environment while their files are unchanged. The
// server checks for changes every ten seconds. Verifying a thousand statements blocks the main thread for a third of a second, which is too
// long to repeat that often.

import { gather, type StatementFile, type StatementsInForce } from '../../../engine/approvals/index.ts';
import type { Environment } from '../../../engine/config/project.ts';
import { loginIssuer, provedFile, statementsFolder, trustOf } from '../../../project/people/standing.ts';
import { fileState, folderState, statementFiles } from '../../../project/people/statements.ts';
import type { LoadedProject } from '../../../project/project.ts';

/** The valid statements of one environment (`standing`), a fingerprint of their `files`, and the period in which they may be reused. */
interface CachedStatements {
  readonly files: string;
  readonly standing: StatementsInForce;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** The cached statements of each environment of one Project, by name. */
export type StatementCache = Map<string, CachedStatements>;

interface CurrentStatementsOptions {
  readonly found: LoadedProject;
  readonly now: Date;
  readonly cache: StatementCache;
  /** The statements of the record sources. Each name states the digest of its file. */
  readonly published?: readonly StatementFile[] | undefined;
}

/** The longest time without reading the files, in case a file system hides a change. */
const LONGEST_MS = 3 * 60 * 1000;

/** The valid statements for an environment. Reads them again if a file changed or the cache expired. Rejects as `gatherFor` does */
export async function currentStatements(
  environment: Environment,
  { found, now, cache, published = [] }: CurrentStatementsOptions,
): Promise<StatementsInForce> {
  // Taken before reading, so that the next call notices a change that happens meanwhile.
  const files = statementFilesState(found, published);
  const nowMs = now.getTime();
  const last = cache.get(environment.name);
  const isGood = last !== undefined && last.fromMs <= nowMs && nowMs < last.untilMs;
  if (isGood && files !== undefined && last.files === files) return last.standing;
  cache.delete(environment.name);
  const { project } = found;
  const folder = statementsFolder(found);
  const all = [...(folder === undefined ? [] : statementFiles(folder, true)), ...published];
  // `provedFile` verifies the OIDC logins of signers. `gather` verifies the signatures and selects the statements that are in force.
  const proved = await Promise.all(all.map((file) => provedFile(file, project, now)));
  const { standing } = gather(proved, { project, environment, trust: trustOf(project), at: now });
  if (files !== undefined)
    cache.set(environment.name, {
      files,
      standing,
      fromMs: nowMs,
      untilMs: cacheExpiryOf(standing, found, nowMs),
    });
  return standing;
}

/** A text that changes with the statement files or the login provider's keys. Undefined on an error, which reading the files reports. */
export function statementFilesState(
  found: LoadedProject,
  published: readonly StatementFile[],
): string | undefined {
  const folder = statementsFolder(found);
  const keys = loginIssuer(found.project)?.jwks?.file;
  try {
    return JSON.stringify([
      folder && folderState(folder),
      keys && fileState(keys),
      published.map(({ name }) => name),
    ]);
  } catch {
    return undefined;
  }
}

/**
 * The time at which the same files may give another result: when a key becomes valid or invalid, or when the temporary lifting of a release
 * lock ends. A release lock pins images and objects to digests. Each admission checks all other end times, such as a waiver's.
 */
function cacheExpiryOf({ locks }: StatementsInForce, { project }: LoadedProject, nowMs: number): number {
  const times = [
    ...trustOf(project).keys.flatMap(({ notBefore, notAfter, revokedAt }) => [
      notBefore,
      notAfter,
      revokedAt,
    ]),
    ...locks.map(({ until }) => until),
  ].map((time) => Date.parse(time ?? ''));
  return Math.min(nowMs + LONGEST_MS, ...times.filter((time) => time >= nowMs));
}
