// SPDX-License-Identifier: Apache-2.0
// From Friday afternoon to Monday: the guide's version waits for its soak, an approval and the freeze, and is rolled back in the end.
import { parse } from 'yaml';
import { expectParts, expectSame } from '../checks/tally.ts';
import { loseNode } from '../nodes.ts';
import { until } from '../registration/scene.ts';
import { runCommand, snippetOf } from '../script.ts';
import { createNamespace, podsOf, waitUntilReady } from '../workloads.ts';
import {
  digestOf,
  expectRules,
  idIn,
  imageInProduction,
  imageOf,
  kubectlApply,
  PRODUCTION,
  signedRun,
  workloadOf,
  writeApplication,
} from './applications.ts';
import { GUIDE, type Stage } from './stage.ts';

/** The version that has reached production. */
export interface Delivered {
  readonly id: string;
  /** What its `deploy` has printed. */
  readonly output: string;
}

export async function weekend(stage: Stage): Promise<Delivered> {
  const { clock, guide, run, step, check } = stage;
  const alice = stage.terminal('alice', { IMAGE: imageOf('pay', 2) });
  const ask = async (): Promise<readonly string[]> => guide.run('ask', alice);
  let [id, output] = ['', ''];

  await stage.moveTo(clock.at('Friday', '14:30'));
  await step('a new version passes staging, and waits for its soak and an approval', async () => {
    await guide.run('review', alice);
    await guide.run('staging', alice);
    await signedRun(stage, digestOf('pay', 2));
    const [asked = '', status = ''] = await ask();
    expectRules(asked, ['process.soak']);
    expectParts('deploy', asked, ['bob', 'carol']);
    expectParts('status', status, ['soaks in staging for another', 'weekend']);
    id = idIn(asked);
  });

  await stage.moveTo(clock.at('Friday', '15:30'));
  await step('another set is allowed before the freeze, and is not applied yet', async () => {
    const asked = await run(
      'alice',
      `countersign deploy late.yaml --application late ${PRODUCTION} --no-wait`,
      7,
    );
    expectRules(asked, []);
    await run('bob', `countersign approve ${idIn(asked)} --env pay/production --yes`, 0, ['is released']);
    const dryRun = `${kubectlApply('late')} --dry-run=server`;
    await until('it would be admitted', async () => (await runCommand(dryRun, alice)).code === 0);
  });

  await stage.moveTo(clock.at('Friday', '17:00'));
  await check('denied: a set that was allowed before the freeze, and is applied in it', async () => {
    // Right after a jump of the clock, the server may also lack recent news from staging.
    await until('the freeze is the reason', async () => {
      const { code, output: denial } = await runCommand(kubectlApply('late'), alice);
      expectSame(`exit code (${denial})`, code, 1);
      return denial.includes('process.freeze') && denial.includes('weekend');
    });
    expectSame('image', await imageInProduction(stage, 'late'), undefined);
  });
  await step('with its soak and its approval, the version waits only for the freeze', async () => {
    await guide.run('approve', stage.terminal('bob', { ID: id }));
    expectRules((await ask())[0] ?? '', ['process.freeze']);
  });
  await check("a manager's approval lifts the freeze and the soak for one set, and for no other", () =>
    lift(stage),
  );
  const deploying = guide.run('production', alice);
  // A failure shows when the result is awaited.
  deploying.catch(() => undefined);
  await check('a lost node heals during the freeze', () => heal(stage));
  await step('on Monday the server releases the version, and the waiting deploy applies it', async () => {
    expectSame('image in the freeze', await imageInProduction(stage, 'pay'), imageOf('pay'));
    await stage.moveTo(clock.at('Monday', '8:00'));
    [output = ''] = await deploying;
    expectSame('image', await imageInProduction(stage, 'pay'), imageOf('pay', 2));
  });

  await stage.moveTo(clock.at('Monday', '10:00'));
  await check('a freeze without an end stops kubectl where no record is required', () => incident(stage));
  await check('the version is rolled back during that freeze', async () => {
    await guide.run('rollback', alice);
    expectSame('image', await imageInProduction(stage, 'pay'), imageOf('pay'));
  });
  return { id, output };
}

async function heal({ live: { access } }: Stage): Promise<void> {
  const pods = () => podsOf(access, 'pay', 'app=pay');
  const lost = (await pods())[0]?.node ?? '';
  await loseNode(access, lost);
  const isElsewhere = ({ node }: { readonly node: string }): boolean => node !== '' && node !== lost;
  await until('three pods run elsewhere', async () => (await pods()).filter(isElsewhere).length === 3);
  await waitUntilReady(access, workloadOf('pay'), 3);
}

async function lift(stage: Stage): Promise<void> {
  const { guide, run } = stage;
  const deploy = `countersign deploy ${writeApplication(stage, 'urgent')} ${PRODUCTION}`;
  const asked = await run('alice', `${deploy} --no-wait`, 7);
  expectRules(asked, ['process.freeze', 'process.soak']);
  const ID = idIn(asked);
  await guide.run('lift', stage.terminal('carol', { ID }));
  await run('alice', `${deploy} --no-wait`, 7, ['waiting for bob']);
  await guide.run('approve', stage.terminal('bob', { ID }));
  await run('alice', deploy);
  expectSame('image', await imageInProduction(stage, 'urgent'), imageOf('urgent'));
  await run('alice', kubectlApply('late'), 1, ['process.freeze']);
}

async function incident(stage: Stage): Promise<void> {
  const { guide, run, test } = stage;
  const kubectl = 'kubectl --context test --namespace pay-review-42';
  await createNamespace(test.access, 'pay-review-42');
  await run('alice', `${kubectl} apply --filename late.yaml`);
  const entries: readonly unknown[] = parse(snippetOf(GUIDE, 'incident'));
  stage.edit((project) => project.addIn(['minimums'], entries[0]));
  await guide.run('install', stage.terminal('alice'));
  await run('alice', `${kubectl} set image deployment/late late=${imageOf('late', 2)}`, 1, [
    'process.freeze',
    'incident 4711',
  ]);
}
