// SPDX-License-Identifier: Apache-2.0
// Renders the objects that Flux and Argo CD would apply from a folder, so that a check evaluates what will really run.
// - A GitOps source is an Application, Kustomization or HelmRelease. A plan says how to render one. Its output may hold further ones.
// - A stream is the text of one file or rendering. The type `Source` and the field `source` of a rendering always mean a stream.
// - `direct` lists the charts and overlays of the folder, each already rendered by itself, without the settings of any GitOps source.
// - Sources are rendered in rounds. Those of one round run at once, and their results are taken in a fixed order.
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { UncheckedPart } from '../../engine/evaluate/decide/parts.ts';
import { EngineError, type Location, type Source } from '../../engine/index.ts';
import { templatePositionOf } from '../../engine/location.ts';
import { type Deliverer, type Document, readDocuments } from '../../engine/manifest/index.ts';
import {
  applicationsOf,
  type GitOpsOptions,
  type Plan,
  planEach,
  type RenderedStream,
  renderPlan,
  unfetchedValuesOf,
} from '../../engine/render/index.ts';
import { isGitOpsSource, partOf } from '../../engine/render/recognise.ts';
import { type Cluster, nearestTo, objectsFor, turnOf } from './clusters.ts';
import { mayBeGitOps } from './contents.ts';
import { coveredBy } from './covered.ts';
import { isWrittenIn } from './declared.ts';
import {
  type Declared,
  errorOf,
  isPlanningError,
  isRenderingError,
  placed,
  placeOf,
  refusalAt,
  uncheckedOf,
} from './outcome.ts';
import { type Direct, delivered, named, type RenderingContext, refusalOf, renamed } from './rendering.ts';
import { appliedBy, outermost, type Place, pathsOf } from './roots.ts';
import { betterApis } from './served.ts';
import { tracedThrough } from './trace_through.ts';

/** The renderings of all GitOps sources of a folder. `count` is the number of GitOps sources that gave a rendering. */
export interface GitOpsRenderings {
  readonly rendered: readonly RenderedStream[];
  readonly warnings: readonly string[];
  readonly unread: readonly EngineError[];
  readonly unchecked: readonly UncheckedPart[];
  /** Absolute paths of the files and folders that these renderings include, so that a check does not evaluate them twice. */
  readonly covered: ReadonlySet<string>;
  /** The plain manifests that GitOps sources apply, once for each GitOps source. The search for files may have left them out. */
  readonly files: readonly Source[];
  /** The values of generated Applications whose charts are not fetched. */
  readonly unfetched: readonly Source[];
  readonly count: number;
}

/** The state that builds up from round to round. */
interface Work {
  readonly by: RenderingContext;
  readonly direct: readonly Direct[];
  readonly places: readonly Place[];
  readonly clusters: Cluster[];
  readonly documents: Map<Source, readonly Document[]>;
  /** The sources that were planned, by their JSON and their plans. Clusters that get the same objects share one. */
  readonly jobs: Map<string, Job>;
  /** The names that streams and parts already have. */
  readonly names: Set<string>;
  readonly rendered: RenderedStream[];
  readonly warnings: string[];
  readonly unread: EngineError[];
  readonly unchecked: UncheckedPart[];
  readonly covered: Set<string>;
  readonly files: Source[];
  readonly unfetched: Source[];
  count: number;
}

/** A GitOps source that waits for its round. `depth` counts the sources that led to it. */
interface Pending extends Declared {
  readonly cluster: Cluster;
  readonly depth: number;
  /** Set for a generated Application: the place of its ApplicationSet. */
  readonly setAt?: Location;
}

/** The rendering of one GitOps source. */
interface Job {
  /** The name of the source, with each stream that holds it. The list also gains the streams that are met later. */
  readonly deliveredBy: Deliverer[];
  readonly place: Location;
  /** The streams that it applies, with the place that refers to them if they were fetched. */
  readonly applied: (Pick<Declared, 'stream' | 'fetchedAt' | 'isMixed'> & {
    /** Tells whether the user has written a source that a fetched chart prints. */
    readonly isOwn?: (document: Document) => boolean;
  })[];
}

