// SPDX-License-Identifier: Apache-2.0
// Loads the keys and logs that a Project trusts.
import { readTrust, type Trust } from '../../attest/trust/index.ts';
import type { Project } from '../../engine/config/project.ts';

/** The keys and logs that a Project trusts. @throws {AttestError} TRUST_SHAPE */
export const trustOf = ({ trust }: Pick<Project, 'trust'>): Trust =>
  readTrust({
    apiVersion: 'countersign.dev/v1alpha1',
    kind: 'Trust',
    keys: trust?.keys ?? [],
    logs: trust?.logs ?? [],
  });
