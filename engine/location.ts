// SPDX-License-Identifier: Apache-2.0
// Chooses the file and line that a report shows for a finding. Rendered objects have several: the output, the template and the value.
import type { Location } from './error.ts';

/** A position in a file that a person can open. `line` and `column` are 1-based. */
export interface FilePosition {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/**
 * The position that a person edits to fix a finding. The first of these that is known applies:
 *
 * 1. the value of a chart, or the patch, that decides the faulty value
 * 2. the line of the template or resource file
 * 3. the position of the finding in the manifest
 */
export function positionToEdit(location: Location): FilePosition {
  const { file, line, column, decidedBy } = location;
  if (decidedBy !== undefined)
    return { file: decidedBy.file, line: decidedBy.line, column: decidedBy.column };
  return templatePositionOf(location) ?? { file, line, column };
}

/** The position in the template or resource file of a rendered object; the beginning of the file, if the line is not known. */
export const templatePositionOf = ({
  source,
  sourceLine,
  sourceColumn,
}: Location): FilePosition | undefined =>
  source === undefined ? undefined : { file: source, line: sourceLine ?? 1, column: sourceColumn ?? 1 };

/** The scheme and host of a URL, or the host of an address for SSH. */
const HOST = /^(?:[a-z][a-z0-9+.-]*:\/\/[^/]*|[\w@-]+\.[\w@.-]+:)/i;

/** Whether a name is that of fetched content, and not the path of a file. */
export const isRemoteName = (name: string): boolean => HOST.test(name);

/** The name of fetched content without its version, tag, commit or digest. A tag may have a slash before its version. */
export function withoutVersion(name: string): string {
  const [host = ''] = HOST.exec(name) ?? [];
  return host + name.slice(host.length).replaceAll(/[@:][^/]*|\/v?\d+\.\d+[^/]*/g, '');
}