/** Finds and renders all GitOps sources: the outermost ones with all that they apply, and then the outermost of the rest. */
export async function renderSources(
  files: readonly Source[],
  direct: readonly Direct[],
  by: RenderingContext,
): Promise<GitOpsRenderings> {
  const places: readonly Place[] = [
    ...files.map((file) => ({
      path: resolve(file.name),
      folder: resolve(dirname(file.name)),
      streams: [file],
    })),
    ...direct.map(({ folder, rendered }) => ({
      path: resolve(folder),
      folder: resolve(folder),
      streams: rendered.map(({ source }) => source),
    })),
  ];
  const work: Work = {
    ...{ by, direct, places, clusters: [], documents: new Map(), jobs: new Map(), covered: new Set() },
    ...{ rendered: [], warnings: [], unread: [], unchecked: [], files: [], unfetched: [], count: 0 },
    names: new Set(places.flatMap(({ streams }) => streams.map(({ name }) => name))),
  };
  const sourcesAt = ({ streams }: Place): readonly Document[] =>
    streams.flatMap((stream) => sourcesIn(stream, work));
  const holders = places.filter((place) => sourcesAt(place).length > 0);
  for (let left = holders; left.length > 0; ) {
    const roots = outermost(left, (place) => sourcesAt(place).flatMap((one) => appliedBy(one, by.root)));
    await renderRounds(
      roots.flatMap((place) => enter(place, work)),
      work,
    );
    left = left.filter((place) => !roots.includes(place) && !work.covered.has(place.path));
  }
  for (const file of files.filter(({ name }) => work.covered.has(resolve(name)))) noteHolder(file, work);
  return work;
}

/** Starts with a place that no source applies. */
function enter({ folder, streams }: Place, work: Work): readonly Pending[] {
  const known = work.clusters.find((one) => one.folder === folder);
  const cluster: Cluster = known ?? { folder, roots: new Set(), objects: new Set(), met: new Map() };
  if (known === undefined) work.clusters.push(cluster);
  const roots = streams.flatMap((stream) => meet({ stream }, cluster, 0, work));
  for (const { document } of roots) cluster.roots.add(partOf(document));
  return roots;
}

/** Adds the objects of a stream to a cluster, and returns the GitOps sources among them that are new there. */
function meet(
  { isOwn, ...held }: Job['applied'][number],
  cluster: Cluster,
  depth: number,
  work: Work,
): readonly Pending[] {
  for (const document of documentsOf(held.stream, work)) cluster.objects.add(document);
  return sourcesIn(held.stream, work).flatMap((document) =>
    unmet([document], { ...(isOwn?.(document) ? { stream: held.stream } : held), cluster, depth }),
  );
}

function unmet(documents: readonly Document[], held: Omit<Pending, 'document'>): readonly Pending[] {
  const { cluster } = held;
  return documents.flatMap((document) => {
    const holders = cluster.met.get(jsonKey(document));
    cluster.met.set(jsonKey(document), holders ?? []);
    hold(cluster.met.get(jsonKey(document)) ?? [], { object: nameOf(document), stream: held.stream });
    return holders === undefined ? [{ ...held, document }] : [];
  });
}

function hold(holders: Deliverer[], holder: Deliverer): void {
  if (!holders.some(({ stream }) => stream === holder.stream)) holders.push(holder);
}

/** Notes that a covered file holds its sources too. Accepted findings and records name a rendering by the files that hold its source. */
function noteHolder(stream: Source, work: Work): void {
  for (const document of sourcesIn(stream, work))
    for (const { met } of work.clusters)
      hold(met.get(jsonKey(document)) ?? [], { object: nameOf(document), stream });
}

/** Renders sources, and then those in their output. */
async function renderRounds(roots: readonly Pending[], work: Work): Promise<void> {
  for (let open = roots; open.length > 0; ) {
    const turns = Map.groupBy(open, ({ document, cluster }) => turnOf(document, cluster));
    const now = new Set(turns.get(Math.min(...turns.keys())));
    open = [...open.filter((one) => !now.has(one)), ...(await renderRound([...now], work))];
  }
}

async function renderRound(round: readonly Pending[], work: Work): Promise<readonly Pending[]> {
  const loose = work.places
    .filter(({ path }) => !work.covered.has(path))
    .flatMap(({ streams }) => streams.flatMap((stream) => documentsOf(stream, work)));
  const objects = new Map(
    [...new Set(round.map(({ cluster }) => cluster))].map((one) => [
      one,
      objectsFor(one, work.clusters, loose),
    ]),
  );
  const planned = await Promise.all(round.map((one) => plan(one, objects.get(one.cluster) ?? [], work.by)));
  const jobs = planned.map((one) => jobOf(one, work));
  const results = await Promise.all(
    jobs.map(({ source, isNew }) =>
      Promise.all(isNew ? source.plans.map((one) => run(one, source, work.by)) : []),
    ),
  );
  return jobs.flatMap(({ source, job, isNew }, index) => {
    if (isNew) take(source, results[index] ?? [], job, work);
    const { stream, fetchedAt, cluster, depth, place, generated = [] } = source;
    return [
      ...job.applied.flatMap((held) => meet(held, cluster, depth + 1, work)),
      ...unmet(generated, { stream, cluster, depth, setAt: place, ...(fetchedAt && { fetchedAt }) }),
    ];
  });
}

