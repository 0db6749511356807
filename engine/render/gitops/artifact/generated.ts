// SPDX-License-Identifier: Apache-2.0
// Finds the files of an ExternalArtifact that an ArtifactGenerator copies from a repository. Only copies that keep the files in their
// places relative to each other are understood: the artifact is then a part of one folder of that repository.
import { fieldOf, textField } from '../../../manifest/index.ts';
import type { GitOpsContext } from '../context.ts';
import { itemsOf } from '../objects.ts';
import type { SpecNode } from '../spec.ts';

export interface GeneratedArtifact {
  /** The reference to the source that the files are copied from. */
  readonly from: SpecNode;
  /** The folder of that source which is the top of the artifact. It is empty, or ends with a slash. */
  readonly top: string;
  /** The folders of the artifact, in the same form. */
  readonly folders: readonly string[];
}

const FROM = /^@([\w-]+)\/((?:[^*?[{/]+\/)*)\*\*$/;
const TO = /^@artifact\/((?:[^/]+\/)*)$/;

/** Undefined if the reference names no such artifact. */
export function generatedArtifact(
  reference: SpecNode,
  namespace: string | undefined,
  context: GitOpsContext,
): GeneratedArtifact | undefined {
  if (reference.at('kind').text() !== 'ExternalArtifact') return undefined;
  const wanted = reference.at('namespace').text() ?? namespace;
  const artifactOf = (value: Parameters<typeof fieldOf>[0]) =>
    itemsOf(fieldOf(value, 'spec'), 'artifacts').find(
      (one) => textField(one, 'name') === reference.at('name').text(),
    );
  const all = context.objects.filter(
    ({ id, value }) =>
      id?.kind === 'ArtifactGenerator' &&
      (id.namespace ?? wanted) === wanted &&
      artifactOf(value) !== undefined,
  );
  const [generator, ...others] = context.nearest?.(all) ?? all;
  if (generator === undefined || others.some(({ json }) => Buffer.compare(json, generator.json) !== 0))
    return undefined;
  const copies = itemsOf(artifactOf(generator.value), 'copy').map((copy) => {
    const [, alias, from] = FROM.exec(textField(copy, 'from') ?? '') ?? [];
    const [, to] = TO.exec(textField(copy, 'to') ?? '') ?? [];
    const isPlain =
      Object.keys(Object(copy)).length === 2 && to !== undefined && `/${from}`.endsWith(`/${to}`);
    return from !== undefined && isPlain
      ? { alias, top: from.slice(0, from.length - to.length), to }
      : undefined;
  });
  const [first] = copies;
  if (first === undefined || copies.some((one) => one?.alias !== first.alias || one?.top !== first.top))
    return undefined;
  const source = itemsOf(fieldOf(generator.value, 'spec'), 'sources').find(
    (one) => textField(one, 'alias') === first.alias,
  );
  if (source === undefined) return undefined;
  return {
    from: reference.standingFor({ namespace: wanted ?? null, ...Object(source) }),
    top: first.top,
    folders: copies.flatMap((one) => one?.to ?? []),
  };
}
