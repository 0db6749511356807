// SPDX-License-Identifier: Apache-2.0
// Reads the address of a remote chart or file in a helmfile, and finds its fetched copy.
import { join } from 'node:path';
import { addressOf, type Remote } from '../remote.ts';
import type { ChartSource } from '../source.ts';
import type { HelmfileContext } from './context.ts';
import { type Entry, refusal } from './entry.ts';
import { GapError, gapsIn } from './gaps.ts';

export type ChartPlace = Pick<ChartSource, 'path' | 'root' | 'foreign'>;

/** A remote, with a path inside it. */
export interface Address {
  readonly remote: Remote;
  readonly below?: string;
}

/** Reads `https://…`, or `git::URL@path?ref=v1`, where `git+` and `//path` are other spellings. @throws {GapError} for other schemes */
export function addressIn(entry: Entry): Address {
  const { text = '' } = entry;
  if (/^https?:\/\//.test(text)) return { remote: { kind: 'file', url: text } };
  const git = /^git(?:::|\+)([a-z]+:\/\/[^/]*\/[^?]*?)(?:(?:@|\/\/)\/?([^?]*))?(?:\?(.*))?$/.exec(text);
  if (git === null)
    throw new GapError({ reason: 'only addresses of Git, HTTP and OCI are fetched', location: entry.at() });
  const [, url = '', below = '', query] = git;
  const ref = new URLSearchParams(query).get('ref');
  return { remote: { kind: 'git', url, ...(ref ? { ref } : {}) }, below };
}

/** The local copy of an address. */
export function fetchedAt(
  { remote, below = '' }: Address,
  entry: Entry,
  context: HelmfileContext,
): ChartPlace {
  refuseUnknown(addressOf(remote) + below, entry, context);
  if (below.split('/').includes('..')) throw refusal('the path leaves its repository', entry.at());
  const { path, root, name } = context.find(remote, entry.at());
  return {
    path: join(path, below),
    root,
    foreign: { name: below ? `${name}/${below}` : name, at: entry.at() },
  };
}

export function refuseUnknown(text: string, entry: Entry, { markers }: HelmfileContext): void {
  const [gap] = gapsIn(text, entry.at, markers);
  if (gap !== undefined) throw new GapError(gap);
}
