// SPDX-License-Identifier: Apache-2.0
// Looks at the objects of the example chart in the cluster, and acts on them.
import { call, field, must } from '../api.ts';
import { expectSame } from '../checks/tally.ts';
import { waitFor } from '../process.ts';
import { runCommand } from '../script.ts';
import { OPERATOR, type Stage } from './stage.ts';

export const VALUES = 'deploy/chart/values.yaml';
export const WEB = { kind: 'Deployment', namespace: 'shop', name: 'web' } as const;
export const PATIENCE = { patienceMs: 180_000 };

const CONFIG_MAPS = '/api/v1/namespaces/shop/configmaps';

/** Runs a command in the clone, checks its exit code, and returns its output. */
export async function expectExit({ terminal }: Stage, command: string, wanted: number): Promise<string> {
  const { code, output } = await runCommand(command, terminal);
  expectSame(`exit code of ${command}\n${output}`, code, wanted);
  return output;
}

/** The greeting and the banner of a release. Each is undefined if its ConfigMap is missing. */
export async function settingsOf({ cluster }: Stage, release: string): Promise<readonly unknown[]> {
  const read = async (name: string, key: string): Promise<unknown> =>
    field((await call(cluster.access, 'GET', `${CONFIG_MAPS}/${name}`)).body, 'data', key);
  return [await read(release, 'GREETING'), await read(`${release}-banner`, 'TEXT')];
}

/** Waits until a release has this greeting and this banner. */
export async function waitForSettings(
  stage: Stage,
  release: string,
  wanted: readonly unknown[],
): Promise<void> {
  const text = JSON.stringify(wanted);
  const ask = async (): Promise<true | undefined> =>
    JSON.stringify(await settingsOf(stage, release)) === text || undefined;
  await waitFor(`the settings of ${release} are ${text}`, ask, PATIENCE);
}

/** Changes the greeting of a release behind the deliverer's back. */
export async function drift({ cluster }: Stage, release: string): Promise<void> {
  await must(cluster.person(OPERATOR), 'PATCH', `${CONFIG_MAPS}/${release}`, { data: { GREETING: 'Drift' } });
}

/** Waits until the webhook has denied each of these requests, and checks that it has denied no other one. */
export async function waitForDenials(stage: Stage, wanted: readonly string[]): Promise<void> {
  const denied = new Set<string>();
  const ask = (): true | undefined => {
    for (const one of stage.denials()) denied.add(one);
    return wanted.every((one) => denied.has(one)) || undefined;
  };
  await waitFor(`the webhook denies ${wanted.join(', ')}`, ask, PATIENCE);
  expectSame('denials', [...denied].sort(), wanted);
}

/** Checks that the webhook has denied nothing to anybody but a deliverer, which may have asked before a bundle had arrived. */
export function expectDenialsOnlyTo(stage: Stage, user: string): void {
  const others = stage.denials().filter((one) => !one.startsWith(`${user} `));
  expectSame(`denials to others than ${user}`, others, []);
}
