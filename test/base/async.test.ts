// SPDX-License-Identifier: Apache-2.0
import { expect, it, jest } from '@jest/globals';
import { sharedRuns } from '../../base/async.ts';

it('a shared run that fails rejects only its own callers, and the next one runs', async () => {
  const work = jest.fn(async () => undefined).mockRejectedValueOnce(new Error('the database is down'));
  const run = sharedRuns(work);
  await expect(run()).rejects.toThrow('the database is down');
  await Promise.all([run(), run()]);
  expect(work).toHaveBeenCalledTimes(2);
});
