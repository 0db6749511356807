// SPDX-License-Identifier: Apache-2.0
// Reads the settings of Argo CD itself that change what it deploys, if the repository has them.
import { type Document, fieldOf, textField, tryReadDocuments } from '../../../manifest/index.ts';
import type { GitOpsContext } from '../context.ts';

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

/** A command that only builds the folder with Kustomize, directly or through a shell. */
const KUSTOMIZE_BUILD = /^(?:(?:\/bin\/)?(?:ba)?sh -c )?kustomize build(?: \.)? --enable-helm(?: \.)?$/;

/** Whether the repository defines a plugin, and each definition runs `kustomize build --enable-helm` and nothing else. */
export function isKustomizePlugin(name: string, { objects, yaml }: GitOpsContext): boolean {
  const definitions = objects
    .filter(({ id }) => id?.kind === 'ConfigMap')
    .flatMap(({ value }) => Object.values(Object(fieldOf(value, 'data'))).map(String))
    .filter((text) => /^kind: *["']?ConfigManagementPlugin/m.test(text) && text.includes(name))
    .map((text) => tryReadDocuments({ name: 'plugin', bytes: Buffer.from(text) }, yaml)?.[0])
    .filter((plugin) => plugin === undefined || plugin.id?.name === name);
  const isBuild = (plugin: Document | undefined): boolean => {
    const spec = fieldOf(plugin?.value, 'spec');
    const words = ['command', 'args'].flatMap((key) => fieldOf(fieldOf(spec, 'generate'), key) ?? []);
    // A shell runs only the one word behind `-c`.
    const isWhole = words[1] !== '-c' || words.length === 3;
    return fieldOf(spec, 'init') === undefined && isWhole && KUSTOMIZE_BUILD.test(words.join(' ').trim());
  };
  return definitions.length > 0 && definitions.every(isBuild);
}
