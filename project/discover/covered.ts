// SPDX-License-Identifier: Apache-2.0
// Finds the files and folders that the rendering of a Flux or Argo CD source already includes, so that a check does not evaluate them
// twice.
import { existsSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import type { Plan, RenderedStream } from '../../engine/render/index.ts';
import { KUSTOMIZATIONS } from '../../engine/render/recognise.ts';
import type { Direct } from './rendering.ts';

/** Tells whether an absolute path is a folder or below it. */
export const isAtOrBelow = (path: string, folder: string): boolean =>
  path === folder || path.startsWith(folder.endsWith(sep) ? folder : folder + sep);

const isKustomized = (folder: string): boolean =>
  KUSTOMIZATIONS.some((name) => existsSync(join(folder, name)));

/**
 * The absolute paths that a rendering covers. Usually that is just the folder that the source names. If the folder has no kustomization,
 * Flux generates one (`edit.generate`) from each manifest and each Kustomize folder below it, and these are covered too.
 * @param plan how the source is rendered
 * @param direct the charts and overlays that were also rendered by themselves. One is covered if this rendering has all its files
 */
export function coveredBy(
  plan: Exclude<Plan, { kind: 'files' }>,
  { source }: RenderedStream,
  direct: readonly Direct[],
): readonly string[] {
  const top = resolve(plan.source.path);
  if (plan.kind === 'chart') return [top];
  const files = filesOf(source);
  const components = (plan.source.edit?.components ?? []).map((one) => resolve(top, one));
  // No overlay adds these components, so the search took their files as manifests, and their Kustomize folders as overlays.
  const isOfComponent = ({ folder, rendered }: Direct): boolean =>
    components.some((one) => isAtOrBelow(resolve(folder), one)) &&
    [...files].some((file) => isAtOrBelow(file, resolve(folder))) &&
    rendered.every((one) => [...filesOf(one.source)].every((file) => files.has(file)));
  const ofComponents =
    components.length === 0
      ? []
      : [...components, ...files, ...direct.filter(isOfComponent).map(({ folder }) => resolve(folder))];
  if (plan.source.edit?.generate !== true || isKustomized(top)) return [top, ...ofComponents];
  // An overlay that cannot be built by itself may need what only Flux allows, such as files outside its folder.
  const isCovered = ({ folder, rendered, refusals }: Direct): boolean =>
    isFoundFrom(top, resolve(folder)) &&
    rendered.every((one) => [...filesOf(one.source)].every((file) => files.has(file))) &&
    (rendered.length > 0 ||
      (refusals.length > 0 &&
        isKustomized(folder) &&
        [...files].some((file) => isAtOrBelow(file, resolve(folder)))));
  return [top, ...ofComponents, ...files, ...direct.filter(isCovered).map(({ folder }) => resolve(folder))];
}

const filesOf = ({ origins = [] }: RenderedStream['source']): ReadonlySet<string> =>
  new Set(origins.map(({ file }) => resolve(file)));

/** Whether Flux reaches a Kustomize folder from `top`. Flux does not descend into a folder that has a kustomization. */
function isFoundFrom(top: string, folder: string): boolean {
  if (!isAtOrBelow(folder, top)) return false;
  for (let above = dirname(folder); isAtOrBelow(above, top); above = dirname(above)) {
    if (isKustomized(above)) return false;
    if (above === top) return true;
  }
  return true;
}
