// SPDX-License-Identifier: Apache-2.0
// A WebSocket client for the streaming routes of the API server. It has only what a port-forward needs: binary messages, with backpressure.
// @see https://www.rfc-editor.org/rfc/rfc6455#section-5.2
import { randomBytes } from 'node:crypto';
import type { Duplex } from 'node:stream';
import { MIB } from '../base/units.ts';
import { type ClusterAccess, refusalOf } from './access.ts';
import { ClusterError } from './error.ts';
import { bodyOf, switchProtocol } from './request.ts';

const [CONTINUATION, BINARY, CLOSE, PING, PONG] = [0, 2, 8, 9, 10];
/** The kubelet sends 32 KiB at once. */
const MAX_MESSAGE_BYTES = 4 * MIB;

/**
 * Opens a WebSocket with the credentials of the kubeconfig. Rejects with {ClusterError} CLUSTER_*
 * @param hint what to do if the API server refuses the user
 */
export async function upgrade(
  access: ClusterAccess,
  path: string,
  protocol: string,
  hint: string,
): Promise<Duplex> {
  const url = new URL(`${access.server}${path}`);
  const options = await access.options();
  const headers = {
    ...options.headers,
    connection: 'Upgrade',
    upgrade: 'websocket',
    'sec-websocket-version': '13',
    'sec-websocket-key': randomBytes(16).toString('base64'),
    'sec-websocket-protocol': protocol,
  };
  const result = await switchProtocol(url, { ...options, headers });
  if ('socket' in result) return result.socket;
  const { statusCode = 0 } = result.refusal;
  if (statusCode === 401) access.renew();
  throw refusalOf(path, statusCode, await bodyOf(result.refusal, url), hint);
}

/** One frame of a client, which must be masked. */
export function frameOf(payload: Buffer, opcode = BINARY): Buffer {
  const { length } = payload;
  const size = Buffer.alloc(length < 126 ? 0 : length < 65_536 ? 2 : 8);
  if (size.length === 2) size.writeUInt16BE(length);
  if (size.length === 8) size.writeBigUInt64BE(BigInt(length));
  const stated = size.length === 0 ? length : size.length === 2 ? 126 : 127;
  const mask = randomBytes(4);
  const masked = payload.map((byte, index) => byte ^ (mask[index % 4] ?? 0));
  return Buffer.concat([Buffer.of(0x80 | opcode, 0x80 | stated), size, mask, masked]);
}

/** Yields the messages of the server until it closes, and answers its pings. Throws {ClusterError} CLUSTER_TOO_LARGE */
export async function* messagesOf(socket: Duplex): AsyncGenerator<Buffer> {
  let unread = Buffer.alloc(0);
  let message = Buffer.alloc(0);
  for await (const chunk of socket) {
    unread = Buffer.concat([unread, chunk]);
    for (let frame = firstFrame(unread); frame !== undefined; frame = firstFrame(unread)) {
      const { opcode, payload } = frame;
      unread = unread.subarray(frame.end);
      if (opcode === CLOSE) return;
      if (opcode === PING) socket.write(frameOf(payload, PONG));
      if (opcode !== BINARY && opcode !== CONTINUATION) continue;
      message = Buffer.concat([message, payload]);
      if (!frame.isLast) continue;
      yield message;
      message = Buffer.alloc(0);
    }
    if (unread.length + message.length > MAX_MESSAGE_BYTES)
      throw new ClusterError(
        'CLUSTER_TOO_LARGE',
        `the API server sent a message of more than ${MAX_MESSAGE_BYTES} bytes`,
      );
  }
}

/** The first frame of a server; undefined until it is complete. */
function firstFrame(
  bytes: Buffer,
): { opcode: number; isLast: boolean; payload: Buffer; end: number } | undefined {
  const [flags = 0, stated = 0] = bytes;
  const start = stated < 126 ? 2 : stated === 126 ? 4 : 10;
  if (bytes.length < start) return undefined;
  const end =
    start + (start === 2 ? stated : start === 4 ? bytes.readUInt16BE(2) : Number(bytes.readBigUInt64BE(2)));
  if (bytes.length < end) return undefined;
  return { opcode: flags & 0x0f, isLast: flags >= 0x80, payload: bytes.subarray(start, end), end };
}
