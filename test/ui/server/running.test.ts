// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { findInstallation } from '../../../project/installation.ts';
import { exposureOf, type PortSettings, siteAddressOf } from '../../../ui/server/exposure.ts';
import { limitedLog } from '../../../ui/server/log.ts';
import type { SiteData } from '../../../ui/server/messages.ts';
import { openPort } from '../../../ui/server/port.ts';
import { heapMibOf } from '../../../ui/server/start.ts';
import { startThread } from '../../../ui/server/thread.ts';
import type { LogEvent } from '../../../webhook/observability/log.ts';
import { ensureCertificate } from '../../../webhook/registration/tls/certificate.ts';
import { countersign } from '../../cli/world.ts';

const folder = mkdtempSync(join(tmpdir(), 'countersign-pages-'));
afterAll(() => rmSync(folder, { recursive: true }));
const LOCAL = { host: '127.0.0.1', port: 0 };
const PUBLIC = { host: '0.0.0.0', url: 'https://pages.example/' };
const certificate = { cert: join(folder, 'tls.crt'), key: join(folder, 'tls.key') };

describe('the address of the web UI', () => {
  it.each<[Partial<PortSettings>, string]>([
    [{}, 'none http://127.0.0.1:80 local'],
    [{ host: '::1', certificate }, 'files https://[::1]:80 local'],
    [{ url: 'http://localhost:9' }, 'none http://localhost:9 local'],
    [{ url: PUBLIC.url }, 'none https://pages.example'],
    [PUBLIC, 'server https://pages.example pages.example'],
    [{ ...PUBLIC, isBehindProxy: true }, 'none https://pages.example'],
    [{ host: '127.example' }, 'server https://127.example:80 127.example'],
  ])('for %j is %s', (settings, wanted) => {
    const exposure = exposureOf({ ...LOCAL, ...settings }, true);
    const { url, isLocal } = siteAddressOf(exposure, 8080);
    expect([exposure.tls, url, ...(isLocal ? ['local'] : []), ...exposure.names].join(' ')).toBe(
      wanted.replace(':80', ':8080'),
    );
  });

  it.each<[Partial<PortSettings>, boolean, string]>([
    [PUBLIC, false, 'requires a login'],
    [{ url: PUBLIC.url }, false, 'requires a login'],
    [{ host: '::' }, true, '--ui-url is missing'],
    [{ ...PUBLIC, url: 'http://pages.example', isBehindProxy: true }, true, 'must begin with https://'],
    [{ ...PUBLIC, url: 'https://pages.example/guard' }, true, 'without a path'],
    [{ ...PUBLIC, url: 'https://me:secret@pages.example' }, true, 'without a path'],
  ])('is refused for %j with login %s', (settings, hasLogin, message) => {
    expect(() => exposureOf({ ...LOCAL, ...settings }, hasLogin)).toThrow(message);
  });

  it.each([
    [['--ui-listen', ':8443'], '--ui-listen names port 8443, which is the port for admissions'],
    [['--ui-listen', 'pages'], '--ui-listen "pages" must be PORT or HOST:PORT'],
    [['--ui-cert', 'a', '--ui-key', 'b'], '--ui-cert has no effect without --ui-listen'],
  ])('is checked before serve %j starts', async (flags, message) => {
    const { exit, err } = await countersign(['serve', '--state', join(folder, 'unused'), ...flags]);
    expect([exit, err.split('\n')[0]]).toEqual([2, `countersign: ${message}`]);
  });
});

describe('the port of the web UI', () => {
  it('takes a new certificate from its files, and keeps it if they break', async () => {
    const issue = async (name: string): Promise<string> => {
      const { cert, key } = await ensureCertificate({
        directory: join(folder, name),
        names: [],
        now: new Date(),
      });
      writeFileSync(certificate.cert, cert);
      writeFileSync(certificate.key, key);
      return cert;
    };
    const exposure = exposureOf({ ...LOCAL, certificate }, false);
    await expect(openPort(exposure, undefined, () => undefined)).rejects.toMatchObject({
      code: 'CERTIFICATE_UNUSABLE',
    });
    await issue('first');
    let logged = Promise.withResolvers<LogEvent>();
    const port = await openPort(exposure, undefined, (event) => logged.resolve(event), 5);
    const second = await issue('second');
    await logged.promise;
    logged = Promise.withResolvers();
    writeFileSync(certificate.key, 'broken');
    const { code } = await logged.promise;
    port.close();
    expect([code, port.certificate()]).toEqual(['CERTIFICATE_UNUSABLE', second]);
  });
});

describe('the thread of the web UI', () => {
  const data = (): SiteData => ({
    ...{
      exposure: exposureOf(LOCAL, false),
      tls: undefined,
      found: undefined,
      cluster: undefined,
      startedMs: 0,
      flags: {},
    },
    ...{
      secret: new Uint8Array(),
      recordKey: new Uint8Array(),
      place: { state: folder },
      installation: findInstallation(),
    },
    host: { env: {}, homeDirectory: folder, userId: undefined },
  });
  const fileOf = (code: string): URL =>
    new URL(
      `data:text/javascript,${encodeURIComponent(`import { parentPort, workerData } from 'node:worker_threads'; ${code}`)}`,
    );

  it('starts again on the same port after a fault', async () => {
    const [events, restarted] = [[] as LogEvent[], Promise.withResolvers<object>()];
    const file = fileOf(`const { port } = workerData.exposure;
      parentPort.postMessage({ listening: { port: port + 7, oneTimeAddress: 'asked for ' + port } });
      parentPort.on('message', ({ subject }) => { if (subject === 'close') parentPort.postMessage({ isClosed: true }); else throw new RangeError('x'); });`);
    const thread = await startThread({
      data,
      file,
      heapMib: 128,
      log: (event) => events.push(event),
      onMessage: () => undefined,
      onRestart: restarted.resolve,
    });
    thread.tell({ subject: 'statements' });
    expect(await restarted.promise).toEqual({ port: 14, oneTimeAddress: 'asked for 7' });
    await thread.close();
    expect(events).toEqual([expect.objectContaining({ event: 'failure', about: 'ui', restartInMs: 250 })]);
  });

  it('reports why its first start fails', async () => {
    const file = fileOf(
      "parentPort.postMessage({ failed: { of: 'webhook', code: 'LISTEN_FAILED', message: 'in use' } });",
    );
    const quiet = { log: () => undefined, onMessage: () => undefined, onRestart: () => undefined };
    await expect(startThread({ data, file, heapMib: 128, ...quiet })).rejects.toMatchObject({
      code: 'LISTEN_FAILED',
    });
  });

  it('gets a quarter of the memory, and 50 log lines a second', () => {
    expect([0, 2 ** 28, 2 ** 30, 2 ** 40].map(heapMibOf)).toEqual([512, 128, 256, 512]);
    const events: LogEvent[] = [];
    let nowMs = 0;
    const log = limitedLog(
      (event) => events.push(event),
      () => nowMs,
    );
    for (let line = 0; line < 60; line++) log({ level: 'info', event: 'ui' });
    nowMs = 1000;
    log({ level: 'info', event: 'ui' });
    expect([events.length, events[50]?.['dropped']]).toEqual([52, 10]);
  });
});
