// SPDX-License-Identifier: Apache-2.0
// The interface of the two places in which `install` can run a server: the cluster, and this machine.
import type { Project, Surroundings } from '../../engine/config/project.ts';
import type { ServerSettings } from '../../engine/config/server.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import type { ClusterApi } from '../../kube/index.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Args } from '../args.ts';
import type { Io } from '../io.ts';
import type { ProjectFiles } from './files.ts';
import type { Survey } from './survey/result.ts';

/** The name of the webhook configuration and of the chart's objects. */
export const NAME = 'countersign';
export const CONFIGURATION = `/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/${NAME}`;

/** The command line, the Project and the cluster of one run. */
export interface Run {
  readonly args: Args;
  readonly io: Io;
  readonly reader: YamlReader;
  /** The Project, with the environments of this cluster only. */
  readonly found: LoadedProject;
  /** The name of the cluster in the Project. */
  readonly cluster: string | undefined;
  /** The entry that the Project has for this cluster so far. */
  readonly pinned: ServerSettings | undefined;
  readonly api: ClusterApi;
  readonly uid: string;
}

export type ServerKeys = Pick<ServerSettings, 'key' | 'log' | 'ca'>;

export interface Place {
  /** What will happen to the server, as one line. */
  readonly plan: string;
  /** The text of the Project that the server has now. */
  readonly installed: string | undefined;
  /** The text of the last Project of a server that was removed, if it is known. */
  readonly removed?: string | undefined;
  /** The files of that Project's teams that a pattern of `include` matches. */
  readonly teamFiles: Surroundings['filesOf'];
  readonly address: Pick<ServerSettings, 'url' | 'service'>;
  /** The address of the web UI in a browser. */
  readonly uiUrl: string;
  /** The public keys that the server has or will get. Undefined if only its start can tell. */
  readonly keys: ServerKeys | undefined;
  /**
   * Checks everything and changes nothing. The returned function starts or updates the server, waits until each replica has these files in
   * force, and resolves with the keys that the server has.
   */
  prepare(
    files: ProjectFiles,
    project: Project,
    survey: Survey,
  ): Promise<() => Promise<ServerKeys | undefined>>;
  /** Called if the API server never reached the webhook. */
  giveUp?(): Promise<void>;
  /** Lines that say how to reach the running server. */
  directions(): readonly string[];
}
