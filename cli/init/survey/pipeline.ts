// SPDX-License-Identifier: Apache-2.0
// For `init`: reads from `.gitlab-ci.yml` which environments there are, and what `helm` and `kubectl` deploy to each.
import { existsSync } from 'node:fs';
import { isAbsolute, join, normalize } from 'node:path/posix';
import { at, isRecord, textAt } from '../../../base/json/fields.ts';
import type { StatedEnvironment } from '../guess/repository.ts';

export const PIPELINE = '.gitlab-ci.yml';

/** Jobs may extend each other, but not without end. */
const DEPTH_MAX = 11;

/**
 * One entry for each job that deploys, and one for each chart that it installs. The name is empty if the job names no environment, or one
 * that differs with each run.
 */
export function deploymentsIn(pipeline: unknown, directory: string): readonly StatedEnvironment[] {
  const names = Object.keys(isRecord(pipeline) ? pipeline : {}).filter((name) => !name.startsWith('.'));
  return names.flatMap((job) => {
    const layers = [{ variables: at(pipeline, 'variables') }, ...layersOf(pipeline, job)];
    const last = (...path: string[]): unknown =>
      layers.map((one) => at(one, ...path)).findLast((one) => one !== undefined);
    const fill = (text: string, depth = 0): string =>
      text.replaceAll(/\$\{?(\w+)\}?/g, (whole, key: string) => {
        const own = /^CI_ENVIRONMENT_(?:NAME|SLUG)$/.test(key)
          ? (last('environment', 'name') ?? last('environment'))
          : undefined;
        const value = own ?? last('variables', key, 'value') ?? last('variables', key);
        return typeof value === 'string' && depth < DEPTH_MAX / 2 ? fill(value, depth + 1) : whole;
      });
    const name = fill('$CI_ENVIRONMENT_NAME');
    const script = [last('script')].flat(DEPTH_MAX).filter((line) => typeof line === 'string');
    const commands = commandsOf(fill(script.join('\n')));
    if (last('environment', 'action') === 'stop' || (commands.length === 0 && name.includes('$'))) return [];
    const local = (path: string): readonly string[] => {
      const own = normalize(path.replace(/^\$\{?CI_PROJECT_DIR\}?\//, '')).replace(/\/$/, '');
      return isAbsolute(own) || own.startsWith('..') || !existsSync(join(directory, own)) ? [] : [own];
    };
    const charts = commands.flatMap((words) => {
      const chart =
        words[0] === 'helm'
          ? words.flatMap(local).find((path) => local(`${path}/Chart.yaml`).length > 0)
          : undefined;
      const named = valuesOf(words, '-f|--values');
      return chart === undefined ? [] : [{ chart, files: named.flatMap(local), isBare: named.length === 0 }];
    });
    const applied = commands.flatMap((words) => {
      // `kustomize build` and `kubectl kustomize` print what another command applies.
      if (words[0] === 'kustomize') return words.slice(1).filter((word) => word.includes('/'));
      return words[0] === 'kubectl' ? valuesOf(words, '-f|--filename|-k|--kustomize') : [];
    });
    const own = textAt(last('environment', 'kubernetes'), 'namespace');
    const environment = {
      name: name.includes('$') ? '' : name.replaceAll(/[/ ]/g, '-'),
      file: PIPELINE,
      namespaces: [
        ...(own === undefined ? [] : [fill(own)]),
        ...commands.flatMap((words) => valuesOf(words, '-n|--namespace')),
      ],
    };
    return [
      { ...environment, paths: applied.flatMap(local), values: {} },
      ...charts.map(({ chart, files, isBare }) => ({
        ...environment,
        paths: [chart],
        values: isBare || files.length > 0 ? { [chart]: files } : {},
      })),
    ];
  });
}

/** A job after the jobs that it extends. */
function layersOf(pipeline: unknown, job: string, depth = 0): readonly unknown[] {
  const parents = depth < DEPTH_MAX / 2 ? [at(pipeline, job, 'extends')].flat() : [];
  return [
    ...parents.flatMap((parent) => (typeof parent === 'string' ? layersOf(pipeline, parent, depth + 1) : [])),
    at(pipeline, job),
  ];
}

const DEPLOYS =
  /(?:^|\s)(helm\s(?:.*\s)?(?:upgrade|install)\s.*|kubectl\s(?:.*\s)?(?:apply|create|replace)\s.*|kustomize\sbuild\s.*|(?<=kubectl )kustomize\s.*)/;

/** The words of each command that deploys. */
const commandsOf = (script: string): readonly (readonly string[])[] =>
  script
    .replaceAll('\\\n', ' ')
    .split(/[\n;|&]/)
    .flatMap((line) => DEPLOYS.exec(line)?.[1] ?? [])
    .map((command) => command.replaceAll(/["']/g, '').split(/[\s=]+/));

const valuesOf = (words: readonly string[], flags: string): readonly string[] =>
  words.flatMap((word, index) =>
    flags.split('|').includes(word) ? (words[index + 1]?.split(',') ?? []) : [],
  );
