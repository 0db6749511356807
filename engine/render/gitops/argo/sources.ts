// SPDX-License-Identifier: Apache-2.0
// Opens the repositories of all sources of one Application. They are opened together, because values files may come from another source.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { EngineError } from '../../../error.ts';
import type { GitOpsContext } from '../context.ts';
import type { SpecNode } from '../spec.ts';
import { allOf, eachOf } from './each.ts';
import { referenceIn } from './files.ts';
import {
  chartRepository,
  checkedRepository,
  isUrl,
  type Repository,
  repositoryOf,
  stated,
} from './repository.ts';

export interface ApplicationSources {
  /**
   * The repository of a source, and the folder or archive in it. All remotes that the source needs are asked for before one is missed.
   * @throws {EngineError} RENDER_* | INPUT_UNREADABLE
   */
  open(source: SpecNode): { readonly repository: Repository; readonly path: string };
  /** Opens the repository of the source with a `ref`, by that name. */
  readonly refs: ReadonlyMap<string, () => Repository>;
  /** The remotes for which the work tree stood in. */
  unfetched(): readonly EngineError[];
  warnings(): readonly string[];
}

export function openSources(sources: readonly SpecNode[], context: GitOpsContext): ApplicationSources {
  const opened = new Map<SpecNode, Repository>();
  const repositoryAt = (source: SpecNode): Repository => {
    const repository = opened.get(source) ?? repositoryOfSource(source, sources, context);
    opened.set(source, repository);
    return repository;
  };
  const refs = new Map(
    sources.flatMap((source) => {
      const ref = stated(source.at('ref'));
      return ref === undefined ? [] : [[ref, () => repositoryAt(source)] as const];
    }),
  );
  const askFor = (file: SpecNode) => (): unknown => {
    const url = file.requiredText();
    if (!isUrl(url)) return refs.get(referenceIn(url).ref)?.();
    return /^https?:[^$]*$/i.test(url) && context.find?.({ kind: 'file', url }, file.location());
  };
  return {
    refs,
    open: (source) => {
      const steps = [() => repositoryAt(source), ...filesNamedBy(source).map(askFor)];
      allOf(eachOf(steps, (step) => [step()]));
      const repository = repositoryAt(source);
      return { repository, path: repository.archive ?? pathOf(source, repository) };
    },
    unfetched: () => [...opened.values()].flatMap(({ unfetched }) => unfetched ?? []),
    warnings: () =>
      sharedRoot(
        sources.filter((source) => opened.get(source)?.foreign === undefined && opened.has(source)),
        context,
      ),
  };
}

/** A chart that the user passed with `--chart` (`context.chart`) replaces a remote one. */
function repositoryOfSource(source: SpecNode, all: readonly SpecNode[], context: GitOpsContext): Repository {
  if (isChart(source))
    return context.chart === undefined ? chartRepository(source, context) : checkedRepository(context);
  const seemsHere = (): boolean =>
    all
      .filter((other) => urlOf(other) === urlOf(source))
      .flatMap((other) => pathsIn(other, all))
      .some((path) => existsSync(join(context.root, path)));
  return repositoryOf(source, source.at('targetRevision'), seemsHere, context);
}

const isChart = (source: SpecNode): boolean => stated(source.at('chart')) !== undefined;

const urlOf = (source: SpecNode): string =>
  source
    .at('repoURL')
    .text()
    ?.replace(/(?:\.git)?\/*$/, '') ?? '';

const pathOf = (source: SpecNode, repository: Repository): string =>
  (isChart(source) ? repository.chart : undefined) ??
  repository.present(source.at('path'), source.at('path').requiredText());

const filesNamedBy = (source: SpecNode): readonly SpecNode[] => [
  ...source.at('helm').at('valueFiles').list(),
  ...source
    .at('helm')
    .at('fileParameters')
    .list()
    .map((parameter) => parameter.at('path')),
];

/** The paths that an Application expects in the repository of a source. Of a values file, which may be optional, only the top counts. */
function pathsIn(source: SpecNode, all: readonly SpecNode[]): readonly string[] {
  const ref = stated(source.at('ref'));
  const tops = all
    .flatMap(filesNamedBy)
    .map((file) => referenceIn(file.requiredText()))
    .filter((reference) => reference.ref === ref)
    .flatMap(({ rest }) => rest.split('/').find((name) => name !== '' && name !== '.') ?? []);
  return [...[stated(source.at('path')) ?? []].flat(), ...tops];
}

/** Warnings about several repositories that are all read from the work tree, because it is not known which of them is the checked one. */
function sharedRoot(sources: readonly SpecNode[], { isHere }: GitOpsContext): readonly string[] {
  const urls = sources.filter((source) => !isChart(source) && urlOf(source) !== '').map(urlOf);
  if (urls.every((url) => isHere?.(url) === true)) return [];
  return [...new Set(urls)]
    .slice(1)
    .map(
      (url) =>
        `the files of ${url} are read from the same root folder as those of ${urls[0]}: check that it contains both`,
    );
}
