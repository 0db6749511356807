// SPDX-License-Identifier: Apache-2.0
// `check --against`: evaluates the earlier state of the files with the same rules, so that findings that existed then only warn.
import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import type { Environment } from '../../engine/config/project.ts';
import { inheritFromEarlierState } from '../../engine/evaluate/decide/since.ts';
import { type EnvironmentRules, openEvaluator } from '../../engine/evaluate/index.ts';
import { type Change, EngineError, type Evaluation, type Location, type Source } from '../../engine/index.ts';
import type { Document } from '../../engine/manifest/index.ts';
import type { Claims } from '../../engine/policy/input.ts';
import { isOfDownload } from '../../engine/render/remote.ts';
import { isBelow } from '../../engine/render/root.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { withSpareDefaults } from '../../project/discover/defaults.ts';
import type { ReadSources } from '../../project/discover/sources.ts';
import { withUnusedTests } from '../../project/discover/test_hooks.ts';
import { objectsBesideDockerfiles, withTypedFiles } from '../../project/discover/typed_files.ts';
import { pathFrom } from '../../project/files/relative.ts';
import type { Installation } from '../../project/installation.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Args } from '../args.ts';
import type { Io } from '../io.ts';
import {
  currentPath,
  type EarlierState,
  earlierArgs,
  earlierEnvironment,
  earlierPath,
  openEarlier,
} from './against.ts';
import { openFetching } from './fetching.ts';
import { readInputs } from './render.ts';

/** The settings of the present check, with which the earlier state is read and evaluated too. */
export interface AgainstOptions {
  /** Whether the earlier state may come from cached renderings. */
  readonly mayCache?: boolean;
  readonly setting: {
    readonly args: Args;
    readonly installation: Installation;
    readonly reader: YamlReader;
    readonly found: LoadedProject | undefined;
  };
  readonly rules: EnvironmentRules;
  /** Tells whether the user leaves out a path in a folder. */
  readonly isExcluded: (path: string) => boolean;
  /** The objects of the present state. */
  readonly documents: readonly Document[];
  readonly sources: readonly Source[];
  /** Puts objects that name no namespace into the one from `--namespace`. */
  readonly placed: (documents: readonly Document[]) => readonly Document[];
  /** Facts beside the objects, such as verified id tokens. They are the same for both states. */
  readonly facts: Partial<Change>;
  readonly io: Io;
  /** Fetches claims about the images of the earlier state. Without them, an unchanged image would look like a new one. */
  readonly claimsFor: (documents: readonly Document[]) => Promise<{ readonly claims: Claims } | undefined>;
}

/**
 * Evaluates the earlier state, and returns today's `evaluation` with the findings that both states have turned into warnings. An earlier
 * state that cannot be read or rendered is an error, because new findings could not be told from old ones.
 */
export async function evaluateSince(
  evaluation: Evaluation,
  environment: Environment | undefined,
  options: AgainstOptions,
): Promise<Evaluation> {
  const earlier = openEarlier(options.setting.args.text('against') ?? '', options.io.env);
  try {
    const inputs = await earlierInputs(environment, earlier, options);
    if (inputs === undefined) return evaluation;
    const { sources } = inputs;
    const documents = earlierDocuments(inputs, earlier, options);
    if (documents.length === 0) return evaluation;
    const proved = await options.claimsFor(documents);
    const { decision } = openEvaluator(options.rules).review(
      {
        phase: 'check',
        operation: 'CREATE',
        documents,
        sources,
        ...options.facts,
        ...(proved && { claims: proved.claims }),
      },
      { time: options.io.now(), id: evaluation.decision.id },
    );
    const now = { ...options, pathOf: (path: string) => pathFrom('.', path) };
    // Findings are compared by today's paths. `earlierDocuments` has already mapped those of non-Kubernetes files, which have a `fileType`.
    const typed = new Set(documents.flatMap(({ file, fileType }) => (fileType === undefined ? [] : file)));
    const before = {
      ...{
        findings: withUnusedTests(withSpareDefaults(decision, sources), { sources, documents }).findings,
        documents,
      },
      sources,
      pathOf: (path: string) => pathFrom('.', typed.has(path) ? path : variantPathOf(path, earlier)),
    };
    return { ...evaluation, decision: inheritFromEarlierState(evaluation.decision, now, before) };
  } finally {
    earlier.close();
  }
}

