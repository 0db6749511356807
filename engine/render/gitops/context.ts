// SPDX-License-Identifier: Apache-2.0
// The types of the planners, which translate a source (a Flux Kustomization or HelmRelease, or an Argo CD Application) into a plan: the
// chart or folder to render, and its settings. A `SpecNode` is a field of the source's manifest, at which errors point.
import type { Environment } from '../../config/sections.ts';
import type { UncheckedPart } from '../../evaluate/decide/parts.ts';
import type { Document, Source } from '../../manifest/document.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import type { FolderTraversal } from '../folder.ts';
import type { FindRemote } from '../remote.ts';
import type { ChartSource, KustomizeSource } from '../render.ts';
import type { SpecNode } from './spec.ts';
import type { Unknown } from './unknown.ts';

/** The rendering that a GitOps source needs. `files` are manifests that need no rendering. */
export type Plan = (
  | { readonly kind: 'chart'; readonly source: ChartSource }
  | { readonly kind: 'kustomize'; readonly source: KustomizeSource }
  | { readonly kind: 'files'; readonly sources: readonly Source[] }
) & {
  /** Warnings about effects of the controller that the rendered objects do not show. */
  readonly warnings?: readonly string[];
  /** The namespace of the rendered objects that name none. */
  readonly destination?: string | undefined;
  /** What this plan leaves out, such as values that only the cluster has. */
  readonly unchecked?: readonly UncheckedPart[];
  /** Set if some values are only in the cluster. `renderPlan` gives them stand-ins. */
  readonly unknown?: Unknown;
  /** Differs between plans whose Flux sources have other files of the same repository. */
  readonly selection?: string;
  /** True if the controller never creates the objects of `helm test`. */
  readonly runsNoTests?: boolean;
};

/** The settings for reading GitOps sources. */
export interface GitOpsOptions {
  /** The folder of the repository. Paths in a source are relative to it. */
  readonly root: string;
  /** The folder or archive of a chart that replaces the remote chart of a source. */
  readonly chart?: string;
  /** ConfigMaps, Secrets and other objects that a source may refer to. */
  readonly objects: readonly Document[];
  /** The Kubernetes version and API versions that a chart sees in `.Capabilities`. */
  readonly cluster: { readonly kubeVersion?: string; readonly apiVersions?: readonly string[] };
  /** The items of an ApplicationSet's generators that ask a cluster or a service, as the environment lists them. */
  readonly generators?: Environment['generators'];
  readonly yaml: YamlReader;
  /** Finds the local copies of remote charts and repositories. Absent: none is fetched. */
  readonly find?: FindRemote;
  /** Tells whether the address of a Git repository is that of the checked one. Undefined: not known. */
  readonly isHere?: (url: string) => boolean | undefined;
  /** Chooses among objects of the same name those of the source's own cluster. */
  readonly nearest?: (candidates: readonly Document[]) => readonly Document[];
  /** Set if the user named `root` as the folder with the files of the source. */
  readonly isRootGiven?: boolean;
  /** Set if a search found the source. Absent: the user named it, and `root` has the files of a Bucket or ExternalArtifact. */
  readonly search?: {
    /** Whether objects that only the cluster has may be left out. */
    readonly mayLack: boolean;
    /** Whether the source is in fetched content, which must not read the checked repository. */
    readonly isFetched: boolean;
  };
}

/** The settings with functions to read files of the repository. */
export interface GitOpsContext extends GitOpsOptions {
  /**
   * Converts a path in the repository to one relative to the working folder.
   * @throws {EngineError} RENDER_SOURCE if it is outside the repository
   */
  below(spec: SpecNode, path: string): string;
  /** Does the same for a path that must exist. @throws {EngineError} INPUT_UNREADABLE if it is missing */
  present(spec: SpecNode, path: string): string;
  /** Reads a file of the repository. */
  read(path: string): Uint8Array;
  /** The names of the files below a folder, relative to it. */
  files(path: string, entered: FolderTraversal): readonly string[];
}