/** A source with its plans, and the reasons why it lacks some or all. */
interface Planned extends Pending {
  readonly place: Location;
  readonly plans: readonly Plan[];
  readonly refusals: readonly EngineError[];
  /** The Applications of an ApplicationSet. */
  readonly generated?: readonly Document[];
  /** The values for its charts that are not fetched. */
  readonly unfetched?: readonly Source[];
  /** The objects of its cluster that are known so far. */
  readonly objects?: readonly Document[];
}

async function plan(source: Pending, objects: readonly Document[], by: RenderingContext): Promise<Planned> {
  const { document, stream, cluster, depth, fetchedAt } = source;
  const place = source.setAt ?? (await placeOf(source));
  const refusal = refusalAt(source, depth);
  if (refusal !== undefined) return { ...source, place, plans: [], refusals: [refusal] };
  const options: GitOpsOptions = {
    ...{ root: by.root, objects, cluster: by.cluster, yaml: by.yaml },
    find: (remote) => by.find(remote, place),
    generators: by.environment?.generators,
    nearest: nearestTo(document, cluster),
    search: { mayLack: by.mayLack, isFetched: fetchedAt !== undefined },
    ...(by.isHere && { isHere: by.isHere }),
  };
  const planned = planEach(stream, [document], options);
  const set = await applicationsOf(document, stream, options, by.renderer);
  return {
    ...source,
    place,
    plans: planned.flatMap(({ plans }) => plans),
    refusals: [...planned.flatMap(({ refusal }) => refusal ?? []), ...set.refusals],
    generated: set.results,
    unfetched:
      by.mayLack && source.setAt !== undefined && planned.some(({ refusal }) => refusal !== undefined)
        ? unfetchedValuesOf(document, stream, options)
        : [],
    objects,
  };
}

/** Finds the job of a source. It is new unless another cluster has the same source with the same plans. */
function jobOf(source: Planned, { jobs }: Work): { source: Planned; job: Job; isNew: boolean } {
  const { document, cluster, place, plans, refusals } = source;
  const key = JSON.stringify([
    jsonKey(document),
    plans.map(settingsOf),
    refusals.map(({ message }) => message),
  ]);
  const known = jobs.get(key);
  const job = known ?? { deliveredBy: [], place, applied: [] };
  jobs.set(key, job);
  for (const holder of cluster.met.get(jsonKey(document)) ?? []) hold(job.deliveredBy, holder);
  cluster.met.set(jsonKey(document), job.deliveredBy);
  return { source, job, isNew: known === undefined };
}

/** The parts of a plan that depend on other objects than the source itself. */
function settingsOf(plan: Plan): unknown {
  if (plan.kind === 'files') return plan.sources.map(({ name }) => name);
  const own = plan.kind === 'chart' ? [plan.source.job, plan.source.defaults?.path] : plan.source.after;
  return [plan.source.path, own, plan.selection, plan.unknown, plan.unchecked?.map(({ reason }) => reason)];
}

type Result = RenderedStream | EngineError | undefined;

async function run(plan: Plan, source: Planned, by: RenderingContext): Promise<Result> {
  if (plan.kind === 'files') return undefined;
  const { foreign } = plan.source;
  const at = foreign && { foreign: { ...foreign, at: placed(foreign.at, source, source.place) } };
  const own: typeof plan =
    plan.kind === 'chart'
      ? { ...plan, source: { ...plan.source, ...at } }
      : { ...plan, source: { ...plan.source, ...at } };
  const first = await renderPlan(own, by).catch(refusalOf);
  if (own.kind !== 'chart' || foreign === undefined || first === undefined || first instanceof EngineError)
    return first;
  const { job } = own.source;
  const better = betterApis(first.source, source.objects ?? [], job.kubeVersion);
  if (better.length === 0) return first;
  const apiVersions = [...(job.apiVersions ?? []), ...better];
  return renderPlan({ ...own, source: { ...own.source, job: { ...job, apiVersions } } }, by).catch(refusalOf);
}

