// SPDX-License-Identifier: Apache-2.0
// The flags with which `serve` also serves the web UI, and the function that starts it. `exposureOf` refuses settings that would serve the
// web UI over a network in plain text or without a login.
import { failureOf } from '../../base/error.ts';
import { openLazily } from '../../base/lazy.ts';
import { readSource } from '../../project/files/read.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Exposure, RunningUi, UiSettings } from '../../ui/index.ts';
import type { Args, Flags } from '../args.ts';
import { UsageError } from '../exit.ts';
import { bundleSettings } from '../flags/bundles.ts';
import { type Io, logOf } from '../io.ts';
import { clusterAccessOf } from './cluster.ts';
import { hostAndPort, listenOf } from './options.ts';

export const UI_FLAGS: Flags = {
  'ui-listen': {
    value: '[HOST:]PORT',
    help: 'also serve the web UI, on this port (default host 127.0.0.1; other machines require a login in the Project)',
  },
  'ui-url': {
    value: 'URL',
    needs: ['ui-listen'],
    help: 'address of the web UI in browsers, for logins and for links in denials',
  },
  'ui-cert': {
    value: 'FILE',
    needs: ['ui-key'],
    help: "certificate (PEM) of the web UI, read again when it changes (default: none on loopback, else the webhook's)",
  },
  'ui-key': { value: 'FILE', needs: ['ui-cert'], help: 'private key (PEM) of that certificate' },
  'ui-behind-proxy': {
    needs: ['ui-url'],
    excludes: ['ui-cert'],
    help: 'serve the web UI as plain HTTP, because a proxy in front ends TLS',
  },
  'ui-secret-file': {
    value: 'FILE',
    needs: ['ui-listen'],
    help: 'file with the secret of sessions, the same for all replicas (default: sessions end with the server)',
  },
};

export interface WebUiFlags {
  readonly exposure: Exposure;
  readonly secret: string | undefined;
}

/** Reads the flags of the web UI. Undefined if the server has none. Rejects with {UsageError} */
export async function webUiFlags(
  args: Args,
  found: LoadedProject | undefined,
): Promise<WebUiFlags | undefined> {
  const [text, cert, key] = [args.text('ui-listen'), args.text('ui-cert'), args.text('ui-key')];
  if (text === undefined) {
    if (cert === undefined) return undefined;
    throw new UsageError(
      '--ui-cert has no effect without --ui-listen',
      'add --ui-listen, or leave out --ui-cert and --ui-key',
    );
  }
  const place = hostAndPort(text.replace(/^:?(\d+)$/, '127.0.0.1:$1'));
  if (place === undefined)
    throw new UsageError(`--ui-listen ${JSON.stringify(text)} must be PORT or HOST:PORT`, 'for example 8080');
  if (place.port !== 0 && place.port === listenOf(args).port)
    throw new UsageError(
      `--ui-listen names port ${place.port}, which is the port for admissions`,
      'give the web UI a port of its own',
    );
  const { exposureOf, hasLogin } = await import('../../ui/index.ts');
  const certificate = cert === undefined || key === undefined ? undefined : { cert, key };
  const settings = {
    ...place,
    certificate,
    url: args.text('ui-url'),
    isBehindProxy: args.has('ui-behind-proxy'),
  };
  return { exposure: exposureOf(settings, hasLogin(found)), secret: secretOf(args) };
}

function secretOf(args: Args): string | undefined {
  const file = args.text('ui-secret-file');
  if (file === undefined) return undefined;
  const secret = Buffer.from(readSource(file).bytes).toString('latin1').trim();
  if (secret.length >= 32) return secret;
  throw new UsageError(
    `${JSON.stringify(file)} must hold a secret of at least 32 characters`,
    'openssl rand -hex 32 prints one',
  );
}

/** The line with which the operator opens the web UI without a login. */
const oneTimeLine = (address: string): string => `open once: ${address}\n`;

type RunningThread = Pick<RunningUi, 'close'> & { readonly lines: string };

/** The parts of a running server that the web UI's thread reads. */
type ServerParts = Pick<UiSettings, 'inside' | 'found' | 'place' | 'installation'>;

function threadSettings(args: Args, server: ServerParts, io: Io): UiSettings {
  const { plainHttp, privateHosts, tokenServices = [] } = bundleSettings(args, io);
  const clusterName = args.text('cluster');
  return {
    ...server,
    host: io,
    flags: {
      registry: { plainHttp, privateHosts, tokenServices },
      policies: args.list('policy'),
      ...(clusterName === undefined ? {} : { clusterName }),
    },
    memory: io.memory,
    cluster: clusterAccessOf(args),
    webhookHost: listenOf(args).host,
    log: logOf(io),
    showOneTime: (address) => {
      try {
        (io.outOrThrow ?? io.out)(oneTimeLine(address));
      } catch {
        // Nobody reads standard output any more, and that must not end the webhook.
      }
    },
  };
}

/** Starts the web UI of a running server. `lines` give its address, and scripts read them. */
export async function startWebUi(
  args: Args,
  { exposure, ...settings }: WebUiFlags & ServerParts,
  io: Io,
): Promise<RunningUi & RunningThread> {
  const { startUi, hasLogin, CALLBACK_PATH } = await import('../../ui/index.ts');
  const log = logOf(io);
  const ui = await startUi(threadSettings(args, settings, io), exposure);
  const { url, port, oneTimeAddress } = ui;
  const login = hasLogin(settings.found) ? { redirectUri: url + CALLBACK_PATH } : {};
  log({ level: 'info', event: 'ui', message: 'the pages answer', url, port, ...login });
  return {
    ...ui,
    lines: `pages on ${url}/ui\n${oneTimeAddress === undefined ? '' : oneTimeLine(oneTimeAddress)}`,
  };
}

/** A server without a web UI starts its thread only for notifications, as soon as its Project has a receiver. */
export async function startWithoutWebUi(args: Args, server: ServerParts, io: Io): Promise<RunningThread> {
  const { inside, found } = server;
  const thread = openLazily(async () => {
    const { startNotifications } = await import('../../ui/index.ts');
    return startNotifications(threadSettings(args, server, io));
  });
  const startIfNeeded = async (): Promise<void> => {
    if ((inside.found() ?? found)?.project.environments.some(({ notify = [] }) => notify.length > 0))
      await thread.get();
  };
  const failed = (error: unknown): void =>
    logOf(io)({ level: 'error', event: 'notify', message: failureOf(error).message });
  // The thread takes this listener's place.
  inside.follow((subject) => void (subject === 'project' && startIfNeeded().catch(failed)));
  await startIfNeeded();
  return { lines: '', close: async () => (await thread.ifOpened())?.close() };
}
