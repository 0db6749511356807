// SPDX-License-Identifier: Apache-2.0
// A record names the keys and issuers that were trusted at its decision by one digest, so that an auditor can tell when they changed.

import { hash } from 'node:crypto';
import { parseJson } from '../../base/json/parse.ts';
import { canonicalText } from '../record/canonical.ts';
import type { Project, ProjectIssuer } from './project.ts';

type TrustSettings = Pick<Project, 'trust' | 'issuers' | 'login'>;

// A server asks once for each environment.
const digests = new WeakMap<TrustSettings, Map<string | undefined, string>>();

/**
 * The trust digest: SHA-256 (hex) of the trust settings of a decision as canonical JSON (RFC 8785). The settings are `trust`, `issuers` and
 * `login` of the Project, and `trustedRoot`, the digest (`sha256:<hex>`) of the Sigstore trusted root. Missing settings are absent.
 * The digest of the Project covers only the first three, because the trusted root is a separate file or was fetched.
 */
export function trustDigest(project: TrustSettings, trustedRoot?: string): string {
  const byRoot = digests.get(project) ?? new Map<string | undefined, string>();
  const digest = byRoot.get(trustedRoot) ?? digestOf(project, trustedRoot);
  digests.set(project, byRoot.set(trustedRoot, digest));
  return digest;
}

function digestOf({ trust, issuers, login }: TrustSettings, trustedRoot: string | undefined): string {
  const settings = {
    ...(trust === undefined ? {} : { trust }),
    ...(issuers === undefined ? {} : { issuers: issuers.map(withoutPath) }),
    ...(login === undefined ? {} : { login }),
    ...(trustedRoot === undefined ? {} : { trustedRoot }),
  };
  return hash('sha256', canonicalText(parseJson(JSON.stringify(settings))), 'hex');
}

/** Removes the path of a key file, because it depends on the current folder. The evidence in a record names the key that was used. */
function withoutPath({ jwks, ...issuer }: ProjectIssuer): object {
  return jwks === undefined || 'file' in jwks ? issuer : { ...issuer, jwks };
}
