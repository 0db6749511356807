// SPDX-License-Identifier: Apache-2.0
// Renders the releases of the helmfiles in a folder. Each release is one part in each environment, and one that fails hides no other.
import { resolve } from 'node:path';
import type { Location } from '../../engine/error.ts';
import type { UncheckedPart } from '../../engine/evaluate/decide/parts.ts';
import { EngineError, type Source } from '../../engine/index.ts';
import {
  explainedBy,
  type Gap,
  GapError,
  type HelmfileContext,
  type Listed,
  placed,
  planRelease,
  type ReleasePlan,
  textAt,
  unfetchedValuesOf,
} from '../../engine/render/helmfile/index.ts';
import type { ChartSource, RenderedStream } from '../../engine/render/index.ts';
import { findNothing } from '../../engine/render/remote.ts';
import { type HelmfileRun, runsOf } from './helmfile_environments.ts';
import { type Direct, delivered, refusalOf } from './rendering.ts';
import type { FolderContents } from './search.ts';
import { withBetterApis } from './served.ts';
import { chartJob, type ManifestReadOptions } from './settings.ts';

interface RenderedHelmfiles {
  /** One for each release that was rendered or has an error. */
  readonly releases: readonly Direct[];
  /** The releases and helmfiles without a rendering. */
  readonly unchecked: readonly UncheckedPart[];
  /** The values of the releases whose charts are not fetched. */
  readonly unfetched: readonly Source[];
  readonly warnings: readonly string[];
  /** The contents of the folder without the charts, values files and patches of the releases. */
  readonly rest: FolderContents;
}

/** The outcome of one release. `covered` are the paths that are not evaluated by themselves any more. */
interface Outcome {
  readonly direct?: Direct;
  readonly unchecked?: readonly UncheckedPart[];
  readonly unfetched?: readonly Source[];
  readonly covered?: readonly string[];
}

/** @throws {EngineError} for faults of the installation */
export async function renderHelmfiles(
  contained: FolderContents,
  root: string,
  by: ManifestReadOptions,
): Promise<RenderedHelmfiles> {
  const read = await Promise.all(
    (contained.helmfiles ?? []).map(async (file) => ({
      file,
      runs: await runsOf(file, by.environment, () => contextOf(file, root, by)),
    })),
  );
  type Read = (typeof read)[number];
  const includes = ({ runs }: Read, { file }: Read): boolean =>
    runs.some(({ context }) => context.included.has(resolve(file)));
  const tops = read.filter((one) => !read.some((other) => includes(other, one) && !includes(one, other)));
  const runs = tops.flatMap((one) => one.runs);
  const names = new Map<string, number>();
  const outcomes = await Promise.all(
    runs.flatMap((run) => run.listed.map((one) => outcomeOf(one, namesOf(one, run, names), run, by))),
  );
  const used = new Set(read.flatMap((one) => one.runs.flatMap(({ context }) => [...context.used])));
  const covered = new Set(outcomes.flatMap((one) => one.covered ?? []).map((path) => resolve(path)));
  const isLeft = (path: string): boolean => !covered.has(resolve(path));
  return {
    releases: outcomes.flatMap(({ direct }) => direct ?? []),
    unchecked: outcomes.flatMap(({ unchecked }) => unchecked ?? []),
    unfetched: outcomes.flatMap(({ unfetched }) => unfetched ?? []),
    warnings: [...new Set(tops.flatMap(({ file, runs: own }) => warningsOf(file, own)))],
    rest: {
      ...contained,
      charts: contained.charts.filter(isLeft),
      overlays: contained.overlays.filter(isLeft),
      // A file with objects stays although a helmfile names it as values, since somebody could apply it.
      files: contained.files.filter(({ name }) => isLeft(name)),
      others: contained.others.filter(({ name }) => !used.has(resolve(name))),
      leftOut: contained.leftOut.filter(({ path }) => !used.has(resolve(path))),
    },
  };
}

function contextOf(file: string, root: string, by: ManifestReadOptions): HelmfileContext {
  const { reader, renderer, settings, environment, mayLack } = by;
  return {
    root,
    yaml: reader,
    find: by.find ?? findNothing,
    template: (batch) => renderer.template(batch),
    variables: settings.variables ?? {},
    // The helmfile has the values of its releases, so those that the Project states for charts do not count.
    job: chartJob(settings, environment && { ...environment, values: [] }, file),
    mayLack,
    used: new Set(),
    included: new Set(),
    markers: new Map(),
    unset: new Set(),
    environments: new Set(),
    configured: new Set(),
    warnings: new Set(),
  };
}

function warningsOf(file: string, runs: readonly HelmfileRun[]): readonly string[] {
  const unset = [...new Set(runs.flatMap(({ context }) => [...context.unset]))].sort();
  const names = unset.map((name) => JSON.stringify(name)).join(', ');
  return [
    ...runs.flatMap(({ context }) => [...context.warnings].sort()),
    ...(unset.length === 0
      ? []
      : [`${file}: "env" finds no ${names}: pass each with --helmfile-var NAME=VALUE`]),
  ];
}

/** `part` is like `helmfile.yaml (release shop/web, production)`, and `label` is the text in its brackets. */
interface Names {
  readonly part: string;
  readonly label: string;
}

function namesOf({ file, entry }: Listed, { environment }: HelmfileRun, taken: Map<string, number>): Names {
  const release =
    entry && `release ${[textAt(entry, 'namespace') ?? [], textAt(entry, 'name') ?? ''].flat().join('/')}`;
  const words = [release ?? [], environment === 'default' ? [] : environment].flat();
  const key = JSON.stringify([file, words]);
  const number = (taken.get(key) ?? 0) + 1;
  taken.set(key, number);
  const label = [...words, ...(number > 1 ? [number] : [])].join(', ');
  return { label, part: label === '' ? file : `${file} (${label})` };
}

