// SPDX-License-Identifier: Apache-2.0
// Lets one piece of work read files as they would be after a change, while nothing is written. `check --fix` tries its fixes in this way.
import { AsyncLocalStorage } from 'node:async_hooks';
import { realpathSync } from 'node:fs';

/** The new contents of files that exist, by their real paths. */
export type Drafts = ReadonlyMap<string, Uint8Array>;

const current = new AsyncLocalStorage<Drafts>();

/** Only `work` and what it starts see the drafts. */
export const withDrafts = <T>(drafts: Drafts, work: () => Promise<T>): Promise<T> =>
  current.run(drafts, work);

/** Returns the unsaved new content of a file. Undefined if the file has no draft, or if `withDrafts` is not running. */
export const draftOf = (path: string): Uint8Array | undefined => current.getStore()?.get(realpathSync(path));
