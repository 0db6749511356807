// SPDX-License-Identifier: Apache-2.0
// Small applications of the team pay, one for each case, and what the servers say about them.
import { hash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import type { ImageRun } from '../../../engine/process/facts.ts';
import { call, field } from '../api.ts';
import { readRecords } from '../checks/records.ts';
import { expectSame } from '../checks/tally.ts';
import { statementsIn } from '../drift/statements.ts';
import { PATIENCE } from '../healing/scene.ts';
import { waitFor } from '../process.ts';
import { pathOf } from '../workloads.ts';
import type { Stage } from './stage.ts';

export const STAGING = '--env pay/staging --context test';
export const PRODUCTION = '--env pay/production --context live';

export const digestOf = (name: string, build = 1): string => `sha256:${hash('sha256', `${name} ${build}`)}`;

/** All builds of an application have the same tag. */
export const imageOf = (name: string, build = 1): string =>
  `registry.shop.example/${name}:1.0@${digestOf(name, build)}`;

export const workloadOf = (name: string) => ({ kind: 'Deployment', namespace: 'pay', name }) as const;

/** Writes `NAME.yaml`, a copy of the template's manifest. Returns the arguments for `deploy`. */
export function writeApplication({ work }: Stage, name: string, pod: object = {}): string {
  const text = readFileSync(join(work, 'apps/shop/deployment.yaml'), 'utf8');
  const manifest = parseDocument(text.replace(/: shop\b/g, `: ${name}`));
  manifest.setIn(['spec', 'template', 'spec', 'containers', 0, 'image'], imageOf(name));
  for (const [key, value] of Object.entries(pod)) manifest.setIn(['spec', 'template', 'spec', key], value);
  writeFileSync(join(work, `${name}.yaml`), manifest.toString());
  return `${name}.yaml --application ${name}`;
}

/** The id of the change in the output of `deploy`. */
export function idIn(output: string): string {
  const id = /^change (\w{12})\b/m.exec(output)?.[1];
  if (id === undefined) throw new Error(`no change is named in\n${output}`);
  return id;
}

/** Fails unless an output names exactly these findings about the process. */
export function expectRules(output: string, rules: readonly string[]): void {
  const named = new Set(output.match(/\bprocess\.(?:soak|metric|freeze)\b/g));
  expectSame(`the rules in\n${output}`, [...named].sort(), rules);
}

/** The runs of an image that staging's server has signed, oldest first. */
export async function runsOf({ test }: Stage, digest: string): Promise<readonly ImageRun[]> {
  const { applied } = statementsIn(await readRecords(test.state));
  return applied.flatMap(({ runs = [] }) => runs).filter(({ image }) => image === digest);
}

/** Waits until staging's server has signed a run of an image that fits. */
export const signedRun = (stage: Stage, digest: string, fits = (_run: ImageRun) => true): Promise<ImageRun> =>
  waitFor(`a run of ${digest}`, async () => (await runsOf(stage, digest)).find(fits), PATIENCE);

/** The image of a Deployment in production; undefined if there is none. */
export async function imageInProduction({ live }: Stage, name: string): Promise<unknown> {
  const { body } = await call(live.access, 'GET', pathOf(workloadOf(name)));
  return field(body, 'spec', 'template', 'spec', 'containers', 0, 'image');
}

/** The command with which kubectl applies an application in production, past `deploy`. */
export const kubectlApply = (name: string): string =>
  `kubectl --context live --namespace pay apply --server-side --filename ${name}.yaml`;
