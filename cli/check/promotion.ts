// SPDX-License-Identifier: Apache-2.0
// Gathers the soaks and metrics for `check --record`. This file is loaded only for an environment with `promotion`.
import type { Document } from '../../engine/manifest/index.ts';
import { setImagesOf } from '../../engine/process/images.ts';
import type { PromotionTarget } from '../../engine/process/soak.ts';
import { type GatheredPromotion, gatherPromotion } from '../../project/process/gather.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Args } from '../args.ts';
import { hostOf, type Io } from '../io.ts';
import { ledgerFromFlags } from '../ledger/locate.ts';
import { commandEvidence } from '../server/evidence.ts';

/** Rejects with {AttestError} SERVER_* | LEDGER_* | PROMETHEUS_* */
export async function promotionOfCheck(
  documents: readonly Document[],
  target: PromotionTarget,
  { found, args, io }: { readonly found: LoadedProject; readonly args: Args; readonly io: Io },
): Promise<GatheredPromotion> {
  const source = commandEvidence({ found, args, io }, ledgerFromFlags(args, found));
  const gathered = await gatherPromotion(setImagesOf(documents), target, { source, env: io.env });
  for (const text of new Set(gathered.refused)) hostOf(io).note(text);
  return gathered;
}
