// SPDX-License-Identifier: Apache-2.0
// Sends a check request to a server.
import type { Server } from '../../server/server.ts';

/**
 * Returns the body of the response, which is not verified yet. Rejects as `Server.call` does
 * @param unsent the types of the files that the job found and does not send
 */
export function postCheck(
  server: Pick<Server, 'call'>,
  environment: string,
  request: object,
  unsent: readonly string[] = [],
): Promise<Uint8Array> {
  const query = new URLSearchParams({ environment });
  // Earlier servers have no rules for files. They ignore this parameter, but would refuse a new field of the body.
  for (const type of unsent) query.append('unsent', type);
  // Earlier servers ignore this one too, and answer with a set of version 1.
  query.set('set', '2');
  return server.call({
    path: `/v1/check?${query}`,
    body: Buffer.from(JSON.stringify(request)),
    resultName: 'decision',
  });
}
