// SPDX-License-Identifier: Apache-2.0
// Warns where Flux or Argo CD would apply other objects than the checked ones, because of an annotation.

import { type Document, fieldOf, readDocuments, type Source } from '../../manifest/index.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';

interface Mark {
  readonly key: string;
  /** The annotation may list several values. */
  readonly value: string;
  readonly effect: string;
}

const MARKS: readonly Mark[] = [
  { key: 'kustomize.toolkit.fluxcd.io/ssa', value: 'Ignore', effect: 'Flux does not apply it' },
  {
    key: 'kustomize.toolkit.fluxcd.io/ssa',
    value: 'IfNotPresent',
    effect: 'Flux does not change it if the cluster already has it',
  },
  {
    key: 'kustomize.toolkit.fluxcd.io/reconcile',
    value: 'disabled',
    effect: 'Flux does not change it if the cluster already has it',
  },
  { key: 'argocd.argoproj.io/hook', value: 'Skip', effect: 'Argo CD does not apply it' },
];

/** Warnings about the objects in the checked files (`sources`) whose annotations keep Flux or Argo CD from applying them. */
export const undelivered = (sources: readonly Source[], yaml: YamlReader): readonly string[] =>
  sources
    .filter(({ bytes }) => /fluxcd\.io\/|argoproj\.io\//.test(Buffer.from(bytes).toString('latin1')))
    .flatMap((source) => readDocuments([source], yaml))
    .flatMap((document) => {
      const name = `${document.file}: ${document.id?.kind ?? 'an object'} ${JSON.stringify(document.id?.name ?? '')}`;
      return MARKS.filter((mark) => hasMark(document, mark)).map(
        ({ key, value, effect }) => `${name} has the annotation ${key}: ${value}, so ${effect}`,
      );
    });

function hasMark({ value }: Document, { key, value: wanted }: Mark): boolean {
  const annotations = fieldOf(fieldOf(value, 'metadata'), 'annotations');
  return String(fieldOf(annotations, key) ?? '')
    .split(',')
    .some((one) => one.trim().toLowerCase() === wanted.toLowerCase());
}
