// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import { AttestError } from '../../../attest/error.ts';
import { follow, type ProgressSource } from '../../../cli/wait/follow.ts';
import { REPORTS } from '../../../cli/wait/report.ts';
import type { Progress } from '../../../engine/delivery/gitops/index.ts';
import { countersign, worldOf } from '../world.ts';

type StateOrError = Progress['state'] | Error;

/** Follows sources that answer by the second, with a clock that moves only while `follow` waits. */
async function followed(...answers: readonly ((second: number) => StateOrError)[]) {
  let [ms, err] = [0, ''];
  const triggers: number[] = [];
  const sources = answers.map(
    (answerAt, index): ProgressSource => ({
      name: `source ${index}`,
      look: async () => {
        const state = answerAt(ms / 1000);
        if (state instanceof Error) throw state;
        return { state, message: 'so\nit is' };
      },
      close: () => undefined,
    }),
  );
  const io = worldOf({
    now: () => new Date(ms),
    wait: async (more) => {
      ms += more;
    },
    err: (text) => {
      err += text;
    },
  });
  const trigger = async (): Promise<void> => void triggers.push(ms / 1000);
  const { result, seconds } = await follow({ sources, timeoutMs: 101_000, graceMs: 30_000, trigger }, io);
  return { result, seconds, triggers, err };
}

const until = (end: number, before: StateOrError, after: StateOrError) => (second: number) =>
  second < end ? before : after;

describe('following a change', () => {
  it('ends when all sources report applied, and prints each step once', async () => {
    expect(await followed(() => 'applied', until(6, 'waiting', 'applied'))).toEqual({
      ...{ result: 'applied', seconds: 6, triggers: [0] },
      err: '[0s] source 0: applied: so\\nit is\n[0s] source 1: waiting: so\\nit is\n[6s] source 1: applied: so\\nit is\n',
    });
  });

  it('ends without success if the set is only admitted, even if a deliverer has applied it', async () => {
    const outcome = await followed(() => 'admitted', until(6, 'waiting', 'applied'));
    expect(outcome).toMatchObject({ result: 'admitted', seconds: 6 });
  });

  it('times out if one source never says applied', async () => {
    expect(
      await followed(
        () => 'applied',
        () => 'waiting',
      ),
    ).toMatchObject({ result: 'timed-out', seconds: 101 });
  });

  it('triggers the deliverer again after a denial, and gives up after the grace period', async () => {
    expect(await followed(until(14, 'denied', 'applied'))).toMatchObject({
      result: 'applied',
      triggers: [0, 10],
    });
    expect(
      await followed(
        () => 'partial',
        () => 'denied',
      ),
    ).toMatchObject({
      ...{ result: 'denied', seconds: 30, triggers: [0, 10, 20] },
    });
  });

  it('reports a failure that the timeout interrupts', async () => {
    expect(await followed(until(90, 'waiting', 'partial'))).toMatchObject({
      result: 'partial',
      seconds: 101,
    });
  });

  it('survives a short outage, but not a long one, an outage at the start, or a refusal', async () => {
    const [down, refused] = [
      new AttestError('SERVER_UNAVAILABLE', 'down'),
      new AttestError('SERVER_REFUSED', 'no'),
    ];
    const outage = (error: Error, end: number) => (second: number) =>
      second === 0 ? 'waiting' : until(end, error, 'applied')(second);
    expect(await followed(outage(down, 20))).toMatchObject({ result: 'applied', seconds: 20 });
    await expect(followed(outage(down, 40))).rejects.toBe(down);
    await expect(followed(until(2, down, 'applied'))).rejects.toBe(down);
    await expect(followed(outage(refused, 4))).rejects.toBe(refused);
  });
});

describe('the JUnit result', () => {
  it('has a case for each source, and escapes what they say', () => {
    const change = {
      ...{ environment: 'production', set: 'ab', record: 'cd', id: 'r1', time: '', listing: '' },
      ...{ objects: new Map(), revision: undefined, refusal: undefined, files: undefined },
    };
    const sources = [
      { source: 'ledger', state: 'applied', message: 'complete' },
      { source: 'Application/argocd/shop', state: 'denied', message: '"no"', details: ['<a>'] },
    ] as const;
    expect(REPORTS.junit({ result: 'denied', seconds: 4, sources }, change).split('\n')).toEqual([
      '<?xml version="1.0" encoding="UTF-8"?>',
      '<testsuites name="countersign wait" tests="2" failures="1" errors="0" time="4">',
      '  <testsuite name="sha256:ab" tests="2" failures="1" errors="0" time="4">',
      '    <testcase classname="production" name="ledger" time="4">',
      '      <system-out>complete</system-out>',
      '    </testcase>',
      '    <testcase classname="production" name="Application/argocd/shop" time="4">',
      '      <failure type="denied" message="&quot;no&quot;">&lt;a&gt;</failure>',
      '    </testcase>',
      '  </testsuite>',
      '</testsuites>',
      '',
    ]);
  });
});

describe('the command line of wait', () => {
  it.each([
    [['--timeout', '5'], '--timeout "5" is not a duration'],
    [['--format', 'sarif'], 'unknown format "sarif"'],
    [
      ['--flux', 'Pod/a/b'],
      '--flux "Pod/a/b" must be Kustomization/NAMESPACE/NAME or HelmRelease/NAMESPACE/NAME',
    ],
    [['--argo-cd', 'shop'], '--argo-cd "shop" must be NAMESPACE/NAME of an Application'],
    [
      ['--receiver', 'x', '--receiver-secret', 'x'],
      '--receiver must be an https URL, or an http URL of this machine',
    ],
    [
      ['--receiver', 'https://127.0.0.1/hook', '--receiver-secret', 'hunter2'],
      '--receiver-secret must name an environment variable or a file that has the secret',
    ],
  ])('refuses %j', async (flags, message) => {
    const { exit, err } = await countersign(['wait', '--env', 'production', ...flags]);
    expect([exit, err.split('\n')[0]]).toEqual([2, `countersign: ${message}`]);
  });
});
