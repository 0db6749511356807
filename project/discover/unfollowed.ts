// SPDX-License-Identifier: Apache-2.0
// A file, chart or overlay that is named gives only its own objects. A GitOps source among them deploys more, which the verdict must say.
import { isDeepStrictEqual } from 'node:util';
import type { UncheckedPart } from '../../engine/evaluate/decide/parts.ts';
import { type Document, locate, type Source, tryReadDocuments } from '../../engine/manifest/index.ts';
import { isGitOpsSource, partOf } from '../../engine/render/recognise.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { mayBeGitOps } from './contents.ts';
import type { ManifestReadOptions } from './settings.ts';
import type { ReadSources } from './sources.ts';

/** The GitOps sources in a stream. An unreadable stream has none, and is reported when it is evaluated. */
export const gitOpsSourcesIn = (stream: Source, reader: YamlReader): readonly Document[] =>
  mayBeGitOps(stream) ? (tryReadDocuments(stream, reader) ?? []).filter(isGitOpsSource) : [];

/** Counts each GitOps source in the streams as not checked, unless `--from` renders it. */
export function withUnfollowed(
  read: ReadSources,
  { reader, from }: Pick<ManifestReadOptions, 'reader' | 'from'>,
): ReadSources {
  const followed = from === undefined ? [] : gitOpsSourcesIn(from, reader);
  const parts = read.sources.flatMap((stream) =>
    gitOpsSourcesIn(stream, reader)
      .filter(({ value }) => !followed.some((one) => isDeepStrictEqual(one.value, value)))
      .map(
        (document): UncheckedPart => ({
          part: partOf(document),
          reason: 'it deploys other objects, which were not rendered',
          remedy: 'name a folder above that is no chart or overlay, or pass its file with --from',
          location: locate(stream, document, ''),
        }),
      ),
  );
  return parts.length === 0 ? read : { ...read, unchecked: [...(read.unchecked ?? []), ...parts] };
}
