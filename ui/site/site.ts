// SPDX-License-Identifier: Apache-2.0
// Everything that the web UI can read. Each section receives a `Site` and returns its routes.
import type { RowReader } from '../../attest/ledger/reading/rows.ts';
import type { ClusterApi } from '../../kube/api.ts';
import type { RegistrySettings } from '../../project/bundles/registry.ts';
import type { Host } from '../../project/host.ts';
import type { Installation } from '../../project/installation.ts';
import type { LedgerLocation } from '../../project/ledger/location.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Log } from '../../webhook/observability/log.ts';
import type { ReceiverStatus } from '../../webhook/observability/receivers.ts';
import type { Changes } from './changes.ts';
import type { ServerLink } from './link.ts';
import type { People } from './people.ts';
import type { RecordIndex } from './records.ts';

/** Tells live pages and caches that something has changed. */
export interface Updates {
  announce(subject: 'records' | 'statements' | 'project' | 'cluster' | 'health'): void;
  /** Returns the function that ends the listening. */
  listen(listener: (subject: Parameters<Updates['announce']>[0]) => void): () => void;
}

/** The server's Project, ledger, cluster and settings. */
export interface Sources {
  /** The Project in use now; undefined if the server has none. */
  found(): LoadedProject | undefined;
  readonly place: LedgerLocation;
  /** The rows of the ledger, with its archive. They stay open, so callers never close them. Rejects with {AttestError} LEDGER_* */
  rows(): Promise<RowReader>;
  readonly host: Host;
  readonly installation: Installation;
  readonly log: Log;
  readonly updates: Updates;
  /** Absent for `countersign status`, which reads the ledger without a server. */
  readonly server?: ServerLink;
  /** Without a server: the public keys (SPKI DER) of the webhook. Absent: those of trust.json in the state folder. */
  readonly webhookKeys?: readonly Uint8Array[];
  /** Without a server: finds the statement of a record in the published change bundles, by its digest. */
  readonly publishedRecord?: (digest: string) => Promise<Uint8Array | undefined>;
  /** Without a server: the state of the receivers of notifications, as a server has stored it. */
  readonly storedReceivers?: () => Promise<readonly ReceiverStatus[]>;
  /** The flags for reaching registries. Absent: only the Project's settings apply. */
  readonly registry?: Pick<RegistrySettings, 'plainHttp' | 'privateHosts' | 'tokenServices'>;
  /** The values of `--policy`. */
  readonly policies?: readonly string[];
  /** Absent if no cluster is configured. */
  readonly cluster?: ClusterApi;
  /** The value of `--cluster`. The web UI shows no workloads and no logs for an environment that names another cluster. */
  readonly clusterName?: string;
}

/** The sources, and the views of them that sections share. */
export interface Site extends Sources {
  readonly records: RecordIndex;
  readonly people: People;
  readonly changes: Changes;
}
