// SPDX-License-Identifier: Apache-2.0
// Loads the keys and logs that a Project trusts.
import { readTrust, type Trust } from '../../attest/trust/index.ts';
import type { Project } from '../../engine/config/project.ts';

// A server asks once for each environment, and a Project may have thousands of keys.
const known = new WeakMap<object, Trust>();

/** The keys and logs that a Project trusts. @throws {AttestError} TRUST_SHAPE */
export function trustOf({ trust = {} }: Pick<Project, 'trust'>): Trust {
  const { keys = [], logs = [] } = trust;
  const read =
    known.get(trust) ?? readTrust({ apiVersion: 'countersign.dev/v1alpha1', kind: 'Trust', keys, logs });
  known.set(trust, read);
  return read;
}
