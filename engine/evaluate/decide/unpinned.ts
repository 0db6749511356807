// SPDX-License-Identifier: Apache-2.0
// Reports what a set leaves open: unpinned values, and test hooks with random names. These are findings, so that the record lists them
// and every approver sees them.
import type { Document } from '../../manifest/index.ts';
import { objectOf } from '../../record/set.ts';
import { isUnnamedTest, unpinnedPaths } from '../../record/unpinned.ts';
import type { Finding } from './finding.ts';

export const UNPINNED_RULE = 'set.unpinned';
export const TEST_HOOK_RULE = 'set.test-hook';

/** One warning for a test hook that the set leaves out, or else one for each unpinned value. */
export function unpinnedFindings(document: Document): readonly Finding[] {
  if (document.id === undefined) return [];
  const base = { result: 'warn', severity: 'low', controls: [], object: objectOf(document) } as const;
  if (isUnnamedTest(document))
    return [
      {
        ...base,
        rule: TEST_HOOK_RULE,
        message:
          'this test hook has a random name, so it is left out of the set; a protected environment denies it',
      },
    ];
  return unpinnedPaths(document).map((path) => ({
    ...base,
    rule: UNPINNED_RULE,
    path,
    message: `${path} is unpinned: it differs in each rendering, so an approval covers ${path.endsWith('/caBundle') ? 'any certificates' : 'any digest'} there`,
  }));
}
