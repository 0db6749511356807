// SPDX-License-Identifier: Apache-2.0
// `wait --receiver` against a MOCK of Flux's Receiver. It follows the documentation of the type `generic-hmac`.
import { createHmac, hash } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { call, field } from '../api.ts';
import { expectSame } from '../checks/tally.ts';
import { CONFIG_MAPS, configMap, type Stage } from './stage.ts';

const TOKEN = 'token of the receiver';
const PATH = `/hook/${hash('sha256', `${TOKEN}shopflux-system`)}`;

export async function receiver(stage: Stage): Promise<void> {
  const { access, scene, check, waits, ledger, directory } = stage;
  const object = configMap('received', '1');
  const statuses: number[] = [];
  const mock = createServer(async (request, response) => {
    const signature = `sha256=${createHmac('sha256', TOKEN)
      .update(await buffer(request))
      .digest('hex')}`;
    const status = request.url !== PATH ? 404 : request.headers['x-signature'] === signature ? 200 : 400;
    // The mock stands in for the controllers too.
    if (status === 200) await call(access, 'POST', CONFIG_MAPS, object);
    statuses.push(status);
    response.writeHead(status).end();
  }).listen(0, '127.0.0.1');
  await once(mock, 'listening');
  const url = `http://127.0.0.1:${field(mock.address(), 'port')}${PATH}`;
  const flags = (secret: string): readonly string[] => {
    writeFileSync(join(directory, 'receiver-token'), `${secret}\n`);
    return [...ledger, '--receiver', url, '--receiver-secret', join(directory, 'receiver-token')];
  };
  try {
    const change = await scene.release([object]);
    await check('the Receiver (a mock) is not called for a changed bundle or a bare record', async () => {
      const bundle = join(directory, 'changed');
      cpSync(change.bundle, bundle, { recursive: true });
      const objects = join(bundle, 'objects.jsonl');
      writeFileSync(objects, readFileSync(objects, 'utf8').replace('"1"', '"2"'));
      await waits({ bundle }, flags(TOKEN), 1, 'is not the one that was signed');
      await waits(
        { bundle: join(change.bundle, 'record.json') },
        flags(TOKEN),
        2,
        '--receiver needs a change bundle',
      );
      expectSame('calls', statuses, []);
    });
    await check('the Receiver starts an approved change, but only with its secret', async () => {
      await waits(change, flags('wrong'), 5, 'answers HTTP 400');
      await stage.runBlock('wait-receiver', change, { RECEIVER_URL: url, RECEIVER_TOKEN: TOKEN });
      expectSame('calls', statuses, [400, 200]);
    });
    await check('the Receiver is not called for a revoked change', async () => {
      const out = [
        '--key',
        scene.office.keyOf('bob'),
        '--out',
        join(scene.office.folder, 'signed', 'revoked.json'),
      ];
      await scene.office.must(
        'revoke',
        change.bundle,
        '--env',
        'production',
        '--reason',
        'a mistake',
        ...out,
      );
      await waits(change, flags(TOKEN), 1, 'does not count');
      expectSame('calls', statuses, [400, 200]);
    });
  } finally {
    mock.close();
  }
}
