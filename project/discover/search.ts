// SPDX-License-Identifier: Apache-2.0
// Searches a folder for things to check, and sorts them into Helm charts, Kustomize overlays, plain manifests and other files. Each skipped
// path is listed with its reason, for `--explain-files`.
import { type Dirent, existsSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import type { Source } from '../../engine/index.ts';
import { isHelmfile } from '../../engine/render/helmfile/recognise.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { openFiles } from '../files/open.ts';
import { readSource } from '../files/read.ts';
import { type Reason, walkFolder } from '../files/walk.ts';
import { contentsOf, isReadable } from './contents.ts';
import { isWithin } from './covered_paths.ts';
import { isBelow, type Layout, layoutOf } from './layout.ts';
import { type FoundValues, valuesOfCharts } from './values_files.ts';

/**
 * A file that is not evaluated, or a folder that is not searched. The reason `name` means another extension, `tool` a file such as a
 * kubeconfig, `unused` a patch that no overlay uses, and `library` a library chart.
 */
export interface LeftOut {
  readonly path: string;
  readonly reason: Reason | 'no objects' | 'tool' | 'unused' | 'library' | 'template';
  /** Lists the files of a hidden folder of GitHub or GitLab. It is only called if rules may evaluate pipelines. */
  readonly list?: () => readonly string[];
}

/** The contents of a folder. All paths begin with the folder's path. */
export interface FolderContents {
  readonly charts: readonly string[];
  readonly overlays: readonly string[];
  readonly helmfiles?: readonly string[];
  /** Files with objects that belong to no chart and no overlay. */
  readonly files: readonly Source[];
  /** YAML and JSON without objects, which only rules for such files can evaluate. */
  readonly others: readonly Source[];
  readonly leftOut: readonly LeftOut[];
  /** The values files of each chart. */
  readonly values?: ReadonlyMap<string, readonly FoundValues[]>;
}

export interface Search {
  readonly reader: YamlReader;
  /** Tells whether the user leaves a path out. */
  readonly isExcluded: (path: string) => boolean;
  /**
   * The paths that Git ignores. If present, they are skipped, and so are hidden folders and installed packages. Absent if the user named
   * the folder, which is then searched completely.
   */
  readonly ignored?: ReadonlySet<string>;
  /** Whether rules may evaluate non-Kubernetes files, such as workflows in `.github`. Hidden folders are then searched for such files. */
  readonly isForAny?: boolean;
  /** The paths of an environment. Only they are taken, also if they are hidden or ignored. Values files may lie anywhere. */
  readonly only?: readonly string[];
}

/**
 * Walks the folder, works out which files belong to charts and overlays (`layout`), and classifies each remaining file by its content.
 * @throws {EngineError} INPUT_UNREADABLE | INPUT_TOO_LARGE
 */
export function searchFolder(folder: string, search: Search): FolderContents {
  const leftOut: LeftOut[] = [];
  // Files that are skipped for their extension. They still show which folders are charts or overlays.
  const named: string[] = [];
  // A file with links to it is read once. This maps its first path to its other paths.
  const repeats = new Map<string, { readonly links: readonly string[] }>();
  const { only } = search;
  const isTaken = (path: string): boolean => only === undefined || isWithin(path, only);
  const walked = walkFolder(folder, {
    onRepeat: (path, first) => repeats.set(first, { links: [...(repeats.get(first)?.links ?? []), path] }),
    reasonFor: (path, item) => reasonFor(path, item, search),
    onLeftOut: (path, reason) => {
      if (!isTaken(path)) return;
      const isOfForge = reason === 'hidden' && FORGE_FOLDERS.has(basename(path));
      leftOut.push(isOfForge ? { path, reason, list: () => filesIn(path, search) } : { path, reason });
      if (reason === 'name') named.push(path);
    },
  });
  const found = walked.filter(isTaken);
  const isHidden = (path: string): boolean =>
    search.ignored !== undefined &&
    (only?.filter((place) => isWithin(path, [place])) ?? [folder]).every((top) =>
      HIDDEN.test(relative(top, path)),
    );
  const layout = layoutOf(
    [...found, ...named].filter((path) => !isHidden(path)),
    search.reader,
  );
  const files: Source[] = [];
  const others: Source[] = [];
  const open = openFiles();
  // A helmfile may also lie in the folder of its chart, or have the extension of a template.
  const helmfiles = [...found, ...named].filter(
    (path) =>
      /helmfile|\.gotmpl$/.test(path) && !isHidden(path) && isHelmfile(path, () => readSource(path).bytes),
  );
  for (const path of found) {
    if (helmfiles.includes(path)) continue;
    // A file that belongs to a chart or overlay is evaluated through its rendering, never by itself.
    const owner = layout.ownerOf(path);
    if (owner !== undefined) {
      if (!owner.isRendered) leftOut.push({ path, reason: 'unused' });
      continue;
    }
    // `isFound` says that the user did not name this file. Changed in place, because a copy would read the lazily loaded bytes.
    const source = Object.assign(open(path), { isFound: true as const }, repeats.get(path));
    const contents = contentsOf(source, search.reader);
    if (contents === 'objects' && isHidden(path)) leftOut.push({ path, reason: 'hidden' });
    else if (!isHidden(path) && isHelmfile(path, () => source.bytes)) helmfiles.push(path);
    else if (contents === 'objects' && isTemplate(source, layout, search.reader))
      leftOut.push({ path, reason: 'template' });
    else if (contents === 'objects') files.push(source);
    else if (contents === 'other') others.push(source);
    else leftOut.push({ path, reason: contents });
  }
  const { overlays } = layout;
  const charts = layout.charts.filter((chart) => !isLibrary(chart));
  for (const path of layout.charts) if (!charts.includes(path)) leftOut.push({ path, reason: 'library' });
  // The notes and templates of a chart are not left out: they belong to what is rendered.
  const isLeftOut = ({ path, reason }: LeftOut): boolean =>
    reason !== 'name' || layout.ownerOf(path)?.isRendered !== true;
  // The charts of other environments are asked too, so that their values are not given to a chart of this one.
  const outside = walked.filter((path) => !isTaken(path) && basename(path) === 'Chart.yaml').map(dirname);
  const isValues = (path: string): boolean => contentsOf(open(path), search.reader) === 'other';
  const values = valuesOfCharts(
    folder,
    charts.length === 0 ? [] : [...layout.charts, ...outside],
    walked,
    isValues,
  );
  return {
    values,
    charts,
    overlays,
    ...(helmfiles.length > 0 && { helmfiles }),
    files,
    others,
    leftOut: leftOut.filter(isLeftOut),
  };
}

const FORGE_FOLDERS: ReadonlySet<string> = new Set(['.github', '.gitlab', '.gitlab-ci']);

const filesIn = (folder: string, search: Search): readonly string[] =>
  walkFolder(folder, {
    reasonFor: (path, item) => reasonFor(path, item, search),
    onLeftOut: () => undefined,
  });

/** A path below a folder whose name begins with a dot. */
const HIDDEN = /(?:^|[/\\])\.(?!\.?[/\\])[^/\\]*[/\\]/;

function reasonFor(
  path: string,
  item: Dirent,
  { isExcluded, ignored, isForAny, only = [] }: Search,
): Reason | undefined {
  if (isExcluded(path)) return 'excluded';
  if (ignored === undefined || only.some((place) => isWithin(place, [path]))) return undefined;
  if (item.name === 'node_modules' || isGoVendor(path, item)) return 'dependencies';
  if (item.isDirectory() && item.name.startsWith('.') && (isForAny !== true || item.name === '.git'))
    return 'hidden';
  return ignored.has(path) ? 'ignored' : undefined;
}

/** The copies of Go modules. Any other folder named `vendor` may hold manifests that are deployed. */
const isGoVendor = (path: string, item: Dirent): boolean =>
  item.name === 'vendor' && [join(dirname(path), 'go.mod'), join(path, 'modules.txt')].some(existsSync);

/**
 * Charts also read templates from folders of their own, with `tpl`. A file that can be read as YAML is a manifest, whatever braces it
 * contains, because somebody could apply it.
 */
const isTemplate = (source: Source, { charts }: Layout, reader: YamlReader): boolean =>
  charts.some((chart) => isBelow(source.name, chart)) &&
  Buffer.from(source.bytes).includes('{{') &&
  !isReadable(source, reader);

/** A library chart has only definitions for others, and cannot be rendered by itself. */
const isLibrary = (chart: string): boolean =>
  /^type\s*:\s*["']?library\b/m.test(
    Buffer.from(readSource(join(chart, 'Chart.yaml')).bytes).toString('utf8'),
  );
