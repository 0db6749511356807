// SPDX-License-Identifier: Apache-2.0
// Fills in the namespace of objects whose manifest has none, as kubectl would when it applies them.
import { fitsAny } from '../../engine/config/names.ts';
import type { Environment } from '../../engine/config/project.ts';
import type { Document } from '../../engine/manifest/index.ts';
import { assumedIn, inNamespace, type ScopeSources, scopesOf } from '../../engine/record/listable.ts';
import { onlyNamespace } from './settings.ts';

export interface NamespaceOptions {
  /** The namespace that the caller names. */
  readonly namespace: string | undefined;
  readonly environment: Pick<Environment, 'namespaces' | 'namespaceSelector' | 'namespacesFrom'> | undefined;
  /** Whether the objects are recorded or approved. Each of them then needs its final name and namespace. */
  readonly isSigned: boolean;
  /** Tells which custom resource kinds are cluster-scoped, and so get no namespace. */
  readonly scopes: ScopeSources;
}

/**
 * Gives objects without a namespace that of their release, or the one that the caller names, or else the environment's only namespace. If
 * there is none of these, an unsigned check may assume `default`. That goes into the object's id only, so rules still see that the manifest
 * has no namespace.
 */
export function placed(documents: readonly Document[], placing: NamespaceOptions): readonly Document[] {
  const { environment, isSigned } = placing;
  const scopes = scopesOf(documents, placing.scopes);
  const namespace = placing.namespace ?? onlyNamespace(environment);
  const known = inNamespace(documents, namespace, scopes);
  return isSigned || !mayAssume(environment) ? known : assumedIn(known, DEFAULT, scopes);
}

const DEFAULT = 'default';

/**
 * Whether `default` may be assumed: only if the environment includes it. A signed check never assumes it, because its record must name the
 * real namespace.
 */
const mayAssume = (environment: NamespaceOptions['environment']): boolean =>
  environment?.namespaces === undefined || fitsAny(environment.namespaces, DEFAULT);
