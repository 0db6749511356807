// SPDX-License-Identifier: Apache-2.0
// The flags that shape the ValidatingWebhookConfiguration, which tells the API server which requests to send to the webhook. `serve` prints
// it (`--print-manifest`) or keeps it current in the cluster (`--register`).

import { codeOf, messageOf } from '../../base/error.ts';
import type { Project } from '../../engine/config/project.ts';
import type { PackedEvaluator } from '../../engine/evaluate/packed.ts';
import { loadLock, memoryFile } from '../../project/bundles/lock.ts';
import type { ConfigurationSettings, PolicySettings, RegistrationSettings } from '../../webhook/index.ts';
import type { Args, Flags } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { hostOf, type Io } from '../io.ts';
import { connectionOf, DEFAULT_NAMESPACE } from './cluster.ts';

export const DEFAULT_NAME = 'countersign';
const OVERLAP_SECONDS = { usual: 300, most: 86_400 } as const;
/** Kubernetes allows no more. */
const MOST_TIMEOUT_SECONDS = 30;
const CONNECTED = ['in-cluster', 'kubeconfig'];
const CONFIGURING = ['print-manifest', 'register'];

export const REGISTRATION_FLAGS: Flags = {
  'print-manifest': { help: 'print the ValidatingWebhookConfiguration for this server and exit' },
  register: {
    needs: CONNECTED,
    help: 'keep the ValidatingWebhookConfiguration current: its rules, its CAs, and changes of the CA',
  },
  configuration: {
    value: 'NAME',
    needs: CONFIGURING,
    help: `name of the ValidatingWebhookConfiguration (default ${DEFAULT_NAME})`,
  },
  service: {
    value: 'NAME[:PORT]',
    excludes: ['url'],
    help: `service in --namespace through which the API server reaches this server (default ${DEFAULT_NAME}:443)`,
  },
  url: {
    value: 'URL',
    needs: CONFIGURING,
    help: 'where the API server reaches this server, instead of a service; its host is also added to the certificate',
  },
  'exempt-namespace': {
    value: 'NAME',
    multiple: true,
    needs: CONFIGURING,
    help: 'further namespace that is never sent to the webhook, for example where the pod network or the database runs',
  },
  'judge-kind': {
    value: 'KIND[.GROUP]',
    multiple: true,
    needs: CONFIGURING,
    help: 'further kind that is sent to the webhook, besides those that the policies name',
  },
  'webhook-timeout': {
    value: 'SECONDS',
    needs: CONFIGURING,
    help: `how long the API server waits for a response (default 10, at most ${MOST_TIMEOUT_SECONDS})`,
  },
  secret: {
    value: 'NAME',
    needs: CONNECTED,
    help: 'Secret in --namespace that holds the CAs and keys of all replicas (default: the state folder holds them)',
  },
  'ca-overlap': {
    value: 'SECONDS',
    needs: ['register'],
    help: `how long both CAs are trusted before and after a change of the CA (default ${OVERLAP_SECONDS.usual})`,
  },
};

/** RFC 1123: namespaces and services are labels, and other objects may have dots in their names. */
const LABEL = /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/;

/** @throws {UsageError} unless Kubernetes accepts the name */
export function checkedObjectName(flag: string, name: string, { hasDots = false } = {}): string {
  if (name.length <= 253 && (hasDots ? name.split('.') : [name]).every((part) => LABEL.test(part)))
    return name;
  throw new UsageError(
    `--${flag} ${JSON.stringify(name)} must be the name of a Kubernetes object`,
    'use lower-case letters, digits and "-", at most 63 of them',
  );
}

function serviceOf(args: Args): { name: string; namespace: string; port: number } {
  const text = args.text('service') ?? DEFAULT_NAME;
  const [, name = text, port = '443'] = /^(.*):(\d{1,5})$/.exec(text) ?? [];
  if (Number(port) < 1 || Number(port) > 65_535)
    throw new UsageError(
      `--service ${JSON.stringify(text)} must have a port from 1 to 65535`,
      `for example ${DEFAULT_NAME}:443`,
    );
  const namespace = checkedObjectName('namespace', args.text('namespace') ?? DEFAULT_NAMESPACE);
  return { name: checkedObjectName('service', name), namespace, port: Number(port) };
}

/** The names in the certificate, besides the address that the server listens on. Rejects with {WebhookError} URL_UNUSABLE */
export async function certificateNames(args: Args): Promise<readonly string[]> {
  const { hostOfUrl } = await import('../../webhook/index.ts');
  const [{ name, namespace }, url] = [serviceOf(args), args.text('url')];
  return [`${name}.${namespace}.svc`, ...args.list('host'), ...(url === undefined ? [] : [hostOfUrl(url)])];
}