/** The earlier objects. Empty if there were none, for example if the folder held only files of countersign. */
function earlierDocuments(
  inputs: ReadSources,
  earlier: EarlierState,
  { placed, rules, setting: { reader } }: AgainstOptions,
): readonly Document[] {
  try {
    const { documents, unread } = objectsBesideDockerfiles(inputs, reader);
    if (unread[0] !== undefined) throw unread[0];
    const { all } = withTypedFiles({ inputs, all: documents, unread }, rules.policies, {
      reader,
      isSigned: false,
    });
    // A file is identified by its path, so it gets the path that it has today.
    return placed(
      all.map((one) => (one.fileType === undefined ? one : { ...one, file: currentPath(one.file, earlier) })),
    );
  } catch (error) {
    if (error instanceof EngineError && error.code === 'INPUT_EMPTY') return [];
    throw error;
  }
}

/**
 * The path of today for a path that the earlier state was read from. A values file that did not exist then was read as it is now. It gets
 * a name that no file has, because nothing was deployed with it.
 */
const variantPathOf = (path: string, earlier: EarlierState): string =>
  isBelow(resolve(path), earlier.folder) ? currentPath(path, earlier) : `${path} (new)`;

/** Reads and renders the earlier files. Undefined if the paths or the environment did not exist then, so that every finding is new. */
async function earlierInputs(
  environment: Environment | undefined,
  earlier: EarlierState,
  { setting: { args, installation, reader, found }, isExcluded, io, mayCache }: AgainstOptions,
): Promise<ReadSources | undefined> {
  const then = earlierArgs(args, earlier);
  const stated = environment && earlierEnvironment(environment, { args, reader }, earlier);
  if (then === undefined || (environment !== undefined && stated === undefined)) return undefined;
  const options = {
    installation,
    reader,
    environment: stated,
    fetching: openFetching({
      args,
      io,
      found,
      earlier: (path) => join(earlier.folder, relative(earlier.base, resolve(path))),
    }),
    mayLack: true,
    mayCache,
    namesObjects: true as const,
    folder: earlierPath('.', earlier),
    isExcluded: (path: string) => isExcluded(currentPath(path, earlier)),
  };
  if (!existsSync(options.folder)) return undefined;
  try {
    const inputs = await readInputs(then, io, options);
    // A remote that is gone or was replaced has no earlier objects, so the change that corrects it gets a decision, and all its findings are new.
    const unread = inputs.searched?.unread.find((one) => !isOfDownload(one));
    if (unread !== undefined) throw unread;
    return inputs.searched === undefined
      ? inputs
      : { ...inputs, searched: { ...inputs.searched, unread: [] } };
  } catch (error) {
    if (error instanceof EngineError && (error.code === 'INPUT_EMPTY' || isOfDownload(error)))
      return undefined;
    throw error instanceof EngineError ? withEarlierPaths(error, args, earlier) : error;
  }
}

/** Rewrites an error about the earlier state, so that it names `COMMIT:path` instead of a temporary folder. */
function withEarlierPaths(error: EngineError, args: Args, { folder, base }: EarlierState): EngineError {
  const stated = args.text('against') ?? '';
  const nameOf = (file: string): string => {
    const below = relative(folder, resolve(file));
    return below.startsWith('..') ? file : `${stated}:${relative('.', join(base, below))}`;
  };
  const placed = <T extends { readonly location?: Location }>(one: T): T =>
    one.location === undefined
      ? one
      : { ...one, location: { ...one.location, file: nameOf(one.location.file) } };
  const { code, message, hint, location, problems } = error;
  return new EngineError(code, message, {
    cause: error,
    problems: problems.map(placed),
    ...(hint === undefined ? {} : { hint }),
    ...(location === undefined ? {} : placed({ location })),
  });
}
