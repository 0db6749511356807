// SPDX-License-Identifier: Apache-2.0
// Runs batches of Go templates in the sandbox, with the functions of helmfile or of Argo CD's ApplicationSets.
import { join } from 'node:path';
import { parseJson } from '../../base/json/parse.ts';
import { EngineError } from '../error.ts';
import { openRootedReader, type RootedReader } from './folder.ts';
import type { NoFile, RenderFile, RenderRequest, RenderResponse, TemplateJob } from './program.ts';
import { isBelow, realPath } from './root.ts';

/** Templates that share their functions and options. */
export interface TemplateBatch extends Omit<TemplateJob, 'paths'> {
  /** The folder whose files the templates may read. Absent: they read none. */
  readonly root?: string;
}

/** A call whose result only the deploying job knows, such as `exec`. The template got `marker` instead, or an empty text from `env`. */
export interface UnknownCall {
  readonly function: string;
  readonly argument: string;
  readonly marker: string;
}

/** The outcome of one template. With `error`, `text` is empty. */
export interface TemplateResult {
  readonly text: string;
  /** The line and the column count from 1, within the template. */
  readonly error?: { readonly message: string; readonly line: number; readonly column: number };
  readonly unknown: readonly UnknownCall[];
}

const ROUNDS_MAX = 200;

/**
 * Runs a batch. The sandbox has no file system, so it lists the paths that templates ask for, and runs again with them.
 * @throws {EngineError} RENDER_FAILED, and the errors of `send`
 */
export async function runTemplates(
  { root, ...job }: TemplateBatch,
  send: (request: RenderRequest) => Promise<RenderResponse>,
): Promise<readonly TemplateResult[]> {
  if (job.templates.length === 0) return [];
  const reader = root === undefined ? undefined : openRootedReader(root);
  const parts: RenderFile[] = [];
  const paths: Record<string, NoFile> = {};
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const { error, wanted, stream } = await send({ parts, template: { ...job, paths } });
    if (error !== undefined) throw new EngineError('RENDER_FAILED', error);
    if (wanted.length === 0) {
      const results: readonly Answered[] = parseJson(Buffer.from(stream).toString('utf8'));
      return results.map((result, index) => resultOf(result, job.templates[index]?.name ?? ''));
    }
    for (const path of wanted) {
      const isInside = root !== undefined && [root, realPath(root)].some((top) => isBelow(path, top));
      const found = reader !== undefined && isInside ? look(path, reader) : OUTSIDE;
      if (found instanceof Uint8Array) parts.push({ path, bytes: found });
      else paths[path] = found;
    }
  }
  throw new EngineError('RENDER_FAILED', 'a template requests files without end');
}

const OUTSIDE: NoFile = { refusal: 'the path is outside the folder that may be read' };

function look(path: string, reader: RootedReader): Uint8Array | NoFile {
  try {
    const kind = reader.kindOf(path);
    if (kind === undefined) return {};
    if (kind === 'file') return Uint8Array.from(reader.file(path));
    const files = new Set(reader.paths(path, 'none'));
    const names = reader.names(path).filter((name) => reader.kindOf(join(path, name)) !== undefined);
    return { isFolder: true, entries: names.map((name) => ({ name, isFolder: !files.has(name) })) };
  } catch (error) {
    if (error instanceof EngineError) return { refusal: error.message };
    throw error;
  }
}

interface Answered {
  readonly text: string;
  readonly error?: string;
  readonly unknown?: readonly UnknownCall[];
}

/** Go writes `template: NAME:LINE:COLUMN: executing "NAME" at <…>: …`, and counts columns from 0. */
function resultOf({ text, error, unknown = [] }: Answered, name: string): TemplateResult {
  if (error === undefined) return { text, unknown };
  const start = `template: ${name}:`;
  const place = error.startsWith(start) ? /^(\d+)(?::(\d+))?: (.*)$/s.exec(error.slice(start.length)) : null;
  const [, line = '1', column = '0', said = error] = place ?? [];
  const message = said.replace(/^executing "[^"]*" /, '').replaceAll(/\s*\n\s*/g, ' ');
  return { text, unknown, error: { message, line: Number(line), column: Number(column) + 1 } };
}
