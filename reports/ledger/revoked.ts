// SPDX-License-Identifier: Apache-2.0
import type { Row, Search } from '../../attest/index.ts';
import { digestOfStatement } from '../../engine/record/revocation.ts';

/** Whether a later record revokes this one (`record.revoked`). */
export async function isRevoked({ payload }: Row, search: Search): Promise<boolean> {
  const terms = [[{ name: 'revokes', value: digestOfStatement(payload) }]];
  return (await search.page({ terms, limit: 1 })).rows.length > 0;
}
