// SPDX-License-Identifier: Apache-2.0
// Posts a message to Slack, Teams or a webhook, and reads the answer as Standard Webhooks says. Redirects are not followed.
import { createHmac } from 'node:crypto';
import { exchange, type HttpResponse } from '../../../attest/oci/http.ts';
import { errorField } from '../../../base/error.ts';
import { DAY_MS } from '../../../base/units.ts';
import { ATTEMPT_MS, type Failure, type Send, unreachable } from './attempt.ts';
import type { LinkedMessage } from './formats.ts';

const MOST_BYTES = 1024 * 1024;
/** These statuses are about the content of one message. */
const ABOUT_MESSAGE: readonly number[] = [400, 413, 422];

/** @param key signs each attempt */
export const httpSender =
  (url: URL, bodyOf: (message: LinkedMessage) => unknown, key?: Uint8Array): Send =>
  async (message, now, signal) => {
    const body = JSON.stringify(bodyOf(message));
    const headers = { 'content-type': 'application/json', ...(key && signed(key, message.id, now, body)) };
    const request = { url, headers, body: Buffer.from(body), maxBytes: MOST_BYTES, timeoutMs: ATTEMPT_MS };
    try {
      return failureOf(await exchange({ ...request, method: 'POST', isRaw: true }, { signal }), now);
    } catch (error) {
      return unreachable(errorField(error, 'cause'));
    }
  };

function signed(key: Uint8Array, id: string, now: Date, body: string): Readonly<Record<string, string>> {
  const seconds = String(Math.floor(now.getTime() / 1000));
  const signature = createHmac('sha256', key).update(`${id}.${seconds}.${body}`).digest('base64');
  return { 'webhook-id': id, 'webhook-timestamp': seconds, 'webhook-signature': `v1,${signature}` };
}

function failureOf({ status, headers }: HttpResponse, now: Date): Failure | undefined {
  if (status >= 200 && status < 300) return undefined;
  const after = headers['retry-after'] ?? '';
  const waitMs = /^\d+$/.test(after) ? Number(after) * 1000 : Date.parse(after) - now.getTime();
  return {
    why: `it answered HTTP ${status}`,
    kind: status === 410 ? 'gone' : ABOUT_MESSAGE.includes(status) ? 'message' : undefined,
    retryAfterMs: waitMs > 0 ? Math.min(waitMs, DAY_MS) : undefined,
  };
}
