// SPDX-License-Identifier: Apache-2.0
// Answers questions about the images of this server's own environments, for its own checks and for other servers.
import { hash } from 'node:crypto';
import type { StatementFile } from '../../../engine/approvals/index.ts';
import { isProtected } from '../../../engine/config/delivery.ts';
import { environmentAnywhere } from '../../../engine/config/environments.ts';
import type { Situation } from '../../../engine/delivery/situation.ts';
import { startedSets } from '../../../engine/delivery/timeline/progress.ts';
import { imagesOfSet, isRevoked } from '../../../engine/delivery/timeline/running.ts';
import type { AppliedLedger } from '../../../project/ledger/applied.ts';
import {
  type EvidenceAnswer,
  type EvidenceQuestion,
  type EvidenceReader,
  queryOf,
} from '../../../project/process/exchange.ts';
import { readWithdrawals, type Withdrawals } from '../../../project/process/revoked.ts';
import type { LoadedProject } from '../../../project/project.ts';
import { WebhookError } from '../../error.ts';

export interface OwnEvidenceOptions {
  readonly found: () => LoadedProject | undefined;
  /** Undefined unless this server protects the environment, and has read its sets and its timeline. */
  readonly situationOf: (environment: string) => Situation | undefined;
  readonly published: () => readonly StatementFile[];
  /** Signs what is due. It never rejects. */
  readonly advance: () => Promise<unknown>;
  readonly search: AppliedLedger['evidence'];
  readonly now: () => Date;
}

/** A poll reads the statements in the Project's folder again after this time. */
const FOLDER_MS = 30_000;

/** The reader rejects with {WebhookError} NOT_READY; {AttestError} LEDGER_* | TRUST_SHAPE */
export function ownReader({
  found,
  situationOf,
  published,
  advance,
  search,
  now,
}: OwnEvidenceOptions): EvidenceReader {
  let last:
    | { readonly basis: readonly unknown[]; readonly atMs: number; readonly read: Withdrawals }
    | undefined;

  function withdrawalsOf(loaded: LoadedProject): Withdrawals {
    const [basis, atMs] = [[loaded, published()], performance.now()];
    if (
      last === undefined ||
      atMs - last.atMs > FOLDER_MS ||
      last.basis.some((one, index) => one !== basis[index])
    )
      last = { basis, atMs, read: readWithdrawals(loaded, published(), now()) };
    return last.read;
  }

  async function answer(question: EvidenceQuestion): Promise<EvidenceAnswer> {
    const { name } = question;
    const [loaded, situation] = [found(), situationOf(name)];
    const environment = loaded && environmentAnywhere(loaded.project, name);
    // An environment that requires no record has no sets, so every image is new to it.
    if (environment !== undefined && !isProtected(environment))
      return { name, version: '', revoked: [], records: [] };
    if (
      loaded === undefined ||
      environment === undefined ||
      situation === undefined ||
      situation.staleSource
    ) {
      const why = situation?.staleSource?.message ?? 'the server does not know its sets';
      throw new WebhookError(
        'NOT_READY',
        `not ready: the revocations of ${JSON.stringify(name)} are unknown: ${why}`,
      );
    }
    const revoked = revokedIn(situation, await withdrawalsOf(loaded)(environment));
    const { listed, runs, endedRuns } = situation.timeline;
    const state = [loaded.project.digest, listed.size, [...runs.values()], [...endedRuns.values()], revoked];
    const version = hash('sha256', JSON.stringify(state));
    if (version === question.version) return { name, version };
    const running =
      question.version === undefined ? [] : startedSets(situation).flatMap(({ set }) => imagesOfSet(set));
    const images = [...new Set([...question.images, ...running])];
    return { name, version, ...(await search(queryOf(loaded.project, { name, images }, revoked))) };
  }

  return async (questions) => {
    if (questions.some(({ version }) => version === undefined)) await advance();
    const answers = [];
    for (const question of questions) answers.push(await answer(question));
    return answers;
  };
}

/** A withdrawn set may have been approved again, or have enough other approvals. Its verified change bundle then decides. */
function revokedIn(situation: Situation, withdrawn: readonly string[]): readonly string[] {
  const { catalogue, timeline } = situation;
  const records = catalogue.sets.filter((set) => set.refusal === undefined && isRevoked(set, situation));
  const gone = withdrawn.filter((digest) =>
    catalogue.recordsOf(digest).every((set) => isRevoked(set, situation)),
  );
  return [...new Set([...timeline.revoked.keys(), ...records.map(({ record }) => record), ...gone])].sort();
}
