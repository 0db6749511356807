// SPDX-License-Identifier: Apache-2.0
// Turns the state of a server into sentences for its administrators. The limits are those of the chart's alerts.
// admissions.ts covers webhook, policies and cluster, storage.ts the ledger and the record sources, and keys.ts everything that expires.
import type { HealthCheck } from '../site/index.ts';
import { admissionChecks, clusterChecks, policyCheck } from './admissions.ts';
import { certificateChecks, signingKeyCheck } from './keys.ts';
import type { Readings } from './readings.ts';
import { sourceChecks, storageChecks } from './storage.ts';

export type { Readings };

/** The health of this replica. A part that the server does not use is left out. */
export const healthOf = (readings: Readings): readonly HealthCheck[] => [
  ...admissionChecks(readings),
  ...storageChecks(readings),
  ...certificateChecks(readings),
  signingKeyCheck(readings),
  policyCheck(readings),
  ...sourceChecks(readings),
  ...clusterChecks(readings),
];
