// SPDX-License-Identifier: Apache-2.0
// Downloads in a network that drops packets.
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { expect, it } from '@jest/globals';
import { messageOf } from '../../base/error.ts';
import { withProxies } from '../../base/proxy.ts';
import { openAccess } from '../../project/remote/download/access.ts';
import { downloadRepository } from '../../project/remote/download/git.ts';
import { unlessSilent } from '../../project/remote/download/silence.ts';
import { downloadFile } from '../../project/remote/download/web.ts';
import { useScene } from './scene.ts';

const scene = useScene();

it('gives up on a proxy that never answers, for files and for Git', async () => {
  const sockets: Socket[] = [];
  const proxy = createServer((socket) => sockets.push(socket.on('error', () => undefined)));
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const address = proxy.address();
  const host = `127.0.0.1:${typeof address === 'object' ? address?.port : ''}`;
  const usual = openAccess(scene.options());
  const access = { ...usual, rules: { ...usual.rules, resolve: async () => [], connectMs: 100 } };
  const reasons = await withProxies({ HTTPS_PROXY: `http://${host}` }, () =>
    Promise.all([
      downloadFile({ kind: 'file', url: 'https://files.example/a.yaml' }, access).catch(messageOf),
      downloadRepository({ kind: 'git', url: 'https://git.example/a.git' }, undefined, access).catch(
        messageOf,
      ),
    ]),
  );
  for (const socket of sockets) socket.destroy();
  proxy.close();
  expect(reasons).toEqual([
    `"files.example" cannot be reached through the proxy "${host}": no answer within 100 ms`,
    'Git got no answer within 100 ms',
  ]);
});

const SILENCE = 'no answer within 1 ms';

async function outcomes(...hosts: readonly string[]): Promise<readonly string[]> {
  const said: string[] = [];
  const guarded = unlessSilent((text) => said.push(text.split(':')[0] ?? ''));
  for (const host of hosts) {
    const download = async () => (host === 'open' ? 'fetched' : Promise.reject(new Error(SILENCE)));
    said.push(await guarded(`https://${host}/chart 1.0.0`, download).catch(messageOf));
  }
  return said;
}

it('asks a silent host once, and no further host after three', async () => {
  expect(await outcomes('a', 'a', 'b', 'c', 'open')).toEqual([
    ...['gave up on "a", which does not answer', SILENCE, '"a" does not answer', SILENCE, SILENCE],
    'it was not tried, because the network does not answer',
  ]);
});

it('asks every host once one has answered', async () => {
  expect((await outcomes('open', 'a', 'b', 'c', 'open')).at(-1)).toBe('fetched');
});
