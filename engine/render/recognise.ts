// SPDX-License-Identifier: Apache-2.0
// Tells whether an input path is a Helm chart, a Kustomize folder or plain manifests, and so whether it must be rendered before a check.

import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { orUndefined } from '../../base/error.ts';
import { EngineError } from '../error.ts';
import type { Document } from '../manifest/index.ts';

/** The kind of a path: the folder of a chart, a packed chart, a folder with a kustomization, or plain manifests. */
export type SourceKind = 'chart' | 'archive' | 'kustomize' | 'plain';

/** The file names that Kustomize looks for, in its order. */
export const KUSTOMIZATIONS = ['kustomization.yaml', 'kustomization.yml', 'Kustomization'] as const;

const ARCHIVE = /\.(?:tgz|tar\.gz)$/i;

/**
 * Tells the kind of a path by the file that Helm or Kustomize looks for. A path that is missing or cannot be read counts as plain, since
 * the reader of plain files then reports the error.
 * @throws {EngineError} RENDER_SOURCE if a folder is both a chart and a Kustomize folder
 */
export function recognise(path: string): SourceKind {
  const status = path === '-' ? undefined : orUndefined(() => statSync(path));
  if (status === undefined) return 'plain';
  if (!status.isDirectory()) return status.isFile() && ARCHIVE.test(path) ? 'archive' : 'plain';
  const isChart = existsSync(join(path, 'Chart.yaml'));
  const isKustomize = KUSTOMIZATIONS.some((name) => existsSync(join(path, name)));
  if (isChart && isKustomize)
    throw new EngineError('RENDER_SOURCE', `${JSON.stringify(path)} is both a chart and a Kustomize folder`, {
      hint: 'move the chart or the kustomization to a folder of its own',
    });
  return isChart ? 'chart' : isKustomize ? 'kustomize' : 'plain';
}

const GITOPS_SOURCES: readonly (readonly [api: string, kinds: readonly string[]])[] = [
  ['kustomize.toolkit.fluxcd.io/', ['Kustomization']],
  ['helm.toolkit.fluxcd.io/', ['HelmRelease']],
  ['argoproj.io/', ['Application', 'ApplicationSet']],
];

/** Whether an object makes Flux or Argo CD render and apply other objects. */
export const isGitOpsSource = ({ id }: Document): boolean =>
  GITOPS_SOURCES.some(([api, kinds]) => id?.apiVersion.startsWith(api) && kinds.includes(id.kind));

/** The name of a GitOps source as a part of a check, such as `HelmRelease media/plex`. */
export const partOf = ({ id }: Document): string =>
  `${id?.kind ?? ''} ${id?.namespace === undefined ? '' : `${id.namespace}/`}${id?.name ?? ''}`;