const partsOf = (part: string, gaps: readonly Gap[]): readonly UncheckedPart[] => [
  ...new Map(gaps.map((gap) => [gap.reason, { part, ...gap }])).values(),
];

async function outcomeOf(
  listed: Listed,
  names: Names,
  { context, isSpare }: HelmfileRun,
  by: ManifestReadOptions,
): Promise<Outcome> {
  const { file } = listed;
  const covered: string[] = [];
  let isPlanned = false;
  try {
    if ('failure' in listed) throw listed.failure;
    if ('gaps' in listed) return { unchecked: partsOf(names.part, listed.gaps) };
    const plan = await planRelease(listed.release, file, context, (path) => covered.push(path));
    isPlanned = true;
    const stream = await renderPlan(plan, by);
    const rendered = asRelease(stream, plan, names, file);
    const manifests =
      plan.kind === 'kustomize' ? (stream.source.origins ?? []).map((origin) => origin.file) : [];
    return {
      direct: { folder: file, kind: 'charts', rendered: [rendered], refusals: [] },
      covered: [...covered, ...plan.patchFiles, ...manifests],
    };
  } catch (error) {
    const at = listed.entry?.at() ?? { file, line: 1, column: 1 };
    const cause = 'release' in listed ? explainedBy(listed.release.gaps, error) : error;
    const refusal = cause instanceof GapError ? asError(cause.gap) : placed(refusalOf(cause), at);
    if (
      isSpare &&
      !isPlanned &&
      refusal.code === 'RENDER_FAILED' &&
      refusal.message.includes('no entry for key')
    ) {
      context.warnings.add(
        `${names.part} lacks values in the environment "default", so only its other environments are checked`,
      );
      return { covered };
    }
    // A chart that is not fetched leaves its release not checked. A missing remote base is an error, as in any overlay.
    const isUnfetched = refusal.code === 'RENDER_REMOTE' && !isPlanned;
    if (!by.mayLack || !(cause instanceof GapError || isUnfetched))
      return {
        direct: { folder: file, kind: 'charts', rendered: [], refusals: [forRelease(refusal, names, at)] },
        covered,
      };
    const { message: reason, hint, location = at } = refusal;
    return {
      unchecked: [{ part: names.part, reason, location, ...(hint ? { remedy: hint } : {}) }],
      unfetched: isUnfetched && 'release' in listed ? await unfetchedValuesOf(listed.release, context) : [],
      covered,
    };
  }
}

/** An error in a chart or a values file also names the release, since several may share that file. */
function forRelease(error: EngineError, { label, part }: Names, at: Location): EngineError {
  const { code, message, location = at, problems, hint } = error;
  if (label === '') return error;
  const place = location.file === at.file ? '' : ` at ${at.file}:${at.line}`;
  return new EngineError(code, `${message} (${label}${place})`, {
    part,
    location,
    problems,
    ...(hint && { hint }),
  });
}

/** A record and `render` need objects, so a release without any is an error for them. */
const asError = ({ reason, remedy, location }: Gap): EngineError =>
  new EngineError('RENDER_SOURCE', reason, {
    ...(remedy ? { hint: remedy } : {}),
    ...(location ? { location } : {}),
  });

/** A chart may require a value that is not known. A check that signs nothing then gives it a marker. */
async function renderPlan(plan: ReleasePlan, by: ManifestReadOptions): Promise<RenderedStream> {
  try {
    if (plan.kind === 'kustomize') return await by.renderer.kustomize(plan.source);
    if (!by.mayLack) return await by.renderer.chart(plan.source);
    const source = { ...plan.source, mayLack: true as const };
    return await asInstalled(source, by).catch((error: unknown) => {
      if (plan.gaps.length === 0 || refusalOf(error).code !== 'RENDER_FAILED') throw error;
      return asInstalled({ ...source, job: { ...source.job, values: plan.marked } }, by);
    });
  } catch (error) {
    throw explainedBy(plan.gaps, error);
  }
}

const UNVALIDATED = 'values.schema.json refers to an address, so the values were not validated';

/** Renders a chart as `helmfile apply` would, which unlike `helmfile template` asks the cluster for its APIs. */
async function asInstalled(source: ChartSource, by: ManifestReadOptions): Promise<RenderedStream> {
  const { job } = source;
  const first = await by.renderer.chart(source).catch(refusalOf);
  if (first instanceof EngineError) {
    if (job.skipSchema || first.code !== 'RENDER_REMOTE' || !first.message.includes('schema(s)')) throw first;
    // A schema only refuses values, so the objects are the same without it.
    const rendered = await asInstalled({ ...source, job: { ...job, skipSchema: true } }, by);
    return { ...rendered, warnings: [...rendered.warnings, UNVALIDATED] };
  }
  return withBetterApis(first, source, by.renderer);
}

function asRelease(
  stream: RenderedStream,
  { gaps, destination }: ReleasePlan,
  { part, label }: Names,
  file: string,
): RenderedStream {
  const { source } = delivered(stream, [{ object: label, stream: { name: file, bytes: new Uint8Array() } }]);
  const unchecked = [...partsOf(part, gaps), ...(stream.unchecked ?? []).map((one) => ({ ...one, part }))];
  return {
    ...stream,
    source: { ...source, name: part, destination },
    ...(unchecked.length === 0 ? {} : { unchecked }),
  };
}
