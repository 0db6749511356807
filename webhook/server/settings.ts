// SPDX-License-Identifier: Apache-2.0
// The settings of a whole webhook server. `serve` builds them from its flags and the library from its options, and both pass them to
// `openWebhook`.
import type { Project } from '../../engine/config/project.ts';
import type { Connection } from '../../kube/index.ts';
import type { Host, Notifier } from '../../project/host.ts';
import type { OpenedKey } from '../../project/keys.ts';
import type { CheckpointSchedule } from '../../project/ledger/destinations.ts';
import type { LedgerLocation } from '../../project/ledger/location.ts';
import type { AuditSettings } from '../audit/index.ts';
import type { RegistrationSettings } from '../registration/index.ts';
import type { PolicySettings } from './policies/load.ts';
import type { LoadingReports, ServingPolicies } from './policies/serving.ts';
import type { ServerOptions } from './server.ts';

export interface WebhookSettings
  extends Pick<ServerOptions, 'host' | 'port' | 'limits' | 'memory' | 'clients'> {
  readonly metricsToken?: string;
  readonly policies: PolicySettings;
  readonly project: Project | undefined;
  readonly ledger: LedgerLocation;
  /** Opens the key that signs the records. Called after the policies are loaded. */
  readonly key: () => Promise<OpenedKey>;
  /** Names in the certificate, besides the address that the server listens on. */
  readonly names: readonly string[];
  /** The number of threads that evaluate admissions. */
  readonly threads: number;
  /** The number of threads that share the port. They use the system's clock. With 0 or none, this thread serves all connections. */
  readonly readers?: number;
  /** How often policies are loaded again, in milliseconds. Undefined: they are loaded only once. */
  readonly refreshMs: number | undefined;
  /** The file that `install` changes together with the Project. Absent if the server was started in another way. */
  readonly revisionFile?: string | undefined;
  /** Where and how often signed checkpoints of the ledger are published. Undefined: never. */
  readonly publishing: CheckpointSchedule | undefined;
  /** The cluster of the server. Absent if the server never calls the API server. */
  readonly connection?: Connection | undefined;
  /** The audits in the background. They require a connection. */
  readonly audit?: AuditSettings | undefined;
  /** The webhook configuration and the Secret that the server manages in its cluster. They require a connection. */
  readonly registration?: RegistrationSettings | undefined;
  readonly system: Host & Notifier;
  readonly reports: LoadingReports;
  /** Runs the first load of the policies, so that the caller can show its progress. */
  readonly loading?: (load: () => Promise<ServingPolicies>) => Promise<ServingPolicies>;
  /** Called just before the server listens. */
  readonly starting?: () => void;
}
