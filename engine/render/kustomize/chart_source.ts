// SPDX-License-Identifier: Apache-2.0
// Finds the chart and the values of an entry of `helmCharts`, as Kustomize's HelmChartInflationGenerator does.
import { join, resolve } from 'node:path';
import { EngineError } from '../../error.ts';
import { isObject, type Source } from '../../manifest/index.ts';
import { OUTSIDE_HINT } from '../failure/tool.ts';
import { openRootedReader, unpacked } from '../folder.ts';
import { eachOf } from '../gitops/argo/each.ts';
import type { SpecNode } from '../gitops/spec.ts';
import type { HelmJob, ValueStep } from '../program.ts';
import { isBelow } from '../root.ts';
import type { ChartSource, KustomizeSource } from '../source.ts';
import { decodeValuesFile } from '../text.ts';
import { valuesToSearch } from '../unfetched.ts';
import { fileAt } from './address.ts';
import { chartFields, chartFolderOf, refuseUnknownFields } from './chart_entries.ts';
import type { Collection } from './collect.ts';
import { type Entry, placeOf } from './kustomization.ts';

interface Lookup {
  readonly entry: Entry;
  readonly into: Collection;
  readonly folder: KustomizeSource;
}

/** The name that `helm template` gives a release without one. */
const UNNAMED = 'release-name';

/**
 * The chart of an entry, with its settings. Every remote is asked for before one fails.
 * @throws {EngineError} RENDER_* | INPUT_*
 */
export function chartSourceOf(entry: Entry, into: Collection, folder: KustomizeSource): ChartSource {
  refuseUnknownFields(entry);
  const lookup = { entry, into, folder };
  const field = chartFields(entry);
  const files = [field('valuesFile'), ...field('additionalValuesFiles').list()];
  for (const remote of files.flatMap((one) => fileAt(one.text() ?? '') ?? []))
    try {
      into.find(remote, placeOf(entry));
    } catch (error) {
      if (!(error instanceof EngineError)) throw error;
    }
  const { ownValues, ...chart } = chartOf(lookup);
  const first = field('valuesFile').text() ? valuesFile(field('valuesFile'), lookup) : ownValues();
  const { values, ...merging } = withInline(first, lookup);
  const kubeVersion = field('kubeVersion').text() || folder.cluster?.kubeVersion;
  const apiVersions = field('apiVersions').isPresent
    ? field('apiVersions').texts()
    : folder.cluster?.apiVersions;
  if (field('releaseName').text() && field('nameTemplate').text())
    field('nameTemplate').refuse('cannot be set together with "releaseName"', 'remove one of them');
  const job: ChartSource['job'] = {
    release: field('releaseName').text() || UNNAMED,
    namespace: field('namespace').text() || into.charts.get(entry) || 'default',
    ...(kubeVersion && { kubeVersion }),
    ...(apiVersions && { apiVersions }),
    includeCrds: field('includeCRDs').flag(),
    skipHooks: field('skipHooks').flag(),
    skipTests: field('skipTests').flag(),
    ...merging,
    values: [...values, ...files.slice(1).map((one) => valuesFile(one, lookup))],
  };
  return { ...chart, job, valuesSlot: field('valuesInline').slot() };
}

/** The values of each entry of the user whose chart is not fetched, as far as they can be read. */
export function unfetchedIn(into: Collection, folder: KustomizeSource): readonly Source[] {
  const entries = [...into.charts.keys()].filter(
    (entry) =>
      into.failed.get(entry)?.code === 'RENDER_REMOTE' &&
      (folder.foreign ?? entry.of.mount.foreign) === undefined,
  );
  return eachOf(entries, (entry) => {
    const [lookup, field] = [{ entry, into, folder }, chartFields(entry)];
    const read = (files: readonly SpecNode[]) => eachOf(files, (one) => [valuesFile(one, lookup)]).results;
    const { values } = withInline(read([field('valuesFile')])[0], lookup);
    const steps = [...values, ...read(field('additionalValuesFiles').list())];
    const name = field('releaseName').text() || field('name').requiredText();
    const namespace = field('namespace').text() || into.charts.get(entry);
    return valuesToSearch({ name, namespace, steps, at: placeOf(entry) }, into.yaml);
  }).results;
}

