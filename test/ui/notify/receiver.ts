// SPDX-License-Identifier: Apache-2.0
// A receiver of notifications on loopback.
import { createServer, type IncomingHttpHeaders } from 'node:http';
import { text } from 'node:stream/consumers';
import { Webhook } from 'standardwebhooks';
import { textAt } from '../../../base/json/fields.ts';
import { parseJson } from '../../../base/json/parse.ts';

export const SECRET = `whsec_${Buffer.alloc(32, 7).toString('base64')}`;

export interface Received {
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

type Answer = readonly [status: number, headers?: Record<string, string>] | 'silence';

export async function startReceiver() {
  const received: Received[] = [];
  const state: { answer: (request: Received) => Answer } = { answer: () => [204] };
  const server = createServer(async (request, response) => {
    const one = { path: request.url ?? '', headers: request.headers, body: await text(request) };
    received.push(one);
    const answer = state.answer(one);
    if (answer !== 'silence') response.writeHead(answer[0], answer[1]).end();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  return {
    url: `http://127.0.0.1:${typeof address === 'object' ? address?.port : 0}`,
    received,
    answerWith(answer: (request: Received) => Answer): void {
      state.answer = answer;
    },
    /** The titles of the webhook messages since the last call. */
    take: () => received.splice(0).map(({ body }) => textAt(parseJson(body), 'data', 'title')),
    close: () => {
      server.closeAllConnections();
      return new Promise((resolve) => server.close(resolve));
    },
  };
}

/** The payload, as the standard's own library verifies it. */
export const verified = ({ headers, body }: Received): unknown =>
  new Webhook(SECRET).verify(
    body,
    Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, String(value)])),
  );
