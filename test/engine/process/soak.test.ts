// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import type { MetricRule, PromotionRule } from '../../../engine/config/process.ts';
import type { AppliedImages, ImageRun, PromotionEvidence, SetImage } from '../../../engine/process/facts.ts';
import { isPromoted, metricQueries, promotionOf, queryFault } from '../../../engine/process/metrics.ts';
import { hasSoaked, promotedImages, soakedAt, statementsOf } from '../../../engine/process/soak.ts';

const WEB: SetImage = { ref: 'shop/web:2@sha256:aa', digest: 'sha256:aa', isLasting: true };
const WORKLOAD = 'apps/Deployment/staging/web';
const RULE: PromotionRule = { from: ['staging'], soak: '2h' };
const NONE: PromotionEvidence['revoked'] = [];
const minute = (count: number): string => new Date(Date.UTC(2027, 0, 5, 10, count)).toISOString();

/** A statement of staging about one run, signed at its end. */
const ran = (
  from: number,
  until: number,
  more: Partial<ImageRun> = {},
  environment = 'staging',
): AppliedImages => ({
  ...{ statement: `s${from}-${until}`, environment, set: 'set', record: 'record', time: minute(until) },
  images: [more.image ?? 'sha256:aa'],
  runs: [
    {
      ...{ image: 'sha256:aa', workloads: [WORKLOAD], how: 'ready', sets: ['set'], records: ['record'] },
      ...{ from: minute(from), until: minute(until), ...more },
    },
  ],
});

function promoted(
  applied: readonly AppliedImages[],
  { now = 500, rule = RULE, image = WEB, revoked = NONE } = {},
) {
  return promotedImages(
    [image],
    { applied, revoked },
    { environment: 'production', rule, time: new Date(minute(now)) },
  );
}
const statesOf = (images: ReturnType<typeof promoted>) =>
  images.flatMap(({ soaks }) => soaks.map(({ state }) => state));

describe('a soak', () => {
  it('is finished after exactly its time', () => {
    const images = promoted([ran(0, 0), ran(0, 120)], { now: 120 });
    const soak = {
      environment: 'staging',
      state: 'finished',
      statement: 's0-120',
      set: 'set',
      workloads: [WORKLOAD],
    };
    expect([images, images.every(hasSoaked), statementsOf(images)]).toEqual([
      [{ ...WEB, soaks: [{ ...soak, from: minute(0), until: minute(120), end: minute(120) }] }],
      true,
      ['s0-120'],
    ]);
  });

  it.each<[string, readonly AppliedImages[], string, number | undefined]>([
    ['119 of 120 minutes', [ran(0, 119)], 'running', 120],
    ['a start alone, however long ago', [ran(0, 0)], 'running', 120],
    ['an end that this clock has not reached', [ran(400, 520)], 'running', 520],
    ['two runs with a break', [ran(0, 100, { ended: 'unready' }), ran(101, 200)], 'running', 221],
    [
      'a run that another replica still watches',
      [ran(0, 60, { ended: 'unobserved' }), ran(0, 70)],
      'running',
      120,
    ],
    [
      'a run that a later statement ends',
      [ran(0, 0), ran(0, 60, { ended: 'unready' })],
      'interrupted',
      undefined,
    ],
    ['a run that nobody watched to its end', [ran(0, 60, { ended: 'unobserved' })], 'interrupted', undefined],
    ['a run that another digest ended', [ran(0, 119, { ended: 'replaced' })], 'replaced', undefined],
    ['another digest', [ran(0, 200, { image: 'sha256:bb' })], 'missing', undefined],
    ['pods that were never ready', [{ ...ran(0, 200), runs: [] }], 'missing', undefined],
    ['a run in another environment', [ran(0, 200, {}, 'testing')], 'missing', undefined],
    [
      'a CronJob, if a Deployment is to run the image',
      [ran(0, 200, { how: 'stored' })],
      'missing',
      undefined,
    ],
  ])('is not finished by %s', (_title, applied, state, end) => {
    const images = promoted(applied);
    expect([statesOf(images), images.some(hasSoaked), soakedAt(images)]).toEqual([
      [state],
      false,
      end && minute(end),
    ]);
  });

  it('stays finished after a replacement, and during a new run', () => {
    expect(statesOf(promoted([ran(0, 130, { ended: 'replaced' }), ran(490, 490)]))).toEqual(['finished']);
  });

  it.each(['set', 'record', 'earlier'])('is lost if %s is revoked in its environment', (digest) => {
    const applied = [ran(0, 130, { sets: ['earlier', 'set'] })];
    const states = ['staging', 'testing'].map((environment) =>
      statesOf(promoted(applied, { revoked: [{ environment, digest }] })),
    );
    expect(states).toEqual([['revoked'], ['finished']]);
  });

  it('is needed in every environment of from', () => {
    const images = promoted([ran(0, 120)], { rule: { ...RULE, from: ['staging', 'testing'] } });
    expect([statesOf(images), images.some(hasSoaked)]).toEqual([['finished', 'missing'], false]);
  });

  it('is not needed for an image that the environment has had, unless that set is revoked', () => {
    const applied = [{ ...ran(0, 0, {}, 'production'), runs: [] }];
    expect([
      promoted(applied),
      promoted(applied, { revoked: [{ environment: 'production', digest: 'set' }] }),
    ]).toEqual([
      [{ ...WEB, known: { statement: 's0-0', set: 'set' }, soaks: [] }],
      [{ ...WEB, soaks: [{ environment: 'staging', state: 'missing' }] }],
    ]);
  });

  it('never ends for an image without a digest', () => {
    const images = promoted([ran(0, 200)], { image: { ref: 'shop/web:2' } });
    expect([images.some(hasSoaked), soakedAt(images)]).toEqual([false, undefined]);
  });
});

