// SPDX-License-Identifier: Apache-2.0
// What an installed server does with the Project in force, on a real ledger.

import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, it } from '@jest/globals';
import { generateKeyPair } from '../../attest/index.ts';
import { FIRST_LOG_KEY } from '../../attest/ledger/files.ts';
import { at } from '../../base/json/fields.ts';
import type { Project } from '../../engine/config/project.ts';
import { logKeyOf, ownLog } from '../../project/installed.ts';
import { keyOf } from '../../project/keys.ts';
import type { LogEvent } from '../../webhook/observability/log.ts';
import { openRecording } from '../../webhook/recording/recording.ts';
import { followProject } from '../../webhook/server/project/changes.ts';

const state = mkdtempSync(join(tmpdir(), 'countersign-project-'));
afterAll(() => rmSync(state, { recursive: true }));
const key = keyOf(generateKeyPair().privateKeyPem);
const first = generateKeyPairSync('ed25519');
writeFileSync(join(state, FIRST_LOG_KEY), first.privateKey.export({ type: 'pkcs8', format: 'pem' }));

/** Runs a server with a Project until that is recorded. Returns the digests in the new statements, and the errors in the log. */
async function serve(digit: string, publicKey = key.signer.publicKeyPem) {
  const [recorded, events]: [unknown[], LogEvent[]] = [[], []];
  const [now, log] = [() => new Date(), (event: LogEvent) => void events.push(event)];
  const recording = await openRecording({ state }, { ...key, now, log });
  const project: Project = {
    ...{ digest: digit.repeat(64), unmapped: 'warn', policies: [] },
    environments: [{ name: 'production', tier: 'production', packs: [] }],
    server: { key: publicKey, log: ownLog(state) },
  };
  const record = (statement: string) => {
    recorded.push(['previous', 'digest'].map((name) => at(JSON.parse(statement), 'predicate', name)));
    return recording.record(statement);
  };
  const settings = { ledger: { state }, revisionFile: 'revision', reports: { log }, system: { now } };
  const follower = followProject(settings, { project: () => project, signer: key.signer, record });
  while (follower.unrecorded().length > 0) await sleep(20);
  follower.stop();
  await recording.close();
  return { recorded, errors: events.filter(({ level }) => level === 'error').map(({ message }) => message) };
}

it('records each Project once, whatever the number of restarts, in a ledger with the key that install has made', async () => {
  const [a, b] = ['a'.repeat(64), 'b'.repeat(64)];
  expect(await serve('a')).toEqual({ recorded: [[undefined, a]], errors: [] });
  expect(await serve('a')).toEqual({ recorded: [], errors: [] });
  expect(await serve('b')).toEqual({ recorded: [[a, b]], errors: [] });
  expect(await serve('a')).toEqual({ recorded: [[b, a]], errors: [] });
  expect(logKeyOf(ownLog(state))).toBe(
    first.publicKey.export({ type: 'spki', format: 'der' }).toString('base64'),
  );
});

it('says so if the Project names another key', async () => {
  expect((await serve('c', generateKeyPair().publicKeyPem)).errors).toEqual([
    'this server does not have the key of server.key in the Project, so commands refuse it and no change can be approved',
  ]);
});
