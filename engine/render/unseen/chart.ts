// SPDX-License-Identifier: Apache-2.0
// Reports objects that Helm may create in a cluster although the rendered chart does not show them: objects in `crds/`, and output that
// depends on an upgrade or a lookup. `files` are all files of the chart, with archives unpacked.

import type { ArchiveFile } from '../../archive/index.ts';
import { EngineError } from '../../error.ts';
import { type Document, readDocumentsIfAny } from '../../manifest/index.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import { renderFailure, type ToUserPath } from '../failure/tool.ts';
import type { Origin, RenderResponse } from '../program.ts';
import { besideChart } from './beside.ts';

const TEMPLATES = /(?:^|\/)templates\//;
const READS_RELEASE_ACTION = /\.Release\.(?:IsUpgrade|IsInstall)\b/;

/**
 * Warnings about manifests beside the chart, and about templates that may produce other objects for an upgrade. Charts are always rendered
 * as an installation.
 * @param folder the files of the chart's folder; empty for a packed chart
 */
export const unseenInChart = (
  files: readonly ArchiveFile[],
  folder: readonly ArchiveFile[],
): readonly string[] => [...upgradeWarnings(files), ...revisionWarnings(files), ...besideChart(folder)];

const upgradeWarnings = (files: readonly ArchiveFile[]): readonly string[] =>
  files
    .filter(
      (file) => mayPrintObjects(file) && READS_RELEASE_ACTION.test(Buffer.from(file.bytes).toString('utf8')),
    )
    .map(
      (file) =>
        `${file.path} depends on whether the release is installed or upgraded: it was rendered as an installation, and an upgrade may differ`,
    );

/** NOTES.txt holds no objects, and the `_errors.tpl` of Bitnami's library only ends an upgrade. */
const mayPrintObjects = ({ path }: ArchiveFile): boolean =>
  TEMPLATES.test(path) && !/\/(?:NOTES\.txt|common\/templates\/_errors\.tpl)$/.test(path);

const revisionWarnings = (files: readonly ArchiveFile[]): readonly string[] =>
  files
    .filter(mayPrintObjects)
    .filter(({ bytes }) => Buffer.from(bytes).includes('.Release.Revision'))
    .map(
      ({ path }) =>
        `${path} depends on the revision of the release: it was rendered as revision 1, and an upgrade may differ`,
    );

/** The warning about an object that a template looked up in the cluster. */
export const lookupWarning = (what: string): string =>
  `lookup of ${JSON.stringify(what)}: rendering has no access to a cluster, so the template found nothing; the result in a cluster may differ`;

/** Files in `crds/`. Their paths in the stream begin with the name of the chart, and of each chart above it. */
const CRDS = /^[^/]+\/(?:charts\/[^/]+\/)*crds\//;

/**
 * Matches files in `crds/` of the chart or of a subchart. Paths in a packed chart begin with the archive and its folder. A subchart that is
 * itself called `crds` does not match.
 */
const OWN_CRDS = /^(?:[^/]+\/[^/]+\/)?(?:charts\/[^/]+\/(?:[^/]+\/)?)*crds\//;

/**
 * Refuses objects in `crds/` that are not a CustomResourceDefinition. Helm creates every object in this folder, before all templates. If
 * the rendering leaves the folder out, such an object would be approved without a check.
 * @param render renders the chart with `crds/`, since only Helm knows which files belong to it; not called for charts without that folder
 * @throws {EngineError} RENDER_FAILED, also if the chart cannot be rendered with `crds/`; INPUT_* if the result cannot be read
 */
export async function refuseInCrds(
  files: readonly ArchiveFile[],
  render: () => Promise<RenderResponse>,
  {
    path: chart,
    nameOf,
    yaml,
    isFetched,
  }: {
    readonly path: string;
    readonly nameOf: ToUserPath;
    readonly yaml: YamlReader;
    readonly isFetched?: boolean;
  },
): Promise<void> {
  if (!files.some(({ path }) => OWN_CRDS.test(path))) return;
  const whole = await render();
  // The objects in `crds/` are then unknown, even if the chart can be rendered without them.
  if (whole.error !== undefined) throw renderFailure(chart, whole.error, nameOf);
  const lines = Buffer.from(whole.stream).toString('utf8').split('\n');
  const textFrom = ({ line }: Origin, at: number): string =>
    lines.slice(line - 1, (whole.origins[at + 1]?.line ?? Infinity) - 1).join('\n');
  for (const [at, origin] of whole.origins.entries()) {
    if (!CRDS.test(origin.path)) continue;
    // The user cannot correct the YAML of a fetched definition, and only its kind matters here.
    if (isFetched && hasOnlyDefinitions(textFrom(origin, at))) continue;
    const file = nameOf(origin.path);
    const source = { name: file, bytes: Buffer.from(textFrom(origin, at)) };
    const other = readDocumentsIfAny(source, yaml).find((document) => !isDefinition(document));
    if (other !== undefined) throw notDefined(file, other);
  }
}

const OF_DEFINITION =
  /^(?:apiVersion: *(["']?)apiextensions\.k8s\.io\/v1\1|kind: *(["']?)CustomResourceDefinition\2|metadata:|spec:|status:) *$/;

/** Whether the text alone shows the kind: each document begins at the margin, and has only the fields of a definition there. */
const hasOnlyDefinitions = (text: string): boolean =>
  text.split(/^--- *$/m).every((document) => {
    const lines = document.split(/[\n\r\u0085\u2028\u2029]/).filter((line) => !/^ *(?:#|$)/.test(line));
    const outer = lines.filter((line, at) => at === 0 || !line.startsWith(' '));
    const has = (key: string): boolean => outer.some((line) => line.startsWith(key));
    return (
      lines.length === 0 ||
      (outer.every((line) => OF_DEFINITION.test(line)) && has('apiVersion') && has('kind'))
    );
  });

const notDefined = (file: string, { id }: Document): EngineError =>
  new EngineError(
    'RENDER_FAILED',
    `${id === undefined ? 'the document' : `${id.kind} ${JSON.stringify(id.name)}`} is in crds/ but is not a CustomResourceDefinition; Helm would still create it unchecked`,
    {
      location: { file, line: 1, column: 1 },
      hint: 'move it to templates/, or check crds/ too with --include-crds',
    },
  );

const isDefinition = ({ id }: Document): boolean =>
  id?.kind === 'CustomResourceDefinition' && id.apiVersion.startsWith('apiextensions.k8s.io/');
