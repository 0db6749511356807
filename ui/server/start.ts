// SPDX-License-Identifier: Apache-2.0
// Starts the web UI from the main thread of `countersign serve`. It serves the calls of the web UI's thread, and forwards new certificates,
// Projects and statements to it.
import { createHash, randomBytes } from 'node:crypto';
import { MessageChannel } from 'node:worker_threads';
import { MIB } from '../../base/units.ts';
import { serversOf } from '../../engine/config/server.ts';
import { ID_DIGITS } from '../../engine/delivery/request/view.ts';
import type { Host } from '../../project/host.ts';
import { failureEvent, type Log } from '../../webhook/observability/log.ts';
import type { ServerChange, ServerInternals } from '../../webhook/server/internals.ts';
import { ADDRESSES } from '../site/index.ts';
import { handleCall } from './calls.ts';
import { type Exposure, isLoopbackHost, siteAddressOf } from './exposure.ts';
import type { FromSite, SiteData, ToSite } from './messages.ts';
import { type SiteThread, startThread } from './thread.ts';

/** The settings of the web UI. The Project in `found` is used until the server has loaded its policies. */
export interface UiSettings
  extends Omit<SiteData, 'exposure' | 'startedMs' | 'tls' | 'secret' | 'recordKey'> {
  readonly host: Host;
  /** The running server: its Project, certificate and key, and notifications when they change. */
  readonly inside: ServerInternals;
  /** The host that the webhook listens on. */
  readonly webhookHost: string;
  /** The secret of sessions that replicas share. Without it, sessions end with the process. */
  readonly secret?: string | undefined;
  /** The memory limit of the process in bytes; 0 or absent if there is none. */
  readonly memory?: number | undefined;
  readonly log: Log;
  /** Shows each later one-time address to the operator. It is a credential, so it stays out of the log. */
  readonly showOneTime: (address: string) => void;
}

export interface RunningUi {
  /** The origin of the web UI. */
  readonly url: string;
  readonly port: number;
  readonly oneTimeAddress: string | undefined;
  close(): Promise<void>;
}

/** A quarter of the container, so that the thread ends before the system ends the whole process. */
export const heapMibOf = (memory = 0): number =>
  Math.max(128, Math.min(512, Math.floor((memory || Number.POSITIVE_INFINITY) / MIB / 4)));

/**
 * Resolves when the web UI listens.
 * Rejects with {WebhookError} LISTEN_FAILED | CERTIFICATE_UNUSABLE | CLUSTER_CONFIG
 */
export async function startUi(settings: UiSettings, exposure: Exposure): Promise<RunningUi> {
  const { inside } = settings;
  const thread = await startSite(settings, exposure);
  inside.forwardTo(() => {
    const { port1, port2: channel } = new MessageChannel();
    thread.tell({ subject: 'request', channel });
    return port1;
  });
  const { url } = siteAddressOf(exposure, thread.port);
  // Makes the webhook's denials link to their decision's page. A loopback link is left out if the webhook serves other machines,
  // or runs in a pod.
  const isInPod = serversOf(settings.found?.project ?? {}).some(({ service }) => service !== undefined);
  if (!exposure.isLocal || (isLoopbackHost(settings.webhookHost) && !isInPod))
    inside.linkTo(
      (id) => url + ADDRESSES.decision(id),
      (environment, set) => url + ADDRESSES.change(environment, set.slice(0, ID_DIGITS)),
    );
  return { url, port: thread.port, oneTimeAddress: thread.oneTimeAddress, close: thread.close };
}

/** Starts the thread without a port, so that it only sends notifications. Rejects with {WebhookError} CLUSTER_CONFIG */
export const startNotifications = (settings: UiSettings): Promise<Pick<RunningUi, 'close'>> =>
  startSite(settings, undefined);

async function startSite(settings: UiSettings, exposure: Exposure | undefined): Promise<SiteThread> {
  const { inside, place, installation, cluster, flags, log, showOneTime } = settings;
  const { env, homeDirectory, userId, now } = settings.host;
  const startedMs = now().getTime();
  const secret =
    settings.secret === undefined ? randomBytes(32) : createHash('sha256').update(settings.secret).digest();
  const failed = (error: unknown): void => log(failureEvent(error, { about: 'ui' }));
  const found = () => inside.found() ?? settings.found;
  const messageOf = (subject: ServerChange): ToSite | undefined => {
    if (subject === 'certificate')
      return exposure?.tls === 'server' ? { subject, tls: inside.certificate() } : undefined;
    return subject === 'project' ? { subject, found: found() } : { subject };
  };
  const onMessage = (message: FromSite): void => {
    if ('method' in message) handleCall(message, inside, now()).catch(failed);
    else if ('event' in message) log(message.event);
    else if ('receivers' in message) inside.reportReceivers(message.receivers);
    else if ('oneTimeAddress' in message) showOneTime(message.oneTimeAddress);
  };
  // Changes that happen while the thread starts are collected, and sent to it afterwards.
  const missed = new Set<ServerChange>();
  inside.follow((subject) => missed.add(subject));
  const thread = await startThread({
    data: () => ({
      ...{
        exposure,
        startedMs,
        place,
        installation,
        cluster,
        flags,
        secret,
        recordKey: inside.recordKey,
        found: found(),
      },
      host: { env: { ...env }, homeDirectory, userId },
      tls: exposure?.tls === 'server' ? inside.certificate() : undefined,
    }),
    heapMib: heapMibOf(settings.memory),
    log,
    onMessage,
    onRestart: ({ oneTimeAddress }) => {
      log({ level: 'info', event: 'ui', message: 'the web UI is running again' });
      if (oneTimeAddress !== undefined) showOneTime(oneTimeAddress);
    },
  });
  const tell = (subject: ServerChange): void => {
    try {
      const message = messageOf(subject);
      if (message !== undefined) thread.tell(message);
    } catch (error) {
      failed(error);
    }
  };
  inside.follow(tell);
  for (const subject of missed) tell(subject);
  return thread;
}
