// SPDX-License-Identifier: Apache-2.0
// The flags with which `doctor` examines protected environments: who can bypass the webhook, and how fresh its record sources are.
import { isProtected } from '../../engine/config/delivery.ts';
import type { Project } from '../../engine/config/project.ts';
import { readSource } from '../../project/files/read.ts';
import { type Args, type Flags, withTopic } from '../args.ts';
import { UsageError } from '../exit.ts';

export const PROTECTION_FLAGS: Flags = withTopic('protected environments', {
  bypasses: { help: 'list the ways around the webhook, even if no environment requires a record' },
  expect: { value: 'NAME', multiple: true, help: 'user or group whose rights are listed without a warning' },
  metrics: {
    value: 'URL',
    help: 'address of the server, for its record sources and missing rights (default: the URL of the webhook)',
  },
  'metrics-token-file': { value: 'FILE', help: 'file with the bearer token that /metrics requires' },
});

/**
 * The settings for examining the protection of a cluster; undefined if neither a flag nor the Project calls for that.
 * @throws {UsageError}
 */
export function protectionSettings(args: Args, project: Project | undefined) {
  const hasProtected = project?.environments.some(isProtected) === true;
  const idle = ['metrics', 'metrics-token-file'].find((flag) => args.has(flag) && !hasProtected);
  if (idle !== undefined && project !== undefined)
    throw new UsageError(`--${idle} has no effect, because no environment requires a record`, 'leave it out');
  if (!hasProtected && !args.has('bypasses') && !args.has('expect')) return undefined;
  const [url, file] = [args.text('metrics'), args.text('metrics-token-file')];
  if (url !== undefined && URL.parse(url)?.protocol !== 'https:')
    throw new UsageError(
      `--metrics ${JSON.stringify(url)} must be an https URL`,
      'for example https://127.0.0.1:8443',
    );
  const token = file && Buffer.from(readSource(file).bytes).toString('utf8').trim();
  if (token !== undefined && !/^[!-~]+$/.test(token))
    throw new UsageError(
      `${JSON.stringify(file)} must hold one token`,
      'use the file that the server has as --metrics-token-file',
    );
  return {
    cluster: args.text('cluster'),
    expected: args.list('expect'),
    metrics: { ...(url === undefined ? {} : { url }), ...(token === undefined ? {} : { token }) },
  };
}
