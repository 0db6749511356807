// SPDX-License-Identifier: Apache-2.0
// Shows an edit of the Project as a difference, and writes it. `protect` and `install` share this.
import { oneLine, visible } from '../../base/escape/log.ts';
import { EngineError } from '../../engine/error.ts';
import type { ProjectEdit } from '../../project/edit.ts';
import { readSource } from '../../project/files/read.ts';
import { writeOutputFile } from '../../project/files/whole.ts';
import { isThere } from '../../project/project.ts';
import type { Io } from '../io.ts';
import { unifiedDiff } from '../output/diff.ts';

/**
 * Writes the edited Project and prints the difference. An unchanged file is not touched.
 * @throws {EngineError} INPUT_UNREADABLE if the file cannot be written, or has changed since it was read
 */
export function showAndWrite(
  file: string,
  { before, after }: Pick<ProjectEdit, 'before' | 'after'>,
  io: Pick<Io, 'out'>,
): void {
  if (before === after) {
    io.out(`${oneLine(file)} is up to date\n`);
    return;
  }
  if ((isThere(file) ? Buffer.from(readSource(file).bytes).toString() : '') !== before)
    throw new EngineError('INPUT_UNREADABLE', `${JSON.stringify(file)} changed while this command ran`, {
      hint: 'run the command again',
    });
  writeOutputFile(file, after);
  io.out(visible(unifiedDiff(file, plain(before), plain(after)).replace(WHOLE_PEM, '$1($2, not shown)')));
  io.out(`\n${before === '' ? 'created' : 'updated'} ${oneLine(file)}\n`);
}

/** A key or certificate whose lines are all added, all removed or all kept. One that is replaced stays visible. */
const WHOLE_PEM = /^([ +-] +)-----BEGIN ([A-Z ]+)-----\n(?:\1[\w+/=]+\n)+\1-----END \2-----$/gm;

const plain = (text: string): string => text.replace(/^\ufeff/, '').replaceAll('\r\n', '\n');
