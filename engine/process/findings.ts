// SPDX-License-Identifier: Apache-2.0
// Words the findings about the process. Each says what is missing, from when the change can pass, and who can lift it.
import { durationMs } from '../config/delivery.ts';
import type { Liftable, MetricRule } from '../config/process.ts';
import type { Finding } from '../evaluate/decide/finding.ts';
import type { Freeze, PromotedImage, Promotion, Soak } from './facts.ts';
import { unfrozenAt } from './freeze.ts';
import { FREEZE_RULE, METRIC_RULE, SOAK_RULE } from './rules.ts';
import { hasSoaked, soakedAt } from './soak.ts';
import type { ProcessRules } from './state.ts';

/** A denial about the process, still without its object. */
export type ProcessFinding = Omit<Finding, 'object'> & { readonly remedy: string };

/** The denial of a change during the freezes in force (`freezesAt`). Undefined if there are none. The webhook uses it too. */
export function freezeFinding(
  freezes: readonly Freeze[],
  rules: ProcessRules,
  time: Date,
): ProcessFinding | undefined {
  if (freezes.length === 0) return undefined;
  const notBefore = unfrozenAt(rules.freezes, time)?.toISOString();
  const names = freezes.map(({ reason, start }) => `${JSON.stringify(reason)} since ${shortTime(start)}`);
  return denial(FREEZE_RULE, rules, {
    missing: `the environment is frozen for ${names.join(' and ')}`,
    notBefore,
    // A long chain of short freezes has an end, but `unfrozenAt` does not follow it that far.
    otherwise: `the change can pass once ${freezes.every(({ end }) => end !== undefined) ? 'no freeze is in force' : 'the freeze is removed from the Project'}`,
    advice: 'wait for the end of the freeze, as countersign deploy does',
  });
}

/** The denial of an image that has not finished its soak. Undefined if it has, or if the environment has had it before. */
export function soakFinding(
  image: PromotedImage,
  { from, soak }: Pick<Promotion, 'from' | 'soak'>,
  rules: ProcessRules,
): ProcessFinding | undefined {
  if (hasSoaked(image)) return undefined;
  const [name, places] = [`image ${JSON.stringify(image.ref)}`, from.map((one) => JSON.stringify(one))];
  if (image.digest === undefined)
    return denial(SOAK_RULE, rules, {
      missing: `${name} has no digest, so its run in ${places.join(' and ')} cannot be proved`,
      otherwise: 'the change cannot pass with a tag',
      advice: 'pin the image by the digest that has run there',
    });
  const wanted = durationMs(soak) === 0 ? 'must have been ready' : `must run for ${soak}`;
  const open = image.soaks.flatMap((one) =>
    one.state === 'finished' ? [] : [`${wanted} in ${JSON.stringify(one.environment)}, ${progressOf(one)}`],
  );
  const end = soakedAt([image]);
  return denial(SOAK_RULE, rules, {
    missing: `${name} ${open.join(', and ') || `${wanted} in ${places.join(' and ')}, which this check has not looked up`}`,
    // A soak may end during a freeze.
    notBefore: end && unfrozenAt(rules.freezes, new Date(end))?.toISOString(),
    otherwise: `the change can pass once the soak is finished${end === undefined ? '' : ' and no freeze is in force'}`,
    advice:
      end === undefined
        ? `deploy this digest to ${places.join(' and ')} first, and keep its pods ready`
        : 'wait for the end of the soak, as countersign deploy does',
  });
}

function progressOf(soak: Soak): string {
  if (soak.state === 'missing') return 'but has not been ready there';
  const ran = spanText(Date.parse(soak.until) - Date.parse(soak.from));
  if (soak.state === 'revoked') return `but its set sha256:${soak.set} was revoked`;
  if (soak.state === 'replaced') return `but another image replaced it after ${ran}`;
  if (soak.state === 'interrupted') return `but was interrupted after ${ran}, at ${shortTime(soak.until)}`;
  return `and has been ready there since ${shortTime(soak.from)}`;
}

/** One denial for each measurement that is not within its limits. */
export const metricFindings = ({ metrics }: Promotion, rules: ProcessRules): readonly ProcessFinding[] =>
  metrics
    .filter(({ passes }) => !passes)
    .map(({ name, workload, environment, time, values, query }) => {
      const limits = (rules.promotion?.metrics ?? []).filter((one) => one.name === name).flatMap(limitsOf);
      const found = values.length === 0 ? 'has no value' : `is ${values.join(', ')}`;
      return denial(METRIC_RULE, rules, {
        missing: `metric ${JSON.stringify(name)} of ${workload} in ${JSON.stringify(environment)} ${found} at ${shortTime(time)}, but must be ${limits.join(' and ')}`,
        otherwise: 'the change can pass after a new soak with a good value',
        advice: `try the query ${query} in Prometheus, and fix the version or the query`,
      });
    });

const limitsOf = ({ above, below }: MetricRule): readonly string[] => [
  ...(above === undefined ? [] : [`above ${above}`]),
  ...(below === undefined ? [] : [`below ${below}`]),
];

interface DenialWords {
  readonly missing: string;
  readonly notBefore?: string | undefined;
  /** When the change can pass, if no time is known. */
  readonly otherwise: string;
  readonly advice: string;
}

function denial(rule: string, rules: ProcessRules, words: DenialWords): ProcessFinding {
  const { missing, notBefore, otherwise, advice } = words;
  const what: Liftable = rule === FREEZE_RULE ? 'freezes' : 'promotion';
  const roles = rules.lifters.filter(({ lifts }) => lifts?.includes(what));
  const lifters = [
    ...roles.map(({ role, count, from }) => `role ${JSON.stringify(role)} (${count} of ${from.join(', ')})`),
    ...(rules.breakGlass === undefined ? [] : [`a break-glass (${rules.breakGlass.join(', ')})`]),
  ];
  const when = notBefore === undefined ? otherwise : `the change can pass from ${shortTime(notBefore)}`;
  const [first] = roles;
  return {
    rule,
    result: 'fail',
    message: `${missing}; ${when}; ${lifters.join(' or ') || 'nobody'} can lift this`,
    severity: 'high',
    controls: [],
    remedy: first ? `${advice}; or ask for an exception: countersign approve --role ${first.role}` : advice,
    ...(notBefore !== undefined && { notBefore }),
  };
}

/** A time without its milliseconds. */
export const shortTime = (time: string): string => time.replace(/\.\d+Z$/, 'Z');

/** A length of time, rounded down, such as `1h59m`. */
export function spanText(ms: number): string {
  const minutes = Math.floor(ms / 60_000);
  if (minutes === 0) return `${Math.floor(ms / 1000)}s`;
  return `${minutes >= 60 ? `${Math.floor(minutes / 60)}h` : ''}${minutes % 60 === 0 ? '' : `${minutes % 60}m`}`;
}
