// SPDX-License-Identifier: Apache-2.0
// Traces findings in the output of Helm or Kustomize back to the files that a person edits.
import type { Decision, Finding, Source } from '../../engine/index.ts';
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
  // Only renderings have `trace`. It maps a field of the rendered output to the line that produced it.
  const traced = new Map(
    sources.flatMap((source) => (source.trace === undefined ? [] : [[source.name, source]])),
  );
  if (!decision.findings.some(({ location }) => traced.has(location?.file ?? ''))) return decision;
  // `repeats` are identical copies of an object in other renderings. A finding may point to any of them.
  const objects = Map.groupBy(
    documents.flatMap((one) => [one, ...(one.repeats ?? [])]).filter(({ file }) => traced.has(file)),
    ({ file }) => file,
  );
  // All at once, so that each chart is rendered once for all its findings, and charts are rendered in parallel.
  const findings = await Promise.all(
    decision.findings.map((finding) => {
      const source = traced.get(finding.location?.file ?? '');
      return source === undefined ? finding : placed(finding, source, objects.get(source.name) ?? []);
    }),
  );
  return { ...decision, findings };
}

async function placed(finding: Finding, source: Source, documents: readonly Document[]): Promise<Finding> {
  const { path: pointer = '' } = finding;
  const location = finding.location && withOrigin(finding.location, source);
  if (location === undefined) return finding;
  // A finding has only a position in the rendered text. Find the object whose field is at that position.
  const { line, column } = location;
  const begin = documents.findLast((document) => document.line <= line)?.line;
  // The items of a List begin on the same line as the List.
  const document = documents
    .filter((one) => one.line === begin)
    .find((one) => {
      const place = locate(source, one, pointer);
      return place.line === line && place.column === column;
    });
  if (document === undefined || source.trace === undefined) return { ...finding, location };
  return { ...finding, location: await source.trace({ document, pointer, location }) };
}
