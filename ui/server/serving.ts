// SPDX-License-Identifier: Apache-2.0
// Starts the web UI inside its thread: opens the port, the ledger, the cluster client and the sections, and begins to serve.
import type { RequestListener } from 'node:http';
import type { RowReader } from '../../attest/index.ts';
import { openClusterApi } from '../../kube/api.ts';
import { openStoredRows } from '../../project/ledger/location.ts';
import type { Log } from '../../webhook/observability/log.ts';
import { serverHealthOf } from '../health/index.ts';
import { openSite } from '../open.ts';
import { sectionsOf } from '../sections.ts';
import { openUpdates } from '../site/index.ts';
import { createApp } from './app.ts';
import { assetsOf } from './assets.ts';
import { siteAddressOf } from './exposure.ts';
import { cacheResult, openServerLink } from './link.ts';
import type { FromSite, ListeningAddress, SiteData, ToSite } from './messages.ts';
import { openPort } from './port.ts';
import { answerPublic } from './public.ts';
import { openSender } from './reply.ts';
import { warmUpOverview } from './warming.ts';

export interface RunningSite extends ListeningAddress {
  /** Applies a message from the main thread: a new certificate, a new Project, new statements or a forwarded request. */
  follow(message: ToSite): void;
  close(): Promise<void>;
}

/** The thread ends if this rejects, which closes everything that was opened. */
export async function startServing(
  data: SiteData,
  post: (message: FromSite) => void,
  log: Log,
): Promise<RunningSite> {
  const { exposure, place, installation, recordKey, secret } = data;
  const host = { ...data.host, now: () => new Date() };
  const port = await openPort(exposure, data.tls, log);
  // Requests that arrive during the start wait until it has finished.
  const opened = Promise.withResolvers<RequestListener>();
  port.server.on(
    'request',
    (request, response) => void opened.promise.then((handle) => handle(request, response)),
  );

  const updates = openUpdates();
  let { found } = data;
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
        now: host.now(),
        certificate: exposure.tls === 'files' ? port.certificate() : undefined,
      }),
  });
  const cluster = data.cluster && (await openClusterApi({ ...data.cluster, ...host, isInteractive: false }));
  const site = await openSite({
    ...data.flags,
    found: () => found,
    place,
    rows,
    host,
    installation,
    log,
    updates,
    server,
    ...(cluster && { cluster }),
  });

  const sections = sectionsOf(site);
  const assets = assetsOf(sections);
  const app = await createApp({
    ...{
      site,
      sections,
      secret,
      send: openSender(site, assets),
      address: siteAddressOf(exposure, port.number),
    },
    showOneTime: (oneTimeAddress) => post({ oneTimeAddress }),
  });
  opened.resolve(
    (request, response) => answerPublic(request, response, assets) || app.handle(request, response),
  );
  await warmUpOverview(sections);
  return {
    port: port.number,
    oneTimeAddress: app.oneTimeAddress,
    follow(message) {
      if (message.subject === 'request') port.accept(message.channel);
      if (message.subject === 'certificate') port.useCertificate(message.tls);
      if (message.subject === 'project') found = message.found;
      if (message.subject === 'project' || message.subject === 'statements')
        updates.announce(message.subject);
    },
    async close() {
      port.close();
      await Promise.allSettled(sections.map((section) => section.close?.()));
      await site.close();
      cluster?.close();
      await stored?.close();
    },
  };
}
