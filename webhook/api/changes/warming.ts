// SPDX-License-Identifier: Apache-2.0
// Does the slow parts of a release while the change still waits, on every replica: it starts the thread for checks, loads the rules, and
// gives the objects their defaults. This only saves time, and a release does not depend on it.
import { readChangeContent } from '../../../engine/delivery/bundle/files.ts';
import { LISTING_FILE, OBJECTS_FILE, RECORD_FILE } from '../../../engine/delivery/bundle/index.ts';
import type { RequestedChange } from '../../../engine/delivery/request/request.ts';
import { type RequestFacts, statusOf } from '../../../engine/delivery/request/state.ts';
import { evaluateAgain } from './checks.ts';
import type { ChangesContext } from './context.ts';

/** Returns a function to call at intervals. Each call warms one change, so that many waiting changes delay nothing else. */
export function openWarming(context: ChangesContext): (all: readonly RequestFacts[]) => Promise<void> {
  /** By the decision of each waiting change: the function that forgets its prepared objects. */
  const warmed = new Map<string, () => void>();
  return async (all) => {
    const waiting = all.flatMap((facts) =>
      facts.changes
        .filter((change) => change.deniedBy === 'approvals' && statusOf(change, facts).state === 'waiting')
        .map((change) => ({ change, environment: facts.environment })),
    );
    for (const [decision, forget] of warmed)
      if (!waiting.some(({ change }) => change.decision === decision) && warmed.delete(decision)) forget();
    const next = waiting.find(({ change }) => !warmed.has(change.decision));
    if (next === undefined) return;
    const { change, environment } = next;
    // A change that fails here is not tried again.
    warmed.set(change.decision, () => undefined);
    warmed.set(
      change.decision,
      await context.deliveries.anticipate(await objectsOf(change, context), environment),
    );
    await evaluateAgain(change, context);
  };
}

async function objectsOf(change: RequestedChange, { store }: ChangesContext): Promise<readonly Uint8Array[]> {
  const { listing, objects } = await store.contentOf(change);
  const files = { [LISTING_FILE]: listing, [OBJECTS_FILE]: objects, [RECORD_FILE]: '' };
  const content = readChangeContent(
    new Map(Object.entries(files).map(([name, text]) => [name, Buffer.from(text)])),
  );
  return [...content.objects.values()].map(({ json }) => json);
}
