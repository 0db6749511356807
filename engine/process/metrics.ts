// SPDX-License-Identifier: Apache-2.0
// Says which questions a promotion asks Prometheus, and whether the answers are within their limits.
import type { MetricRule, PromotionRule } from '../config/process.ts';
import { splitObjectId } from '../delivery/ids.ts';
import type { Measurement, MetricQuery, PromotedImage, Promotion } from './facts.ts';
import { hasSoaked, soakOf } from './soak.ts';

/** The questions about the finished soaks: one for each metric and workload, for the end of its last soak. None while a soak is open. */
export const metricQueries = (
  rule: PromotionRule,
  images: readonly PromotedImage[],
): readonly MetricQuery[] => questionsOf(rule, images).map(({ query }) => query);

/** The promotion of a set. A question without a measurement has no values, and so does not pass. */
export function promotionOf(
  rule: PromotionRule,
  images: readonly PromotedImage[],
  measured: readonly Measurement[],
): Promotion {
  const answers = new Map(measured.map((one) => [keyOf(one), one.values]));
  const metrics = questionsOf(rule, images).map(({ query, metric }) => {
    const values = answers.get(keyOf(query)) ?? [];
    return { ...query, values, passes: values.length > 0 && values.every((one) => isWithin(one, metric)) };
  });
  return { from: rule.from, soak: soakOf(rule), images, metrics };
}

/** Whether a set has everything that its promotion requires. */
export const isPromoted = ({ images, metrics }: Promotion): boolean =>
  images.every(hasSoaked) && metrics.every(({ passes }) => passes);

const keyOf = ({ name, environment, workload, prometheus, query, time }: MetricQuery): string =>
  JSON.stringify([name, environment, workload, prometheus, query, time]);

function questionsOf(
  rule: PromotionRule,
  images: readonly PromotedImage[],
): readonly { readonly query: MetricQuery; readonly metric: MetricRule }[] {
  if (!images.every(hasSoaked)) return [];
  const ends = images
    .flatMap(({ soaks }) => soaks)
    .flatMap((soak) =>
      soak.state === 'finished'
        ? soak.workloads.map((workload) => ({ environment: soak.environment, workload, time: soak.end }))
        : [],
    )
    .sort((a, b) => a.time.localeCompare(b.time));
  const latest = [...new Map(ends.map((one) => [`${one.environment}\n${one.workload}`, one])).values()];
  return (rule.metrics ?? []).flatMap((metric) =>
    latest
      .filter(({ environment }) => metric.from?.includes(environment) ?? true)
      .map((end) => {
        const { name, prometheus } = metric;
        return { metric, query: { name, prometheus, ...end, query: filled(metric, end.workload, rule) } };
      }),
  );
}

/** PromQL prints no other numbers than these, `NaN` and `±Inf`. */
const NUMBER = /^-?\d+(?:\.\d+)?(?:e[-+]?\d+)?$/i;

function isWithin(text: string, { below = Infinity, above = -Infinity }: MetricRule): boolean {
  const value = NUMBER.test(text) ? Number(text) : Number.NaN;
  return value < below && value > above;
}

/** A quoted text of PromQL with the operator before it, or a comment. */
const LITERAL = /([=!]~\s*)?("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')|`[^`]*`|#.*/g;
const NAME = /\$(?:(namespace|workload)\b|\{(namespace|workload)\})/g;
const SOAK = /\$(?:soak\b|\{soak\})/g;

/** Fills in the placeholders. A name is escaped for its quotes, and after `=~` and `!~` for the regular expression too. */
function filled({ query }: MetricRule, id: string, rule: PromotionRule): string {
  const { namespace, name } = splitObjectId(id);
  return query.replace(SOAK, soakOf(rule)).replace(LITERAL, (whole, operator, quoted) => {
    if (typeof quoted !== 'string') return whole;
    return whole.replace(NAME, (placeholder) => {
      const text = placeholder.includes('namespace') ? namespace : name;
      const exact = operator === undefined ? text : text.replace(/[\\.+*?()|[\]{}^$]/g, '\\$&');
      return exact.replace(/\\|[^\x20-\x7e]|["']/gu, (one) =>
        one === '\\' ? '\\\\' : `\\U${(one.codePointAt(0) ?? 0).toString(16).padStart(8, '0')}`,
      );
    });
  });
}

/** Why a query cannot be filled in safely; undefined if it can. */
export function queryFault({ query }: MetricRule): string | undefined {
  const bare = query.replace(LITERAL, (whole, _operator, quoted) =>
    quoted === undefined && whole.startsWith('`') ? whole : '',
  );
  const [name] = bare.match(NAME) ?? [];
  if (name !== undefined) return `${name} must be inside quotes, as in {job="$workload"}`;
  // The placeholders of Flagger and Argo Rollouts would stay text, and the query would match no series.
  const [unknown] =
    query
      .replace(NAME, '')
      .replace(SOAK, '')
      .match(/\$\{?[a-z_]\w*\}?|\{\{[^{}]*\}\}/i) ?? [];
  return unknown && `${unknown} is unknown; a query may use $namespace, $workload and $soak`;
}
