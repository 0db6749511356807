// SPDX-License-Identifier: Apache-2.0
// Finds the GitOps sources in a file: Flux Kustomizations, HelmReleases and Argo CD Applications. For each, it plans which chart or folder
// must be rendered, with which settings, so that a check sees the objects that the controller would apply. A parameter `source` is the
// file, not a GitOps source.

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { EngineError } from '../../error.ts';
import { type Document, readDocuments, type Source } from '../../manifest/index.ts';
import { openRootedReader } from '../folder.ts';
import { isGitOpsSource } from '../recognise.ts';
import { isBelow, shownPath } from '../root.ts';
import { argoApplication, unfetchedValues } from './argo/application.ts';
import { allOf, eachOf, type Outcomes, settled } from './argo/each.ts';
import { generateApplications, isApplicationSet } from './argo/set/applications.ts';
import type { TemplateRenderer } from './argo/set/fill.ts';
import type { GitOpsContext, GitOpsOptions, Plan } from './context.ts';
import { fluxKustomization } from './flux.ts';
import { helmRelease } from './release.ts';
import { SpecNode } from './spec.ts';

const FLUX = 'kustomize.toolkit.fluxcd.io/';
const HELM = 'helm.toolkit.fluxcd.io/';
const ARGO = 'argoproj.io/';

/**
 * Plans the Flux Kustomizations, HelmReleases and Argo CD Applications of a file, in their order. They can refer to ConfigMaps and Secrets
 * in the same file. `object` is the kind and name of the source that a plan is for.
 * @param documents the objects of the file. Those of {@link withApplications} include what its ApplicationSets generate
 * @param onRefusal gets the errors of single sources. Absent: they are thrown
 * @throws {EngineError} RENDER_SOURCE | RENDER_REMOTE, with the place; INPUT_*
 */
export function planGitOps(
  source: Source,
  options: GitOpsOptions,
  documents = readDocuments([source], options.yaml),
  onRefusal?: (refusal: EngineError) => void,
): readonly (Plan & { readonly object: string })[] {
  const context = contextOf(options, documents);
  const outcomes = eachOf(documents, (document) =>
    allOf(plansOf(document, specOf(document, source), context)).map((plan) => ({
      ...plan,
      object: `${document.id?.kind} ${document.id?.name}`,
    })),
  );
  if (onRefusal === undefined) allOf(outcomes);
  else outcomes.refusals.forEach(onRefusal);
  if (outcomes.results.length + outcomes.refusals.length > 0) return outcomes.results;
  throw new EngineError(
    'RENDER_SOURCE',
    `${JSON.stringify(source.name)} contains no Flux Kustomization, HelmRelease or Argo CD Application`,
    { hint: 'to check a chart or a folder, pass its path without --from' },
  );
}

/** The objects of a file, followed by the Applications that its ApplicationSets generate. @throws {EngineError} RENDER_* | INPUT_* */
export async function withApplications(
  source: Source,
  options: GitOpsOptions,
  renderer: TemplateRenderer,
): Promise<readonly Document[]> {
  const documents = readDocuments([source], options.yaml);
  const all = { ...options, objects: [...options.objects, ...documents] };
  const generated = documents.map(async (one) => allOf(await applicationsOf(one, source, all, renderer)));
  return [...documents, ...allOf(await settled(generated))];
}

/** The Applications that an ApplicationSet generates, and why some are missing. Any other object generates none. */
export const applicationsOf = async (
  document: Document,
  source: Source,
  options: GitOpsOptions,
  renderer: TemplateRenderer,
): Promise<Outcomes<Document>> =>
  isApplicationSet(document)
    ? generateApplications(document, source, contextOf(options, []), renderer)
    : { results: [], refusals: [] };

/** The values that a generated Application has for charts that are not fetched. Rules see only its ApplicationSet. */
export const unfetchedValuesOf = (
  application: Document,
  source: Source,
  options: GitOpsOptions,
): readonly Source[] =>
  eachOf([application], (one) => unfetchedValues(specOf(one, source), contextOf(options, []))).results;

/** The plans of one GitOps source, or the reason why it has none. An Application has one more entry for each source that fails. */
export interface SourcePlans {
  readonly document: Document;
  readonly plans: readonly Plan[];
  readonly refusal?: EngineError;
}

/**
 * Like `planGitOps`, for the `documents` that were read from a file. A GitOps source that cannot be planned gets a `refusal`, and does not
 * block the others. References only find the objects in `options`.
 */
export function planEach(
  source: Source,
  documents: readonly Document[],
  options: GitOpsOptions,
): readonly SourcePlans[] {
  const context = contextOf(options, []);
  return documents.filter(isGitOpsSource).flatMap((document): readonly SourcePlans[] => {
    try {
      const { results: plans, refusals } = plansOf(document, specOf(document, source), context);
      const refused = refusals.map((refusal) => ({ document, plans: [], refusal }));
      return plans.length === 0 && refused.length > 0 ? refused : [{ document, plans }, ...refused];
    } catch (refusal) {
      if (!(refusal instanceof EngineError)) throw refusal;
      return [{ document, plans: [], refusal }];
    }
  });
}

const specOf = (document: Document, source: Source): SpecNode =>
  new SpecNode(document, source, document.value, '');

/** Gives the planners readers that stay inside the repository. `documents` are further objects that references can find. */
function contextOf(options: GitOpsOptions, documents: readonly Document[]): GitOpsContext {
  const reading = openRootedReader(options.root);
  const objects = documents.length === 0 ? options.objects : [...options.objects, ...documents];
  if (options.search?.isFetched)
    return {
      ...options,
      objects,
      below: refuseRead,
      present: refuseRead,
      read: refuseRead,
      files: refuseRead,
    };
  return {
    ...options,
    objects,
    below: (spec, path) => belowRoot(options.root, spec, path),
    present: (spec, path) => presentBelow(options.root, spec, path),
    read: (path) => reading.file(resolve(path)),
    files: (path, entered) => reading.paths(resolve(path), entered),
  };
}

/** Fetched content could send what it reads away, as part of the next address to fetch. */
function refuseRead(): never {
  throw new EngineError(
    'RENDER_REMOTE',
    'it is declared in fetched content, which may not read this repository',
    {
      hint: 'declare this source in a file of the repository',
    },
  );
}

/** An ApplicationSet has no plans of its own: the Applications that it generates have them. */
function plansOf({ id }: Document, spec: SpecNode, context: GitOpsContext): Outcomes<Plan> {
  const { apiVersion = '', kind } = id ?? {};
  const only = (...results: readonly Plan[]): Outcomes<Plan> => ({ results, refusals: [] });
  if (apiVersion.startsWith(FLUX) && kind === 'Kustomization') return only(fluxKustomization(spec, context));
  if (apiVersion.startsWith(HELM) && kind === 'HelmRelease') return only(helmRelease(spec, context));
  if (apiVersion.startsWith(ARGO) && kind === 'Application') return argoApplication(spec, context);
  return only();
}

function presentBelow(root: string, spec: SpecNode, path: string): string {
  const shown = belowRoot(root, spec, path);
  if (existsSync(shown)) return shown;
  throw new EngineError('INPUT_UNREADABLE', `${JSON.stringify(shown)} does not exist`, {
    location: spec.location(),
    hint: 'the path is relative to the top of the repository; if the source is another folder, pass it with --root',
  });
}

function belowRoot(root: string, spec: SpecNode, path: string): string {
  const real = resolve(root, path.replace(/^\/+/, ''));
  if (!isBelow(real, root)) return spec.refuse('is outside the repository');
  return shownPath(real);
}
