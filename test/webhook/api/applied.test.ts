// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { openAppliedThread } from '../../../webhook/delivery/evidence/thread.ts';
import { NOW, record } from '../../ui/site.ts';

const state = mkdtempSync(join(tmpdir(), 'countersign-applied-'));
afterAll(() => rmSync(state, { recursive: true }));

const digest = 'a'.repeat(64);
const awaited = {
  environment: 'production',
  set: digest,
  record: digest,
  time: NOW.toISOString(),
  objects: new Map(),
};
const unavailable = { code: 'LEDGER_UNAVAILABLE' };

it('a search fails without a ledger, works once there is one, and fails after the thread is closed', async () => {
  const thread = openAppliedThread({ state });
  await expect(thread.about(awaited)).rejects.toMatchObject(unavailable);
  await record(state, [{}]);
  expect(await Promise.all([thread.about(awaited), thread.about(awaited)])).toEqual([[], []]);
  await thread.close();
  await expect(thread.about(awaited)).rejects.toMatchObject(unavailable);
}, 60_000);
