// SPDX-License-Identifier: Apache-2.0
// Opens the folder or chart that a Kustomization or HelmRelease wants from its source, with the files that Flux has there.
import { posix, resolve } from 'node:path';
import { fieldOf } from '../../../manifest/index.ts';
import type { ChartSource } from '../../render.ts';
import { isBelow } from '../../root.ts';
import type { Included } from '../../source.ts';
import { foreignAt, type Repository } from '../argo/repository.ts';
import type { GitOpsContext, Plan } from '../context.ts';
import { itemsOf, referencedObject } from '../objects.ts';
import { uncheckedBy } from '../run.ts';
import { declaredSpec, repositoryOf, SOURCES } from '../source.ts';
import type { SpecNode } from '../spec.ts';
import { type Artifact, artifactOf } from './artifact.ts';
import { generatedArtifact } from './generated.ts';

/** A path in a source of Flux. */
export interface Opened {
  readonly repository: Repository;
  /** The folder of the repository that is the top of the source. It is empty, or ends with a slash. */
  readonly top: string;
  /** The settings for the renderer. */
  readonly source: Pick<ChartSource, 'path' | 'root' | 'foreign' | 'included'> & {
    readonly artifact: Artifact;
  };
  /** The settings for the plan. */
  readonly plan: Pick<Plan, 'selection' | 'unchecked'>;
}

/**
 * @param reference the `sourceRef`
 * @param field the field with the path. Absent: the top of the source
 * @throws {EngineError} RENDER_REMOTE | RENDER_FETCH | RENDER_DIGEST | RENDER_SOURCE | INPUT_UNREADABLE
 */
export function openIn(
  reference: SpecNode,
  field: SpecNode,
  namespace: string | undefined,
  context: GitOpsContext,
): Opened {
  const generated = context.search && generatedArtifact(reference, namespace, context);
  const { from = reference, top = '', folders = [''] } = generated ?? {};
  const wanted = top === '' ? (field.text() ?? '.') : posix.join(top, field.text() ?? '.');
  const repository = repositoryOf(from, wanted, namespace, context);
  const has = artifactOf(from, namespace, repository);
  const artifact: Artifact = (file) => folders.some((folder) => file.startsWith(top + folder)) && has(file);
  const spec = fieldOf(
    from.isPresent ? referencedObject(from, SOURCES, namespace, context)?.value : undefined,
    'spec',
  );
  const own = from.at('namespace').text() ?? namespace;
  const included = itemsOf(spec, 'include').map((one) =>
    includedBy(from.standingFor(one), repository, own, context),
  );
  const place = repository.below(field, wanted);
  const isIncluded = included.some(({ at }) => isBelow(place, at) || isBelow(at, place));
  const path = isIncluded ? place : repository.present(field, wanted);
  const standIn = repository.unfetched && uncheckedBy(repository.unfetched, '');
  return {
    repository,
    top,
    source: {
      path,
      root: repository.root,
      artifact,
      ...foreignAt(path, repository),
      ...(included.length > 0 && { included }),
    },
    plan: {
      selection: JSON.stringify([
        folders,
        ...['ignore', 'sparseCheckout', 'include'].map((key) => fieldOf(spec, key)),
      ]),
      ...(standIn && {
        unchecked: [
          { ...standIn, reason: `${standIn.reason}, so the files of the work tree were checked instead` },
        ],
      }),
    },
  };
}

/** One entry of `include`: the files below `fromPath` of another GitRepository, at `toPath` of the including one. */
function includedBy(
  entry: SpecNode,
  into: Repository,
  namespace: string | undefined,
  context: GitOpsContext,
): Included {
  const name = entry.at('repository').at('name').requiredText();
  const reference = entry.standingFor({ kind: 'GitRepository', name });
  if (declaredSpec(reference, namespace, context).at('include').list().length > 0)
    return entry.refuse(
      `includes GitRepository ${JSON.stringify(name)}, which includes further repositories`,
      'list all of them in the "include" of one GitRepository',
    );
  const wanted = entry.at('fromPath').text() ?? '.';
  const repository = repositoryOf(reference, wanted, namespace, context);
  const path = repository.present(entry, wanted);
  if (into.foreign !== undefined && repository.foreign === undefined)
    return entry.refuse('includes this repository in a fetched one, which may not read it');
  return {
    at: resolve(into.below(entry, entry.at('toPath').text() || name)),
    path: resolve(path),
    root: repository.root,
    artifact: artifactOf(reference, namespace, repository),
    ...foreignAt(path, repository),
  };
}
