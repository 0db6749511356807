// SPDX-License-Identifier: Apache-2.0
// Parses the files and renderings of a check into documents to evaluate. In a searched folder, an unreadable file becomes an error of its
// own, and the other files are still evaluated.

import { EngineError, type Source } from '../../engine/index.ts';
import { type Document, readDocuments } from '../../engine/manifest/index.ts';
import type { Policy } from '../../engine/policy/index.ts';
import { isNative } from '../../engine/policy/rule.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { portablePath } from '../files/relative.ts';
import { inPart } from './outcome.ts';
import type { ReadSources } from './sources.ts';

type OnProgress = ((done: number, total: number) => void) | undefined;

/** The parsed objects, and the errors of unreadable files. */
export interface ReadObjects {
  readonly documents: readonly Document[];
  readonly unread: readonly EngineError[];
}

/**
 * Parses the objects of the sources. If a folder was searched (`searched`), files with a parse error go to `unread`, and the rest is parsed
 * again. Finding no object is an error, unless a folder was searched or the change deletes objects (`deleted`).
 * @throws {EngineError} INPUT_* if nothing can be read, or if no folder was searched
 */
export function objectsIn(
  { sources, searched, deleted }: ReadSources,
  reader: YamlReader,
  onProgress?: OnProgress,
): ReadObjects {
  const unread = searched?.unread ?? [];
  try {
    return { documents: withoutRepeats(readDocuments(sources, reader, onProgress), sources), unread };
  } catch (error) {
    if ((searched ?? deleted) !== undefined && isEmpty(error)) return { documents: [], unread };
    const faulty = searched === undefined ? undefined : filesOf(error);
    const rest = sources.filter(({ name }) => faulty?.has(name) !== true);
    // Give up if no faulty file can be dropped, or if no file is left. The earliest error is the most useful one.
    if (rest.length === sources.length || rest.length === 0) throw unread[0] ?? error;
    const { documents } = objectsIn({ sources: rest, warnings: [], unstable: [] }, reader);
    return { documents, unread: [...unread, ...(error instanceof EngineError ? [error] : [])] };
  }
}

/** Whether an error says that the sources have no object. Countersign's own files in a folder do not count as objects. */
const isEmpty = (error: unknown): boolean => error instanceof EngineError && error.code === 'INPUT_EMPTY';

/** The documents of files without Kubernetes objects, for rules that evaluate any file. */
export function othersIn(sources: readonly Source[], reader: YamlReader): readonly Document[] {
  try {
    return readDocuments(sources, reader);
  } catch (error) {
    if (isEmpty(error)) return [];
    throw error;
  }
}

/** The files that an error is about. */
function filesOf(error: unknown): ReadonlySet<string> | undefined {
  if (!(error instanceof EngineError) || !error.code.startsWith('INPUT_')) return undefined;
  const places = [error.location, ...error.problems.map(({ location }) => location)];
  return new Set(places.flatMap((location) => location?.file ?? []));
}

/**
 * Drops rendered objects that exactly repeat an earlier one, as when an overlay and its Flux source are both rendered. The first copy lists
 * the others as `repeats`.
 */
function withoutRepeats(documents: readonly Document[], sources: readonly Source[]): readonly Document[] {
  const rendered = new Set(sources.flatMap(({ name, origins }) => (origins === undefined ? [] : [name])));
  if (rendered.size === 0) return documents;
  // Each values file gets findings of its own, and spare defaults must not stand for an object that is deployed.
  const variants = new Map(
    sources.map(({ name, rendering, isSpare }) => [name, isSpare ? name : rendering?.values.join('\n')]),
  );
  const firsts = new Map<string, Document>();
  return documents.filter((document) => {
    const text = `${variants.get(document.file) ?? ''}\n${document.destination ?? ''}\n${Buffer.from(document.json).toString('latin1')}`;
    const first = firsts.get(text);
    if (first === undefined) firsts.set(text, document);
    if (first === undefined || !rendered.has(document.file)) return true;
    Object.assign(first, { repeats: [...(first.repeats ?? []), document] });
    return false;
  });
}

/** The files of a check (`inputs`), the documents parsed from them (`all`), and the errors of unreadable files (`unread`). */
export interface EvaluatedObjects {
  readonly inputs: ReadSources;
  readonly all: readonly Document[];
  readonly unread: readonly EngineError[];
}

/**
 * Adds the files without Kubernetes objects if Conftest-style rules are loaded, because those evaluate any file. Native rules (in
 * Countersign's own style) skip these files. A check that signs a record includes them only if no native rule is loaded.
 * @throws {EngineError} if there is nothing to evaluate
 */
export function withOthers(
  read: EvaluatedObjects,
  policies: readonly Pick<Policy, 'styles'>[],
  { reader, isSigned }: { readonly reader: YamlReader; readonly isSigned: boolean },
): EvaluatedObjects {
  const others = read.inputs.searched?.others ?? [];
  const styles = new Set(policies.flatMap((policy) => policy.styles));
  const hasNative = [...styles].some(isNative);
  const isForAny = styles.has('conftest') && !(isSigned && hasNative);
  const more = isForAny && others.length > 0 ? othersIn(others, reader) : [];
  const all = [...read.all, ...(hasNative ? more.map(asOther) : more)];
  if (all.length === 0 && read.inputs.deleted === undefined) throw nothingIn(read.inputs);
  // Values that look harmless must not turn a check without any object into an allow.
  const values = new Set(read.inputs.sources.flatMap(({ name, isValues }) => (isValues ? [name] : [])));
  const [lacking] = read.inputs.unchecked ?? [];
  if (
    read.unread.length === 0 &&
    lacking?.location &&
    all.length > 0 &&
    all.every(({ file }) => values.has(file))
  )
    return { ...read, unread: [inPart(nothingIn(read.inputs), lacking.part, lacking.location)] };
  if (more.length === 0) return read;
  return { ...read, all, inputs: { ...read.inputs, sources: [...read.inputs.sources, ...others] } };
}

/** Marks a document so that native rules skip it. It is changed in place, because a copy would read its lazily loaded content. */
const asOther = (document: Document): Document => Object.assign(document, { isOther: true as const });

/** Sets the name under which a record lists each non-Kubernetes document: its path, without folders of this machine. */
export function nameForRecord(documents: readonly Document[], given: readonly string[]): void {
  for (const document of documents)
    if (document.id === undefined)
      Object.assign(document, { recordedFile: portablePath(document.file, given) });
}

/** The error for a folder without anything to evaluate: an empty check must not count as allowed. */
export function nothingIn({ searched, unchecked: [lacking] = [] }: ReadSources): EngineError {
  const [first, ...others] = searched?.unread ?? [];
  if (first !== undefined && others.length === 0) return first;
  if (first !== undefined) {
    const problems = [first, ...others].flatMap((one) => (one.problems.length > 0 ? one.problems : [one]));
    const { code, message, location, hint } = first;
    return new EngineError(code, message, { problems, ...(location && { location }), ...(hint && { hint }) });
  }
  if (lacking !== undefined)
    return new EngineError('RENDER_SOURCE', `no part could be checked: ${lacking.part}: ${lacking.reason}`, {
      hint: lacking.remedy ?? 'fix that part, or leave it out with --exclude',
    });
  return new EngineError('INPUT_EMPTY', 'there are no Kubernetes objects, charts or overlays here', {
    hint: "pass the folder or file that holds them; --explain-files lists what was left out; Countersign's own files in a folder are skipped",
  });
}
