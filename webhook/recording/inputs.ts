// SPDX-License-Identifier: Apache-2.0
// Stores what `countersign replay` needs to repeat a server's decision later: the policies, and the input of each evaluation. The `keeper`
// is the store for both.
import type { InputItem, InputWriter } from '../../attest/index.ts';
import { type PackedEvaluator, ruleSetsOf } from '../../engine/evaluate/packed.ts';
import { policyItem } from '../../project/ledger/keeping.ts';
import type { ServerRecorder } from './recording.ts';

/** Stores the policies that a server is about to use, if the Project stores inputs for replays. */
export async function storePolicies(
  parts: PackedEvaluator,
  { keeper, time }: { readonly keeper: InputWriter; readonly time: string },
): Promise<void> {
  const ruleSets = ruleSetsOf(parts);
  const policies = ruleSets
    .filter(({ storesInputs: keepsInputs }) => keepsInputs)
    .flatMap((rules) => rules.policies);
  const distinct = [...Map.groupBy(policies, ({ digest }) => digest).values()].flatMap((equal) =>
    equal.slice(0, 1),
  );
  await Promise.all(distinct.map((packed) => keeper.store(policyItem(packed, time))));
}

/** Stores an input and then records the statement that refers to it. Every input that the ledger refers to is therefore stored. */
export async function storeInputAndRecord(
  statement: string,
  input: Omit<InputItem, 'kind'> | undefined,
  {
    recording,
    keeper,
  }: { readonly recording: Pick<ServerRecorder, 'record'>; readonly keeper: Pick<InputWriter, 'store'> },
): Promise<{ readonly recordId: string }> {
  if (input !== undefined) await keeper.store({ kind: 'input', ...input });
  return recording.record(statement);
}
