// SPDX-License-Identifier: Apache-2.0
// Reads one file of a Project, the main file or a team's, and turns faults in it into errors with lines.
import { EngineError, type Location } from '../error.ts';
import { type Document, locate, readDocuments, type Source } from '../manifest/index.ts';
import type { YamlReader } from '../toolchain/yaml.ts';

export interface ProjectFile {
  readonly source: Source;
  readonly document: Document;
}

/** Where a value is written. `pointer` is an RFC 6901 pointer into the file. */
export interface Origin {
  readonly file: ProjectFile;
  readonly pointer: string;
}

/** A mistake and where it is written. */
export interface FileFault extends Origin {
  readonly message: string;
}

/** @throws {EngineError} PROJECT_SYNTAX | PROJECT_SCHEMA unless the source is exactly one YAML document */
export function readProjectFile(source: Source, reader: YamlReader): ProjectFile {
  let documents: readonly Document[];
  try {
    documents = readDocuments([source], reader);
  } catch (cause) {
    // Other errors are faults of the installation, not of the Project.
    if (!(cause instanceof EngineError) || !cause.code.startsWith('INPUT_')) throw cause;
    const { location, problems, message } = cause;
    throw new EngineError(cause.code === 'INPUT_SHAPE' ? 'PROJECT_SCHEMA' : 'PROJECT_SYNTAX', message, {
      cause,
      problems,
      ...(cause.code === 'INPUT_EMPTY' && {
        hint: 'the file is empty; the file of a team needs at least the line "environments: []"',
      }),
      ...(location === undefined ? {} : { location }),
    });
  }
  const [document, second] = documents;
  if (document === undefined || second !== undefined) {
    throw new EngineError(
      'PROJECT_SYNTAX',
      `${JSON.stringify(source.name)} has ${documents.length} documents, but a Project must be exactly one`,
    );
  }
  return { source, document };
}

const locationOf = ({ file, pointer }: Origin): Location => locate(file.source, file.document, pointer);

/** An origin as `FILE:LINE`. */
export const lineOf = (origin: Origin): string => `${origin.file.source.name}:${locationOf(origin).line}`;

/**
 * Throws if there are faults. A mistake in a minimum shows in every environment that it matches, and is reported once.
 * @throws {EngineError} PROJECT_SCHEMA
 */
export function refuseFaults(faults: readonly FileFault[], message: string, hint?: string): void {
  if (faults.length === 0) return;
  const distinct = new Map(
    faults.map((one) => [[one.file.source.name, one.pointer, one.message].join(), one]),
  );
  const problems = [...distinct.values()].map((one) => ({ message: one.message, location: locationOf(one) }));
  throw new EngineError('PROJECT_SCHEMA', message, { problems, ...(hint !== undefined && { hint }) });
}
