// SPDX-License-Identifier: Apache-2.0
// Splits a Dockerfile into its instructions. Variables and shell commands stay as they are written.
import { EngineError } from '../../error.ts';
import type { Document, JsonObject, Source } from '../document.ts';
import { byteFault } from '../encoding.ts';

const COMMANDS: ReadonlySet<string> = new Set(
  'ADD ARG CMD COPY ENTRYPOINT ENV EXPOSE FROM HEALTHCHECK LABEL MAINTAINER ONBUILD RUN SHELL STOPSIGNAL USER VOLUME WORKDIR'.split(
    ' ',
  ),
);
const WITH_HEREDOCS: ReadonlySet<string> = new Set(['ADD', 'COPY', 'ONBUILD', 'RUN']);
const BLANK = /^\s*(?:#|$)/;
const WORDS = /(?:\\.|"(?:\\.|[^"\\])*"|'[^']*'|[^\s\\"'])+/g;
const HEREDOC = /^\d*<<(-?)([^<]+)$/;

/** The lines of a file, and the number of those that are read. */
interface Lines {
  readonly file: string;
  readonly all: readonly string[];
  read: number;
}

/**
 * Reads a Dockerfile as `{instructions: [{command, flags, text, stage, line}]}`. Before the first FROM, `stage` is -1.
 * @throws {EngineError} INPUT_SYNTAX | INPUT_ENCODING | INPUT_TOO_LARGE
 */
export function readDockerfile({ name: file, bytes }: Source): Document {
  const fault = byteFault(bytes);
  if (fault !== undefined)
    throw new EngineError(fault.code, fault.message, {
      hint: fault.hint,
      location: { file, line: 1, column: 1 },
    });
  const all = new TextDecoder().decode(bytes).split(/\r?\n/);
  const value = { instructions: instructionsOf({ file, all, read: 0 }) };
  const json = Buffer.from(JSON.stringify(value));
  return { json, value, id: undefined, file, line: 1, index: 0, pointer: '', fileType: 'dockerfile' };
}

function instructionsOf(lines: Lines): readonly JsonObject[] {
  const mark = continuationMark(lines.all);
  const instructions: JsonObject[] = [];
  let stage = -1;
  for (let first = nextLine(lines); first !== undefined; first = nextLine(lines)) {
    const line = lines.read;
    const [, word = '', flags = '', rest = ''] =
      /^(\S*)\s*((?:--\S+\s+)*)(.*)$/s.exec(continued(first, lines, mark)) ?? [];
    const command = word.toUpperCase();
    if (!COMMANDS.has(command))
      throw syntaxError(lines, line, 'the line must begin with an instruction, such as RUN');
    if (command === 'FROM') stage += 1;
    const text = [rest, ...(WITH_HEREDOCS.has(command) ? heredocs(rest, lines) : [])].join('\n');
    instructions.push({ command, flags: [...(flags.match(/\S+/g) ?? [])], text, stage, line });
  }
  if (stage < 0) throw syntaxError(lines, 1, 'the instruction FROM is missing');
  return instructions;
}

/** A directive at the top of the file can replace the backslash, for paths of Windows. */
function continuationMark(all: readonly string[]): string {
  const end = all.findIndex((line) => !/^\s*#\s*(?:syntax|escape|check)\s*=/i.test(line));
  return all.slice(0, end).some((line) => /^\s*#\s*escape\s*=\s*`/i.test(line)) ? '`' : '\\';
}

function nextLine(lines: Lines): string | undefined {
  for (;;) {
    const line = lines.all[lines.read++];
    if (line === undefined || !BLANK.test(line)) return line?.trimEnd();
  }
}

function continued(first: string, lines: Lines, mark: string): string {
  let [text, line] = ['', first];
  while (line.endsWith(mark) && !line.endsWith(mark + mark)) {
    text += line.slice(0, -1);
    line = nextLine(lines) ?? '';
  }
  return (text + line).trim();
}

/** Reads the lines of the here-documents that an instruction opens. */
function heredocs(text: string, lines: Lines): readonly string[] {
  if (!text.includes('<<')) return [];
  return (text.match(WORDS) ?? []).flatMap((word) => {
    const [, dash, quoted] = HEREDOC.exec(word) ?? [];
    if (quoted === undefined) return [];
    const name = quoted.replaceAll(/["'\\]/g, '');
    const start = lines.read;
    while (lines.read < lines.all.length) {
      const line = lines.all[lines.read++];
      if ((dash === '' ? line : line?.replace(/^\t+/, '')) === name)
        return lines.all.slice(start, lines.read - 1);
    }
    throw syntaxError(lines, start, `the here-document ${JSON.stringify(name)} has no end`);
  });
}

const syntaxError = ({ file }: Lines, line: number, message: string): EngineError =>
  new EngineError('INPUT_SYNTAX', message, {
    hint: 'mend the Dockerfile, or leave it out with --exclude',
    location: { file, line, column: 1 },
  });
