// SPDX-License-Identifier: Apache-2.0
import type { Recorded } from '../ledger/recorded.ts';

/** Says how many findings waivers covered, in how many decisions, and how many decisions break-glass let through. */
export function waivedLine(records: readonly Recorded[]): string {
  const waived = records
    .map(({ decision }) => decision.findings.filter(isWaived).length)
    .filter((count) => count > 0);
  const findings = waived.reduce((sum, count) => sum + count, 0);
  // A record with very many findings leaves some of them out.
  const isCapped = records.some(({ decision }) => (decision.omittedFindings ?? []).length > 0);
  const broken = records.filter(({ decision }) => decision.basis === 'break-glass').length;
  return `Waivers covered ${isCapped ? 'at least ' : ''}${findings} finding${findings === 1 ? '' : 's'} in ${waived.length} of these decisions; ${broken} were let through by break-glass.`;
}

/** Whether a signed waiver covered a finding. */
export const isWaived = ({ result, waiver }: Recorded['decision']['findings'][number]): boolean =>
  result === 'skip' && waiver !== undefined;
