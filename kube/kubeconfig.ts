// SPDX-License-Identifier: Apache-2.0
// Reads kubeconfigs and authenticates as kubectl does. Only this file uses the Kubernetes client library. Loaded only when a cluster is used.

import { existsSync, readFileSync } from 'node:fs';
import type { RequestOptions } from 'node:https';
import { delimiter, dirname, join, resolve } from 'node:path';
import type { KubeConfig, User } from '@kubernetes/client-node';
import { at, listAt } from '../base/json/fields.ts';
import { ClusterError } from './error.ts';
import { resolveCommand } from './plugin.ts';

/** Selects a kubeconfig and a context. The defaults are kubectl's. */
export interface ContextOptions {
  readonly kubeconfig?: string;
  readonly context?: string;
  /** Uses the service account of the pod instead of a kubeconfig. */
  readonly inCluster?: boolean;
  readonly env: Readonly<Record<string, string | undefined>>;
}

/** A cluster of a kubeconfig. */
export type KubeCluster = NonNullable<ReturnType<KubeConfig['getCurrentCluster']>>;

/** A user of a kubeconfig. */
export type KubeUser = User;

/** A context of a kubeconfig. */
export interface KubeconfigContext {
  /** Absent for the service account of a pod. */
  readonly name?: string;
  readonly cluster: KubeCluster;
  readonly user: KubeUser;
  /** The settings for credential plugins in the kubeconfig's entry for this cluster. */
  readonly extension: unknown;
}

/** The error for a kubeconfig that cannot be used. */
export const unusableKubeconfig = (why: string, cause?: unknown): ClusterError =>
  new ClusterError('CLUSTER_CONFIG', `the kubeconfig cannot be used: ${why}`, {
    cause,
    hint: 'choose another with --kubeconfig FILE and --context NAME; kubectl config view shows the current one',
  });

type Client = typeof import('@kubernetes/client-node');

/**
 * Finds the cluster and the user to connect with. `inCluster` selects the pod's service account. Otherwise the named or current context of
 * the kubeconfig files counts, and the service account only if there is no file.
 * Rejects with {ClusterError} CLUSTER_CONFIG
 */
export async function readContext({
  kubeconfig,
  context,
  inCluster,
  env,
}: ContextOptions): Promise<KubeconfigContext> {
  if (inCluster === true) return inClusterContext(env);
  const client = await import('@kubernetes/client-node');
  const files = filesOf({ kubeconfig, env });
  let config: KubeConfig;
  try {
    config = files.length === 0 ? inClusterConfig(client) : merged(client, files);
  } catch (cause) {
    throw cause instanceof ClusterError ? cause : unusableKubeconfig('it cannot be read', cause);
  }
  if (context !== undefined) {
    if (config.getContextObject(context) === null)
      throw unusableKubeconfig(`it has no context ${JSON.stringify(context)}`);
    config.setCurrentContext(context);
  }
  const cluster = config.getCurrentCluster();
  if (cluster === null) throw unusableKubeconfig('its current context names no cluster');
  const extension = files.map((file) => extensionIn(client, file, cluster.name)).find(Boolean);
  const user = config.getCurrentUser() ?? { name: 'nobody' };
  return { ...(files.length > 0 && { name: config.getCurrentContext() }), cluster, user, extension };
}

const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';

/** The service account of the pod. The client library reads the token again each minute, because the kubelet replaces it. */
function inClusterContext(env: ContextOptions['env']): KubeconfigContext {
  const [host, port = '443'] = [env['KUBERNETES_SERVICE_HOST'], env['KUBERNETES_SERVICE_PORT']];
  const tokenFile = join(ACCOUNT, 'token');
  if (!host || !existsSync(tokenFile))
    throw new ClusterError('CLUSTER_CONFIG', '--in-cluster requires a pod with a service account token', {
      hint: 'set automountServiceAccountToken: true in the pod; outside a cluster, use --kubeconfig FILE',
    });
  const server = `https://${host.includes(':') ? `[${host}]` : host}:${port}`;
  return {
    cluster: { name: 'in-cluster', server, caFile: join(ACCOUNT, 'ca.crt'), skipTLSVerify: false },
    user: { name: 'in-cluster', authProvider: { name: 'tokenFile', config: { tokenFile } } },
    extension: undefined,
  };
}

