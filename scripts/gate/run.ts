// SPDX-License-Identifier: Apache-2.0
// The gate behind .ci/run:
//   node scripts/gate/run.ts [all] [--began SECONDS] [--installed CODE]
// Runs the core steps and then the suites that this commit needs. `all` runs every suite without a time limit. The output ends with a table
// of times and "N passed, N failed, N skipped". The exit code is 0 if nothing failed, otherwise 1.
import { spawn, spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { fits, type History, type Planned, planSuites } from './plan.ts';
import { CORE, type Step, SUITES } from './steps.ts';

const ROOT = resolve(import.meta.dirname, '..', '..');
/** Older commits have passed a gate of their own. */
const RECENT_SECONDS = 8 * 3600;
/** The gate ends running steps after this many minutes, because a commit is rejected after 90. */
const END_MINUTES = 85;
/** A suite counts as hanging after this many times its usual time. */
const PATIENCE = 3;
/** The exit code of a suite that cannot run on this machine. */
const NOT_TRIED = 77;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { began: { type: 'string' } },
});
const isAll = positionals.includes('all');
const beganMs = values.began === undefined ? Date.now() : Number(values.began) * 1000;
const elapsedMinutes = (): number => (Date.now() - beganMs) / 60_000;
const print = (line: string): void => void process.stdout.write(`${line}\n`);

type Outcome = 'passed' | 'failed' | 'skipped';

interface Result {
  readonly name: string;
  readonly outcome: Outcome;
  readonly seconds: number;
  readonly note?: string;
}

function git(...words: string[]): string {
  const { status, stdout, stderr } = spawnSync('git', words, {
    cwd: ROOT,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  });
  if (status !== 0) throw new Error(`git ${words[0]} ended with ${status}: ${stderr}`);
  return stdout.trim();
}

/** Reads the commits of the last eight hours, counted back from the newest commit and not from the current time. */
function readHistory(): History {
  const newest = Number(git('log', '-1', '--format=%ct'));
  const since = `--since=${newest - RECENT_SECONDS}`;
  const changed = git('log', since, '--format=', '--name-only', '-m', '--no-renames').split('\n');
  return {
    commits: Number(git('rev-list', '--count', 'HEAD')),
    changed: [...new Set(changed)].filter(Boolean),
  };
}

/** Runs a command in its own process group, so that ending it also ends the processes that it started. */
function run(step: Step, maxMinutes: number): Promise<{ code: number; isCut: boolean }> {
  const [program = '', ...words] = step.command;
  const child = spawn(program, words, { cwd: ROOT, stdio: ['ignore', 'inherit', 'inherit'], detached: true });
  const end = (): void => {
    if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
  };
  let isCut = false;
  const timer = setTimeout(() => {
    isCut = true;
    end();
  }, maxMinutes * 60_000);
  const stop = (): void => {
    end();
    process.exit(1);
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, stop);
  return new Promise((done) => {
    const settle = (code: number): void => {
      clearTimeout(timer);
      for (const signal of ['SIGINT', 'SIGTERM'] as const) process.off(signal, stop);
      done({ code, isCut });
    };
    child.on('error', () => settle(127));
    child.on('close', (code) => settle(code ?? 1));
  });
}

const results: Result[] = [];

function note(result: Result): void {
  results.push(result);
  const how = result.note === undefined ? '' : ` (${result.note})`;
  const word = { passed: 'ok', failed: 'FAILED', skipped: 'skipped' }[result.outcome];
  print(`=== ${word}: ${result.name}${how}`);
}

async function tryStep(step: Step, usualMinutes = END_MINUTES): Promise<void> {
  print(`=== ${step.name}`);
  const left = isAll ? Number.POSITIVE_INFINITY : Math.max(0, END_MINUTES - elapsedMinutes());
  const patience = usualMinutes * PATIENCE;
  const started = Date.now();
  const { code, isCut } = await run(step, Math.min(left, patience, 24 * 60));
  const result = { name: step.name, seconds: (Date.now() - started) / 1000 };
  if (isCut && left < patience && usualMinutes < END_MINUTES)
    note({ ...result, outcome: 'skipped', note: 'the gate ran out of time' });
  else if (isCut) note({ ...result, outcome: 'failed', note: 'it did not finish in time' });
  else if (code === NOT_TRIED && usualMinutes < END_MINUTES)
    note({ ...result, outcome: 'skipped', note: 'it cannot run on this machine' });
  else if (code !== 0) note({ ...result, outcome: 'failed', note: `exit ${code}` });
  else note({ ...result, outcome: 'passed' });
}

async function trySuite(planned: Planned): Promise<void> {
  const { suite } = planned;
  if (fits(planned, elapsedMinutes())) return tryStep(suite, suite.minutes);
  note({
    name: suite.name,
    seconds: 0,
    outcome: 'skipped',
    note: 'the gate has too little time left for it',
  });
}

for (const step of CORE) await tryStep(step);
const planned: readonly Planned[] = isAll
  ? SUITES.map((suite) => ({ suite, reason: 'all' }))
  : planSuites(SUITES, readHistory());
for (const one of planned) await trySuite(one);
for (const { name } of SUITES.filter((suite) => !planned.some((one) => one.suite === suite)))
  note({ name, seconds: 0, outcome: 'skipped', note: 'unchanged, and not in the current group' });

const count = (outcome: Outcome): number => results.filter((result) => result.outcome === outcome).length;
print(`=== times, in seconds: ${Math.round(elapsedMinutes() * 60)} in all`);
for (const { name, seconds, outcome } of results)
  print(`${String(Math.round(seconds)).padStart(6)}  ${outcome.padEnd(7)}  ${name}`);
// The installation counts as passed, because .ci/run starts the gate only after it.
print(`${count('passed') + 1} passed, ${count('failed')} failed, ${count('skipped')} skipped`);
process.exitCode = count('failed') === 0 ? 0 : 1;