/** Takes the results of one source, which has one for each plan. */
function take(source: Planned, results: readonly Result[], job: Job, work: Work): void {
  const { document, place } = source;
  const { mayLack, root } = work.by;
  const part = unique(work.names, (number) => `${partOf(document)}${number}`);
  const note = (one: UncheckedPart | EngineError, isError = false): void => {
    if (isError && one instanceof EngineError) work.unread.push(errorOf(one, part, source, place));
    else work.unchecked.push(uncheckedOf(one, part, source, place));
  };
  const isHere = source.fetchedAt === undefined && pathsOf(document, root).some((path) => existsSync(path));
  for (const refusal of source.refusals) note(refusal, isPlanningError(refusal, isHere, mayLack));
  for (const values of source.unfetched ?? []) work.unfetched.push(tracedInto(values, source));
  const before = work.rendered.length;
  for (const [index, plan] of source.plans.entries()) {
    const result = results[index];
    const unchecked = [
      ...(plan.unchecked ?? []),
      ...(result instanceof EngineError ? [] : (result?.unchecked ?? [])),
    ];
    const failed = result instanceof EngineError ? [] : (result?.unread ?? []);
    for (const one of unchecked) note(one);
    // The folder is not evaluated by itself any more, so an entry that fails must be an error here.
    for (const one of failed) note(one, !isForeign(plan) || isRenderingError(one, plan, mayLack));
    if (plan.kind === 'files') takeFiles(plan.sources, source, job, work);
    else if (result instanceof EngineError) {
      note(result, isRenderingError(result, plan, mayLack));
      // Its defaults are not what is deployed, and would only repeat the error.
      if (plan.kind === 'chart') work.covered.add(resolve(plan.source.path));
    } else if (result !== undefined)
      takeRendering(plan, result, { source, job, isPartial: unchecked.length + failed.length > 0 }, work);
  }
  if (work.rendered.length > before) work.count += 1;
}

/** A value that is written in a rendering is in no file, so the place of the source stands for it. */
const tracedInto = ({ trace, ...values }: Source, source: Planned): Source => ({
  ...values,
  referredAt: source.place,
  trace: async (traced) => {
    const found = (await trace?.(traced)) ?? traced.location;
    const { file, line, column } = placed(templatePositionOf(found), source, source.place);
    return { ...found, source: file, sourceLine: line, sourceColumn: column };
  },
});

/** Takes plain manifests, which need no rendering. The search has found those of the repository, with the GitOps sources in them. */
function takeFiles(files: readonly Source[], { place }: Planned, job: Job, work: Work): void {
  const { deliveredBy } = job;
  const applied = files.map((file) => ({ ...file, deliveredBy, referredAt: place }));
  work.files.push(...applied);
  for (const stream of applied.filter(({ name }) => !existsSync(name)))
    job.applied.push({ stream, fetchedAt: place });
}

function takeRendering(
  plan: Exclude<Plan, { kind: 'files' }>,
  { unchecked: _noted, unread: _reported, ...result }: RenderedStream,
  { source, job, isPartial }: { source: Planned; job: Job; isPartial: boolean },
  work: Work,
): void {
  const label = (number: string): string => `${nameOf(source.document)}${number}`;
  const whole = delivered(result, job.deliveredBy);
  const name = unique(work.names, (number) => named(whole, label(number)).source.name);
  const trace = whole.source.trace && tracedThrough(whole.source.trace, work.documents, source.place);
  const stream = { referredAt: source.place, ...whole.source, name, ...(trace && { trace }) };
  const runsNoTests = plan.runsNoTests === true && isForeign(plan) && work.by.mayLack;
  const rendered = {
    ...renamed(whole, name),
    source: { ...stream, ...(isPartial && { isPartial }), ...(runsNoTests && { runsNoTests }) },
  };
  work.rendered.push(rendered);
  work.warnings.push(...(plan.warnings ?? []));
  const isFetched = isForeign(plan);
  const isMixed = !isFetched && (plan.source.included ?? []).some(({ foreign }) => foreign !== undefined);
  const isOwn = (document: Document): boolean =>
    plan.kind === 'chart' &&
    source.fetchedAt === undefined &&
    isWrittenIn(document, plan.source, work.by.yaml);
  job.applied.push({
    stream: rendered.source,
    ...(isFetched && { fetchedAt: source.place, isOwn }),
    isMixed,
  });
  if (!isFetched) for (const path of coveredBy(plan, rendered, work.direct)) work.covered.add(path);
}

/** Each cluster may have a GitOps source of the same name for the same folder. A number then distinguishes them. */
function unique(names: Set<string>, nameWith: (number: string) => string): string {
  for (let number = 1; ; number++) {
    const name = nameWith(number === 1 ? '' : `, ${number}`);
    if (names.has(name)) continue;
    names.add(name);
    return name;
  }
}

const isForeign = (plan: Plan): boolean => plan.kind !== 'files' && plan.source.foreign !== undefined;

const nameOf = ({ id }: Document): string => `${id?.kind ?? ''} ${id?.name ?? ''}`;

const jsonKey = ({ json }: Document): string => Buffer.from(json).toString('latin1');

const sourcesIn = (stream: Source, work: Work): readonly Document[] =>
  mayBeGitOps(stream) ? documentsOf(stream, work).filter(isGitOpsSource) : [];

/** The objects of a stream. An unreadable stream gives none here, and is reported when it is evaluated. */
function documentsOf(source: Source, { by, documents }: Work): readonly Document[] {
  try {
    if (!documents.has(source)) documents.set(source, readDocuments([source], by.yaml));
  } catch (error) {
    refusalOf(error);
    documents.set(source, []);
  }
  return documents.get(source) ?? [];
}
