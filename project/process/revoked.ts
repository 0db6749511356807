// SPDX-License-Identifier: Apache-2.0
// Reads from people's statements which sets they have withdrawn. A server notes the revocation of a set only while it has its change
// bundle, but the soak of a set outlasts that bundle.
import {
  gather,
  revocationsOf,
  revokedSets,
  type StatementFile,
  statementId,
} from '../../engine/approvals/index.ts';
import { readUnverifiedStatement } from '../../engine/approvals/unverified.ts';
import type { Environment } from '../../engine/config/project.ts';
import { provedFile, statementsFolder, trustOf } from '../people/standing.ts';
import { statementFiles } from '../people/statements.ts';
import type { LoadedProject } from '../project.ts';

/** Returns the digests of the revoked sets and records of an environment, and of the sets with a revoked approval. */
export type Withdrawals = (environment: Environment) => Promise<readonly string[]>;

/** Reads the Project's folder once, beside the `published` statements. @throws {EngineError} INPUT_UNREADABLE | INPUT_TOO_LARGE */
export function readWithdrawals(
  found: LoadedProject,
  published: readonly StatementFile[],
  now: Date,
): Withdrawals {
  const { project } = found;
  const folder = statementsFolder(found);
  const all = [...(folder === undefined ? [] : statementFiles(folder, true)), ...published].flatMap(
    (file) => {
      const claimed = readUnverifiedStatement(file.bytes);
      return claimed === undefined ? [] : [{ file, claimed }];
    },
  );
  const revoking = all.filter(({ claimed }) => ['revocation', 'set-revocation'].includes(claimed.kind));
  const subjects = new Set(revoking.map(({ claimed }) => claimed.subject));
  const named = all.filter(
    ({ claimed }) => claimed.kind === 'approval' && subjects.has(statementId(claimed.payload)),
  );
  const byEnvironment = Map.groupBy([...revoking, ...named], ({ claimed }) => claimed.environment);
  const known = new Map<string, Promise<readonly string[]>>();

  async function verified(environment: Environment): Promise<readonly string[]> {
    const own = byEnvironment.get(environment.name);
    if (own === undefined) return [];
    const files = await Promise.all(own.map(({ file }) => provedFile(file, project, now)));
    const { signed } = gather(files, { project, environment, trust: trustOf(project), at: now });
    const approvals = signed.filter(({ kind }) => kind === 'approval').filter(revocationsOf(signed));
    return [
      ...revokedSets(signed).keys(),
      ...approvals.flatMap(({ statement }) => statement.subject[0]?.digest.sha256 ?? []),
    ];
  }

  return (environment) => {
    const digests = known.get(environment.name) ?? verified(environment);
    known.set(environment.name, digests);
    return digests;
  };
}
