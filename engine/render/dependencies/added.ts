// SPDX-License-Identifier: Apache-2.0
// Adds the charts that a release of a helmfile lists as `dependencies`. helmfile writes them into a copy of the chart's own list.
import { basename } from 'node:path';
import { isObject } from '../../manifest/index.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import { openRootedReader, type RootedReader, unpacked } from '../folder.ts';
import type { RenderFile } from '../program.ts';
import type { FindRemote } from '../remote.ts';
import type { AddedChart } from '../source.ts';
import { asFolder } from '../trace/index.ts';
import { contentOf, entriesOf, listOf, textOf } from './list.ts';
import { withDependencies } from './resolve.ts';

/** The files of a chart as those of a folder, also if it is packed. */
export const filesOfChart = (path: string, reader: RootedReader): readonly RenderFile[] =>
  reader.kindOf(path) === 'file'
    ? asFolder(unpacked([{ path: basename(path), bytes: reader.file(path) }], true), true).parts
    : reader.folder(path);

/**
 * Adds charts to the chart whose files are `parts`. The value `ALIAS.enabled` switches each of them off.
 * @throws {EngineError} RENDER_* | INPUT_*
 */
export function withAdded(
  parts: readonly RenderFile[],
  added: readonly AddedChart[],
  { yaml, find }: { readonly yaml: YamlReader; readonly find: FindRemote },
): readonly RenderFile[] {
  const file = (added.length > 0 && listOf(parts, '', yaml)?.file.path) || 'Chart.yaml';
  const list = added.length > 0 ? contentOf(parts, file, yaml) : undefined;
  // Helm itself reports a Chart.yaml that cannot be read.
  if (!isObject(list)) return parts;
  const charts = added.map(({ path, root, foreign, alias }, index) => {
    const reader = openRootedReader(root);
    const options = { reader, yaml, find, mayLack: false, at: foreign?.at };
    const own = withDependencies(filesOfChart(path, reader), path, options).parts;
    const chart = contentOf(own, 'Chart.yaml', yaml);
    const [name, version] = [textOf(chart, 'name'), textOf(chart, 'version')];
    return {
      entry: { name, version, condition: `${alias ?? name}.enabled`, ...(alias && { alias }) },
      parts: own.map((part) => ({ ...part, path: `charts/added-${index}/${part.path}` })),
    };
  });
  const dependencies = [...entriesOf(list), ...charts.map(({ entry }) => entry)];
  return [
    ...parts.filter(({ path }) => path !== file),
    { path: file, bytes: Buffer.from(JSON.stringify({ ...list, dependencies })) },
    ...charts.flatMap((chart) => chart.parts),
  ];
}
