// SPDX-License-Identifier: Apache-2.0
// Opens the part of the web UI's thread that needs no port: the ledger, the cluster client, the link to the main thread, and the
// notifications.
import type { RowReader } from '../../attest/index.ts';
import { openClusterApi } from '../../kube/api.ts';
import { openStoredRows } from '../../project/ledger/location.ts';
import type { Log } from '../../webhook/observability/log.ts';
import type { ReceiverStatus } from '../../webhook/observability/receivers.ts';
import { serverHealthOf } from '../health/index.ts';
import { openNotifier } from '../notify/index.ts';
import { openSite } from '../open.ts';
import { openUpdates, type Site } from '../site/index.ts';
import { cacheResult, openServerLink } from './link.ts';
import type { FromSite, SiteData, ToSite } from './messages.ts';

export interface Backend {
  readonly site: Site;
  /** Applies a message from the main thread about a new Project or new statements. */
  follow(message: ToSite): void;
  close(): Promise<void>;
}

/** The origin of the web UI, and its certificate (PEM) if it is not the webhook's. */
export interface PagesAddress {
  readonly origin: string;
  certificate(): string | undefined;
}

export async function openBackend(
  data: SiteData,
  post: (message: FromSite) => void,
  log: Log,
  pages?: PagesAddress,
): Promise<Backend> {
  const { place, installation, recordKey, startedMs } = data;
  const host = { ...data.host, now: () => new Date() };
  const updates = openUpdates();
  let { found } = data;
  let receivers: readonly ReceiverStatus[] = [];
  let stored: RowReader | undefined;
  const rows = cacheResult(async () => {
    stored = await openStoredRows(place);
    return stored;
  });
  const server = openServerLink({
    post,
    updates,
    recordKey,
    healthOf: (vitals) =>
      serverHealthOf({
        vitals,
        recordKey,
        found,
        receivers,
        now: host.now(),
        certificate: pages?.certificate(),
      }),
  });
  const cluster = data.cluster && (await openClusterApi({ ...data.cluster, ...host, isInteractive: false }));
  const site = await openSite({
    ...data.flags,
    ...{ found: () => found, place, rows, host, installation, log, updates, server },
    ...(cluster && { cluster }),
  });
  const notifier = openNotifier(site, {
    origin: pages?.origin,
    sinceMs: startedMs,
    report(statuses) {
      if (statuses.length + receivers.length > 0) post({ receivers: statuses });
      receivers = statuses;
    },
  });
  return {
    site,
    follow(message) {
      if (message.subject === 'project') found = message.found;
      if (message.subject === 'project' || message.subject === 'statements')
        updates.announce(message.subject);
    },
    async close() {
      await notifier.close();
      await site.close();
      cluster?.close();
      await stored?.close();
    },
  };
}
