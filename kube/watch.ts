// SPDX-License-Identifier: Apache-2.0
// Mirrors the objects of one Kubernetes resource in memory, like an informer of client-go: it lists them, watches for changes, and starts
// again after every failure. It also tells how stale the copy may be.

import { setTimeout as sleep } from 'node:timers/promises';
import { type Failure, failureOf } from '../base/error.ts';
import { at, textAt } from '../base/json/fields.ts';
import { parseJson } from '../base/json/parse.ts';
import { parseLongNumbers } from '../engine/delivery/compare/gap.ts';
import type { ApiRequest, ClusterApi } from './api.ts';
import { ClusterError } from './error.ts';

/** Writes a log line when a watch fails or resumes. */
export type WatchLog = (event: {
  readonly level: 'info' | 'warn';
  readonly event: 'watch';
  readonly [field: string]: string;
}) => void;

/** The resource to watch, and the part of each object to cache. */
export interface WatchOptions<T> {
  /** The path of the collection, with a selector if wanted: `/api/v1/namespaces/a/secrets?fieldSelector=metadata.name%3Db`. */
  readonly path: string;
  /** Whether the API server sends only the metadata of each object. */
  readonly onlyMetadata?: boolean;
  /** Gives the value to cache for an object, or undefined for none. `before` is the cached one. Listed items lack `apiVersion`, `kind`. */
  readonly reduce: (object: unknown, before: T | undefined) => T | undefined;
  /** How long each watch request lasts, at most the default of 55. Its regular end confirms that the cache missed no change. */
  readonly seconds?: number;
  /** Whether `reduce` gets bigints for the integers that a double cannot hold. */
  readonly isExact?: boolean;
  /** Whether every failure is followed by a new listing, so that the objects are current whenever there is no `failure`. */
  readonly listsAfterFailure?: boolean;
  /** The number of objects in a page of the listing. Default: 500. A page that is too large is fetched again with fewer. */
  readonly pageSize?: number;
  /** Called after a listing, and after each change with the key of the object. */
  readonly onChange?: (key?: string) => void;
  readonly log: WatchLog;
}

/** The objects of a resource, as last seen. */
export interface Watch<T> {
  /** The cached values by `namespace/name`, or by `name` for cluster-scoped objects. Empty before the first listing. */
  readonly objects: () => ReadonlyMap<string, T>;
  /** Milliseconds since the API server last confirmed the objects. Infinity before the first listing; about a minute at most if healthy. */
  readonly ageMs: () => number;
  /** Why the last attempt to list or watch failed. Undefined while the watch is healthy, and before its first attempt. */
  readonly failure: () => Failure | undefined;
  /** Resolves when the first listing has succeeded or failed. */
  readonly tried: Promise<void>;
  stop(): Promise<void>;
}

const PAGE = 500;
const WATCH_SECONDS = 55;
const LISTING_MS = 60_000;
const PAUSE_MS = { least: 250, most: 10_000 } as const;

/** Starts to follow a resource. A failure is logged once, and retried until the watch is stopped. */
export function openWatch<T>(api: ClusterApi, options: WatchOptions<T>): Watch<T> {
  const { pageSize = PAGE } = options;
  const state: State<T> = { objects: new Map(), version: undefined, confirmedMs: -Infinity, pageSize };
  const stopping = new AbortController();
  const { promise: tried, resolve: onTried } = Promise.withResolvers<void>();
  const running = follow({ api, options, state, signal: stopping.signal }, onTried);
  return {
    objects: () => state.objects,
    ageMs: () => performance.now() - state.confirmedMs,
    failure: () => state.failure,
    tried,
    stop: () => {
      stopping.abort();
      // A listing cannot be interrupted. Nothing uses its result after the signal.
      return state.version === undefined ? Promise.resolve() : running;
    },
  };
}

interface State<T> {
  objects: Map<string, T>;
  /** The resource version from which to watch. Undefined if a listing must come first. */
  version: string | undefined;
  confirmedMs: number;
  pageSize: number;
  failure?: Failure | undefined;
}

interface WatchContext<T> {
  readonly api: ClusterApi;
  readonly options: WatchOptions<T>;
  readonly state: State<T>;
  readonly signal: AbortSignal;
}

