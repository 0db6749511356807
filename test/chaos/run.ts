// SPDX-License-Identifier: Apache-2.0
//
// Kills, pauses and starves the parts of a cluster while a workload runs, and checks that the webhook keeps its promises.
//   npm run suite -- chaos [--seed N] [--minutes N]
// Prints the seed, each round of faults, each check, and "N passed, N failed". Exit code 0, 1, 2 for wrong flags, or 77 where it cannot run.
import { randomInt } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { buildCluster } from '../cluster/build.ts';
import { expectSame, startTally } from '../cluster/checks/tally.ts';
import { SKIPPED } from '../cluster/go.ts';
import { type Running, stopAllAtExit } from '../cluster/process.ts';
import { checkApplied } from './applied.ts';
import { inflict } from './faults.ts';
import { type Load, startLoad } from './load.ts';
import { describeFault, isBlocking, rounds } from './plan.ts';
import { checkDetectors } from './planted.ts';
import { type Progress, STUCK_SECONDS, startProgress } from './progress.ts';
import { diskTrouble } from './replicas.ts';
import { checkAllows, checkProgress, checkRecords } from './verdicts.ts';
import { startWorld, type World, waitForReplicas } from './world.ts';

interface Flags {
  readonly seed: number;
  readonly minutes: number;
}

const print = (line: string): void => void process.stdout.write(`${line}\n`);

function readFlags(): Flags | undefined {
  try {
    const { values } = parseArgs({ options: { seed: { type: 'string' }, minutes: { type: 'string' } } });
    const [seed, minutes] = [Number(values.seed ?? randomInt(1_000_000)), Number(values.minutes ?? 10)];
    return Number.isSafeInteger(seed) && minutes > 0 && minutes <= 120 ? { seed, minutes } : undefined;
  } catch {
    return undefined;
  }
}

/** A round ends when the cluster has recovered from it, so that a long wait belongs to one round. */
async function playRounds(
  world: World,
  { seed, minutes }: Flags,
  progress: Progress,
  load: Load,
): Promise<void> {
  const end = performance.now() + minutes * 60_000;
  let round = 0;
  for (const faults of rounds(seed)) {
    await sleep(2000);
    if (round > 0 && performance.now() > end) return;
    progress.beginRound(++round);
    const before = load.answers.length;
    await Promise.all(
      faults.map((fault) =>
        isBlocking(fault) ? progress.excuse(inflict(world, fault)) : inflict(world, fault),
      ),
    );
    const ended = performance.now();
    const since = (): string => ((performance.now() - ended) / 1000).toFixed(1);
    const [reached, ready] = await Promise.all([
      progress.settle().then(since),
      waitForReplicas(world).then(since),
    ]);
    const good = load.answers.slice(before).filter(({ sort }) => sort === 'good');
    const failed = good.filter(({ status }) => status !== 201).length;
    const recovery = `then replicas ready in ${ready} s, goals reached in ${reached} s; ${failed} of ${good.length} good writes failed`;
    print(`# round ${round}: ${faults.map(describeFault).join(' and ')}; ${recovery}`);
  }
}

async function main(flags: Flags, directory: string): Promise<number> {
  const programs = await buildCluster();
  print(
    `# seed ${flags.seed}: repeat with npm run suite -- chaos --seed ${flags.seed} --minutes ${flags.minutes}`,
  );
  const tally = startTally(print);
  const crashes: string[] = [];
  const ended = (running: Running): void => {
    const line = `${running.name} ended by itself (${running.ended()}): ${running.output().trimEnd().split('\n').slice(-2).join(' ').slice(0, 400)}`;
    if (running.name.startsWith('replica')) crashes.push(line);
    print(`# ${line}`);
  };
  await tally.check('the run came to its end', async () => {
    const world = await startWorld(programs, directory, ended);
    const progress = startProgress(4 * STUCK_SECONDS);
    const load = startLoad(world, progress);
    await playRounds(world, flags, progress, load).finally(load.stop);
    await checkAllows(world, tally, load.answers);
    await checkRecords(world, tally);
    await checkApplied(world, tally, load.delivered);
    await checkProgress(tally, progress.waits);
    await tally.check('no replica ended by itself', async () => void expectSame('ends', crashes, []));
    await checkDetectors(world, tally, load.delivered);
    await world.postgres.stop();
    return undefined;
  });
  if (tally.failed() > 0) print(`# the logs are in ${directory}`);
  print(`${tally.passed()} passed, ${tally.failed()} failed`);
  return tally.failed() === 0 ? 0 : 1;
}

const flags = readFlags();
if (flags === undefined) {
  process.stderr.write(
    'usage: npm run suite -- chaos [--seed INTEGER] [--minutes NUMBER above 0, at most 120]\n',
  );
  process.exit(2);
}
const directory = mkdtempSync(join(tmpdir(), 'countersign-chaos-'));
stopAllAtExit();
process.on(
  'exit',
  (code) => code === 1 || rmSync(directory, { recursive: true, force: true, maxRetries: 5 }),
);
const trouble = diskTrouble(directory);
if (trouble !== undefined) {
  print(`skipped: the replicas need Linux with user namespaces for their disks: ${trouble}`);
  process.exit(SKIPPED);
}
process.exit(await main(flags, directory));
