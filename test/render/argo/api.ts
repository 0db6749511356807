// SPDX-License-Identifier: Apache-2.0
// Answers the few reads with which Argo CD's server starts, so that it generates Applications without a cluster.
import { createServer, type Server } from 'node:http';
import { CLUSTERS } from './sets.ts';

const metadata = (name: string): object => ({
  name,
  namespace: 'argocd',
  labels: { 'app.kubernetes.io/part-of': 'argocd' },
});

const ARGO = 'argoproj.io/v1alpha1';

const RESOURCES: Readonly<
  Record<string, readonly [apiVersion: string, kind: string, items: readonly object[]]>
> = {
  configmaps: ['v1', 'ConfigMap', [{ metadata: metadata('argocd-cm'), data: { 'admin.enabled': 'false' } }]],
  secrets: [
    'v1',
    'Secret',
    [
      { metadata: metadata('argocd-secret'), data: { 'server.secretkey': btoa('nobody logs in') } },
      ...CLUSTERS,
    ],
  ],
  appprojects: [ARGO, 'AppProject', [{ metadata: metadata('default'), spec: { sourceRepos: ['*'] } }]],
  applications: [ARGO, 'Application', []],
  applicationsets: [ARGO, 'ApplicationSet', []],
};

const resourceList = (groupVersion: string): object => ({
  kind: 'APIResourceList',
  groupVersion,
  resources: Object.entries(RESOURCES)
    .filter(([, [apiVersion]]) => apiVersion === groupVersion)
    .map(([name, [, kind]]) => ({ name, kind, namespaced: true, verbs: ['get', 'list', 'watch'] })),
});

const DISCOVERY: Readonly<Record<string, object>> = {
  '/api': { kind: 'APIVersions', versions: ['v1'] },
  '/apis': {
    kind: 'APIGroupList',
    groups: [{ name: 'argoproj.io', versions: [{ groupVersion: ARGO, version: 'v1alpha1' }] }],
  },
  '/api/v1': resourceList('v1'),
  [`/apis/${ARGO}`]: resourceList(ARGO),
};

function answerTo({ pathname, searchParams }: URL): object | undefined {
  const [, resource = '', name] =
    /^\/apis?\/.*?v1\w*(?:\/namespaces\/argocd)?\/(\w+)(?:\/(.+))?$/.exec(pathname) ?? [];
  const known = RESOURCES[resource];
  if (known === undefined) return DISCOVERY[pathname];
  const [apiVersion, kind, all] = known;
  const wanted = name ?? searchParams.get('fieldSelector')?.match(/^metadata\.name=(.+)/)?.[1];
  const labels = (searchParams.get('labelSelector') ?? '').split(',').filter((label) => label.includes('='));
  const fields = [...labels, ...(wanted === undefined ? [] : [`name=${wanted}`])];
  const items = all
    .filter((item) =>
      fields.every((field) => JSON.stringify(item).includes(`"${field.replace('=', '":"')}"`)),
    )
    .map((item) => ({ apiVersion, kind, ...item }));
  return name === undefined
    ? { apiVersion, kind: `${kind}List`, metadata: { resourceVersion: '1' }, items }
    : items[0];
}

export const serveApi = (port: number): Server =>
  createServer((request, response) => {
    const url = new URL(request.url ?? '', 'http://127.0.0.1');
    response.setHeader('content-type', 'application/json');
    if (url.searchParams.has('watch') && !url.searchParams.has('sendInitialEvents'))
      return response.flushHeaders();
    const answer = url.searchParams.has('watch') ? undefined : answerTo(url);
    response.statusCode = answer === undefined ? 404 : 200;
    response.end(
      JSON.stringify(answer ?? { apiVersion: 'v1', kind: 'Status', reason: 'NotFound', code: 404 }),
    );
  }).listen(port, '127.0.0.1');
