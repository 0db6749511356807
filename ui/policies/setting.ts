// SPDX-License-Identifier: Apache-2.0
// The settings that a thread needs to read the policies of the server, as plain values.
import { join } from 'node:path';
import type { BundleSettings } from '../../project/bundles/settings.ts';
import type { Host } from '../../project/host.ts';
import type { Installation } from '../../project/installation.ts';
import type { LedgerPlace } from '../../project/ledger/place.ts';
import type { Found } from '../../project/project.ts';
import type { Sources } from '../site/index.ts';

export interface PolicySetting {
  readonly found: Found | undefined;
  readonly place: LedgerPlace;
  readonly installation: Installation;
  readonly registry: Sources['registry'];
  /** The values of `serve --policy`. */
  readonly policies: readonly string[];
  readonly host: Omit<Host, 'now'>;
  readonly now: Date;
}

export function settingOf({
  found,
  place,
  installation,
  registry,
  policies = [],
  host,
}: Sources): PolicySetting {
  const { env, homeDirectory, userId } = host;
  return {
    found: found(),
    place,
    installation,
    registry,
    policies,
    host: { env: { ...env }, homeDirectory, userId },
    now: host.now(),
  };
}

/** The settings for bundles. Without a state folder nothing is remembered, so that reading changes nothing for the server. */
export function bundlesOf({ found, registry, host, now }: PolicySetting): BundleSettings {
  const { trust, registries } = found?.project ?? {};
  return {
    keyId: 'default',
    allowed: [],
    lock: join(found?.directory ?? '', 'countersign.lock'),
    isAnyAge: true,
    plainHttp: false,
    privateHosts: [],
    ...registry,
    ...(trust && { projectTrust: trust }),
    ...(registries && { registries }),
    host: { ...host, now: () => now },
  };
}
