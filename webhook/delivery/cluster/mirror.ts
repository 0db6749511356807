// SPDX-License-Identifier: Apache-2.0
// Holds the objects of the protected namespaces in memory, with one watch for each kind and namespace. The server has no right to read
// these kinds in the whole cluster. A watch that fails makes its objects unknown, so that stale objects never prove anything.
import { isRecord } from '../../../base/json/fields.ts';
import {
  type ClusterView,
  type ReadResult,
  type StoredObject,
  storedObjectOf,
} from '../../../engine/delivery/drift/index.ts';
import type { UnreadableResource } from '../../../engine/delivery/drift/predicates.ts';
import { splitObjectId } from '../../../engine/delivery/ids.ts';
import { pluralOf } from '../../../engine/delivery/reach.ts';
import { type ClusterApi, openWatch, type Watch } from '../../../kube/index.ts';
import type { Resource } from '../../../kube/resources.ts';
import { type Discovered, openDiscovery, type Target } from './discovery.ts';

export interface Mirror extends ClusterView {
  /** Watches these targets and the Namespaces, and ends all other watches. It also retries the kinds that were not found. */
  follow(targets: readonly Target[]): Promise<void>;
  /** The ids of the stored objects of a target. */
  idsOf(target: Target): readonly string[];
  stateOf(target: Target): 'current' | 'loading' | UnreadableResource;
  /** Counts the listings and the changes of Namespaces, after which everything must be looked at again. */
  generation(): number;
  /** Counts the changes of all objects, apart from those of a status that leave the object as available as it was. */
  changes(): number;
  /** Drops all objects, so that the next `follow` lists them again. */
  forget(): void;
  close(): Promise<void>;
}

/** Hears of each change. `object` may be deleted again before anybody reads it, and is undefined after a deletion. */
type MirrorListener = (id: string, object: StoredObject | undefined) => void;

interface Followed {
  readonly target: Target;
  /** Undefined until the kind has been looked up. */
  found?: Discovered;
  watch?: Watch<StoredObject> | undefined;
}

export const NAMESPACES: Target = { group: '', version: 'v1', kind: 'Namespace', namespace: '' };

export const placeOf = ({ group, kind, namespace }: Target): string => `${group}/${kind}/${namespace}`;
export const targetKey = (target: Target): string => `${placeOf(target)}/${target.version ?? ''}`;

/** A page of CustomResourceDefinitions or ConfigMaps can have many megabytes, which are parsed at once. */
const PAGE_SIZE = 100;

