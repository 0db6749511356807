// SPDX-License-Identifier: Apache-2.0
// A chart such as argocd-apps only wraps the Applications that the user has written into its values. Such an Application may read the
// repository although a fetched chart has printed it, because the chart has chosen none of its addresses and paths.
import { isAbsolute } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { isRemoteName } from '../../engine/location.ts';
import { type Document, fieldOf, type JsonValue } from '../../engine/manifest/index.ts';
import type { ChartSource } from '../../engine/render/index.ts';
import { isBelow } from '../../engine/render/root.ts';
import { valuesOf } from '../../engine/render/trace/values.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';

/** The fields that say what Argo CD reads. */
const READS = [
  ...['source', 'sources', 'generators', 'templatePatch'].map((key) => ['spec', key]),
  ...['source', 'sources'].map((key) => ['spec', 'template', 'spec', key]),
];

/** Whether the user's values for a fetched chart contain each of those fields of an Application or ApplicationSet, unchanged. */
export function isWrittenIn({ id, value }: Document, { job, root }: ChartSource, yaml: YamlReader): boolean {
  if (id?.apiVersion.startsWith('argoproj.io/') !== true) return false;
  const own = job.values.filter(
    ({ name }) => !isRemoteName(name) && !(isAbsolute(name) && isBelow(name, root)),
  );
  const written = valuesOf(
    own.map((step) => ({ step, path: [] })),
    yaml,
  );
  return READS.map((path) => path.reduce<JsonValue | undefined>(fieldOf, value)).every(
    (field) => field === undefined || contains(written, field),
  );
}

const contains = (value: JsonValue, wanted: JsonValue): boolean =>
  isDeepStrictEqual(value, wanted) ||
  (typeof value === 'object' && value !== null && Object.values(value).some((one) => contains(one, wanted)));
