// SPDX-License-Identifier: Apache-2.0
// Keeps the bundle of an allowed check beside its ledger. A webhook that has this ledger as a record source then needs no `publish`.
import type { ChangeFiles } from '../../engine/approved/index.ts';
import type { ProjectDelivery } from '../../engine/context/delivery.ts';
import type { LedgerPlace } from '../ledger/place.ts';

/** Whether a ledger is among the record sources of a Project. */
export const keepsChanges = ({ recordSources = [] }: ProjectDelivery): boolean =>
  recordSources.some((source) => 'ledger' in source);

/**
 * Stores a change bundle beside a ledger, if the Project has a ledger among its record sources.
 * Rejects with {EngineError} INPUT_UNREADABLE | BUNDLE_TOO_LARGE; {AttestError} LEDGER_…
 */
export async function keepChange(
  files: ChangeFiles,
  {
    project,
    place,
  }: { readonly project: ProjectDelivery; readonly place: Pick<LedgerPlace, 'state' | 'url'> },
): Promise<void> {
  if (!keepsChanges(project)) return;
  const [{ changeItem }, { besideLedger, openLedgerStore }] = await Promise.all([
    import('./items.ts'),
    import('./stores/index.ts'),
  ]);
  const store = openLedgerStore(besideLedger(place));
  try {
    await store.put(changeItem(files));
  } finally {
    await store.close();
  }
}
