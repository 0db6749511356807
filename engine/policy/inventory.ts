// SPDX-License-Identifier: Apache-2.0
// Finds out whether a loaded policy reads `data.inventory`.
import type { PolicyParts } from './policy.ts';
import { type DataRead, segmentsOf } from './reads/index.ts';

/** How a policy reads the inventory. */
export interface InventoryRead {
  /** The kinds that its references name. A kind in a variable is not among them. */
  readonly kinds: readonly string[];
  /** False for a module that another tool compiled. Only the words in its bytes suggest that it reads the inventory. */
  readonly isCertain: boolean;
  /** Whether the data of the policy has an inventory of its own. */
  readonly isInData: boolean;
}

export const isInventoryRead = ({ reference }: DataRead): boolean =>
  reference.startsWith('data') && segmentsOf(reference)[0] === 'inventory';

/** Undefined if the policy does not read the inventory. */
export function inventoryReadOf(parts: PolicyParts): InventoryRead | undefined {
  const isInData = Object.hasOwn(parts.facts.data, 'inventory');
  if (parts.kind === 'module') {
    const bytes = Buffer.from(parts.file.bytes);
    return bytes.includes('\0inventory\0') ? { kinds: [], isCertain: false, isInData } : undefined;
  }
  const reads = (parts.compiled.reads ?? []).filter(isInventoryRead);
  if (reads.length === 0) return undefined;
  return { kinds: [...new Set(reads.flatMap(({ kinds = [] }) => kinds))], isCertain: true, isInData };
}