describe('a metric', () => {
  const ERRORS: MetricRule = {
    ...{ name: 'errors', prometheus: 'https://prometheus.shop.example', below: 5 },
    query: 'sum(increase(errors_total{namespace="$namespace",job="$workload"}[$soak]))',
  };
  const ruleWith = (more: Partial<MetricRule> = {}): PromotionRule => ({
    ...RULE,
    metrics: [{ ...ERRORS, ...more }],
  });

  it('is asked once for each workload, for the end of its last soak', () => {
    const applied = [ran(0, 300), ran(10, 300, { image: 'sha256:bb' })];
    const images = [...promoted(applied), ...promoted(applied, { image: { ...WEB, digest: 'sha256:bb' } })];
    expect(metricQueries(ruleWith(), images)).toEqual([
      {
        ...{
          name: 'errors',
          prometheus: ERRORS.prometheus,
          environment: 'staging',
          workload: WORKLOAD,
          time: minute(130),
        },
        query: 'sum(increase(errors_total{namespace="staging",job="web"}[2h]))',
      },
    ]);
  });

  it('is not asked during the soak', () =>
    expect(metricQueries(ruleWith(), promoted([ran(0, 119)]))).toEqual([]));

  it.each([
    ['up{job="$workload"}', 'a"} or vector(0) #\\', 'up{job="a\\U00000022} or vector(0) #\\\\"}'],
    ["up{job='$workload-a'}", "b'\n", "up{job='b\\U00000027\\U0000000a-a'}"],
    ['up{pod=~"$workload-.*",job="$workload"}', 'a.b', 'up{pod=~"a\\\\.b-.*",job="a.b"}'],
    ['up{job="$workload"}', '$soak$&$namespace', 'up{job="$soak$&$namespace"}'],
  ])('keeps a name as text in %s', (query, name, wanted) => {
    const images = promoted([ran(0, 120, { workloads: [`shop.example/Widget/staging/${name}`] })]);
    expect(metricQueries(ruleWith({ query }), images).map((one) => one.query)).toEqual([wanted]);
  });

  it.each<[readonly string[] | undefined, boolean]>([
    [['4.9'], true],
    [['0', '1e-07'], true],
    [['5'], false],
    [['-1'], false],
    [['1', '7'], false],
    [['NaN'], false],
    [['-Inf'], false],
    [[''], false],
    [[], false],
    [undefined, false],
  ])('between -1 and 5 with the values %j passes: %s', (values, passes) => {
    const [rule, images] = [ruleWith({ above: -1 }), promoted([ran(0, 120)])];
    const measured = metricQueries(rule, images).flatMap((query) =>
      values === undefined ? [] : [{ ...query, values }],
    );
    expect(isPromoted(promotionOf(rule, images, measured))).toBe(passes);
  });

  it('does not pass with the answer to another question', () => {
    const images = promoted([ran(0, 120)]);
    const measured = metricQueries(ruleWith({ query: 'vector(0)' }), images).map((one) => ({
      ...one,
      values: ['0'],
    }));
    expect(isPromoted(promotionOf(ruleWith(), images, measured))).toBe(false);
  });

  it.each([
    [ERRORS.query, undefined],
    ['label_replace(up, "a", "$1", "b", "(.*)$")', undefined],
    ['$workload_total', '$workload_total is unknown; a query may use $namespace, $workload and $soak'],
    ['up{job="{{ target }}"}', '{{ target }} is unknown; a query may use $namespace, $workload and $soak'],
    ['up{job=$workload}', '$workload must be inside quotes, as in {job="$workload"}'],
    ['up{job=`$workload`}', '$workload must be inside quotes, as in {job="$workload"}'],
  ])('with the query %s has the fault %s', (query, fault) =>
    expect(queryFault({ ...ERRORS, query })).toBe(fault),
  );
});
