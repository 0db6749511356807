// SPDX-License-Identifier: Apache-2.0
// Finds the mistakes in `promotion`, `freezes` and `notify` that the schema cannot.
import { freezeFaults } from '../process/freeze.ts';
import { queryFault } from '../process/metrics.ts';
import { soakOf } from '../process/soak.ts';
import { durationMs, isProtected } from './delivery.ts';
import type { MetricRule, NotifyRule, PromotionRule } from './process.ts';
import type { SchemaFault } from './schema.ts';
import type { Environment } from './sections.ts';

type Named = ReadonlyMap<string, Environment>;

/** The mistakes of all environments. `from` must have full names. */
export function processFaults({
  environments = [],
}: {
  readonly environments?: readonly Environment[];
}): readonly SchemaFault[] {
  const named: Named = new Map(environments.map((one) => [one.name, one]));
  const cycles = cyclesIn(named);
  // Most environments get their freezes from a minimum, and so share them.
  const freezes = new Map(
    [...new Set(environments.flatMap((one) => one.freezes ?? []))].map((rule) => [rule, freezeFaults(rule)]),
  );
  return environments.flatMap((one, index) =>
    [
      ...promotionFaults(one, named, cycles.get(one.name)),
      ...(one.freezes ?? []).flatMap((rule, at) =>
        (freezes.get(rule) ?? []).map(({ key, message }) => ({ pointer: `/freezes/${at}/${key}`, message })),
      ),
      ...(one.notify ?? []).flatMap((rule, at) => faultAt(`/notify/${at}`, notifyFault(rule))),
    ].map(({ pointer, message }) => ({ pointer: `/environments/${index}${pointer}`, message })),
  );
}

const faultAt = (pointer: string, message: string | false | undefined): readonly SchemaFault[] =>
  message ? [{ pointer, message }] : [];

function promotionFaults(
  { promotion }: Environment,
  named: Named,
  cycle?: readonly string[],
): readonly SchemaFault[] {
  if (promotion === undefined) return [];
  const { from, metrics = [] } = promotion;
  return [
    ...faultAt('/promotion', from.length === 0 && 'a promotion requires "from"'),
    ...from.flatMap((name, at) => faultAt(`/promotion/from/${at}`, earlierFault(name, named.get(name)))),
    ...faultAt(
      `/promotion/from/${from.indexOf(cycle?.[1] ?? '')}`,
      cycle && `the promotions form a cycle: ${cycle.join(' from ')}`,
    ),
    ...metrics.flatMap((metric, at) => metricFaults(metric, promotion, `/promotion/metrics/${at}`)),
  ];
}

function earlierFault(name: string, earlier: Environment | undefined): string | undefined {
  if (earlier === undefined) return `there is no environment ${JSON.stringify(name)}`;
  if (isProtected(earlier)) return undefined;
  return `environment ${JSON.stringify(name)} must have "require: [policy, record]", because only then its server signs what ran there`;
}

function metricFaults(metric: MetricRule, promotion: PromotionRule, pointer: string): readonly SchemaFault[] {
  const { below = Infinity, above = -Infinity } = metric;
  const other = metric.from?.find((name) => !promotion.from.includes(name));
  const hasEmptyRange = durationMs(soakOf(promotion)) === 0 && /\[\s*\$\{?soak\b/.test(metric.query);
  return [
    ...faultAt(
      pointer,
      (metric.below ?? metric.above) === undefined && 'a metric requires "below" or "above"',
    ),
    ...faultAt(`${pointer}/below`, below <= above && `no value is below ${below} and above ${above}`),
    ...faultAt(`${pointer}/query`, queryFault(metric)),
    ...faultAt(`${pointer}/query`, hasEmptyRange && '[$soak] requires a "soak" longer than 0s'),
    ...faultAt(
      `${pointer}/prometheus`,
      /\/api\/v1(?:\/query)?\/?$/.test(metric.prometheus) && 'the address must end before /api/v1',
    ),
    ...faultAt(`${pointer}/from`, other && `${JSON.stringify(other)} is missing in "from" of the promotion`),
  ];
}

function notifyFault({ to, url, secret }: NotifyRule): string | undefined {
  if (`${url}${secret}`.includes('$')) return '$TEAM requires a minimum, or a name such as $team/production';
  if (to === 'webhook')
    return secret === undefined ? 'a webhook requires "secret", which signs its messages' : undefined;
  return secret === undefined ? undefined : 'only a webhook takes "secret"';
}

/** Each cycle once, under the name of its first environment. The search keeps its own stack, because a chain may be long. */
function cyclesIn(named: Named): ReadonlyMap<string, readonly string[]> {
  const cycles = new Map<string, readonly string[]>();
  const states = new Map<string, 'open' | 'done'>();
  const path: { readonly name: string; readonly left: string[] }[] = [];
  const enter = (name: string): void => {
    const names = states.get(name) === 'open' ? path.map((step) => step.name) : undefined;
    if (names !== undefined) cycles.set(name, [...names.slice(names.indexOf(name)), name]);
    if (states.has(name)) return;
    states.set(name, 'open');
    path.push({ name, left: [...(named.get(name)?.promotion?.from ?? [])] });
  };
  for (const name of named.keys()) {
    enter(name);
    for (let step = path.at(-1); step !== undefined; step = path.at(-1)) {
      const next = step.left.pop();
      if (next === undefined) states.set(path.pop()?.name ?? '', 'done');
      else enter(next);
    }
  }
  return cycles;
}
