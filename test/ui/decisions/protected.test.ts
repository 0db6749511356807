// SPDX-License-Identifier: Apache-2.0
// The status of an allow in an environment whose webhook requires a record.
import { afterEach, describe, expect, it } from '@jest/globals';
import { bundleOf, check, closeWorlds, type Given, openWorld, started } from '../deployments/world.ts';
import { bodyOf } from '../site.ts';
import { titleOf } from './world.ts';

afterEach(closeWorlds);

const [older, newer] = [check('1', 0.4), check('2', 0.2)];
const OTHER_PROJECT = { startRefusal: { message: 'it was decided under another Project' } };

/** The answer to a pipeline that polls the older check, and the heading of its page. */
async function statusIn(given: Given): Promise<readonly string[]> {
  const { get } = await openWorld(given);
  const { status, next, reasons } = JSON.parse(bodyOf(await get(`/v1/decisions/${older.id}`)));
  const title = titleOf(await get(`/ui/decisions/${older.id}`));
  return [[status, next, ...reasons.map(({ code }: { code: string }) => code)].join(' '), title];
}

describe('an allow in a protected environment', () => {
  it('ends when a newer set has started', async () => {
    const records = [older, started(older, 0.3), newer];
    expect(await statusIn({ records })).toEqual(['allow apply', 'Allowed']);
    expect(await statusIn({ records: [...records, started(newer, 0.1, older)] })).toEqual([
      'deny stop record.superseded',
      'Allowed, and since superseded',
    ]);
  });

  it('does not count if the webhook refuses its change bundle', async () => {
    expect(await statusIn({ records: [older], bundles: [bundleOf(older, OTHER_PROJECT)] })).toEqual([
      'deny stop record.refused',
      'Allowed, but the webhook refuses it',
    ]);
  });

  it('counts even if its change bundle could not start again, or has a damaged copy', async () => {
    const running = { records: [older, started(older, 0.3)], bundles: [bundleOf(older, OTHER_PROJECT)] };
    const copies = [bundleOf(older, { refusal: { message: 'an object differs' } }), bundleOf(older)];
    for (const given of [running, { records: [older], bundles: copies }])
      expect(await statusIn(given)).toEqual(['allow apply', 'Allowed']);
  });
});
