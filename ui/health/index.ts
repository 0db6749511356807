// SPDX-License-Identifier: Apache-2.0
// Turns the state of a server into the health checks that the web UI shows to administrators. The thresholds match the chart's alerts.
// admissions.ts covers webhook, policies and cluster, storage.ts the ledger and the record sources, and keys.ts everything that expires.
// protection.ts has the checks that every visitor sees, and receivers.ts those of notifications.
import type { HealthCheck } from '../site/index.ts';
import { admissionChecks, clusterChecks, policyHealthCheck } from './admissions.ts';
import type { HealthInput } from './input.ts';
import { certificateChecks, signingKeyCheck } from './keys.ts';
import { protectionChecks } from './protection.ts';
import { receiverChecks } from './receivers.ts';
import { sourceChecks, storageChecks } from './storage.ts';

export type { HealthInput };

/** The health of this replica. A part that the server does not use is left out. */
export const serverHealthOf = (input: HealthInput): readonly HealthCheck[] => [
  ...admissionChecks(input),
  ...protectionChecks(input),
  ...storageChecks(input),
  ...certificateChecks(input),
  signingKeyCheck(input),
  policyHealthCheck(input),
  ...sourceChecks(input),
  ...clusterChecks(input),
  ...receiverChecks(input.receivers ?? []),
];
