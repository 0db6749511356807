import type { EngineError, Location } from '../error.ts';
import type { Finding } from '../evaluate/decide/finding.ts';
import type { UncheckedPart } from '../evaluate/decide/parts.ts';
import type { Slot, Source } from '../manifest/index.ts';
import type { YamlReader } from '../toolchain/yaml.ts';
import type { PostRendering } from './after/index.ts';
import type { FileSelection } from './folder.ts';
import type { HelmJob, KustomizeAfter, KustomizeEdit, RenderFile } from './program.ts';
import type { FindRemote } from './remote.ts';
import type { PoolOptions } from './thread.ts';
import type { Kustomization } from './trace/index.ts';

/** The settings that all renderings share. */
export interface RendererOptions extends PoolOptions {
  readonly yaml: YamlReader;
  /** Finds the local copies of remote charts and bases. Absent: none is fetched. */
  readonly find?: FindRemote;
}

/** One rendered stream, in the same form as a file with manifests. */
export interface RenderedStream {
  /** The stream. `name` is the rendered path, and `origins` tells which file produced which lines. */
  readonly source: Source;
  /** Warnings of Helm or Kustomize, and one for each object that templates looked up in the cluster. */
  readonly warnings: readonly string[];
  /** Findings about objects that differ in each rendering, in a way that no set can leave open. */
  readonly unstable: readonly Finding[];
  /** What the stream lacks, such as a dependency that is not fetched. Absent: it is whole. */
  readonly unchecked?: readonly UncheckedPart[];
  /** The values for the charts that it lacks, as streams for rules to search. Only with `mayLack`. */
  readonly unfetched?: readonly Source[];
  /** The errors of an overlay that was built without the entries that fail. Only with `mayLack`; the caller must report them. */
  readonly unread?: readonly EngineError[];
}

/** Marks a source as fetched from elsewhere. Reports then show `name` instead of the path in the cache, and findings point to `at`. */
export interface Foreign {
  readonly name: string;
  /** The place in the user's files that refers to it. Absent if the command line does. */
  readonly at?: Location;
}

/** A chart or folder on the disk, which may be fetched. */
export interface Named {
  readonly path: string;
  readonly root: string;
  readonly foreign?: Foreign;
}

/** A file or folder of another repository (`path`, below `root`), which appears at the absolute path `at`. */
export interface Included extends Named {
  readonly at: string;
  readonly artifact: FileSelection;
}

/** A chart that becomes a subchart of another one. */
export interface AddedChart extends Named {
  readonly alias?: string;
}

/** A chart (a folder or an archive), with the settings to render it. */
export interface ChartSource {
  /** The path as the user wrote it. */
  readonly path: string;
  /** The folder that may be read. */
  readonly root: string;
  readonly foreign?: Foreign;
  readonly job: Omit<HelmJob, 'archive'>;
  /** The place at which a fix adds values, if the job has none that it can write to. */
  readonly valuesSlot?: Slot;
  /** Reads a file that `--set-file` names. */
  readonly readGiven?: (path: string) => Uint8Array;
  /** The `dependencies` of a helmfile's release. */
  readonly added?: readonly AddedChart[];
  /** The file that replaces the values.yaml of the chart. */
  readonly defaults?: RenderFile;
  /** The files of other repositories that the controller has too. */
  readonly included?: readonly Included[];
  /** The changes that a HelmRelease makes to the rendered objects. */
  readonly after?: PostRendering;
  /** Selects the files below the root that the controller has. Absent: all files. */
  readonly artifact?: FileSelection;
  /** Set if the controller refuses a key that a template writes twice, as Flux does. Helm and Argo CD use the last value. */
  readonly refusesRepeatedKeys?: true;
  /** Set to render a chart although dependencies cannot be had. The result names them in `unchecked`. Absent: they are an error. */
  readonly mayLack?: true;
}

/** A Kustomize folder, with the changes that a GitOps controller makes. */
export interface KustomizeSource {
  readonly path: string;
  readonly root: string;
  readonly foreign?: Foreign;
  readonly edit?: KustomizeEdit;
  readonly after?: KustomizeAfter;
  /** The settings of the controller in its manifest, which `edit` was made of. */
  readonly changedBy?: Kustomization;
  /** Set if a kustomization may read files outside its own folder (LoadRestrictionsNone). They must still be below the root. */
  readonly isUnrestricted?: true;
  /** The versions that charts of `helmCharts` see, unless their entry states others. */
  readonly cluster?: Pick<HelmJob, 'kubeVersion' | 'apiVersions'>;
  /** Set to build the rest if some entries fail. The result has their errors in `unread`. Absent: the first error is thrown. */
  readonly mayLack?: true;
  /** The files of other repositories that the controller has too. */
  readonly included?: readonly Included[];
  /** Set if the controller decrypts Secrets. */
  readonly isDecrypted?: true;
  /** Selects the files below the root that the controller has. Absent: all files. */
  readonly artifact?: FileSelection;
}
