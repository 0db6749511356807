// SPDX-License-Identifier: Apache-2.0
// `deploy --gitops` finds and wakes a Kustomization. No controller runs here, so the part applies the objects and reports in its place.
import { expectParts, expectSame } from '../checks/tally.ts';
import { printed, type Scene } from './scene.ts';

const DEFINITION = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: kustomizations.kustomize.toolkit.fluxcd.io}
spec:
  group: kustomize.toolkit.fluxcd.io
  scope: Namespaced
  names: {plural: kustomizations, kind: Kustomization}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
`;
const KUSTOMIZATION = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: apps, namespace: default}
spec: {targetNamespace: shop}
`;

export async function withGitOps(scene: Scene): Promise<void> {
  await scene.check(
    '--gitops applies nothing, and wakes and follows the Kustomization of the namespace',
    async () => {
      scene.write('flux/definition.yaml', DEFINITION);
      scene.write('flux/apps.yaml', KUSTOMIZATION);
      scene.write(
        'prices.yaml',
        'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: prices, namespace: shop}\n',
      );
      await scene.run(
        'kubectl apply -f flux/definition.yaml && kubectl wait --for condition=established -f flux/definition.yaml',
      );
      await scene.run('kubectl apply -f flux/apps.yaml');
      const running = scene.start('countersign deploy prices.yaml --gitops');
      await scene.approve(running);
      await printed(running, /Kustomization\/default\/apps: waiting/);
      expectSame('the object', await scene.stored('configmaps/prices'), undefined);
      const { annotations } = JSON.parse(await scene.run('kubectl get -f flux/apps.yaml -o json')).metadata;
      const status = {
        lastHandledReconcileAt: annotations['reconcile.fluxcd.io/requestedAt'],
        conditions: [{ type: 'Ready', status: 'True', observedGeneration: 2 }],
      };
      await scene.run(
        `kubectl apply -f prices.yaml && kubectl patch -f flux/apps.yaml --type merge -p '${JSON.stringify({ status })}'`,
      );
      expectParts('output', await scene.end(running), ['Flux has applied']);
    },
  );
}
