// SPDX-License-Identifier: Apache-2.0
// The facts that `init` reads from a repository (survey/) and guesses a Project from (guess/). Paths are relative to the repository.
import type { KubeContext } from '../kubeconfig.ts';

/** Where objects come from. */
export interface Provenance {
  /** The file, overlay or chart that a check must read to get them. For objects that Flux or Argo CD apply, it has the first source. */
  readonly path: string;
  /** The values files that the chart at `path` was rendered with. */
  readonly values?: readonly string[];
  /** Set for the bare defaults of a chart that has real values. */
  readonly isSpare?: true;
  /** The files and folders that sources of Flux or Argo CD lead through. */
  readonly targets?: readonly string[];
  /** Set if they were read for this stated environment. */
  readonly environment?: string;
}

/** The namespaces and registries that one object of the repository names. */
export interface ObjectHints extends Provenance {
  /** The namespaces that the object names. */
  readonly namespaces: readonly string[];
  /** Set if the object must be in a namespace and names none. */
  readonly isUnplaced?: true;
  /** Set if the object belongs to the whole cluster. */
  readonly isGlobal?: true;
  /** The registries of its images, in the form that the rule `images.registry` takes. */
  readonly registries: readonly string[];
}

/** An environment that a pipeline or a helmfile declares. */
export interface StatedEnvironment {
  readonly name: string;
  /** The file that declares it. */
  readonly file: string;
  readonly namespaces: readonly string[];
  /** What is deployed to it, as far as the file says so. */
  readonly paths: readonly string[];
  /** The values files of each chart. */
  readonly values: Readonly<Record<string, readonly string[]>>;
}

/** Everything that `init` has read. */
export interface Repository {
  /** All files whose names may show an environment. */
  readonly paths: readonly string[];
  readonly sightings: readonly ObjectHints[];
  readonly stated?: readonly StatedEnvironment[];
  /** The files that renderings are made from, each with the `path` of such a rendering. */
  readonly uses?: readonly (readonly [file: string, by: string])[];
  /** The parts that could not be read or rendered. */
  readonly unseen?: readonly string[];
  readonly context?: KubeContext;
}

export const isIn = (path: string, place: string): boolean =>
  place === '.' || path === place || path.startsWith(`${place}/`);
