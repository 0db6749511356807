// SPDX-License-Identifier: Apache-2.0
// Watches the cluster's CustomResourceDefinitions, and its default StorageClass and IngressClass. The API server fills in values from them
// before the webhook sees an object. The comparison with the approved object must know them, or it would report these values as changes.
import { at, textAt } from '../../base/json/fields.ts';
import { type Definition, type Definitions, definitionOf } from '../../engine/delivery/compare/index.ts';
import { type ClusterApi, openWatch } from '../../kube/index.ts';
import type { Log } from '../observability/log.ts';

interface DefinedKind {
  readonly group: string;
  readonly kind: string;
  readonly plural: string;
  readonly scope: 'Namespaced' | 'Cluster';
}

/** The definitions of a cluster, as last seen. */
export interface WatchedDefinitions {
  readonly definitions: Definitions;
  all(): readonly DefinedKind[];
  /** Milliseconds since the API server last confirmed the definitions. */
  ageMs(): number;
  /** Resolves when the first listing has succeeded or failed. */
  readonly ready: Promise<unknown>;
  close(): Promise<void>;
}

const DEFAULT_MARKS = [
  'storageclass.kubernetes.io/is-default-class',
  'storageclass.beta.kubernetes.io/is-default-class',
  'ingressclass.kubernetes.io/is-default-class',
];

/** The part of a CustomResourceDefinition that the watch caches. */
interface CachedDefinition {
  /** Changes only with the `spec`. */
  readonly generation: string;
  readonly definition: Definition;
  readonly names: DefinedKind;
}

/** Cuts a CustomResourceDefinition down to what the watch caches. Undefined leaves it out. `before` is its previous cached form. */
function reduceDefinition(
  object: unknown,
  before: CachedDefinition | undefined,
): CachedDefinition | undefined {
  // The API server does not serve a definition whose kind belongs to another definition.
  const accepted = at(object, 'status', 'acceptedNames', 'kind');
  if (accepted !== at(object, 'spec', 'names', 'kind')) return undefined;
  const generation = `${at(object, 'metadata', 'uid')} ${at(object, 'metadata', 'generation')}`;
  if (before?.generation === generation) return before;
  const definition = definitionOf(object);
  if (definition === undefined) return undefined;
  const plural = textAt(object, 'spec', 'names', 'plural') ?? '';
  const scope = at(object, 'spec', 'scope') === 'Cluster' ? 'Cluster' : 'Namespaced';
  return { generation, definition, names: { group: definition.group, kind: definition.kind, plural, scope } };
}

/** Undefined leaves a class out of the watch's cache, so that cache holds only the default classes. */
const isMarkedDefault = (object: unknown): true | undefined =>
  DEFAULT_MARKS.some((mark) => at(object, 'metadata', 'annotations', mark) === 'true') || undefined;

/** Starts to watch the definitions and the classes. It requires the rights to list and watch them. A failure is logged and retried. */
export function openDefinitions(api: ClusterApi, log: Log, onChange?: () => void): WatchedDefinitions {
  let byKind: ReadonlyMap<string, Definition> | undefined;
  const watch = openWatch(api, {
    path: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
    reduce: reduceDefinition,
    onChange: () => {
      byKind = undefined;
      onChange?.();
    },
    log,
  });
  const defaultsAt = (path: string) =>
    openWatch(api, { path, onlyMetadata: true, reduce: isMarkedDefault, log });
  const classes = {
    StorageClass: defaultsAt('/apis/storage.k8s.io/v1/storageclasses'),
    IngressClass: defaultsAt('/apis/networking.k8s.io/v1/ingressclasses'),
  };
  const watches = [watch, ...Object.values(classes)];
  const cached = (): readonly CachedDefinition[] => [...watch.objects().values()];
  return {
    definitions: {
      of: (group, kind) => {
        byKind ??= new Map(
          cached().map(({ definition }) => [`${definition.group}/${definition.kind}`, definition]),
        );
        return byKind.get(`${group}/${kind}`);
      },
      isDefaultClass: (kind, name) => classes[kind].objects().has(name),
    },
    all: () => cached().map(({ names }) => names),
    ageMs: watch.ageMs,
    ready: Promise.all(watches.map(({ tried }) => tried)),
    close: async () => void (await Promise.all(watches.map((one) => one.stop()))),
  };
}
