// SPDX-License-Identifier: Apache-2.0
// The statements that a version leaves on its way through the environments, for the tests of ways and figures.
import { hash } from 'node:crypto';
import type { Start } from '../../../engine/delivery/timeline/events.ts';
import { driftStatement, eventStatements } from '../../../engine/delivery/timeline/statements.ts';
import type { ImageRun } from '../../../engine/process/facts.ts';
import type { DecisionPredicate } from '../../../engine/record/predicate.ts';
import { ago, applied, type Checked, check, startOf, WEB } from '../deployments/world.ts';
import type { Decided } from '../site.ts';

export const hoursAgo = (hours: number): string => ago(hours / 24);
export const imageOf = (version: string): string => `sha256:${hash('sha256', `image ${version}`)}`;

/** The check of a version of `web`. `2+config` is another set with the image of version 2. */
export function checkIn(environment: string, version: string, hours: number, more: Decided = {}): Checked {
  const [tag = ''] = version.split('+');
  const images = [
    { ref: `registry.example/web:${tag}@${imageOf(tag)}`, digest: { sha256: imageOf(tag).slice(7) } },
  ];
  return check(version, hours / 24, { environment, ...more, with: { images, ...more.with } });
}

/** The statement that a set has come into force. */
export const startIn = (
  one: Checked,
  hours: number,
  {
    how = 'applied',
    ends,
    cluster = 'eu',
  }: { how?: Start; ends?: Checked | undefined; cluster?: string } = {},
): Buffer =>
  Buffer.from(
    eventStatements(startOf(one, hours / 24, ends, how), {
      environment: one.environment,
      cluster: { name: cluster },
      time: hoursAgo(hours),
    }).join(''),
  );

/** A run of the image of a version, between two times in hours ago. */
export const runOf = (
  one: Checked,
  version: string,
  from: number,
  until: number,
  ended?: ImageRun['ended'],
): ImageRun => ({
  ...{
    image: imageOf(version),
    workloads: [WEB],
    how: 'ready',
    from: hoursAgo(from),
    until: hoursAgo(until),
  },
  ...{ sets: [one.set], records: [one.record], ...(ended && { ended }) },
});

/** The `applied/v1` statement with that run. */
export function ranIn(...given: Parameters<typeof runOf>): Buffer {
  const [[one, version, , until], run] = [given, runOf(...given)];
  const more = {
    environment: one.environment,
    cluster: { name: 'eu' },
    completeAt: run.from,
    readyAt: run.from,
  };
  return applied(one, until / 24, [], { ...more, ...{ images: [imageOf(version)], runs: [run] } });
}

export const driftIn = (environment: string, since: number, hours = since): Buffer =>
  Buffer.from(
    driftStatement({
      ...{ environment, cluster: { name: 'eu' }, time: hoursAgo(hours), ended: [] },
      began: [{ id: WEB, kind: 'missing', since: hoursAgo(since), paths: [] }],
    }),
  );

/** The field of a record that counts one approval, by default one whose file is gone. */
export const approvedBy = (id = 'a'.repeat(64)): Partial<DecisionPredicate> => ({
  approvalRule: {
    required: [{ role: 'security', count: 1 }],
    got: [{ digest: { sha256: id }, person: 'bob', role: 'security' }],
    excluded: [],
  },
});