/** The files of `--kubeconfig`, which may be a list as in KUBECONFIG. Without it, kubectl's defaults. */
function filesOf({
  kubeconfig,
  env,
}: {
  readonly kubeconfig?: string | undefined;
  readonly env: ContextOptions['env'];
}): readonly string[] {
  if (kubeconfig === undefined) return defaultFiles(env);
  const listed = kubeconfig.split(delimiter);
  return listed.every((file) => existsSync(file)) ? listed : [kubeconfig];
}

/** The flags with which another process reaches the same cluster, from any folder and after the current context has changed. */
export async function namedContext(
  options: ContextOptions,
): Promise<{ readonly kubeconfig: string; readonly context: string }> {
  const files = filesOf(options).map((file) => resolve(file));
  const context =
    options.context ?? merged(await import('@kubernetes/client-node'), files).getCurrentContext();
  return { kubeconfig: files.join(delimiter), context };
}

/** The existing files of KUBECONFIG, or else the file in the home folder. */
function defaultFiles(env: ContextOptions['env']): readonly string[] {
  const listed = (env['KUBECONFIG'] ?? '').split(delimiter).filter((file) => file !== '');
  const home = env['HOME'] ?? env['USERPROFILE'];
  const files = listed.length > 0 || home === undefined ? listed : [join(home, '.kube', 'config')];
  return files.filter((file) => existsSync(file));
}

/**
 * Without a kubeconfig, uses the service account of the pod. Outside a pod this fails, where the client library would try localhost:8080.
 */
function inClusterConfig(client: Client): KubeConfig {
  const config = new client.KubeConfig();
  config.loadFromDefault();
  if (config.getCurrentContext() === 'inClusterContext') return config;
  throw unusableKubeconfig('there is no file');
}

/** Merges several files as kubectl does. The first entry of each name and the first current context count. */
function merged(client: Client, files: readonly string[]): KubeConfig {
  const all = files.map((file) => {
    const config = new client.KubeConfig();
    config.loadFromFile(file);
    const users = config
      .getUsers()
      .map((user): KubeUser => ({ ...user, exec: resolveCommand(user.exec, dirname(file)) }));
    return { config, users };
  });
  const config = new client.KubeConfig();
  config.loadFromOptions({
    clusters: firstOfEach(all.flatMap((one) => one.config.getClusters())),
    contexts: firstOfEach(all.flatMap((one) => one.config.getContexts())),
    users: firstOfEach(all.flatMap((one) => one.users)),
    currentContext: all.map((one) => one.config.getCurrentContext()).find(Boolean),
  });
  return config;
}

const firstOfEach = <T extends { readonly name: string }>(all: readonly T[]): readonly T[] =>
  all.filter(({ name }, index) => all.findIndex((one) => one.name === name) === index);

const EXTENSION = 'client.authentication.k8s.io/exec';

/** The client library ignores extensions. @see https://kubernetes.io/docs/reference/config-api/client-authentication.v1/ */
function extensionIn(client: Client, file: string, cluster: string): unknown {
  const value: unknown = client.loadYaml(readFileSync(file, 'utf8'));
  const named = (list: readonly unknown[], name: string): unknown =>
    list.find((one) => at(one, 'name') === name);
  const found = at(named(listAt(value, 'clusters'), cluster), 'cluster');
  return at(named(listAt(found, 'extensions'), EXTENSION), 'extension');
}

/** Returns the options for requests as this user: credentials, CA and proxy. Rejects with {ClusterError} CLUSTER_CONFIG */
export async function openIdentity(
  cluster: KubeCluster,
  user: KubeUser,
): Promise<() => Promise<RequestOptions>> {
  const client = await import('@kubernetes/client-node');
  const config = new client.KubeConfig();
  config.loadFromClusterAndUser(cluster, user);
  return async () => {
    // Must be set here: some CI images set NODE_TLS_REJECT_UNAUTHORIZED=0, which would otherwise send the token to an unverified server.
    const options: RequestOptions = { rejectUnauthorized: true, headers: {} };
    await config.applyToHTTPSOptions(options).catch((cause: unknown) => {
      throw unusableKubeconfig('its credentials cannot be read', cause);
    });
    return { ...options, headers: trimmed(options.headers) };
  };
}

/** Removes the line break that a token from a file may end with, because headers cannot contain one. */
const trimmed = (headers: object | undefined): Record<string, string> =>
  Object.fromEntries(Object.entries(headers ?? {}).map(([name, value]) => [name, String(value).trim()]));