export function openMirror(api: ClusterApi, listener: MirrorListener): Mirror {
  const discover = openDiscovery(api);
  const followed = new Map<string, Followed>();
  /** The same entries by kind and namespace. A kind has several if sets use several of its versions. */
  let places = new Map<string, Followed[]>();

  let generation = 0;
  let changes = 0;

  function startWatch(target: Target, { base, resource, kind }: Resource): Watch<StoredObject> {
    const { namespace } = target;
    const apiVersion = base.replace(/^\/apis?\//, '');
    const watch: Watch<StoredObject> = openWatch(api, {
      path: `${base}${namespace === '' ? '' : `/namespaces/${encodeURIComponent(namespace)}`}/${resource}`,
      ...{ isExact: true, listsAfterFailure: true, pageSize: PAGE_SIZE },
      reduce(object, before) {
        const stored = isRecord(object) ? storedObjectOf({ apiVersion, kind, ...object }, before) : undefined;
        if (stored !== before) changes += 1;
        return stored;
      },
      onChange(key) {
        if (key === undefined || kind === 'Namespace') generation += 1;
        else if (!watch.objects().has(key)) changes += 1;
        for (const one of key === undefined ? watch.objects().keys() : [key])
          listener(idOf(target, one), watch.objects().get(one));
      },
      // The comparison reports all failing watches together.
      log: () => undefined,
    });
    void watch.tried.then(() => {
      generation += 1;
    });
    return watch;
  }

  function stopWatch(one: Followed): void {
    void one.watch?.stop();
    one.watch = undefined;
  }

  /** The role that lets the server read a namespace is deleted with it, so a namespace that is gone is not watched. */
  const lacksNamespace = ({ namespace }: Target): boolean =>
    namespace !== '' && read(`/Namespace//${namespace}`) === 'absent';

  async function connect(one: Followed): Promise<void> {
    const { target, watch, found: before } = one;
    if (lacksNamespace(target)) return stopWatch(one);
    const failure = watch?.failure()?.code;
    if (watch !== undefined && (failure === undefined || failure === 'CLUSTER_REFUSED')) return;
    const found = await discover(target, failure !== undefined);
    if (followed.get(targetKey(target)) !== one || (found === 'unavailable' && watch !== undefined)) return;
    one.found =
      typeof found === 'object' && found.isNamespaced !== (target.namespace !== '') ? 'absent' : found;
    if (typeof one.found !== 'object' || (typeof before === 'object' && before.base !== one.found.base))
      stopWatch(one);
    if (typeof one.found === 'object') one.watch ??= startWatch(target, one.found);
    else if (before !== one.found) generation += 1;
  }

  function conditionOf({
    target,
    found,
    watch,
  }: Followed): 'watched' | 'absent' | 'loading' | UnreadableResource['why'] {
    if (watch !== undefined && watch.failure() === undefined && watch.ageMs() < Infinity) return 'watched';
    if (found === 'absent' || lacksNamespace(target)) return 'absent';
    const failure = watch?.failure()?.code;
    if (failure === 'CLUSTER_REFUSED') return 'forbidden';
    return found === 'unavailable' || failure === 'CLUSTER_UNAVAILABLE' ? 'unavailable' : 'loading';
  }

  function read(id: string, apiVersion?: string): ReadResult {
    const { group, kind, namespace, name } = splitObjectId(id);
    const versions = places.get(`${group}/${kind}/${namespace}`) ?? [];
    const wanted = versions.length > 1 ? apiVersion?.split('/').at(-1) : undefined;
    const one = versions.find(({ target }) => target.version === wanted) ?? versions[0];
    const condition = one === undefined ? 'loading' : conditionOf(one);
    if (condition === 'watched')
      return one?.watch?.objects().get(namespace === '' ? name : `${namespace}/${name}`) ?? 'absent';
    return condition === 'absent' || condition === 'forbidden' ? condition : 'unknown';
  }

  const objectsOf = (one: Followed | undefined): ReadonlyMap<string, StoredObject> =>
    one?.watch !== undefined && conditionOf(one) === 'watched' ? one.watch.objects() : new Map();

  function forget(): void {
    for (const one of followed.values()) stopWatch(one);
    followed.clear();
    places = new Map();
  }

  return {
    read,
    generation: () => generation,
    changes: () => changes,
    list: (kind, namespace) => objectsOf(places.get(`${kind}/${namespace}`)?.[0]).values(),
    idsOf: (target) => [...objectsOf(followed.get(targetKey(target))).keys()].map((key) => idOf(target, key)),
    stateOf(target) {
      const one = followed.get(targetKey(target));
      const why = one === undefined ? 'loading' : conditionOf(one);
      if (why === 'watched' || why === 'absent') return 'current';
      if (why === 'loading') return why;
      const { group, kind, namespace } = target;
      const resource = typeof one?.found === 'object' ? one.found.resource : pluralOf(kind);
      return { group, resource, ...(namespace !== '' && { namespace }), why };
    },
    async follow(targets) {
      const wanted = new Map([NAMESPACES, ...targets].map((target) => [targetKey(target), target]));
      for (const [key, one] of followed)
        if (!wanted.has(key)) {
          stopWatch(one);
          followed.delete(key);
        }
      for (const [key, target] of wanted) if (!followed.has(key)) followed.set(key, { target });
      places = Map.groupBy(followed.values(), ({ target }) => placeOf(target));
      await Promise.all([...followed.values()].map(connect));
    },
    forget,
    close: async () => forget(),
  };
}

/** The id of an object from its key in a watch, which is `namespace/name`, or the name alone. */
const idOf = ({ group, kind, namespace }: Target, key: string): string =>
  `${group}/${kind}/${namespace === '' ? '/' : ''}${key}`;
