// SPDX-License-Identifier: Apache-2.0
// Reads the settings of Argo CD itself that change what it deploys, if the repository has them.
import { type Document, fieldOf, textField } from '../../../manifest/index.ts';

/** One key of each ConfigMap with a name. A repository may have several, for example one for each cluster. */
const settingOf = (objects: readonly Document[], name: string, key: string): readonly string[] =>
  objects
    .filter(({ id }) => id?.kind === 'ConfigMap' && id.name === name)
    .map(({ value }) => textField(fieldOf(value, 'data'), key) ?? '');

/**
 * Whether a kustomization may read files outside its folder. Without `argocd-cm` it may: if Argo CD forbids that, it deploys nothing, and
 * otherwise a refusal would hide objects.
 */
export function mayLoadOutside(objects: readonly Document[]): boolean {
  const options = settingOf(objects, 'argocd-cm', 'kustomize.buildOptions');
  return options.length === 0 || options.some((text) => text.includes('LoadRestrictionsNone'));
}

/** Whether a star in the `files` of an ApplicationSet stays within one name. */
export const hasNewGlobbing = (objects: readonly Document[]): boolean =>
  settingOf(
    objects,
    'argocd-cmd-params-cm',
    'applicationsetcontroller.enable.new.git.file.globbing',
  ).includes('true');
