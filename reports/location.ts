// SPDX-License-Identifier: Apache-2.0
// Describes where a finding is, for text output. For objects that Helm or Kustomize rendered, it names the file that a person must edit.

import { oneLine } from '../base/escape/log.ts';
import type { Location } from '../engine/index.ts';
import { isRemoteName, positionToEdit, templatePositionOf } from '../engine/location.ts';

/**
 * The prefix of a message: `path:line:col: `. For a rendered object, `source` is its template, and `decidedBy` the Helm value or patch that
 * sets the field. If neither gives a line, the position in the output of `countersign render` follows the template's name.
 */
export function positionPrefix(location: Location | undefined): string {
  if (location === undefined) return '';
  const { line, column, decidedBy, sourceLine, source } = location;
  if (source !== undefined && sourceLine === undefined && decidedBy === undefined)
    return `${oneLine(source)} (rendered ${line}:${column}): `;
  const place = positionToEdit(location);
  return `${oneLine(place.file)}:${place.line}:${place.column}: `;
}

/**
 * Names the flag (`setBy`), Helm value or patch that sets a field: `value image.tag, used in web/templates/pod.yaml:12`. Undefined if the
 * template itself sets it.
 */
export function settingOf(location: Location): string | undefined {
  const { decidedBy, setBy } = location;
  if (setBy !== undefined) return `set by ${oneLine(setBy)}`;
  const source = templatePositionOf(location);
  if (decidedBy === undefined || source === undefined) return undefined;
  // Without a value, the place is a patch, or the entry that brings a remote or a dependency.
  const verb =
    isRemoteName(source.file) || /(?:Chart|requirements)\.yaml$/.test(decidedBy.file) ? 'from' : 'changes';
  const changed = decidedBy.value === undefined ? verb : `value ${decidedBy.value}, used in`;
  return oneLine(`${changed} ${source.file}:${source.line}`);
}
