// SPDX-License-Identifier: Apache-2.0
// What the checks of the chart share: the cluster, and a few ways to act on it.
import { join } from 'node:path';
import { type Access, type ApiAnswer, call, elements, field, kubectl, must, run } from '../api.ts';
import type { Tally } from '../checks/tally.ts';
import { waitFor } from '../process.ts';
import { waitUntilReady } from '../workloads.ts';

export const ROOT = join(import.meta.dirname, '..', '..', '..');
export const CONFIGURATION =
  '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/countersign';

export interface Scene {
  readonly admin: Access;
  /** The API server's log of the administrator's writes, and of every request of the chart's service account. */
  readonly auditLog: string;
  readonly directory: string;
  readonly tally: Tally;
}

/** Waits until a condition holds. */
export async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<undefined> {
  await waitFor(what, async () => (await holds()) || undefined, { patienceMs: 120_000 });
  return undefined;
}

/** Runs kubectl, which must succeed without a warning. */
export async function mustKubectl(admin: Access, args: readonly string[], input?: string): Promise<string> {
  const { code, stdout, stderr } = await kubectl(admin, args, input);
  if (code !== 0 || stderr !== '') throw new Error(`kubectl ${args.join(' ')}: ${stderr}`);
  return stdout;
}

/** Runs a command of Helm, which must succeed, on the release of a namespace. */
export type Helm = (command: string, ...args: string[]) => Promise<string>;

export function helmOf(program: string, { admin, directory }: Scene, namespace: string): Helm {
  const homes = ['CACHE', 'CONFIG', 'DATA'].map((name) => `HELM_${name}_HOME=${join(directory, 'helm')}`);
  return async (command, ...args) => {
    const words = [...command.split(' '), 'countersign', ...args, '--namespace', namespace];
    const { code, stdout, stderr } = await run(
      'env',
      [...homes, program, ...words, '--kubeconfig', admin.kubeconfig],
      '',
      300_000,
    );
    if (code !== 0) throw new Error(`helm ${words.join(' ')}: ${stderr}`);
    return stdout;
  };
}

export const webhooksOf = async (admin: Access): Promise<readonly unknown[]> =>
  elements((await call(admin, 'GET', CONFIGURATION)).body, 'webhooks');

export const uidOf = async (admin: Access, path: string): Promise<unknown> =>
  field(await must(admin, 'GET', path), 'metadata', 'uid');

/** Waits until the StatefulSet has this many pods, all current and ready. Only pods that Pod Security admitted get that far. */
export const rolledOut = (admin: Access, namespace: string, replicas: number): Promise<void> =>
  waitUntilReady(admin, { kind: 'StatefulSet', namespace, name: 'countersign' }, replicas);

/** A pod that every pack denies. */
export const PRIVILEGED = {
  containers: [{ name: 'a', image: 'registry.example/a', securityContext: { privileged: true } }],
};

export const createPrivileged = (admin: Access, namespace: string): Promise<ApiAnswer> =>
  call(admin, 'POST', `/api/v1/namespaces/${namespace}/pods`, {
    metadata: { generateName: 'bad-' },
    spec: PRIVILEGED,
  });

/** Waits until the webhook denies a privileged pod in a namespace. */
export const untilDenied = (admin: Access, namespace: string): Promise<undefined> =>
  until(`a privileged pod is denied in ${namespace}`, async () => {
    const path = `/api/v1/namespaces/${namespace}/pods?dryRun=All`;
    const { status, message } = await call(admin, 'POST', path, {
      metadata: { name: 'bad' },
      spec: PRIVILEGED,
    });
    return status === 403 && message.includes('pod.privileged');
  });

export const createMap = (admin: Access, namespace: string, name?: string): Promise<ApiAnswer> =>
  call(admin, 'POST', `/api/v1/namespaces/${namespace}/configmaps`, {
    metadata: name === undefined ? { generateName: 'map-' } : { name },
  });

/** The status with which the API server would answer a drain that evicts a replica. */
export async function evict(admin: Access, namespace: string, ordinal: number): Promise<number> {
  const name = `countersign-${ordinal}`;
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
  return (
    await call(admin, 'POST', `/api/v1/namespaces/${namespace}/pods/${name}/eviction?dryRun=All`, eviction)
  ).status;
}
