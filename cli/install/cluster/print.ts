// SPDX-License-Identifier: Apache-2.0
// `install --print`: writes the manifests for Flux, Argo CD or kubectl. They hold no key and no password: the server creates its own keys.
import { npmYaml } from '../../../engine/manifest/npm_yaml.ts';
import { hostOf } from '../../io.ts';
import type { Run } from '../place.ts';
import { type ChartInputs, OWN_SECRET, renderChart } from './chart.ts';
import { memoryObject } from './settings.ts';

/** Deleting the namespace would delete the ledger and the keys. */
const KEPT = {
  'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
  'kustomize.toolkit.fluxcd.io/prune': 'disabled',
};

/** Renders now, and prints when the returned function is called. */
export async function printManifests(
  inputs: Omit<ChartInputs, 'hasSessions'>,
  run: Pick<Run, 'io' | 'reader' | 'cluster'> & { readonly out: (text: string) => void },
): Promise<() => Promise<undefined>> {
  const { namespace, settings, project } = inputs;
  const hasSessions = settings.uiUrl !== undefined && (settings.replicas ?? 1) > 1;
  const { text } = await renderChart({ ...inputs, hasSessions }, run);
  const own = [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, annotations: KEPT } },
    memoryObject(namespace, { settings }),
  ];
  const fields = [
    ...(hasSessions ? ['--from-literal=sessions="$(openssl rand -hex 32)"'] : []),
    ...(settings.hasPassword ? ['--from-literal=postgres=PASSWORD'] : []),
  ];
  return async () => {
    const { note } = hostOf(run.io);
    run.out(
      `${own.map((object) => `---\n${npmYaml().stringify(object, { lineWidth: 0 })}`).join('')}${text.startsWith('---') ? '' : '---\n'}${text}`,
    );
    if (fields.length > 0)
      note(
        `the manifests hold no secret, so create it: kubectl create secret generic ${OWN_SECRET} --namespace ${namespace} ${fields.join(' ')}`,
      );
    if (project.server === undefined)
      note(
        'the server creates its keys at its first start. Then run this command again: it writes "server" into the Project, and prints the manifests with it',
      );
    return undefined;
  };
}
