// SPDX-License-Identifier: Apache-2.0
// For `init`: finds the environments that the pipeline and the helmfiles of a repository declare.
import { dirname, join } from 'node:path/posix';
import { orUndefined } from '../../../base/error.ts';
import { parseJsonBytes } from '../../../base/json/parse.ts';
import type { YamlReader } from '../../../engine/toolchain/yaml.ts';
import { readSource } from '../../../project/files/read.ts';
import type { StatedEnvironment } from '../guess/repository.ts';
import { deploymentsIn, PIPELINE } from './pipeline.ts';

const HELMFILE = /(?:^|\/)helmfile(?:\.d\/[^/]+)?\.ya?ml(?:\.gotmpl)?$/;
/** The files that helmfiles take their environments from, with `bases`. */
const OF_ENVIRONMENTS = /(?:^|\/)(?:environments?|envs)\.ya?ml(?:\.gotmpl)?$/;

/** Files that cannot be read declare nothing. @param files the files of the repository */
export function statedIn(
  directory: string,
  files: readonly string[],
  reader: YamlReader,
): readonly StatedEnvironment[] {
  const textOf = (file: string): string =>
    orUndefined(() => Buffer.from(readSource(join(directory, file)).bytes).toString('utf8')) ?? '';
  // GitLab's `!reference` is no standard YAML, and what it refers to is not followed.
  const text = files.includes(PIPELINE) ? textOf(PIPELINE).replaceAll('!reference', '') : '';
  const pipeline = orUndefined(() =>
    reader
      .read(Buffer.from(text), PIPELINE)
      .map(({ json }): unknown => parseJsonBytes(json))
      .at(-1),
  );
  const ofHelmfiles = files
    .filter((file) => HELMFILE.test(file))
    .flatMap((file) => {
      const own = textOf(file);
      const bases = files.filter(
        (one) => OF_ENVIRONMENTS.test(one) && own.includes(one.slice(one.lastIndexOf('/') + 1)),
      );
      const path = dirname(file).endsWith('helmfile.d') ? dirname(file) : file;
      return [own, ...bases.map(textOf)]
        .flatMap(namesIn)
        .map((name) => ({ name, file, namespaces: [], paths: [path], values: {} }));
    });
  return [...deploymentsIn(pipeline, directory), ...ofHelmfiles];
}

/** The keys below `environments`, other than `default`. A helmfile is a template, so it is read as text. */
function namesIn(text: string): readonly string[] {
  const block = /^environments:.*\n((?:(?:[ \t#{].*)?\r?\n)*)/m.exec(`${text}\n`)?.[1] ?? '';
  const keys = [...block.matchAll(/^( +)["']?(\w[\w.-]*)["']?:/gm)];
  return keys.flatMap(([, indent, name]) =>
    indent === keys[0]?.[1] && name !== 'default' ? (name ?? []) : [],
  );
}
