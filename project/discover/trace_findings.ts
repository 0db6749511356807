// SPDX-License-Identifier: Apache-2.0
// Traces findings in the output of Helm or Kustomize back to the files that a person edits.
import type { Decision, Finding, Location, Source } from '../../engine/index.ts';
import { isRemoteName, positionToEdit } from '../../engine/location.ts';
import { type Document, locate, withOrigin } from '../../engine/manifest/index.ts';

/** The files, renderings and objects that findings are about. */
export interface PlacedObjects {
  readonly sources: readonly Source[];
  /** The objects as they were read from the sources. */
  readonly documents: readonly Document[];
}

/**
 * Adds to each finding in a rendered object the line of its template, and the value or patch that sets the field. Each chart with findings
 * is rendered again for this, so its renderer must still be open.
 */
export async function withPlaces(
  decision: Decision,
  { sources, documents }: PlacedObjects,
): Promise<Decision> {
  const traced = new Map(
    sources.flatMap((source) =>
      (source.trace ?? source.referredAt) === undefined ? [] : [[source.name, source]],
    ),
  );
  if (!decision.findings.some(({ location }) => traced.has(location?.file ?? ''))) return decision;
  // `repeats` are identical copies of an object in other renderings. A finding may point to any of them.
  const objects = Map.groupBy(
    documents.flatMap((one) => [one, ...(one.repeats ?? [])]).filter(({ file }) => traced.has(file)),
    ({ file }) => file,
  );
  // All at once, so that each chart is rendered once for all its findings, and charts are rendered in parallel.
  const findings = await Promise.all(
    decision.findings.map(async (finding) => {
      const source = traced.get(finding.location?.file ?? '');
      const location = source && (await placeOf(finding, source, objects.get(source.name) ?? []));
      return source && location ? { ...finding, location: inUsersFile(location, source) } : finding;
    }),
  );
  return { ...decision, findings };
}

async function placeOf(
  finding: Finding,
  source: Source,
  documents: readonly Document[],
): Promise<Location | undefined> {
  const location = finding.location && withOrigin(finding.location, source);
  const document = source.trace && objectOfFinding(finding, source, documents);
  if (location === undefined || document === undefined || source.trace === undefined) return location;
  // The finding of a missing field is at its parent. Only its fix names the field.
  const wanted = finding.fix?.find(({ op }) => op !== 'test')?.path;
  const {
    slot: _forFix,
    inText: _unused,
    ...place
  } = await source.trace({ document, pointer: finding.path ?? '', location, ...(wanted && { wanted }) });
  return place;
}

/** A finding has only a position in the text of its source. This is the one of the source's `documents` whose field is there. */
export function objectOfFinding(
  { location, path = '' }: Finding,
  source: Source,
  documents: readonly Document[],
): Document | undefined {
  if (location === undefined) return undefined;
  const begin = documents.findLast((document) => document.line <= location.line)?.line;
  // The items of a List begin on the same line as the List.
  return documents
    .filter((one) => one.line === begin)
    .find((one) => {
      const { line, column } = locate(source, one, path);
      return line === location.line && column === location.column;
    });
}

/** A place in fetched content gives way to the entry that brings it, and stays as the second place. */
function inUsersFile(location: Location, { referredAt }: Source): Location {
  if (referredAt === undefined || !isRemoteName(positionToEdit(location).file)) return location;
  const { file, line, column, source } = location;
  return {
    ...location,
    ...(source === undefined && { source: file, sourceLine: line, sourceColumn: column }),
    decidedBy: { ...location.decidedBy, ...positionToEdit(referredAt) },
  };
}
