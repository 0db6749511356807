// SPDX-License-Identifier: Apache-2.0
// The flags for verifying policy bundles and for reaching registries, and the settings that they turn into.

import { join } from 'node:path';
import type { BundleSettings } from '../../project/bundles/settings.ts';
import type { LoadedProject } from '../../project/project.ts';
import { stateOf } from '../../project/project.ts';
import { type Args, type Flags, needing } from '../args.ts';
import type { Io } from '../io.ts';

/** Flags that describe the signature of a policy bundle, whether it is verified or created. */
export const SIGNATURE_FLAGS: Flags = {
  'verification-key-id': {
    value: 'ID',
    help: 'id of that key in signatures (default "default")',
  },
  'signing-alg': {
    value: 'ALG',
    help: 'algorithm of that key, such as RS256 (default: derived from the key)',
  },
  scope: { value: 'NAME', help: 'scope that signatures must have' },
};

/** Flags about policy bundles, for every command that loads policies. */
export const BUNDLE_FLAGS: Flags = {
  'verification-key': {
    value: 'FILE',
    help: 'public key (PEM) or shared secret; every --policy must then be a policy bundle whose .signatures.json this key signed',
  },
  ...needing(['verification-key'], SIGNATURE_FLAGS),
  'allow-bundle': {
    value: 'DIGEST',
    multiple: true,
    help: 'sha256:… of a policy bundle to accept although it is expired, or older than one used before',
  },
  lock: {
    value: 'FILE',
    help: 'lock file with the digests of remote charts, bases and policies, and the versions seen (default: countersign.lock beside the Project)',
  },
  trust: {
    value: 'FILE',
    help: 'trust file; every archive must then be a release signed by a key that this file trusts for "policy"',
  },
};

/** Flags of commands that may contact a registry. */
export const REGISTRY_FLAGS: Flags = {
  'plain-http': { help: 'use http for a registry on this machine (loopback addresses only)' },
  'allow-private': {
    value: 'HOST',
    multiple: true,
    help: 'registry that may have a private IP address',
  },
  'token-service': {
    value: 'HOST',
    multiple: true,
    help: 'further host that may receive the registry credentials, to issue tokens',
  },
};

/** The settings for policy bundles from the command line and, if there is one, from the Project. */
export function bundleSettings(args: Args, io: Io, found?: LoadedProject): BundleSettings {
  const text = (name: string, key: string): Record<string, string> => {
    const value = args.text(name);
    return value === undefined ? {} : { [key]: value };
  };
  return {
    ...text('verification-key', 'verificationKey'),
    ...text('signing-alg', 'algorithm'),
    ...text('scope', 'scope'),
    ...text('trust', 'trustFile'),
    ...text('env', 'environment'),
    ...(found?.project.trust === undefined ? {} : { projectTrust: found.project.trust }),
    ...(found?.project.registries === undefined ? {} : { registries: found.project.registries }),
    keyId: args.text('verification-key-id') ?? 'default',
    allowed: args.list('allow-bundle'),
    state: stateOf(args.text('state'), found),
    lock: args.text('lock') ?? join(found?.directory ?? '', 'countersign.lock'),
    plainHttp: args.has('plain-http'),
    privateHosts: args.list('allow-private'),
    tokenServices: args.list('token-service'),
    host: io,
  };
}