async function configurationOf(args: Args): Promise<ConfigurationSettings> {
  const { parseKindFlag } = await import('../../webhook/index.ts');
  const [service, url] = [serviceOf(args), args.text('url')];
  // The server's own namespace is exempt, so that it can always restart. With `--url` it has one only if `--namespace` names it.
  const own = url === undefined || args.has('namespace') ? [service.namespace] : [];
  return {
    name: checkedObjectName('configuration', args.text('configuration') ?? DEFAULT_NAME, { hasDots: true }),
    target: url === undefined ? { service } : { url },
    exempt: [
      ...own,
      ...args.list('exempt-namespace').map((name) => checkedObjectName('exempt-namespace', name)),
    ],
    kinds: args.list('judge-kind').map(parseKindFlag),
    timeoutSeconds: secondsOf(args, 'webhook-timeout', MOST_TIMEOUT_SECONDS),
  };
}

function secondsOf(args: Args, flag: string, most: number): number | undefined {
  const text = args.text(flag);
  if (text === undefined) return undefined;
  if (/^[1-9]\d*$/.test(text) && Number(text) <= most) return Number(text);
  throw new UsageError(
    `--${flag} ${JSON.stringify(text)} must be a number of seconds`,
    `use a whole number from 1 to ${most}`,
  );
}

function secretOf(args: Args): string | undefined {
  const name = args.text('secret');
  return name === undefined ? undefined : checkedObjectName('secret', name, { hasDots: true });
}

/**
 * What the server maintains in its cluster: the configuration (`--register`), the Secret with its CAs and keys (`--secret`), or both.
 * Undefined if neither.
 * Rejects with {UsageError}
 */
export async function registrationOf(args: Args): Promise<RegistrationSettings | undefined> {
  if (!args.has('register') && !args.has('secret')) return undefined;
  return {
    configuration: args.has('register') ? await configurationOf(args) : undefined,
    secret: secretOf(args),
    hasOwnKey: args.has('key'), // a record key that the operator named stays out of the Secret
    overlapMs: (secondsOf(args, 'ca-overlap', OVERLAP_SECONDS.most) ?? OVERLAP_SECONDS.usual) * 1000,
  };
}

/** The flags that change nothing in the printed configuration. They are allowed, so that the server's command line can be used as it is. */
export const NOT_PRINTED: ReadonlySet<string> = new Set([
  ...['listen', 'refresh', 'follow', 'key', 'metrics-token-file', 'threads', 'readers', 'drain-delay'],
  ...['register', 'ca-overlap', 'ledger', 'publish', 'warn', 'client-ca', 'client-name'],
  ...['publish-every', 'key-password-file', 'audit-every', 'audit-without', 'revision-file'],
  ...['ui-listen', 'ui-url', 'ui-cert', 'ui-key', 'ui-behind-proxy', 'ui-secret-file'],
]);

/** The server whose configuration is printed. */
export interface PrintedServer {
  readonly state: string;
  readonly project: Project | undefined;
  readonly policySettings: () => PolicySettings;
}

/** Prints the configuration that `--register` would write. */
export async function printManifest(args: Args, server: PrintedServer, io: Io): Promise<ExitCode> {
  const { printedConfiguration } = await import('../../webhook/index.ts');
  const { state: directory, project } = server;
  const request = {
    settings: await configurationOf(args),
    names: await certificateNames(args),
    secret: secretOf(args),
  };
  // The compiled policies (`parts`) name further kinds to send to the webhook. The default pack names none, so it is not loaded.
  const isChosen = project !== undefined || args.has('policy') || args.has('pack');
  const parts = isChosen ? await loadEvaluator(server, io) : undefined;
  const connection = await connectionOf(args, io);
  try {
    io.out(await printedConfiguration({ ...request, parts, project, directory, connection }, hostOf(io)));
  } finally {
    connection?.api.close();
  }
  return 0;
}

const UNREACHABLE: ReadonlySet<string> = new Set([
  'POLICY_UNREADABLE',
  'REGISTRY_UNAVAILABLE',
  'REGISTRY_REFUSED',
  'TRUST_UNAVAILABLE',
]);

/**
 * Loads the policies, which name the kinds to send. The configuration is often printed on a machine that cannot reach them, so that is only
 * a warning. Faulty policies are an error.
 */
async function loadEvaluator(
  { state, policySettings }: PrintedServer,
  io: Io,
): Promise<PackedEvaluator | undefined> {
  const { policyLoader } = await import('../../webhook/index.ts');
  const silent = { now: io.now, note: () => undefined, warn: () => undefined };
  try {
    return (await policyLoader(policySettings(), silent)(loadLock(memoryFile(state)))).parts;
  } catch (error) {
    if (!UNREACHABLE.has(String(codeOf(error)))) throw error;
    hostOf(io).warn(
      `the configuration leaves out the kinds that the policies name, because they cannot be reached: ${messageOf(error)}`,
      'print it where the policies can be loaded, or name the kinds with --judge-kind',
    );
    return undefined;
  }
}
