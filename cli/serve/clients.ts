// SPDX-License-Identifier: Apache-2.0
// The flags of `serve` that make `/v1/admit` require the API server's client certificate.
import { readSource } from '../../project/files/read.ts';
import type { WebhookSettings } from '../../webhook/index.ts';
import type { Args, Flags } from '../args.ts';
import { UsageError } from '../exit.ts';

export const CLIENT_FLAGS: Flags = {
  'client-ca': {
    value: 'FILE',
    help: 'CA certificates (PEM); /v1/admit then requires a client certificate that they signed. The file may change while the server runs',
  },
  'client-name': {
    value: 'NAME',
    multiple: true,
    needs: ['client-ca'],
    help: 'common name that this client certificate must have (default any)',
  },
};

/** The function with which the server reads the file, once it has succeeded here. Rejects with {UsageError} | {EngineError} INPUT_* */
export async function clientsOf(args: Args): Promise<WebhookSettings['clients']> {
  const file = args.text('client-ca');
  if (file === undefined) return undefined;
  const { certificatesIn } = await import('../../webhook/index.ts');
  const read = () => {
    const ca = certificatesIn(Buffer.from(readSource(file).bytes).toString('latin1'));
    if (ca !== undefined) return { ca, names: args.list('client-name') };
    throw new UsageError(
      `--client-ca ${JSON.stringify(file)} must hold one or more intact certificates`,
      'use the PEM file of the CA that signed the client certificate of the API server',
    );
  };
  read();
  return read;
}
