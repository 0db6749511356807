// SPDX-License-Identifier: Apache-2.0
// `/v1/records`: the records of the ledger for programs. list.ts pages through the index, and bundle.ts returns one record with its proof.
// search.ts returns the signed records that commands select.
import type { Section, Site } from '../site/index.ts';
import { recordBundle } from './bundle.ts';
import { listRecords, RECORDS_PATH } from './list.ts';
import { searchRecords } from './search.ts';

export { requireCurrent } from './current.ts';

export const ledgerSection = (site: Site): Section => ({
  routes: [
    { method: 'GET', path: RECORDS_PATH, handle: (visit) => listRecords(site, visit) },
    { method: 'GET', path: `${RECORDS_PATH}/search`, handle: (visit) => searchRecords(site, visit) },
    { method: 'GET', path: `${RECORDS_PATH}/:entry`, handle: (visit) => recordBundle(site, visit) },
  ],
});
