// SPDX-License-Identifier: Apache-2.0
// Explains why Helm cannot read a values file. Helm names the chart, and often the line after the fault.
import { posix } from 'node:path';
import { EngineError } from '../../error.ts';
import { readDocuments, type Source } from '../../manifest/index.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import type { RenderFile, ValueStep } from '../program.ts';

interface ChartValues {
  readonly path: string;
  readonly parts: readonly RenderFile[];
  readonly values: readonly ValueStep[];
}

const OF_DEFAULTS = /^cannot load values\.yaml: /;

/** The fault of the values file that Helm's message is about, at its line. Undefined for any other message. */
export function valuesError(message: string, chart: ChartValues, yaml: YamlReader): EngineError | undefined {
  const file = fileIn(message, chart);
  if (file === undefined) return undefined;
  try {
    readDocuments([file], yaml);
  } catch (error) {
    if (!(error instanceof EngineError)) throw error;
    if (error.code === 'INPUT_SYNTAX' && error.location !== undefined)
      return new EngineError('RENDER_FAILED', error.message, {
        location: error.location,
        ...(error.hint === undefined ? {} : { hint: error.hint }),
      });
  }
  const line = Number(/\bline (\d+)/.exec(message)?.[1] ?? 1);
  return new EngineError('RENDER_FAILED', message, {
    location: { file: file.name, line, column: 1 },
    hint: 'a values file must be one YAML mapping, with lines such as "key: value"',
  });
}

function fileIn(message: string, { path, parts, values }: ChartValues): Source | undefined {
  const step = values.find(({ kind, name }) => kind === 'yaml' && message.startsWith(`values of ${name}: `));
  if (step !== undefined) return { name: step.name, bytes: Buffer.from(step.text) };
  const own = OF_DEFAULTS.test(message) ? parts.find((one) => one.path === 'values.yaml') : undefined;
  return own && { name: posix.join(path, own.path), bytes: own.bytes };
}
