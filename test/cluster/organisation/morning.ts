// SPDX-License-Identifier: Apache-2.0
// Friday morning, before the freeze. Applications go to staging at 8:00, and most of them must not get further.
import { MINUTE_MS } from '../../../base/units.ts';
import type { ImageRun } from '../../../engine/process/facts.ts';
import { call } from '../api.ts';
import { expectSame } from '../checks/tally.ts';
import { NODES } from '../nodes.ts';
import { until } from '../registration/scene.ts';
import { pathOf } from '../workloads.ts';
import {
  digestOf,
  expectRules,
  idIn,
  imageInProduction,
  imageOf,
  kubectlApply,
  PRODUCTION,
  runsOf,
  STAGING,
  signedRun,
  workloadOf,
  writeApplication,
} from './applications.ts';
import { signAsPipeline } from './pipeline.ts';
import type { Stage } from './stage.ts';

const SOAK_MS = 120 * MINUTE_MS;
const NEVER = 'in "pay/staging", but has not been ready there';
const FIRST = `apps/pay --set image=${imageOf('pay')}`;

/** The finding rounds its time, so only the hour is compared. */
const passesFrom = (ms: number): string => `can pass from ${new Date(ms).toISOString().slice(0, 14)}`;

const isFinished = (run: ImageRun): boolean => Date.parse(run.until) - Date.parse(run.from) >= SOAK_MS;

export async function morning(stage: Stage): Promise<void> {
  const { clock, run, step, check } = stage;
  const ids = new Map<string, string>();
  const toStaging = async (name: string): Promise<void> => {
    ids.set(name, idIn(await run('alice', `countersign deploy ${writeApplication(stage, name)} ${STAGING}`)));
    await signedRun(stage, digestOf(name));
  };
  await stage.moveTo(clock.at('Friday', '8:00'));
  await step('both teams deploy to staging, and its server signs since when the pods are ready', async () => {
    await Promise.all([
      ...['broken', 'revoked', 'silent', 'noisy', 'late'].map(toStaging),
      neverReady(stage),
      run('dave', 'countersign deploy apps/shop --env shop/staging --context test'),
    ]);
    await stage.guide.run('staging', stage.terminal('alice', { IMAGE: imageOf('pay') }));
  });
  const endMs = Date.parse((await signedRun(stage, digestOf('pay'))).from) + SOAK_MS;

  await stage.moveTo(clock.at('Friday', '9:00'));
  let resumedMs = 0;
  await step('the pods of one application fail for a moment, which ends its run', async () => {
    resumedMs = await interrupt(stage);
  });

  // The clock stops a second before the end, however long the commands take.
  await stage.moveTo(endMs - MINUTE_MS, endMs - 1000);
  await check('denied: 119 of 120 minutes', () =>
    expectHeld(stage, FIRST, 'process.soak', passesFrom(endMs)),
  );
  await stage.moveTo(endMs);
  await step('after 120 minutes the same change reaches production', async () => {
    const output = await run('alice', `countersign deploy ${FIRST} ${PRODUCTION}`);
    expectSame('warnings', output.match(/^warning: .*/gm), null);
    expectSame('image', await imageInProduction(stage, 'pay'), imageOf('pay'));
  });

  const held = (name: string, rule: string, why: string) => async () => {
    await expectHeld(stage, `${name}.yaml --application ${name}`, rule, why);
    await run('alice', kubectlApply(name), 1, ['countersign: denied']);
  };
  await check('denied: an interrupted soak', held('broken', 'process.soak', passesFrom(resumedMs + SOAK_MS)));
  await check('denied: pods that were never ready', async () => {
    expectSame('signed runs', await runsOf(stage, digestOf('sleeper')), []);
    await held('sleeper', 'process.soak', NEVER)();
  });
  await check('denied: the same tag with another digest', () =>
    expectHeld(stage, `apps/pay --set image=${imageOf('pay', 9)}`, 'process.soak', NEVER),
  );
  await check('denied: a finished soak whose set in staging is revoked', async () => {
    await signedRun(stage, digestOf('revoked'), isFinished);
    await run('carol', `countersign revoke ${ids.get('revoked')} --env pay/staging --reason leak --yes`);
    await held('revoked', 'process.soak', 'was revoked')();
  });
  await check("denied: applied/v1 that a pipeline has signed into staging's ledger", async () => {
    writeApplication(stage, 'forged');
    await signedRun(stage, digestOf('late'), isFinished);
    await signAsPipeline(stage, 'late', 'forged');
    await held('forged', 'process.soak', NEVER)();
  });
  await check('denied: an empty metric', held('silent', 'process.metric', 'has no value'));
  await check('denied: too many errors', held('noisy', 'process.metric', 'is 60.'));
}

/** Alice asks for production, and her lead approves. One finding about the process must then still hold the change back. */
async function expectHeld({ run }: Stage, what: string, rule: string, why: string): Promise<void> {
  const asked = await run('alice', `countersign deploy ${what} ${PRODUCTION} --no-wait`, 7, [why]);
  expectRules(asked, [rule]);
  const state = `is waiting: it waits for ${rule === 'process.soak' ? 'its soak' : 'a lift of a failed metric'}`;
  await run('bob', `countersign approve ${idIn(asked)} --env pay/production --yes`, 0, [state]);
}

/** Deploys an application that no node takes. Its `deploy` would wait for ever. */
async function neverReady(stage: Stage): Promise<void> {
  const what = writeApplication(stage, 'sleeper', { nodeSelector: { pool: 'missing' } });
  const deploy = stage.start(`countersign deploy ${what} ${STAGING}`);
  const path = pathOf(workloadOf('sleeper'));
  await until('it is stored', async () => (await call(stage.test.access, 'GET', path)).status === 200);
  await deploy.stop('SIGKILL');
}

/** Deletes the pods of `broken` while no node takes new ones, and lets them come back. Returns the start of the new run. */
async function interrupt(stage: Stage): Promise<number> {
  const kubectl = (words: string) => stage.run('alice', `kubectl --context test --namespace pay ${words}`);
  await kubectl(`cordon ${NODES.join(' ')}`);
  await kubectl('delete pods --selector app=broken --wait=false');
  const first = await signedRun(stage, digestOf('broken'), ({ ended }) => ended === 'unready');
  await kubectl(`uncordon ${NODES.join(' ')}`);
  return Date.parse((await signedRun(stage, digestOf('broken'), ({ from }) => from !== first.from)).from);
}
