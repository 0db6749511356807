// SPDX-License-Identifier: Apache-2.0
// Reads the milestones of a period from the index, and keeps those that a trusted key has signed. Anybody who can write to a shared ledger
// can add statements, and a pipeline's key must not state that a set has started.
import { setImmediate as turn } from 'node:timers/promises';
import type { TrustedRecordKeys } from '../../changes/index.ts';
import type { Milestone, RecordIndex } from '../../site/index.ts';

const PAGE = 500;

export interface VerifiedMilestones {
  /** The oldest first. */
  readonly verified: readonly Milestone[];
  /** The first milestone of each statement that no trusted key has signed. */
  readonly unverified: readonly Milestone[];
}

/** The milestones of some environments between two times, both included. Other requests get their turn between pages. */
export async function verifiedMilestones(
  records: RecordIndex,
  keys: TrustedRecordKeys,
  { environments, from, to }: { environments: ReadonlySet<string>; from: number; to: number },
): Promise<VerifiedMilestones> {
  const webhook = new Set(keys.webhook.map((key) => Buffer.from(key).toString('base64')));
  const isTrusted = (signer: string, { kind, environment, at }: Milestone): boolean =>
    kind === 'check'
      ? keys.mayRelease(Buffer.from(signer, 'base64'), environment, new Date(at))
      : webhook.has(signer);
  const verified: Milestone[] = [];
  const unverified: Milestone[] = [];
  for (let after: number | undefined = -1; after !== undefined; await turn()) {
    const page = records.milestones({ from, after, limit: PAGE });
    for (const { signer, milestones } of page) {
      const wanted = milestones.filter(
        ({ environment, at }) => environments.has(environment) && from <= at && at <= to,
      );
      const [first] = wanted;
      if (first === undefined) continue;
      if (signer !== undefined && isTrusted(signer, first)) verified.push(...wanted);
      else unverified.push(first);
    }
    after = page[PAGE - 1]?.entry;
  }
  return { verified: verified.sort((a, b) => a.at - b.at), unverified };
}
