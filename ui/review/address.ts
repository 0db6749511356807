// SPDX-License-Identifier: Apache-2.0
// Finds the change that an address names. An id is at least 12 digits of the set's digest, and must name one change.
import { ID_DIGITS } from '../../engine/delivery/request/view.ts';
import { headline, section, tablePart } from '../../reports/html/parts/index.ts';
import { type ChangeSubject, changeAt } from '../approvals/index.ts';
import { isCaughtUp } from '../decisions/index.ts';
import { changesTable, whyIncomplete } from '../deployments/index.ts';
import {
  ADDRESSES,
  narrowed,
  notFound,
  type Reply,
  type Site,
  type Visit,
  withQuery,
} from '../site/index.ts';

const ID = new RegExp(`^[0-9a-f]{${ID_DIGITS},64}$`);

/** Shows the change, or refuses an ambiguous id with the list of its changes. @throws {UiError} UI_NOT_FOUND */
export async function atChange(
  site: Site,
  visit: Visit,
  show: (subject: ChangeSubject) => Promise<Reply>,
): Promise<Reply> {
  const { visitor, params } = visit;
  const id = (params['id'] ?? '').toLowerCase();
  if (!ID.test(id)) throw notFound('the change', `an id has at least ${ID_DIGITS} digits of the digest`);
  // The link of `deploy` can arrive before its record is indexed. An unread record could also make the id ambiguous.
  const isCurrent = await isCaughtUp(site);
  const changes =
    isCurrent || id.length === 64
      ? await site.changes.withId(narrowed(visitor.scope, params['environment']), id)
      : [];
  const [change, other] = changes;
  if (change === undefined)
    throw notFound(
      'the change',
      isCurrent ? whyIncomplete(site) : 'the ledger is still being read, so try again in a moment',
    );
  if (other === undefined)
    return show(
      await changeAt(site, { ...visit, params: { environment: change.environment, set: change.set } }),
    );
  const title = 'This id names several changes';
  const main = [
    headline({ title, lead: 'Ask the requester for more digits, or for the environment.' }),
    section(
      'The changes',
      `Their digests begin with ${id}.`,
      tablePart(changesTable(changes, visitor, true)),
    ),
  ];
  return { kind: 'page', title, current: 'deployments', main, status: 409 };
}

export const redirectToChange = async ({
  params: { environment = '', id = '' },
  query,
}: Visit): Promise<Reply> => ({
  kind: 'redirect',
  to: withQuery(ADDRESSES.change(environment, id), Object.fromEntries(query)),
});
