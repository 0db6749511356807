// SPDX-License-Identifier: Apache-2.0
// The rules, credentials and errors that all kinds of downloads share.
import type { RegistryAccess } from '../../../attest/oci/index.ts';
import { EngineError } from '../../../engine/error.ts';
import type { RemotePin } from '../../../engine/policy/release/index.ts';
import { type RegistrySettings, registryRules } from '../../bundles/registry.ts';
import type { Host } from '../../host.ts';
import type { Content } from '../cache.ts';

/** A download, and what the request resolved to. */
export interface Download<Kind extends Content = Content> extends Pick<RemotePin, 'version' | 'revision'> {
  readonly content: Kind;
}

/** How the downloads of one run reach their hosts. */
export interface Access {
  readonly rules: Omit<RegistryAccess, 'credentials'>;
  readonly host: Host;
  /** The text of each `index.yaml` that was asked for, by its address. */
  readonly indexes: Map<string, Promise<string>>;
}

const CONNECT_MS = 15_000;

export const openAccess = (settings: RegistrySettings): Access => ({
  rules: { ...registryRules(settings), isForFiles: true, connectMs: CONNECT_MS },
  host: settings.host,
  indexes: new Map(),
});

/** The error of a download. The caller adds the name of the remote. */
export const failed = (why: string, hint?: string): EngineError =>
  new EngineError('RENDER_FETCH', why, hint === undefined ? {} : { hint });

/** A remote has other content than was stated for it. */
export class MovedError extends Error {
  constructor(found: string | undefined, expected: string | undefined) {
    super(`is now ${found}, but countersign.lock pins ${expected}`);
  }
}
