// SPDX-License-Identifier: Apache-2.0
// Applies the patches and image changes of a Flux post-renderer to the objects of a rendered chart, with a second build of Kustomize. A
// piece is the part of the output that came from one template.
import { EngineError, type Location } from '../../error.ts';
import { type Piece, piecesOf, type SendRenderRequest } from './pieces.ts';

/** The changes that Kustomize makes to objects that are already rendered. */
export interface KustomizeChange {
  readonly images?: readonly object[];
  readonly patches?: readonly object[];
  /** Built-in transformers of Kustomize, each as text. */
  readonly transformers?: readonly string[];
}

const FOLDER = '/rendered';
const ROUNDS_MAX = 10;

/**
 * Returns the pieces with the patches and image changes applied. Each piece becomes one resource file of a Kustomize folder in memory, so
 * that its objects keep the path of their template. `send` runs Kustomize.
 *
 * Every build of Kustomize removes objects with the annotation `config.kubernetes.io/local-config`. So this function may only be used where
 * the controller also builds the objects.
 * @param at the place of the change in its manifest, for errors
 * @throws {EngineError} RENDER_FAILED
 */
export async function buildPieces(
  pieces: readonly Piece[],
  { images = [], patches = [], transformers }: KustomizeChange,
  { send, at }: { readonly send: SendRenderRequest; readonly at: Location },
): Promise<readonly Piece[]> {
  if (pieces.length === 0) return [];
  const files = pieces.map(({ bytes }, index) => ({ path: `piece-${index}.yaml`, bytes }));
  const resources = files.map(({ path }) => path);
  const text = JSON.stringify({ resources, images, patches, transformers, sortOptions: { order: 'fifo' } });
  const parts = [{ path: 'kustomization.yaml', bytes: Buffer.from(text) }, ...files].map((part) => ({
    ...part,
    path: `${FOLDER}/${part.path}`,
  }));
  const absent: string[] = [];
  const origin = (named: string): string => pieces[Number(/piece-(\d+)/.exec(named)?.[1])]?.path ?? named;
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const response = await send({ parts, kustomize: { path: FOLDER, absent } });
    if (response.error !== undefined) throw failed(response.error, origin, at);
    // Kustomize runs without a file system. It returns the paths that it lacks in `wanted`, and is then run again.
    if (response.wanted.length === 0)
      return piecesOf(response).map((piece) => ({ ...piece, path: origin(piece.path) }));
    // The folder contains only the pieces, so all other files are missing.
    absent.push(...response.wanted);
  }
  throw failed('Kustomize did not finish: the patches request files without end', origin, at);
}

const failed = (message: string, origin: (named: string) => string, location: Location): EngineError =>
  new EngineError(
    'RENDER_FAILED',
    message
      .trim()
      .replaceAll(/\s*\n\s*/g, ' ')
      .replaceAll(/(?:\/rendered\/)?piece-\d+\.yaml/g, origin),
    { location },
  );
