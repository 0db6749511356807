// SPDX-License-Identifier: Apache-2.0
// The health checks about protection that the server cannot give now. They concern everybody who deploys, so every visitor sees them, and
// they name no file or registry. The checks of the policies and of the record sources have these details.
import type { HealthCheck } from '../site/index.ts';
import { checkBuilder, gaugeOf, type HealthInput, seriesOf } from './input.ts';

export const PROTECTION_PART = 'Protection';

/** Empty while the newest Project is in use and the record sources are current. */
export function protectionChecks(input: HealthInput): readonly HealthCheck[] {
  const causes = [
    gaugeOf(input, 'project_load_failed') === 1 &&
      'The newest Project cannot be loaded, so a namespace that only it protects is open.',
    seriesOf(input, 'record_source_blocking').some(([, value]) => value === 1) &&
      'No new set starts, because a record source has failed for longer than its "mayFailFor" and a revocation could be unseen.',
  ].filter((cause) => cause !== false);
  const next = 'Read the events "policies" and "sources" in the log of the server.';
  return causes.length === 0 ? [] : [checkBuilder(PROTECTION_PART)('failing', causes.join(' '), next)];
}
