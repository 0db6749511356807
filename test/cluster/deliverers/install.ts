// SPDX-License-Identifier: Apache-2.0
// The steps that the installation of each deliverer takes.
import { grant, serviceAccount } from '../accounts.ts';
import { type Access, call, kubectl } from '../api.ts';
import { waitFor } from '../process.ts';

/** Runs kubectl and returns its output. Throws unless it succeeded. */
export async function mustKubectl(access: Access, args: readonly string[], input?: string): Promise<string> {
  const { code, stdout, stderr } = await kubectl(access, args, input);
  if (code !== 0) throw new Error(`kubectl ${args.join(' ')}: ${stderr}`);
  return stdout;
}

/** Installs the CustomResourceDefinitions in these files or folders, and waits until the API server serves them. */
export async function installDefinitions(admin: Access, paths: readonly string[]): Promise<void> {
  const files = paths.flatMap((path) => ['-f', path]);
  await mustKubectl(admin, ['apply', '--server-side', ...files]);
  // kubectl wait fails at once for a definition that has no conditions yet.
  const isEstablished = async (): Promise<true | undefined> =>
    (await kubectl(admin, ['wait', '--for=condition=Established', ...files])).code === 0 || undefined;
  await waitFor('the definitions are established', isEstablished, { patienceMs: 180_000 });
}

/** Creates a service account that may do everything, as the manifests of Flux and Argo CD do. The namespace is created if it is missing. */
export async function controllerAccount(admin: Access, namespace: string, name: string): Promise<Access> {
  await call(admin, 'POST', '/api/v1/namespaces', { metadata: { name: namespace } });
  await grant(admin, 'cluster-admin', { namespace, name });
  return serviceAccount(admin, namespace, name);
}
