// SPDX-License-Identifier: Apache-2.0
// The Project and the workloads of the part `rollout`.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const RULE = 'pod.privileged';
export const EXEMPTION = { reason: 'the vendor needs it', until: '2099-01-31' };

/** Writes a Project with one environment for the namespace `shop`. The Deployment `vendor` and its pods are exempt. */
export function writeProject(directory: string, enforce: unknown, ledger: string): void {
  const parameters = { 'images.registry': { registries: ['registry.example'] } };
  const environment = {
    name: 'production',
    tier: 'production',
    namespaces: ['shop'],
    enforce,
    existing: 'warn',
    failOn: 'high',
    packs: [{ name: 'baseline', version: 2, parameters }],
  };
  const project = {
    apiVersion: 'countersign.dev/v1alpha1',
    kind: 'Project',
    environments: [environment],
    unmapped: 'warn',
    exemptions: [{ ...EXEMPTION, names: ['vendor*'], rules: [RULE] }],
    ledger: { directory: 'state', url: ledger },
  };
  writeFileSync(join(directory, 'countersign.yaml'), JSON.stringify(project));
}

/** A Deployment of two pods, which breaks no rule that denies unless it is privileged. */
export function deployment(
  name: string,
  { privileged, team }: { readonly privileged: boolean; readonly team?: string },
): object {
  const labels = { app: name, ...(team === undefined ? {} : { team }) };
  const container = {
    name,
    image: `registry.example/${name}@sha256:${'a'.repeat(64)}`,
    securityContext: { privileged },
  };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, labels },
    spec: {
      replicas: 2,
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels }, spec: { containers: [container] } },
    },
  };
}
