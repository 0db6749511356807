// SPDX-License-Identifier: Apache-2.0
import type { Span } from '../ledger/scan.ts';

export const DEFAULT_DAYS = 90;
const DAY_MS = 86_400_000;

/** The period of an assessment that names none. */
export const recentSpan = (now: Date): Span => ({
  from: new Date(now.getTime() - DEFAULT_DAYS * DAY_MS),
  to: new Date(now.getTime() + 1),
});
