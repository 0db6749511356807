// SPDX-License-Identifier: Apache-2.0
// The types that the steps of `deploy` share.
import type { Environment } from '../../engine/config/project.ts';
import type { Progress } from '../../engine/delivery/gitops/index.ts';
import { reportedFailure } from '../../engine/delivery/gitops/progress/progress.ts';
import type { ChangeView, SetContent } from '../../engine/delivery/request/view.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import type { Installation } from '../../project/installation.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Args } from '../args.ts';
import type { ReadSet } from '../check/server/check.ts';
import type { Io } from '../io.ts';
import type { VerifiedContent } from '../server/content.ts';
import type { Server, ServerCalls } from '../server/server.ts';
import type { ClusterObjects } from './cluster.ts';

/** Objects as JSON, by their ids. */
export type Objects = ReadonlyMap<string, Uint8Array>;

/** A set whose objects and record are verified, with the files that prove it. */
export interface ProvedSet extends VerifiedContent {
  readonly content: SetContent;
}

/** A change as the server shows it, verified. */
export interface Change extends ProvedSet {
  /** A rollback has no new decision. */
  readonly view: Pick<
    ChangeView,
    | 'state'
    | 'note'
    | 'version'
    | 'isKnown'
    | 'approvals'
    | 'titles'
    | 'statements'
    | 'page'
    | 'waitsFor'
    | 'notBefore'
    | 'trouble'
  > &
    Partial<Pick<ChangeView, 'decision'>>;
}

/** One run of `deploy`. */
export interface Deployment {
  readonly args: Args;
  readonly io: Io;
  /** Prints text for people: to standard output, unless a report in another format goes there. */
  readonly say: (text: string) => void;
  readonly installation: Installation;
  readonly reader: YamlReader;
  readonly found: LoadedProject;
  readonly environment: Environment;
  readonly application: string;
  readonly server: Server & ServerCalls;
  /** The application's set in force when the run began, the one before it, and the newer one from which it was rolled back. */
  readonly current: ProvedSet | undefined;
  readonly previous: ProvedSet | undefined;
  readonly undone: ProvedSet | undefined;
  /** Undefined if there is no kubeconfig, which only `--gitops` and a command can do without. */
  readonly cluster: ClusterObjects | undefined;
  /** Writes a file that only this user can read and that is removed at the end, and returns its path. */
  readonly writePrivate: (name: string, content: string | Uint8Array) => string;
  /** Aborts when the process is asked to stop. */
  readonly stopped: AbortSignal;
}

/** A run that has a cluster. */
export type InCluster = Deployment & { readonly cluster: ClusterObjects };

/** Applies a released change. Rejects with {ApplyError} */
export type Apply = (change: Change) => Promise<void>;

/** What a run is going to do. Making a plan touches nothing. */
export interface Plan {
  /** The files that findings point to. Absent if nothing is read, as for a rollback. */
  readonly read?: ReadSet;
  /** Sends the request. The same request gives the same change. */
  readonly ask: () => Promise<Change>;
  readonly apply: Apply;
}

/** An approved change could not be applied. This is a result of `deploy`, with the exit code 6, or 1 if the webhook has denied it. */
export class ApplyError extends Error {
  readonly source: string;
  readonly progress: Progress;

  constructor(source: string, message: string, details: readonly string[] = []) {
    super(message);
    this.source = source;
    this.progress = { ...reportedFailure([message, ...details].join(' ')), message, details };
  }
}
