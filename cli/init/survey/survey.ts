// SPDX-License-Identifier: Apache-2.0
// Reads a repository for `init` as `check` does, but without errors, since it only serves guesses.
import { dirname, join } from 'node:path';
import { orUndefined } from '../../../base/error.ts';
import { withValuePaths } from '../../../engine/config/values.ts';
import { KUSTOMIZATIONS } from '../../../engine/render/recognise.ts';
import { openYamlReader, type YamlReader } from '../../../engine/toolchain/yaml.ts';
import { readFolder } from '../../../project/discover/folder.ts';
import { ignoredIn } from '../../../project/discover/ignored.ts';
import { readKustomization } from '../../../project/discover/references.ts';
import { type Search, searchFolder } from '../../../project/discover/search.ts';
import type { ManifestReadOptions } from '../../../project/discover/settings.ts';
import type { Installation } from '../../../project/installation.ts';
import type { Args } from '../../args.ts';
import { withFetching } from '../../inputs/fetching.ts';
import { rendererFor } from '../../inputs/renderer.ts';
import type { Io } from '../../io.ts';
import {
  isIn,
  type ObjectHints,
  type Provenance,
  type Repository,
  type StatedEnvironment,
} from '../guess/repository.ts';
import { currentContext } from '../kubeconfig.ts';
import { isForTests, limitsIn, repositoryPath } from './limits.ts';
import { provenanceOf } from './provenance.ts';
import { sightingsIn, UNPLACED } from './sightings.ts';
import { statedIn } from './stated.ts';

/**
 * Finds, fetches and renders everything. Returns the paths of the files, each object's namespaces and registries, the environments that
 * files declare, and kubectl's context.
 */
export function survey(
  directory: string,
  args: Args,
  io: Io,
  installation: Installation,
): Promise<Repository> {
  const reader = openYamlReader(installation.toolchain);
  const lock = join(directory, 'countersign.lock');
  const own: Args = { ...args, text: (name) => (name === 'lock' ? lock : args.text(name)) };
  return withFetching({ args: own, io, found: undefined, isWanted: !args.has('offline') }, async (find) => {
    const renderer = rendererFor({ installation, reader, find, mayCache: true }, io);
    try {
      const settings = { values: [], cluster: {}, namespace: UNPLACED };
      const by = { reader, renderer, find, settings, mayLack: true, stdin: io.stdin, environment: undefined };
      const context = currentContext(io, reader);
      return { ...(await readRepository(directory, by, io)), ...(context && { context }) };
    } finally {
      await renderer.close();
    }
  });
}

async function readRepository(directory: string, by: ManifestReadOptions, { env }: Io): Promise<Repository> {
  const { isExcluded, files } = limitsIn(directory);
  const search = { reader: by.reader, isExcluded, ignored: ignoredIn(directory, env) };
  const whole = await readPart(directory, search, by);
  const paths = namingFiles([...files], directory, by.reader);
  const jobs = statedIn(directory, paths, by.reader);
  const stated = jobs.filter(({ name }) => name !== '');
  const parts = [whole];
  // A declared environment may have values that no search finds, so it is read by itself.
  for (const one of stated.filter((each) => each.paths.length > 0))
    parts.push(await readStated(one, directory, search, by));
  const named = jobs.map(
    ({ name, file, namespaces }): ObjectHints => ({
      path: file,
      environment: name,
      namespaces,
      registries: [],
    }),
  );
  return {
    paths: paths.filter((path) => /\.(?:ya?ml|json)$/i.test(path)),
    stated,
    sightings: [
      ...parts.flatMap(({ sightings }) => sightings),
      ...named.filter(({ namespaces }) => namespaces.length > 0),
    ],
    uses: whole.uses ?? [],
    unseen: [...new Set(parts.flatMap(({ unseen = [] }) => unseen))],
  };
}

/** The files whose names may show an environment: not those for tests, and not those of a Kustomize component. */
function namingFiles(files: readonly string[], directory: string, reader: YamlReader): readonly string[] {
  const components = files
    .filter((file) => KUSTOMIZATIONS.some((name) => file.endsWith(`/${name}`)))
    .map(dirname)
    .filter((folder) => readKustomization(join(directory, folder), reader).isComponent);
  return files.filter((file) => !isForTests(file) && !components.some((folder) => isIn(file, folder)));
}

type Part = Omit<Repository, 'paths'>;

async function readStated(
  one: StatedEnvironment,
  directory: string,
  search: Search,
  by: ManifestReadOptions,
): Promise<Part> {
  const only = one.paths.map((path) => join(directory, path));
  const environment = {
    name: one.name,
    paths: only,
    values: withValuePaths(one.values, (path) => join(directory, path)),
  };
  const part = await readPart(directory, { ...search, only }, { ...by, environment });
  return {
    ...part,
    sightings: part.sightings
      .filter(({ isSpare }) => !isSpare)
      .map((hints) => ({ ...hints, environment: one.name })),
  };
}

/** Broken files give nothing. `check` reports their errors. */
async function readPart(directory: string, search: Search, by: ManifestReadOptions): Promise<Part> {
  const contained = orUndefined(() => searchFolder(directory, search));
  const read = contained && (await readFolder(directory, contained, by).catch(() => undefined));
  if (contained === undefined || read === undefined) return { sightings: [] };
  const pathOf = (path: string): string => repositoryPath(directory, path);
  const sources = read.sources
    .filter(({ isValues }) => !isValues)
    .map((source) => ({ source, ways: provenanceOf(source, pathOf) }));
  const sightings = sources.flatMap(({ source, ways }) =>
    sightingsIn(source, by.reader).flatMap((hints) => ways.map((way) => ({ ...way, ...hints }))),
  );
  // What cannot be rendered now, for example without a network, still needs its environment.
  const known = new Set(
    sightings.flatMap(({ path, targets = [], values = [] }) => [path, ...targets, ...values]),
  );
  const failed: readonly Provenance[] =
    (read.searched?.unread ?? []).length === 0
      ? []
      : [
          ...contained.overlays.map((path) => ({ path: pathOf(path) })),
          ...contained.charts.flatMap((chart) =>
            (contained.values?.get(chart) ?? []).map(({ common, file }) => ({
              path: pathOf(chart),
              values: [...common, file].map(pathOf),
            })),
          ),
        ];
  const isUnseen = ({ path, values = [] }: Provenance): boolean => !known.has(values.at(-1) ?? path);
  return {
    sightings: [
      ...sightings,
      ...failed.filter(isUnseen).map((one) => ({ ...one, namespaces: [], registries: [] })),
    ],
    uses: sources.flatMap(({ source: { origins = [], name }, ways }) =>
      [...new Set([name, ...origins.map(({ file }) => file)])].flatMap((file) =>
        ways.map(({ path }) => [pathOf(file), path] as const),
      ),
    ),
    unseen: [
      ...(read.unchecked ?? []).map(({ part }) => part),
      ...(read.searched?.unread ?? []).map(({ location, message }) => location?.file ?? message),
    ],
  };
}
