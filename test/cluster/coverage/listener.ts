// SPDX-License-Identifier: Apache-2.0
// A webhook that allows everything and notes what the API server sends. It shows which requests a configuration selects.
import { once } from 'node:events';
import { createServer } from 'node:https';
import { json } from 'node:stream/consumers';
import type { Project } from '../../../engine/config/project.ts';
import { discoverKinds } from '../../../webhook/registration/configuration/discovery.ts';
import { buildConfiguration, webhooksOf } from '../../../webhook/registration/configuration/model.ts';
import type { NamespaceLists } from '../../../webhook/registration/configuration/protected_namespaces.ts';
import { policyScopeOf } from '../../../webhook/registration/configuration/scope.ts';
import { ensureCertificate } from '../../../webhook/registration/tls/certificate.ts';
import { type Access, call, field, must } from '../api.ts';
import { freePort } from '../process.ts';
import { CONFIGURATIONS, until } from '../registration/scene.ts';

export interface Listener {
  /** Writes the configuration of a Project, and waits until the API server uses it. */
  use(project: Partial<Project>, lists?: NamespaceLists): Promise<void>;
  /** The requests that arrive during some work, each as `OPERATION resource[/subresource]`. */
  during(work: () => Promise<unknown>): Promise<readonly string[]>;
  close(): Promise<void>;
}

const NAME = 'listener';

export async function startListener(admin: Access, directory: string): Promise<Listener> {
  const { key, cert, caCert } = await ensureCertificate({ directory, names: ['127.0.0.1'], now: new Date() });
  // The API server repeats a request to the same webhook if its cache was stale. Only requests to different webhooks count twice.
  const seen = new Map<string, string>();
  let [round, calledPath] = [0, ''];
  const server = createServer({ key, cert }, async (incoming, outgoing) => {
    const request = field(await json(incoming), 'request');
    const resource = [field(request, 'resource', 'resource'), field(request, 'subResource') ?? []].flat();
    const what = `${field(request, 'operation')} ${resource.join('/')}`;
    calledPath = incoming.url ?? '';
    seen.set(`${calledPath} ${what}`, what);
    const response = { uid: field(request, 'uid'), allowed: true };
    outgoing.setHeader('content-type', 'application/json');
    outgoing.end(JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response }));
  });
  const port = await freePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  await must(admin, 'POST', CONFIGURATIONS, { metadata: { name: NAME } });
  const probe = () =>
    call(admin, 'POST', '/api/v1/namespaces/default/configmaps?dryRun=All', { metadata: { name: 'probe' } });
  const aggregated = async ({ path }: { path: string }) => ({ value: await must(admin, 'GET', path) });
  return {
    async use(stated, lists) {
      const path = `/round-${++round}`;
      const project: Project = { environments: [], unmapped: 'warn', policies: [], digest: '', ...stated };
      const settings = {
        name: NAME,
        target: { url: `https://127.0.0.1:${port}${path}` },
        exempt: ['countersign'],
        kinds: [],
      };
      const scope = policyScopeOf(undefined, project, [
        { id: 'shop.example/Approved//named', environment: 'production' },
      ]);
      const configuration = buildConfiguration(
        settings,
        scope,
        await discoverKinds({ ask: aggregated }),
        lists,
      );
      const webhooks = webhooksOf(configuration, caCert).map((one, index) => ({
        ...one,
        clientConfig: { ...one.clientConfig, url: `${settings.target.url}/${index}` },
      }));
      await must(admin, 'PATCH', `${CONFIGURATIONS}/${NAME}`, { webhooks });
      await until('the API server uses the configuration', () =>
        probe().then(() => calledPath.startsWith(`${path}/`)),
      );
    },
    async during(work) {
      seen.clear();
      await work();
      return [...seen.values()];
    },
    async close() {
      await must(admin, 'DELETE', `${CONFIGURATIONS}/${NAME}`);
      await until('the API server has dropped the configuration', async () => {
        seen.clear();
        await probe();
        return seen.size === 0;
      });
      server.close().closeAllConnections();
    },
  };
}
