// SPDX-License-Identifier: Apache-2.0
// The statements from which the overview tells how far a soak is. A server has them ready, also those of other clusters. The index of the
// ledger adds those about further sets that run. Without a server, it also finds those that a waiting change rests on.
import { isInForce } from '../../../engine/delivery/timeline/timeline.ts';
import { appliedImagesOf } from '../../../engine/process/evidence.ts';
import type { AppliedImages, PromotionEvidence } from '../../../engine/process/facts.ts';
import type { Site } from '../../site/index.ts';

/** A set has a statement for each start and end of a run. The latest ones say how it is now. */
const MOST_STATEMENTS = 10;

/** The evidence of these environments, or of more. Rejects with {AttestError} LEDGER_* or {UiError} UI_UNAVAILABLE */
export async function evidenceIn(site: Site, environments: ReadonlySet<string>): Promise<PromotionEvidence> {
  const known = await site.server?.evidence?.();
  const wanted = known === undefined ? await soakingSets(site, environments) : undefined;
  const [applied, revoked] = [[...(known?.applied ?? [])], [...(known?.revoked ?? [])]];
  const stated = new Set(applied.map(({ environment, set }) => `${set} ${environment}`));
  for (const environment of environments) {
    const timelines = (await site.changes.timelines(environment)).map(({ timeline }) => timeline);
    const running = timelines.flatMap((one) => [...one.started.keys()].filter((set) => isInForce(one, set)));
    for (const set of new Set([...running, ...(wanted?.get(environment) ?? []).map((one) => one.set)]))
      if (!stated.has(`${set} ${environment}`)) applied.push(...(await statementsOf(site, environment, set)));
    revoked.push(
      ...timelines.flatMap((one) => [...one.revoked.keys()].map((digest) => ({ environment, digest }))),
    );
  }
  return { applied, revoked };
}

/** The sets in which the images of waiting changes have soaked, by environment. */
async function soakingSets({ changes }: Site, environments: ReadonlySet<string>) {
  const details = await Promise.all((await changes.waiting([...environments])).map(changes.detailOf));
  const soaks = details
    .flatMap((detail) => detail?.decision.process?.promotion?.images ?? [])
    .flatMap((image) => image.soaks.filter((soak) => soak.state !== 'missing'));
  return Map.groupBy(soaks, ({ environment }) => environment);
}

async function statementsOf(
  { records, changes }: Site,
  environment: string,
  set: string,
): Promise<readonly AppliedImages[]> {
  const found: AppliedImages[] = [];
  for (const { entry } of records.list(
    { scope: [environment], kind: 'applied', set },
    { limit: MOST_STATEMENTS },
  ).records) {
    const row = (await changes.isByWebhook(environment, entry)) ? await records.row(entry) : undefined;
    found.push(...[(row && appliedImagesOf(row.payload)) ?? []].flat());
  }
  return found;
}
