// SPDX-License-Identifier: Apache-2.0
// Statements about images, as the server of an environment writes them.
import { type Ledger, readSigner, signStatement } from '../../../attest/index.ts';
import type { AppliedPredicate } from '../../../engine/delivery/timeline/applied.ts';
import { appliedStatement, eventStatements } from '../../../engine/delivery/timeline/statements.ts';
import type { ImageRun } from '../../../engine/process/facts.ts';
import { later, NOW } from '../../engine/delivery/bundle/approved.ts';

export const IMAGE = `sha256:${'a'.repeat(64)}`;

/** The digests of set number `n` and of its record. */
export const setOf = (n: number): string => String(n).padStart(64, '5');
export const recordOf = (n: number): string => String(n).padStart(64, 'e');

/** Set number `n` has run the image from hour `from` until hour `until`, counted from two days before `NOW`. */
export function ran(
  environment: string,
  n: number,
  from: number,
  until: number,
  ended?: ImageRun['ended'],
  more: Pick<AppliedPredicate, 'application' | 'storedOnly'> = {},
): string {
  const [start = '', time = ''] = [from, until].map((hour) => later(hour - 48).toISOString());
  const run = {
    image: IMAGE,
    workloads: [`apps/Deployment/shop/${more.application ?? 'web'}`],
    how: 'ready',
    from: start,
    until: time,
  } as const;
  return appliedStatement(setOf(n), {
    ...{
      environment,
      cluster: {},
      time,
      record: { sha256: recordOf(n) },
      status: 'complete',
      images: [IMAGE],
      ...more,
    },
    ...{ counts: { objects: 1, missing: 0, extra: 0, unseen: 0 }, missing: [], extra: [], unseen: [] },
    runs: [{ ...run, ...(ended && { ended }), sets: [setOf(n)], records: [recordOf(n)] }],
  });
}

export function revocation(environment: string, n: number): string {
  const time = NOW.toISOString();
  const event = { kind: 'revoked', record: recordOf(n), message: 'bob revoked it', time } as const;
  return eventStatements([event], { environment, cluster: {}, time }).join();
}

/** Signs a statement into a ledger, and returns its file. */
export async function append(
  ledger: Pick<Ledger, 'append'>,
  privateKeyPem: string,
  statement: string,
): Promise<Uint8Array> {
  const signer = readSigner(privateKeyPem);
  const bundle = await ledger.append(await signStatement(Buffer.from(statement), signer), signer);
  return Buffer.from(JSON.stringify(bundle));
}
