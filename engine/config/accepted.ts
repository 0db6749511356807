// SPDX-License-Identifier: Apache-2.0
// Reads the file of accepted findings. A team lists its existing findings there, so that `check` warns about those and blocks only new
// ones.

import { escapeStep } from '../../base/json/pointer.ts';
import { isWaivable } from '../approvals/waiver.ts';
import { EngineError, type Problem } from '../error.ts';
import { type AcceptedFinding, acceptedKeyOf } from '../evaluate/decide/accepted.ts';
import { type Document, locate, readDocuments, type Source } from '../manifest/index.ts';
import type { YamlReader } from '../toolchain/yaml.ts';
import { validate } from './accepted.validate.js';
import { faultsBy, type SchemaFault } from './schema.ts';

/** The accepted findings by the name of their environment. */
export type AcceptedByEnvironment = Readonly<Record<string, readonly AcceptedFinding[]>>;

/** The time and the environments that the entries of a file are validated against. */
export interface AcceptedContext {
  readonly time: Date;
  /** The names of all environments of the Project. */
  readonly environments: readonly string[];
}

/**
 * Reads a file of accepted findings. Every fault is an error, because an entry that is not understood could accept more than its reviewer
 * saw.
 * @throws {EngineError} ACCEPTED_SHAPE with one problem for each fault; INPUT_* if the file is not valid YAML or sets a key twice
 */
export function readAccepted(
  source: Source,
  reader: YamlReader,
  context: AcceptedContext,
): AcceptedByEnvironment {
  const [document, second] = readDocuments([source], reader);
  if (document === undefined || second !== undefined)
    throw malformed(source, [{ message: 'the file must have exactly one document' }]);
  const faults = faultsBy(validate)(document.value);
  const stated: unknown = document.value;
  if (faults.length > 0 || !isAcceptedFile(stated))
    throw malformed(source, withLocations(faults, source, document));
  const wrong = Object.entries(stated.environments).flatMap(([name, entries]) =>
    faultsOf(name, entries, context),
  );
  if (wrong.length > 0) throw malformed(source, withLocations(wrong, source, document));
  return stated.environments;
}

interface AcceptedFile {
  readonly environments: AcceptedByEnvironment;
}

// The schema has already checked the shape. This function only tells the compiler.
const isAcceptedFile = (value: unknown): value is AcceptedFile => typeof value === 'object';

const malformed = (source: Source, problems: readonly Problem[]): EngineError =>
  new EngineError('ACCEPTED_SHAPE', `${JSON.stringify(source.name)} is not a file of accepted findings`, {
    problems,
    hint: 'correct the file, or restore it from version control',
  });

const withLocations = (
  faults: readonly SchemaFault[],
  source: Source,
  document: Document,
): readonly Problem[] =>
  faults.map(({ pointer, message }) => ({ message, location: locate(source, document, pointer) }));

/** Checks the entries of the environment `name`. Two entries with the same `acceptedKeyOf` accept the same finding. */
function faultsOf(
  name: string,
  entries: readonly AcceptedFinding[],
  { time, environments }: AcceptedContext,
): readonly SchemaFault[] {
  const base = `/environments/${escapeStep(name)}`;
  if (!environments.includes(name))
    return [
      {
        pointer: base,
        message: `the Project has no environment ${JSON.stringify(name)}: correct the name, or remove it`,
      },
    ];
  const known = new Set<string>();
  return entries.flatMap((entry, index) => {
    const message = known.has(acceptedKeyOf(entry)) ? 'this finding is accepted twice' : faultOf(entry, time);
    known.add(acceptedKeyOf(entry));
    return message === undefined ? [] : [{ pointer: `${base}/${index}`, message }];
  });
}

/** How far the day of acceptance may lie in the future, because the machine that wrote it may already have the next day. */
const TOLERANCE_MS = 24 * 60 * 60 * 1000;

/** Checks one entry; `accepted` is its day. Rules about signatures, records and environments can be neither waived nor accepted. */
function faultOf({ rule, accepted }: AcceptedFinding, time: Date): string | undefined {
  if (!isWaivable(rule)) return `findings of ${JSON.stringify(rule)} can never be accepted`;
  const day = Date.parse(accepted);
  if (Number.isNaN(day)) return `${JSON.stringify(accepted)} is not a date: write it as YYYY-MM-DD`;
  return day > time.getTime() + TOLERANCE_MS ? `${accepted} is in the future` : undefined;
}
