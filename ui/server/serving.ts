// SPDX-License-Identifier: Apache-2.0
// Starts the web UI inside its thread: opens the port, the backend and the sections, and begins to serve.
import type { RequestListener } from 'node:http';
import type { Log } from '../../webhook/observability/log.ts';
import { sectionsOf } from '../sections.ts';
import { createApp } from './app.ts';
import { assetsOf } from './assets.ts';
import { openBackend } from './backend.ts';
import { siteAddressOf } from './exposure.ts';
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
  const { exposure, secret } = data;
  if (exposure === undefined)
    return { ...(await openBackend(data, post, log)), port: 0, oneTimeAddress: undefined };
  const port = await openPort(exposure, data.tls, log);
  // Requests that arrive during the start wait until it has finished.
  const opened = Promise.withResolvers<RequestListener>();
  port.server.on(
    'request',
    (request, response) => void opened.promise.then((handle) => handle(request, response)),
  );

  const address = siteAddressOf(exposure, port.number);
  const backend = await openBackend(data, post, log, {
    origin: address.url,
    certificate: () => (exposure.tls === 'files' ? port.certificate() : undefined),
  });
  const { site } = backend;
  const sections = sectionsOf(site);
  const assets = assetsOf(sections);
  const app = await createApp({
    ...{ site, sections, secret, address, send: openSender(site, assets) },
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
      backend.follow(message);
    },
    async close() {
      port.close();
      await Promise.allSettled(sections.map((section) => section.close?.()));
      await backend.close();
    },
  };
}
