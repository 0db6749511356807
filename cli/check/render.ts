// SPDX-License-Identifier: Apache-2.0
// `countersign render`: prints the manifests that `check` would evaluate, or the list of objects behind their digest.

import { isUtf8 } from 'node:buffer';
import { oneLine } from '../../base/escape/log.ts';
import type { Environment, Project } from '../../engine/config/project.ts';
import { EngineError, type Finding, type Source } from '../../engine/index.ts';
import { type Document, readDocuments } from '../../engine/manifest/index.ts';
import { inNamespace, refuseUnrecordable, scopesOf } from '../../engine/record/listable.ts';
import { listSet, refuseDuplicates } from '../../engine/record/set.ts';
import { openYamlReader, type YamlReader } from '../../engine/toolchain/yaml.ts';
import { nothingIn, objectsIn } from '../../project/discover/documents.ts';
import type { ReadSources } from '../../project/discover/sources.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject } from '../../project/project.ts';
import { positionPrefix } from '../../reports/location.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { REGISTRY_FLAGS } from '../flags/bundles.ts';
import { FILE_FLAG } from '../flags/file.ts';
import { environmentOf } from '../flags/project.ts';
import { isExcludedBy, SEARCH_FLAGS } from '../flags/search.ts';
import { openFetching } from '../inputs/fetching.ts';
import { readInputs } from '../inputs/render.ts';
import { RENDER_FLAGS } from '../inputs/render_flags.ts';
import { namespaceFor } from '../inputs/schema.ts';
import { hostOf, type Io } from '../io.ts';
import { withProgress } from '../output/progress.ts';
import { renderedProject } from './render_project.ts';

export const render: Command = {
  name: 'render',
  summary: 'Prints what a chart, a Kustomize folder or a GitOps source renders to, as check reads it.',
  positionals: '[PATH|-]',
  details: [
    'PATH is the folder of a Helm chart (it holds Chart.yaml), a packed chart (.tgz), a Kustomize folder, a file, or a folder that is searched',
    'as check searches it. Findings of check have the line numbers of this output. It is the same output as that of helm template and kustomize\nbuild, without those programs: no cluster is asked. PATH may also be a remote chart: oci://HOST/PATH/NAME:VERSION, or its name with --repo.',
    'If PATH is a Project, it prints that with its teams and minimums resolved, and with the origin of each value as a comment.',
  ].join('\n'),
  flags: {
    ...FILE_FLAG,
    ...RENDER_FLAGS,
    ...REGISTRY_FLAGS,
    exclude: SEARCH_FLAGS.exclude,
    digest: {
      help: 'print set.txt instead: the list of objects whose SHA-256 is the set digest in records',
    },
    env: {
      value: 'NAME',
      help: 'environment of the Project whose values and Kubernetes version are used (default: the only one)',
    },
    project: {
      value: 'FILE',
      help: 'the Project (default countersign.yaml in this folder, if there is one)',
    },
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  if (args.positionals.length + (args.has('from') ? 1 : 0) !== 1)
    throw new UsageError('exactly one path or --from FILE is required', 'countersign render PATH');
  const installation = findInstallation();
  const reader = openYamlReader(installation.toolchain);
  const resolved = renderedProject(args, Object.keys(render.flags), reader);
  if (resolved !== undefined) {
    io.out(resolved);
    return 0;
  }
  const found = findProject(args.text('project'), reader);
  const environment = environmentFor(args, found?.project);
  const inputs = await withProgress(io, 'rendering', () =>
    readInputs(args, io, {
      installation,
      reader,
      environment,
      // `--digest` must print the same digest as a signed check, so it follows the same rules for remotes.
      fetching: openFetching({ args, io, found, isSigned: args.has('digest') }),
      // No chart may be left out, because the output is applied, or compared with a record.
      mayLack: false,
      isExcluded: isExcludedBy(args, found, io),
      ...(args.has('digest') ? { namesObjects: true as const } : {}),
    }),
  );
  for (const warning of inputs.warnings) io.err(`warning: ${oneLine(warning)}\n`);
  for (const { part, reason, remedy } of inputs.unchecked ?? [])
    hostOf(io).warn(`${part} is not rendered: ${reason}`, remedy);
  for (const finding of inputs.unstable) io.err(`warning: ${unstableLine(finding)}\n`);
  const { sources, documents } = printableSources(inputs, reader);
  const namespace = namespaceFor(args, environment);
  io.out(
    args.has('digest') ? listingOf(documents(), namespace, found?.project.customKinds) : joinSources(sources),
  );
  return 0;
}

/** The environment of `--env`, else the only one of the Project, as for `check`. */
function environmentFor(args: Args, project: Project | undefined): Environment | undefined {
  const hasOne = project?.environments.length === 1;
  return args.has('env') || hasOne ? environmentOf(args, project) : undefined;
}

/**
 * The sources to print and their objects. In a searched folder, files without objects for the cluster are left out.
 * @throws {EngineError} INPUT_* if a file of the folder cannot be read
 */
function printableSources(
  inputs: ReadSources,
  reader: YamlReader,
): { readonly sources: readonly Source[]; readonly documents: () => readonly Document[] } {
  if (inputs.searched === undefined)
    return { sources: inputs.sources, documents: () => readDocuments(inputs.sources, reader) };
  const { documents, unread } = objectsIn(inputs, reader);
  const [fault] = unread;
  if (fault !== undefined || documents.length === 0) throw fault ?? nothingIn(inputs);
  const files = new Set(documents.map(({ file }) => file));
  return { sources: inputs.sources.filter(({ name }) => files.has(name)), documents: () => documents };
}

/**
 * `set.txt` of these objects, in the form in which they are applied.
 * @throws {EngineError} INPUT_SHAPE if an object lacks its final name or namespace; INPUT_DUPLICATE_OBJECT if an object occurs
 * twice
 */
function listingOf(
  read: readonly Document[],
  namespace: string | undefined,
  stated: Project['customKinds'],
): string {
  const scopes = scopesOf(read, { stated });
  const documents = inNamespace(read, namespace, scopes);
  refuseUnrecordable(documents, scopes);
  const set = listSet(documents, false); // false: the objects are applied, not deleted
  refuseDuplicates(set, documents);
  return set.listing;
}

const unstableLine = (finding: Finding): string =>
  `${positionPrefix(finding.location)}${oneLine(`${finding.object.kind} ${JSON.stringify(finding.object.name)}: ${finding.message}`)}`;

/** Joins sources into one stream. A `---` line separates them, unless the next source begins with its own. */
export function joinSources(sources: readonly Source[]): string {
  return sources
    .map((source, index) => {
      const text = decodeSource(source);
      const isParted = index === 0 || /^---(?:\s|$)/.test(text);
      return `${isParted ? '' : '---\n'}${text}${index < sources.length - 1 && !text.endsWith('\n') ? '\n' : ''}`;
    })
    .join('');
}

/** The output may be applied, so it has the rendered values instead of placeholders. */
function decodeSource({ name, bytes: evaluated, printed: bytes = evaluated }: Source): string {
  if (isUtf8(bytes)) return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('utf8');
  throw new EngineError('INPUT_ENCODING', `${JSON.stringify(name)} is not valid UTF-8`, {
    hint: 'save its files as UTF-8',
  });
}
