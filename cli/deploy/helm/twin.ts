// SPDX-License-Identifier: Apache-2.0
// Notices a forgotten `--release`, which would install a second copy of a chart beside the one that runs.
import { listAt, textAt } from '../../../base/json/fields.ts';
import { parseJson } from '../../../base/json/parse.ts';
import { quotedList } from '../../../base/text.ts';
import type { Source } from '../../../engine/manifest/index.ts';
import { UsageError } from '../../exit.ts';
import type { Release } from './release.ts';

/** For a new release that only the path has named. Rejects with {UsageError} if its namespace has the chart under another name */
export async function refuseTwin(
  release: Pick<Release, 'name' | 'helm'>,
  { bytes }: Pick<Source, 'bytes'>,
): Promise<void> {
  const chart = /^# Source: ([^/\n]+)\//m.exec(Buffer.from(bytes).toString())?.[1];
  const { isSuccess, out } = await release.helm(['list', '--output=json']);
  if (chart === undefined || !isSuccess) return;
  const names = listAt({ all: parseJson(out) }, 'all')
    .filter((one) => textAt(one, 'chart')?.replace(/-v?\d+\.\d+.*$/, '') === chart)
    .flatMap((one) => textAt(one, 'name') ?? []);
  if (names.length === 0) return;
  throw new UsageError(
    `this chart already runs as ${quotedList(names)}, and --release is missing`,
    `add --release ${names.length === 1 ? names[0] : 'NAME'} to change what runs, or --release ${release.name} to install a second copy`,
  );
}
