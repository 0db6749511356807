// SPDX-License-Identifier: Apache-2.0
// Many renderings at once, and the cache of their answers.
import { chmodSync, cpSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { threadsThatFit } from '../../../base/threads/capacity.ts';
import { MIB } from '../../../base/units.ts';
import { openAnswerCache } from '../../../engine/render/cache.ts';
import { openRenderer, type Renderer } from '../../../engine/render/index.ts';
import { openRenderPool } from '../../../engine/render/thread.ts';
import { chartOf, frame, makePlace } from './place.ts';

const place = makePlace();
afterAll(() => place.remove());

const cores = (count: number) => ({ cores: count, memoryBytes: 64 * 1024 * MIB });

async function render(renderer: Renderer, name: string, text = '{{ .Release.Name }}'): Promise<string> {
  for (const [path, content] of Object.entries(chartOf(`kind: A\ntext: ${text}\n`)))
    place.write(`${name}/${path}`, content);
  const job = { release: name, namespace: 'n', values: [] };
  const { source } = await renderer.chart({ path: place.path(name), root: place.folder, job });
  return /text: (.*)/.exec(Buffer.from(source.bytes).toString())?.[1] ?? '';
}

describe('the pool', () => {
  it.each([
    [8, 64, 8],
    [8, 4, 3],
    [8, 0.5, 1],
  ])('has for %d cores and %d GiB at most %d threads', (count, gib, threads) => {
    expect(threadsThatFit(1024 * MIB, { cores: count, memoryBytes: gib * 1024 * MIB })).toBe(threads);
  });

  it('fails only the rendering whose thread is ended, and does not count the wait of the others', async () => {
    const renderer = openRenderer({ ...frame, capacity: cores(1), limits: { deadlineMs: 1_500 } });
    const loop = '{{ range until 100000 }}{{ range until 100000 }}{{ end }}{{ end }}';
    const all = [render(renderer, 'loop', loop), ...['a', 'b', 'c'].map((name) => render(renderer, name))];
    expect(await Promise.all(all.map((one) => one.catch(({ code }) => code)))).toEqual([
      'RENDER_DEADLINE',
      ...['a', 'b', 'c'],
    ]);
    await renderer.close();
  }, 120_000);

  it('begins only two renderings for each thread, and fails those that wait when it is closed', async () => {
    const pool = openRenderPool({ ...frame, capacity: cores(2) });
    const { promise, resolve } = Promise.withResolvers<string>();
    let begun = 0;
    const all = Array.from({ length: 6 }, () =>
      pool.run(() => {
        begun++;
        return promise;
      }),
    );
    await pool.close();
    resolve('done');
    expect(await Promise.all(all.map((one) => one.catch(({ message }) => message)))).toEqual([
      ...Array(4).fill('done'),
      ...Array(2).fill('rendering was stopped'),
    ]);
    expect([begun, await pool.run(async () => 'again')]).toEqual([4, 'again']);
  });
});

function answerOf(head: object, stream: string): Uint8Array {
  const [length, json] = [Buffer.alloc(4), JSON.stringify(head)];
  length.writeUInt32LE(json.length);
  return Buffer.concat([length, Buffer.from(json + stream)]);
}

describe('the cache of renderings', () => {
  const STEADY = { dependsOn: 'nothing' };
  const folderOf = (name: string, maxBytes = MIB) => ({
    directory: place.path(name),
    userId: process.getuid?.(),
    toolVersion: '1',
    maxBytes,
  });
  /** Asks as a new process does: without answers in memory. */
  const ask = async (folder: string, request: string, stream: string) => {
    const cache = openAnswerCache(
      frame.toolchain,
      { folder: folderOf(folder) },
      { answers: new Map(), bytes: 0 },
    );
    const answer = await cache.answer(Buffer.from(request), 0, async () => answerOf(STEADY, stream));
    return Buffer.from(answer).toString().split('}')[1];
  };

  it.each([
    ['a steady result', STEADY, 1],
    ['a steady failure', { ...STEADY, error: 'no' }, 1],
    ['a random result', { dependsOn: 'chance' }, 1],
    ['a random failure', { dependsOn: 'chance', error: 'no' }, 2],
    ['a result that depends on the time', { dependsOn: 'clock' }, 2],
    ['a result that tells nothing', {}, 2],
    ['a time-out', undefined, 2],
  ])('lets two renderers of a process ask for %s, %j, with %d runs', async (name, head, wanted) => {
    let runs = 0;
    const run = async (): Promise<Uint8Array> => {
      runs++;
      if (head === undefined) throw new Error('late');
      return answerOf(head, '');
    };
    for (const _ of [1, 2])
      await openAnswerCache(frame.toolchain, {})
        .answer(Buffer.from(name), 0, run)
        .catch(() => undefined);
    expect(runs).toBe(wanted);
  });

  it('answers a later process from private files, but not from damaged or open ones', async () => {
    await ask('disk', 'request', 'first');
    const file = join(place.path('disk'), readdirSync(place.path('disk'))[0] ?? '');
    expect([place.path('disk'), file].map((path) => statSync(path).mode & 0o777)).toEqual([0o700, 0o600]);
    expect(await ask('disk', 'request', 'new')).toBe('first');
    writeFileSync(file, readFileSync(file, 'latin1').replace('first', 'fault'), 'latin1');
    expect(await ask('disk', 'request', 'second')).toBe('second');
    chmodSync(file, 0o644);
    expect(await ask('disk', 'request', 'third')).toBe('third');
  });

  it('takes nothing from a folder with the mode of a checkout', async () => {
    await ask('own', 'planted', 'clean');
    cpSync(place.path('own'), place.path('checkout'), { recursive: true });
    chmodSync(place.path('checkout'), 0o755);
    expect(await ask('checkout', 'planted', 'real')).toBe('real');
  });

  it('stays within its size', async () => {
    const cache = openAnswerCache(frame.toolchain, { folder: folderOf('small', 2_500) });
    for (const name of ['1', '2', '3'])
      await cache.answer(Buffer.from(name), 0, async () => answerOf(STEADY, 'x'.repeat(1_000)));
    cache.trim();
    expect(readdirSync(place.path('small'))).toHaveLength(2);
  });
});
