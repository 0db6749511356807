// SPDX-License-Identifier: Apache-2.0
// A pipeline whose key may sign records in staging, and which shares the ledger of staging's server.
import { generateKeyPair, openLedger, readSigner, signStatement } from '../../../attest/index.ts';
import { field } from '../api.ts';
import { readRecords } from '../checks/records.ts';
import { digestOf } from './applications.ts';
import type { Stage } from './stage.ts';

const { privateKeyPem, publicKeyPem } = generateKeyPair();

/** Its entry under `trust.keys`. */
export const PIPELINE_KEY = {
  name: 'pipeline',
  uses: ['record'],
  environments: ['pay/staging'],
  publicKey: publicKeyPem,
};

/** Copies the server's latest statement about the runs of `model` for another application's image, and signs it into the ledger. */
export async function signAsPipeline({ test, clock }: Stage, model: string, name: string): Promise<void> {
  const payload = (await readRecords(test.state))
    .map(({ json }) =>
      Buffer.from(String(field(JSON.parse(json), 'dsseEnvelope', 'payload')), 'base64').toString(),
    )
    .findLast((text) => text.includes(`"image":"${digestOf(model)}"`) && text.includes('"runs":'));
  if (payload === undefined) throw new Error(`the server has signed no run of ${model}`);
  const signer = readSigner(privateKeyPem);
  const copy = Buffer.from(payload.replaceAll(digestOf(model), digestOf(name)));
  const ledger = openLedger({ directory: test.state, create: false, now: () => new Date(clock.now()) });
  await ledger.append(await signStatement(copy, signer), signer).finally(() => ledger.close());
}
