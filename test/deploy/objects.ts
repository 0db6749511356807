// SPDX-License-Identifier: Apache-2.0
// Reads rendered manifests for the tests, and lays out the volumes of their pod as a kubelet does.
import { chmodSync, mkdirSync, readdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parseAllDocuments } from 'yaml';

/** One rule of a Role or ClusterRole. */
interface RoleRule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly verbs: readonly string[];
}

interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: {
    readonly secretKeyRef?: { readonly name: string; readonly key: string };
    readonly fieldRef?: { readonly fieldPath: string };
  };
}

interface Mount {
  readonly name: string;
  readonly mountPath: string;
  readonly readOnly?: boolean;
}

interface Item {
  readonly key: string;
  readonly path: string;
}

interface PodSpec {
  readonly securityContext: { readonly runAsUser?: number; readonly runAsGroup?: number };
  readonly containers: readonly {
    args: readonly string[];
    env: readonly Variable[];
    volumeMounts: readonly Mount[];
  }[];
  readonly volumes: readonly {
    readonly name: string;
    readonly configMap?: { readonly name: string; readonly items?: readonly Item[] };
    readonly secret?: { readonly secretName: string; readonly items?: readonly Item[] };
  }[];
}

/** An object of the chart, with the fields that tests read. */
export interface ChartObject {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly data?: Readonly<Record<string, string>>;
  readonly rules?: readonly RoleRule[];
  readonly roleRef?: { readonly name: string };
  readonly spec?: { readonly template?: { readonly spec: PodSpec }; readonly [field: string]: unknown };
}

export const objectsOf = (text: string): ChartObject[] =>
  parseAllDocuments(text).flatMap((document) => document.toJS() ?? []);

/** The first object of a kind. Throws if there is none. */
export function objectOf(objects: readonly ChartObject[], kind: string): ChartObject {
  const found = objects.find((object) => object.kind === kind);
  if (found === undefined) throw new Error(`there is no ${kind}`);
  return found;
}

/** The parts of the server's pod that a kubelet needs to run it. */
export interface ServerPod extends Pick<PodSpec, 'volumes'> {
  readonly user: number;
  readonly group: number;
  readonly args: readonly string[];
  readonly env: readonly Variable[];
  readonly mounts: readonly Mount[];
}

export function podOf(objects: readonly ChartObject[]): ServerPod {
  const spec = objectOf(objects, 'StatefulSet').spec?.template?.spec;
  const container = spec?.containers[0];
  if (spec === undefined || container === undefined) throw new Error('the StatefulSet has no container');
  const { runAsUser: user = 0, runAsGroup: group = 0 } = spec.securityContext;
  const { args, env, volumeMounts: mounts } = container;
  return { user, group, args, env, mounts, volumes: spec.volumes };
}

/** The decoded fields of a ConfigMap or a Secret. @throws if it is missing */
export function dataOf(objects: readonly ChartObject[], kind: string, name: string): Record<string, string> {
  const found = objects.find((object) => object.kind === kind && object.metadata.name === name);
  if (found === undefined) throw new Error(`there is no ${kind} ${name}`);
  const decoded = (text: string): string =>
    kind === 'Secret' ? Buffer.from(text, 'base64').toString() : text;
  return Object.fromEntries(Object.entries(found.data ?? {}).map(([key, text]) => [key, decoded(text)]));
}

/** Creates or updates the folder of a volume. It has the files of its ConfigMap or Secret, or is empty. */
export function writeVolume(objects: readonly ChartObject[], volume: string, folder: string): void {
  mkdirSync(folder, { recursive: true });
  chmodSync(folder, 0o2775);
  const { configMap, secret } = podOf(objects).volumes.find(({ name }) => name === volume) ?? {};
  const data =
    (configMap && dataOf(objects, 'ConfigMap', configMap.name)) ??
    (secret && dataOf(objects, 'Secret', secret.secretName));
  if (data === undefined) return;
  const items = (configMap ?? secret)?.items ?? Object.keys(data).map((key) => ({ key, path: key }));
  writeLinked(folder, Object.fromEntries(items.map(({ key, path }) => [path, data[key] ?? ''])));
}

/** Writes files as a kubelet does: into a hidden folder, which the link `..data` names. Each visible name is a link through `..data`. */
function writeLinked(folder: string, files: Readonly<Record<string, string>>): void {
  const present = readdirSync(folder);
  const hidden = join(folder, `..version_${present.length}`);
  mkdirSync(hidden);
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(hidden, path)), { recursive: true });
    writeFileSync(join(hidden, path), text);
  }
  symlinkSync(basename(hidden), join(folder, '..data_tmp'));
  renameSync(join(folder, '..data_tmp'), join(folder, '..data'));
  for (const name of readdirSync(hidden).filter((one) => !present.includes(one)))
    symlinkSync(join('..data', name), join(folder, name));
}

/** One verb on one resource. Without `namespace` it holds in the whole cluster, and without `name` for every object. */
export interface Right {
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly namespace: string | undefined;
  readonly name: string | undefined;
}

/** Each single right that the roles among the objects grant. */
export function rightsOf(objects: readonly ChartObject[]): Right[] {
  const rights: Right[] = [];
  for (const { metadata, rules = [] } of objects)
    for (const { apiGroups, resources, verbs, resourceNames = [undefined] } of rules)
      for (const group of apiGroups)
        for (const resource of resources)
          for (const name of resourceNames)
            rights.push(
              ...verbs.map((verb) => ({ verb, group, resource, namespace: metadata.namespace, name })),
            );
  return rights;
}
