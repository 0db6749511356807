// SPDX-License-Identifier: Apache-2.0
// Small objects for sets.
import type { JsonObject } from '../../../engine/manifest/index.ts';
import type { Thing } from './world.ts';

const metadata = (name: string, more: JsonObject = {}): Thing['metadata'] => ({
  name,
  namespace: 'shop',
  ...more,
});

export const config = (name: string, value = '1', more: JsonObject = {}): Thing => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: metadata(name, more),
  data: { value },
});

const template = (version: string, pod: JsonObject, container: JsonObject): JsonObject => ({
  metadata: { labels: { app: 'web' } },
  spec: { containers: [{ name: 'web', image: `registry.example/web:${version}`, ...container }], ...pod },
});

/** The parts of a Deployment that a test may add to. */
interface Parts {
  readonly name?: string;
  readonly metadata?: JsonObject;
  readonly spec?: JsonObject;
  readonly pod?: JsonObject;
  readonly container?: JsonObject;
}

export const web = (
  version = '1',
  { name = 'web', pod = {}, container = {}, ...parts }: Parts = {},
): Thing => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: metadata(name, parts.metadata),
  spec: {
    replicas: 2,
    selector: { matchLabels: { app: 'web' } },
    template: template(version, pod, container),
    ...parts.spec,
  },
});

export const job = (version = '1', more: JsonObject = {}): Thing => ({
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: metadata('migrate', more),
  spec: { template: template(version, { restartPolicy: 'Never' }, {}) },
});

export const secret = (
  data: JsonObject,
  type = 'Opaque',
  name = 'database',
  more: JsonObject = {},
): Thing => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: metadata(name, more),
  type,
  data,
});

export const POLICY: Thing = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  metadata: metadata('closed'),
  spec: { podSelector: {} },
};

/** The Secret in which Helm stores a revision of a release. */
export const release = (status: string, name = 'shop'): Thing =>
  secret({ release: 'AA==' }, 'helm.sh/release.v1', `sh.helm.release.v1.${name}.v3`, { labels: { status } });

/** An object with the annotations that Helm adds. */
export const byHelm = (thing: Thing, name = 'shop'): Thing => ({
  ...thing,
  metadata: { ...thing.metadata, annotations: { 'meta.helm.sh/release-name': name } },
});
