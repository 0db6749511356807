// SPDX-License-Identifier: Apache-2.0
// Reads a remote chart from the command line, as Helm spells it: `oci://HOST/PATH/NAME:VERSION`, or `NAME --repo URL`.
import type { RemoteChart } from '../../engine/render/remote.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';

const IN_REGISTRY = /^(oci:\/\/[^/]+(?:\/[^:@]+)?)\/([^/:@]+)(?::([^/:@]+))?$/;

/** The chart that a path names; undefined for a local path. @throws {UsageError} */
export function namedChart(path: string, args: Args): RemoteChart | undefined {
  const [repo, version] = [args.text('repo'), args.text('version')];
  if (repo !== undefined) {
    if (!/^(?:https?|oci):\/\/./.test(repo))
      throw new UsageError('--repo must be an address', 'give the https:// or oci:// URL of the repository');
    if (args.positionals.length !== 1 || !/^\w[\w.-]*$/.test(path))
      throw new UsageError(
        '--repo needs the name of one chart',
        'for example: NAME --repo URL --version 1.2.3',
      );
    return { kind: 'chart', repository: repo, name: path, version: version ?? '' };
  }
  if (!path.startsWith('oci://')) return undefined;
  const [, repository, name, tag] = IN_REGISTRY.exec(path) ?? [];
  if (repository === undefined || name === undefined)
    throw new UsageError(
      `${JSON.stringify(path)} is not the address of a chart`,
      'write oci://HOST/PATH/NAME:VERSION; --fetch pins its digest in countersign.lock',
    );
  if (tag !== undefined && version !== undefined)
    throw new UsageError('the address has a version, and so has --version', 'give one of them');
  return { kind: 'chart', repository, name, version: tag?.replaceAll('_', '+') ?? version ?? '' };
}

/** Refuses `--repo` and `--version` if no path is a remote chart. @throws {UsageError} */
export function refuseIdleChartFlags(args: Args): void {
  const flag = ['repo', 'version'].find((name) => args.has(name));
  if (flag === undefined || args.positionals.some((path) => namedChart(path, args) !== undefined)) return;
  throw new UsageError(`--${flag} needs a remote chart`, 'for example: NAME --repo URL --version 1.2.3');
}
