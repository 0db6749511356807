// SPDX-License-Identifier: Apache-2.0
// The bounded workload: at most four good and three forbidden writes a second, one goal in each lane, and one delivery.
import { setTimeout as sleep } from 'node:timers/promises';
import { type ApiAnswer, call } from '../cluster/api.ts';
import { type Delivered, deliver } from './deliveries.ts';
import { FORBIDDEN } from './forbidden.ts';
import { LANES } from './goals.ts';
import { kubeletReminder } from './kubelets.ts';
import { inShop } from './objects.ts';
import type { Progress } from './progress.ts';
import type { World } from './world.ts';

/** The answer to one write. */
export interface Answered {
  /** `good`, or a key of FORBIDDEN. */
  readonly sort: string;
  /** 0 if there was no answer. */
  readonly status: number;
  readonly message: string;
}

/** The running workload. */
export interface Load {
  readonly answers: readonly Answered[];
  readonly delivered: readonly Delivered[];
  /** Starts nothing new, and waits for what has been started. */
  readonly stop: () => Promise<void>;
}

const GOOD_WRITERS = 4;

/** Starts the workload. */
export function startLoad({ cluster, office }: World, progress: Progress): Load {
  const [alice, mallory] = [cluster.person('alice'), cluster.person('mallory')];
  const answers: Answered[] = [];
  const delivered: Delivered[] = [];
  let isRunning = true;
  const repeat = async (pauseMs: number, step: (turn: number) => Promise<void>): Promise<void> => {
    for (let turn = 1; isRunning; turn++) await Promise.all([step(turn), sleep(pauseMs)]);
  };
  const note = async (sort: string, write: Promise<ApiAnswer>): Promise<void> => {
    const { status, message } = await write.catch((error: unknown) => ({
      status: 0,
      message: String(error),
    }));
    answers.push({ sort, status, message: status < 300 && status > 0 ? '' : message });
  };
  const writeGood = (name: string): Promise<ApiAnswer> =>
    call(alice, 'POST', inShop('configmaps'), {
      metadata: { name, labels: { good: 'true' } },
      data: { colour: 'green' },
    });
  const remind = kubeletReminder(cluster.access);
  const loops = [
    ...Array.from({ length: GOOD_WRITERS }, async (_, writer) => {
      await sleep((writer * 1000) / GOOD_WRITERS);
      await repeat(1000, (turn) => note('good', writeGood(`good-${writer}-${turn}`)));
    }),
    ...Object.entries(FORBIDDEN).map(([sort, write], index) =>
      repeat(2000, (turn) => note(sort, write(mallory, `forbidden-${index}-${turn}`))),
    ),
    repeat(8000, async (turn) => void delivered.push(await deliver(office, alice, turn))),
    ...Object.entries(LANES).map(([name, goal]) =>
      repeat(4000, (turn) => progress.pursue(name, goal(alice, turn))),
    ),
  ];
  // The reminders go on until the last goal is reached. One that fails is repeated in the next turn.
  let turns = 0;
  const reminding = setInterval(() => void remind(++turns).catch(() => undefined), 3000);
  const stop = async (): Promise<void> => {
    isRunning = false;
    await Promise.all(loops);
    clearInterval(reminding);
  };
  return { answers, delivered, stop };
}