/** The chart, local or fetched. `ownValues` reads its values.yaml, which Kustomize passes to Helm if the entry names no other file. */
function chartOf(
  lookup: Lookup,
): Omit<ChartSource, 'job'> & { readonly ownValues: () => ValueStep | undefined } {
  const { entry, into, folder } = lookup;
  const { sandbox } = into;
  const { mount } = entry.of;
  const field = chartFields(entry);
  const local = resolve(entry.of.folder, chartFolderOf(entry, entry.of.fields));
  if (sandbox.mountOf(local) === mount && sandbox.kindOf(local) === 'folder') {
    const own = join(local, 'values.yaml');
    const ownValues = () => (sandbox.kindOf(own) === 'file' ? localFile(own, entry.node, lookup) : undefined);
    const { root, foreign } = mount;
    if (foreign !== undefined) return { path: sandbox.onDisk(local), root, foreign, ownValues };
    return {
      path: sandbox.nameOf(local),
      root,
      ...(folder.artifact && { artifact: folder.artifact }),
      ownValues,
    };
  }
  const repository = field('repo').text();
  if (!repository)
    throw new EngineError('RENDER_FAILED', `there is no chart at ${JSON.stringify(sandbox.nameOf(local))}`, {
      location: placeOf(entry),
      hint: 'set "repo", or set "helmGlobals.chartHome" to the folder above the chart',
    });
  const version = field('version').text() || (field('devel').flag() ? '>0.0.0-0' : '');
  const at = placeOf(entry);
  const { path, root, name } = into.find(
    { kind: 'chart', repository, name: field('name').requiredText(), version },
    at,
  );
  const ownValues = (): ValueStep | undefined => {
    const files = unpacked([{ path: 'chart', bytes: openRootedReader(root).file(path) }], true);
    const bytes = files.find((file) => /^chart\/[^/]+\/values\.yaml$/.test(file.path))?.bytes;
    return bytes && stepOf(`${name}/values.yaml`, bytes);
  };
  return { path, root, foreign: { name, at }, ownValues, ...(folder.mayLack && { mayLack: true }) };
}

const stepOf = (name: string, bytes: Uint8Array): ValueStep => ({
  kind: 'yaml',
  name,
  text: decodeValuesFile(name, bytes),
});

function valuesFile(node: SpecNode, lookup: Lookup): ValueStep {
  const { entry, into } = lookup;
  const remote = fileAt(node.requiredText());
  if (remote === undefined) return localFile(resolve(entry.of.folder, node.requiredText()), node, lookup);
  const { path, root, name } = into.find(remote, placeOf(entry));
  return stepOf(name, openRootedReader(root).file(path));
}

function localFile(
  path: string,
  node: SpecNode,
  { entry: { of }, into: { sandbox }, folder }: Lookup,
): ValueStep {
  const name = sandbox.nameOf(path);
  const refuse = (why: string, hint: string): never => {
    throw new EngineError('RENDER_FAILED', `${JSON.stringify(name)} ${why}`, {
      location: placeOf({ of, node }),
      hint,
    });
  };
  const isFree =
    folder.isUnrestricted && of.mount.foreign === undefined && sandbox.mountOf(path) === of.mount;
  if (!isFree && !isBelow(path, of.folder))
    refuse('is not in or below the folder of the kustomization', OUTSIDE_HINT);
  if (sandbox.kindOf(path) !== 'file') refuse('does not exist', 'the path is relative to the kustomization');
  return stepOf(name, sandbox.take(path));
}

/** Joins the values file with `valuesInline`. With `override` the inline values win, and with `merge` the file does. */
function withInline(file: ValueStep | undefined, { entry }: Lookup): Pick<HelmJob, 'values' | 'mergeInline'> {
  const field = chartFields(entry);
  const how = field('valuesMerge').text() || 'override';
  if (!['merge', 'override', 'replace'].includes(how))
    field('valuesMerge').refuse('must be merge, override or replace', 'correct it, or remove it');
  const node = field('valuesInline');
  if (node.keys().length === 0 || !isObject(node.value)) return { values: file === undefined ? [] : [file] };
  const inline: ValueStep = {
    kind: 'yaml',
    name: `${placeOf(entry).file} (valuesInline)`,
    text: JSON.stringify(node.value),
    locate: (keys) => entry.of.mount.foreign?.at ?? node.locationBelow(keys),
    slot: node.slot(),
  };
  if (how === 'replace' || file === undefined || !/^\s*(?!---)[^#\s]/m.test(file.text))
    return { values: [inline] };
  return { values: how === 'merge' ? [inline, file] : [file, inline], mergeInline: true };
}