/** Lists once, then repeats watch requests. A failure doubles the pause, and an expired resource version forces a new listing. */
async function follow<T>(context: WatchContext<T>, onTried: () => void): Promise<void> {
  const { options, state, signal } = context;
  const about = { event: 'watch', path: options.path } as const;
  let failures = 0;
  const recovered = (): void => {
    if (failures > 0) options.log({ level: 'info', ...about, result: 'resumed' });
    failures = 0;
    state.failure = undefined;
  };
  while (!signal.aborted) {
    try {
      if (state.version === undefined) await list(context);
      onTried();
      await watch(context, recovered);
    } catch (error) {
      const { code, message } = failureOf(error);
      state.failure = { code, message };
      if (code === 'CLUSTER_EXPIRED' || options.listsAfterFailure === true) state.version = undefined;
      if (code === 'CLUSTER_TOO_LARGE' && state.pageSize > 1) state.pageSize = Math.ceil(state.pageSize / 4);
      else if (code !== 'CLUSTER_EXPIRED' && !signal.aborted && failures++ === 0)
        options.log({ level: 'warn', ...about, result: 'failed', code, message });
    }
    onTried();
    const pauseMs = Math.min(PAUSE_MS.least * 2 ** failures, PAUSE_MS.most);
    await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
  }
}

function requestOf<T>({ path, onlyMetadata }: WatchOptions<T>, query: string, as: string): ApiRequest {
  const accept = onlyMetadata === true ? `application/json;as=${as};g=meta.k8s.io;v=v1` : 'application/json';
  return { path: `${path}${path.includes('?') ? '&' : '?'}${query}`, accept };
}

async function list<T>({ api, options, state, signal }: WatchContext<T>): Promise<void> {
  const objects = new Map<string, T>();
  const startedMs = performance.now();
  let page: unknown;
  do {
    const next = textAt(page, 'metadata', 'continue');
    const query = `limit=${state.pageSize}${next === undefined ? '' : `&continue=${encodeURIComponent(next)}`}`;
    const request = requestOf(options, query, 'PartialObjectMetadataList');
    const { value, bytes } = await api.ask({ ...request, withinMs: LISTING_MS });
    page = options.isExact === true && value !== undefined ? (parseLongNumbers(bytes) ?? value) : value;
    if (signal.aborted) return;
    for (const item of itemsOf(page, options.path)) {
      const value = options.reduce(item, state.objects.get(keyOf(item)));
      if (value !== undefined) objects.set(keyOf(item), value);
    }
  } while (textAt(page, 'metadata', 'continue') !== undefined);
  Object.assign(state, { objects, version: versionOf(page), confirmedMs: startedMs, failure: undefined });
  options.onChange?.();
}

/** A missing list is an error, because the resource would otherwise look empty. An empty list of metadata has `items: null`. */
function itemsOf(page: unknown, path: string): readonly unknown[] {
  const items = at(page, 'items');
  if (Array.isArray(items) || items === null) return items ?? [];
  throw new ClusterError('CLUSTER_UNAVAILABLE', `the API server has no resource ${JSON.stringify(path)}`, {
    hint: 'check that its CustomResourceDefinition is installed',
  });
}

async function watch<T>(context: WatchContext<T>, onHealthy: () => void): Promise<void> {
  const { api, options, state, signal } = context;
  if (state.version === undefined) return;
  const version = encodeURIComponent(state.version);
  const query = `watch=1&allowWatchBookmarks=true&timeoutSeconds=${options.seconds ?? WATCH_SECONDS}&resourceVersion=${version}`;
  try {
    for await (const line of api.lines(requestOf(options, query, 'PartialObjectMetadata'), signal)) {
      const exact = options.isExact === true ? parseLongNumbers(Buffer.from(line)) : undefined;
      apply(exact ?? parseJson(line), context);
      onHealthy();
    }
  } catch (cause) {
    if (cause instanceof ClusterError) throw cause;
    throw new ClusterError('CLUSTER_UNAVAILABLE', 'the connection of the watch broke', { cause });
  }
  state.confirmedMs = performance.now();
  onHealthy();
}

/** Applies one watch event to the cache. A BOOKMARK only advances the resource version, and an ERROR forces a new listing. */
function apply<T>(event: unknown, { options, state }: WatchContext<T>): void {
  const [type, object] = [textAt(event, 'type'), at(event, 'object')];
  if (type === 'ERROR') throw new ClusterError('CLUSTER_EXPIRED', 'the API server ended the watch');
  state.version = versionOf(object) ?? state.version;
  state.confirmedMs = performance.now();
  if (type === 'BOOKMARK') return;
  const key = keyOf(object);
  const value = type === 'DELETED' ? undefined : options.reduce(object, state.objects.get(key));
  if (value === undefined) state.objects.delete(key);
  else state.objects.set(key, value);
  options.onChange?.(key);
}

const versionOf = (value: unknown): string | undefined => textAt(value, 'metadata', 'resourceVersion');

function keyOf(object: unknown): string {
  const [namespace, name = ''] = [
    textAt(object, 'metadata', 'namespace'),
    textAt(object, 'metadata', 'name'),
  ];
  return namespace === undefined ? name : `${namespace}/${name}`;
}
