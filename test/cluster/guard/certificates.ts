// SPDX-License-Identifier: Apache-2.0
// `--client-ca` with an API server that sends its certificate as the manual shows.
import { writeFileSync } from 'node:fs';
import { openClientCa } from '../../webhook/client_certificates.ts';
import { call, field } from '../api.ts';
import { until } from '../chart/scene.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { CONFIG_MAPS, configMap } from '../wait/stage.ts';
import type { Stage } from './stage.ts';

/** The server reads the file every five seconds, so other checks run in the meantime. */
export const damageCaFile = ({ caFile }: Stage): void => writeFileSync(caFile, 'nothing');

export async function certificates(stage: Stage): Promise<void> {
  const { admin, scene, webhook, caFile, check } = stage;
  const create = () => call(admin, 'POST', `${CONFIG_MAPS}?dryRun=All`, configMap('unapproved', '1'));
  await check(
    'the API server gets decisions, and a caller without a certificate gets only the other paths',
    async () => {
      expectParts('decision', (await create()).message, ['delivery.candidates']);
      const [admitted, health] = [
        await call(webhook, 'POST', '/v1/admit', {}),
        await call(webhook, 'GET', '/healthz'),
      ];
      expectSame(
        'answers',
        [admitted.status, field(admitted.body, 'error', 'code'), health.status],
        [401, 'CALLER_REFUSED', 200],
      );
    },
  );
  await check('a damaged file leaves the previous CA in use', async () => {
    await scene.logged('the previous client CAs stay in use');
    expectParts('decision', (await create()).message, ['delivery.candidates']);
  });
  await check(
    'after a change of the CA, the certificate of the API server is refused, and so is the write',
    async () => {
      const changes = (): number =>
        scene.serve.running.output().split('"level":"info","event":"certificate"').length;
      const before = changes();
      writeFileSync(caFile, (await openClientCa()).ca);
      await until('the server has read the file', () => changes() > before);
      // Requests at the same time make the API server open new connections, which meet the new CA.
      await until('a write is refused', async () =>
        (await Promise.all(Array.from({ length: 8 }, create))).some(({ message }) =>
          message.includes('provide credentials'),
        ),
      );
      await scene.logged('CALLER_REFUSED', 'does not verify against --client-ca');
    },
  );
}
