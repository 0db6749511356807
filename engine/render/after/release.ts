// SPDX-License-Identifier: Apache-2.0
// Reproduces the changes that Flux's helm-controller makes to a rendered chart: the post-renderers and the common metadata of a
// HelmRelease.
import { EngineError, type Location } from '../../error.ts';
import { type Document, fieldOf, readDocuments, type Source } from '../../manifest/index.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import { refuseBombsIn } from '../aliases.ts';
import type { RenderResponse } from '../program.ts';
import { buildPieces, type KustomizeChange } from './build.ts';
import { type CommonMetadata, withMetadata, withNamespace } from './metadata.ts';
import {
  changeEach,
  type Piece,
  type PostProcessingTools,
  piecesContaining,
  piecesOf,
  streamOf,
} from './pieces.ts';
import { parseKeepingNumbers } from './print.ts';

/** The changes that a HelmRelease makes to the objects of its chart. */
export interface PostRendering {
  /** The post-renderers, in the order in which they run. */
  readonly renderers: readonly KustomizeChange[];
  /** The namespace for every object that has none, which is set first: helmfile's `forceNamespace`. */
  readonly namespace?: string;
  /** Labels and annotations for every object, which are set last. */
  readonly metadata?: CommonMetadata;
  /** Whether hooks are changed together with the other objects, separately, or not at all. Undefined: the release does not say. */
  readonly hooks: 'combined' | 'separate' | 'nohooks' | undefined;
  /** The place of these settings in the release, for errors. */
  readonly at: Location;
}

/** Files in the folder `crds/` of a chart. Helm installs them before it renders templates, so post-renderers do not see them. */
const CRD = /^[^/]+(?:\/charts\/[^/]+)*\/crds\//;

const UNSTATED =
  'the post-renderers also change hooks, as in Flux with Helm 4; older versions leave hooks unchanged: set spec.postRenderStrategy to choose';

/**
 * Applies the post-renderers and then the common metadata of a HelmRelease to Helm's output (`response`; `source` is the same text). The
 * files of `crds/` stay unchanged, and `strategy` decides about hooks. Objects that a post-renderer removes or renames get a warning.
 * @throws {EngineError} RENDER_FAILED with the place in the release; RENDER_SOURCE if only some versions of Flux would change a hook;
 *   INPUT_* for a stream that cannot be read
 * @see https://fluxcd.io/flux/components/helm/helmreleases/#post-renderers
 */
export async function postRender(
  response: RenderResponse,
  { renderers, namespace, metadata, hooks: strategy, at }: PostRendering,
  { source, yaml, send }: PostProcessingTools,
): Promise<RenderResponse> {
  if (isBlank(response)) return response;
  refuseBombs(renderers, at, yaml);
  const documents = readDocuments([source], yaml);
  // A piece is the output of one template. A hook is an object with `helm.sh/hook`, which Helm applies apart from the others.
  const pieces = piecesOf(response);
  const crds = pieces.filter(({ path }) => CRD.test(path));
  const lines = hookLines(source, yaml);
  const hooks = [...piecesContaining(pieces, lines)].filter((piece) => !crds.includes(piece));
  const others = pieces.filter((piece) => !crds.includes(piece) && !hooks.includes(piece));
  const patched: Piece[] = [];
  const postProcess = async (some: readonly Piece[]): Promise<readonly Piece[]> => {
    let changed =
      namespace === undefined ? some : changeEach(some, (value) => withNamespace(value, namespace), yaml);
    for (const renderer of renderers) changed = await buildPieces(changed, renderer, { send, at });
    patched.push(...changed);
    return metadata === undefined
      ? changed
      : changeEach(changed, (value) => withMetadata(value, metadata), yaml);
  };
  const rendered =
    strategy === 'nohooks'
      ? [...(await postProcess(others)), ...hooks]
      : strategy === 'separate'
        ? [...(await postProcess(others)), ...(await postProcess(hooks))]
        : await postProcess([...others, ...hooks]);
  const result = streamOf([...crds, ...rendered]);
  const lost =
    renderers.length === 0 || namespace !== undefined
      ? []
      : missing(documents, { ...source, bytes: result.stream }, yaml);
  const isUnstated = strategy === undefined && hooks.length > 0;
  /** Without a strategy, only some versions of Flux patch hooks. A patched hook is then refused, since its applied form is unknown. */
  const hook =
    isUnstated && renderers.length > 0
      ? firstChanged(
          documents.filter(({ line }) => lines.includes(line)),
          { ...source, bytes: streamOf(patched).stream },
          yaml,
        )
      : undefined;
  if (hook !== undefined) throw undecided(hook, at);
  const leftOut = lost.map((one) => `the post-renderers remove or rename ${nameOf(one)}`);
  const warnings = [...response.warnings, ...(isUnstated ? [UNSTATED] : []), ...leftOut];
  return { ...response, ...result, warnings };
}

/** Kustomize has no limit for the aliases in a patch. @throws {EngineError} INPUT_*, at the post-renderers */
function refuseBombs(renderers: readonly KustomizeChange[], location: Location, yaml: YamlReader): void {
  try {
    refuseBombsIn(renderers, location.file, yaml);
  } catch (cause) {
    if (!(cause instanceof EngineError)) throw cause;
    throw new EngineError(cause.code, `a patch of the post-renderers: ${cause.message}`, { location, cause });
  }
}

const isBlank = ({ stream }: Pick<RenderResponse, 'stream'>): boolean =>
  Buffer.from(stream).toString('latin1').trim() === '';

/** The lines on which hooks begin. Helm only reads the annotations of a whole YAML document, so an item of a List is never a hook. */
const hookLines = ({ bytes, name }: Source, yaml: YamlReader): readonly number[] =>
  yaml
    .read(bytes, name)
    .filter(({ json }) => {
      const annotations = fieldOf(fieldOf(parseKeepingNumbers(json), 'metadata'), 'annotations');
      return fieldOf(annotations, 'helm.sh/hook') !== undefined;
    })
    .map(({ startLine }) => startLine);

/** The Documents whose objects are no longer in a stream. */
function missing(
  documents: readonly Document[],
  { name, bytes }: Source,
  yaml: YamlReader,
): readonly Document[] {
  const left = isBlank({ stream: bytes }) ? [] : readDocuments([{ name, bytes }], yaml);
  const keys = new Set(left.map(({ id }) => JSON.stringify(id)));
  return documents.filter(({ id }) => id !== undefined && !keys.has(JSON.stringify(id)));
}

/** The first Document that a stream lacks or has with other content. */
function firstChanged(
  documents: readonly Document[],
  { name, bytes }: Source,
  yaml: YamlReader,
): Document | undefined {
  const left = isBlank({ stream: bytes }) ? [] : readDocuments([{ name, bytes }], yaml);
  return documents.find(({ json }) => !left.some((one) => Buffer.compare(one.json, json) === 0));
}

const nameOf = ({ id }: Document): string => `${id?.kind ?? 'an object'} ${JSON.stringify(id?.name ?? '')}`;

const undecided = (hook: Document, location: Location): EngineError =>
  new EngineError(
    'RENDER_SOURCE',
    `the post-renderers change or remove the hook ${nameOf(hook)}, but older versions of Flux leave hooks unchanged`,
    { location, hint: 'set spec.postRenderStrategy to combined, separate or nohooks' },
  );
