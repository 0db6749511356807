// SPDX-License-Identifier: Apache-2.0
// `wait` with the statements of the webhook, read in its ledger and through its server.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AUDIENCE, GITLAB_JOB, ISSUER, sign } from '../../attest/tokens/provider.ts';
import { call, field, must } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { PATIENCE } from '../healing/scene.ts';
import { waitFor } from '../process.ts';
import { CONFIG_MAPS, configMap, type Stage } from './stage.ts';

export async function statements(stage: Stage): Promise<void> {
  const { access, scene, check, waits, ledger, server } = stage;
  const first = await scene.release([configMap('one', '1'), configMap('two', '1')]);
  /** The ledger has a statement a moment after the API server's answer. */
  const soon = (what: string, attempt: () => Promise<string>) =>
    waitFor(what, () => attempt().catch(() => undefined), PATIENCE);

  await check('a set that nobody applies times out', async () => {
    await waits(
      first,
      [...ledger, '--timeout', '1s'],
      7,
      'timed-out: set',
      'no object of the set has arrived',
    );
  });
  await check('a denied object ends the wait, and the result names its rule', async () => {
    expectSame('status', (await call(access, 'POST', CONFIG_MAPS, configMap('one', 'other'))).status, 403);
    for (const source of [ledger, server])
      await waits(first, source, 1, '/ConfigMap/shop/one by admin [delivery.content]');
  });
  await check('a set with a missing object is partial', async () => {
    await must(access, 'POST', CONFIG_MAPS, configMap('one', '1'));
    const partial = await soon('wait says partial', () => waits(first, [...server, '--format', 'json'], 6));
    expectSame('sources', field(JSON.parse(partial), 'sources'), [
      {
        ...{ source: 'server', state: 'partial', message: 'objects: 2, missing: 1, left over: 0' },
        details: ['missing: /ConfigMap/shop/two'],
      },
    ]);
  });
  await check('a wait that is running sees the set become complete', async () => {
    const waiting = waits(first, [...ledger, '--grace', '3m'], 0, 'complete, with 2 of 2 objects read back');
    await Promise.all([waiting, must(access, 'POST', CONFIG_MAPS, configMap('two', '1'))]);
    expectParts('output', await stage.runBlock('wait', first), [`applied: set sha256:${first.set}`]);
    expectParts('JUnit', readFileSync(join(scene.office.folder, 'wait.xml'), 'utf8'), [
      'tests="1" failures="0"',
    ]);
  });
  await check('a complete set does not count in another cluster, or with another key', async () => {
    await waits(first, [...ledger, '--cluster', 'other', '--timeout', '0s'], 7);
    // The Project trusts the pipeline's key and log, but not the webhook's.
    await waits(first, server.slice(0, -2), 5, 'a statement about the set cannot be verified');
  });
  await check('a complete set no longer counts after another has replaced it', async () => {
    const second = await scene.release([configMap('one', '2'), configMap('two', '1')]);
    await must(access, 'PUT', `${CONFIG_MAPS}/one`, configMap('one', '2'));
    await waits({ bundle: join(second.bundle, 'record.json') }, server, 0);
    await waits(first, [...server, '--timeout', '0s'], 7, `set sha256:${second.set} replaced this set`);
  });
}

export async function callers({ access, scene, check, issuerKey }: Stage): Promise<void> {
  const ca = readFileSync(join(scene.settings.state, 'ca.pem'), 'utf8');
  const now = Math.floor(Date.now() / 1000);
  const claims = {
    ...GITLAB_JOB,
    iss: ISSUER,
    sub: 'shop',
    aud: AUDIENCE,
    iat: now - 5,
    exp: now + 600,
    jti: 'job',
  };
  const token = await sign(issuerKey, claims);
  const request = {
    kind: 'AppliedRequest',
    listing: '-  /ConfigMap/staging/a\n',
    record: 'a'.repeat(64),
    time: '2026-01-01',
  };
  const ask = async (bearer: string, environment: string, body: object = request) => {
    const webhook = { ...access, url: scene.serve.url, ca, token: bearer };
    const answer = await call(webhook, 'POST', `/v1/applied?environment=${environment}`, body);
    return [answer.status, field(answer.body, 'error', 'code') ?? field(answer.body, 'records')];
  };
  await check('the server answers a valid id token more than once, and refuses everything else', async () => {
    expectSame(
      'valid',
      [await ask(token, 'staging'), await ask(token, 'staging')],
      [
        [200, []],
        [200, []],
      ],
    );
    const expired = await sign(issuerKey, { ...claims, iat: now - 7200, exp: now - 3600 });
    for (const bearer of ['', expired])
      expectSame('refused', await ask(bearer, 'staging'), [401, 'CALLER_REFUSED']);
    expectSame('environment', await ask(token, 'nowhere'), [404, 'REQUEST_ENVIRONMENT']);
    expectSame('body', await ask(token, 'staging', { ...request, listing: 'x' }), [400, 'REQUEST_SHAPE']);
  });
}
