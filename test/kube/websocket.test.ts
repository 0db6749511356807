// SPDX-License-Identifier: Apache-2.0
import { Duplex } from 'node:stream';
import { expect, it } from '@jest/globals';
import { frameOf, messagesOf } from '../../kube/websocket.ts';

it.each([
  [125, 'fd'],
  [126, 'fe007e'],
  [65_536, 'ff0000000000010000'],
])('writes %d bytes as one masked frame', (length, size) => {
  const frame = frameOf(Buffer.alloc(length, 7));
  const start = 1 + size.length / 2;
  const payload = frame.subarray(start + 4).map((byte, index) => byte ^ (frame[start + (index % 4)] ?? 0));
  expect([frame.toString('hex', 0, start), Buffer.compare(payload, Buffer.alloc(length, 7))]).toEqual([
    `82${size}`,
    0,
  ]);
});

it('joins frames that arrive byte by byte, answers a ping, and ends at a close', async () => {
  const written: (number | undefined)[] = [];
  const socket = new Duplex({
    readableObjectMode: true,
    read: () => undefined,
    write: (frame: Buffer, _, done) => done(void written.push(frame[0])),
  });
  for (const byte of Buffer.from(`0201618900800162827e007e${'63'.repeat(126)}8800820164`, 'hex'))
    socket.push(Buffer.of(byte));
  const messages: string[] = [];
  for await (const message of messagesOf(socket)) messages.push(String(message));
  expect(messages).toEqual(['ab', 'c'.repeat(126)]);
  expect(written).toEqual([0x8a]);
});
