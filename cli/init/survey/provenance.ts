// SPDX-License-Identifier: Apache-2.0
// For `init`: follows a file or rendering back to the file, overlay or chart that a check must read to get it.
import type { Source } from '../../../engine/index.ts';
import type { Provenance } from '../guess/repository.ts';

/**
 * One entry for each way in which the source is deployed.
 * @param pathOf makes a path relative to the repository
 * @param inside the sources that led here, to stop cycles: Flux's root Kustomization applies its own manifest
 */
export function provenanceOf(
  source: Source,
  pathOf: (path: string) => string,
  inside: readonly string[] = [],
): readonly Provenance[] {
  const { name, rendering, isSpare } = source;
  const path = pathOf(rendering?.path ?? name);
  const seen = [...inside, name];
  const by = (rendering?.deliveredBy ?? source.deliveredBy ?? []).filter(
    ({ stream }) => !seen.includes(stream.name),
  );
  const values = rendering?.values.map(pathOf) ?? [];
  if (by.length === 0) return [{ path, ...(values.length > 0 && { values }), ...(isSpare && { isSpare }) }];
  const streams = new Map(by.map(({ stream }) => [stream.name, stream]));
  return [...streams.values()]
    .flatMap((stream) => provenanceOf(stream, pathOf, seen))
    .map((outer) => ({ ...outer, targets: [...(outer.targets ?? []), path] }));
}
