// SPDX-License-Identifier: Apache-2.0
// No environment is weaker than a minimum that matches it. The oracle knows nothing of how layers are combined: it asks what an environment
// would permit (on which day, to whom, with which value), and whether the minimum alone would permit that too.
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, it } from '@jest/globals';
import { parseJson } from '../../../../base/json/parse.ts';
import { mayDeploy } from '../../../../engine/config/deployers.ts';
import type { Environment, Project } from '../../../../engine/config/project.ts';
import type { Minimum } from '../../../../engine/config/teams/minimums.ts';
import { EngineError } from '../../../../engine/error.ts';
import { type Enforce, enforcementAt } from '../../../../engine/evaluate/decide/enforcement.ts';
import { runs } from '../../../cases.ts';
import { CODES, generate, ISSUERS, PEOPLE } from './generate.ts';
import { read, rendered, rulesOf } from './world.ts';

type Settings = Partial<Environment>;

const DAYS = ['2026-12-15', '2027-01-15', '2027-02-15', '2027-03-15', '2027-04-15', '2027-05-15'].map(
  (day) => new Date(day),
);
const levelOf = (enforce: Enforce, day: Date): number =>
  ['audit', 'warn', 'deny'].indexOf(enforcementAt(enforce, day));
const minutes = (text = '0m'): number =>
  Number.parseInt(text, 10) * ({ m: 1, h: 60, d: 1440 }[text.slice(-1)] ?? Number.NaN);
const packsWith = ({ packs = [] }: Settings, code: string) =>
  packs.filter((pack) => rulesOf(pack).includes(code));

/** How strictly a rule is enforced on a day, as the manual says: by `rules`, else by its strictest pack, else by `enforce`. */
function ruleLevel(settings: Settings, code: string, day: Date): number {
  const { rules = {}, enforce = 'deny' } = settings;
  const ofPacks = packsWith(settings, code).map((pack) => levelOf(pack.enforce ?? enforce, day));
  const own = rules[code];
  return own ? levelOf(own, day) : ofPacks.length > 0 ? Math.max(...ofPacks) : levelOf(enforce, day);
}

function matches({ tier, cluster, names }: Minimum['match'], one: Environment): boolean {
  const isNamed = names?.some((name) => new RegExp(`^${name.replace('*', '.*')}$`).test(one.name)) ?? true;
  const isThere = cluster === undefined || one.cluster === undefined || cluster === one.cluster;
  return isNamed && isThere && (tier === undefined || tier.includes(one.tier));
}

function ruleGaps(own: Environment, floor: Settings, all: readonly Settings[]): Record<string, boolean> {
  const parameters = ({ packs = [] }: Settings, code: string): unknown =>
    packs.findLast((pack) => pack.parameters?.[code])?.parameters?.[code];
  const hasRules = (floor.packs ?? floor.rules ?? floor.enforce) !== undefined;
  const blocks = ({ failOn = 'low' }: Settings): number =>
    ['critical', 'high', 'medium', 'low'].indexOf(failOn);
  const isLooser = (key: 'existing' | 'against', loose: string): boolean =>
    own[key] === loose && floor[key] !== loose && (hasRules || key in floor);
  const required = CODES.filter((code) => packsWith(floor, code).length > 0);
  const enforced = CODES.filter((code) => required.includes(code) || floor.rules?.[code] || floor.enforce);
  return {
    packs: required.some((code) => packsWith(own, code).length === 0),
    enforce: enforced.some((code) =>
      DAYS.some((day) => ruleLevel(own, code, day) < ruleLevel(floor, code, day)),
    ),
    parameters: required.some(
      (code) =>
        !(parameters(floor, code) ? [floor] : all).some((one) =>
          isDeepStrictEqual(parameters(one, code), parameters(own, code)),
        ),
    ),
    failOn: (hasRules || 'failOn' in floor) && blocks(own) < blocks(floor),
    existing: isLooser('existing', 'warn'),
    against: isLooser('against', 'allow'),
    accepted: hasRules && own.accepted !== undefined && floor.against !== 'allow',
  };
}

const CALLERS = PEOPLE.flatMap((person) =>
  [undefined, 'a/b', 'a/c', 'a/d'].map((project) => ({
    person,
    oidc: project === undefined ? [] : [{ issuer: 'https://ci.example', norm: { project } }],
  })),
);

function peopleGaps(own: Environment, floor: Settings, all: readonly Settings[]): Record<string, boolean> {
  const people = (from: readonly string[]): string[] =>
    PEOPLE.filter(({ name, groups }) => [name, ...groups].some((one) => from.includes(one))).map(
      ({ name }) => name,
    );
  const isMinimumRole = (role: string): boolean =>
    all.some((one) => one.approvals?.some((rule) => rule.role === role));
  return {
    approvals: (floor.approvals ?? []).some(({ role, count, from, lifts = [] }) => {
      const rule = own.approvals?.find((one) => one.role === role);
      const isWider = people(rule?.from ?? []).some((name) => !people(from).includes(name));
      return (
        rule === undefined ||
        rule.count < count ||
        isWider ||
        (rule.lifts ?? []).some((key) => !lifts.includes(key))
      );
    }),
    lifts: (own.approvals ?? []).some(
      ({ role, lifts = [] }) => lifts.some((key) => key in floor) && !isMinimumRole(role),
    ),
    deployers: CALLERS.some(
      (one) => mayDeploy({ issuers: ISSUERS }, own, one) && !mayDeploy({ issuers: ISSUERS }, floor, one),
    ),
    requester:
      own.requester === 'asserted' &&
      floor.requester !== 'asserted' &&
      (floor.requester ?? floor.approvals) !== undefined,
    callers: own.callers === 'any' && floor.callers === 'verified',
  };
}

function deliveryGaps(own: Environment, floor: Settings): Record<string, boolean> {
  const lacks = (have: readonly unknown[] = [], wanted: readonly unknown[] = []): boolean =>
    wanted.some((one) => !have.some((other) => isDeepStrictEqual(one, other)));
  const earlier = floor.promotion?.from.map((name) =>
    name === 'staging' ? own.name.replace(/\w+$/, name) : name,
  );
  const ofRecords = floor.enforceRecord ?? (floor.require?.includes('record') ? 'deny' : 'audit');
  return {
    require: lacks(own.require ?? ['policy'], floor.require),
    enforceRecord: DAYS.some((day) => levelOf(own.enforceRecord ?? 'deny', day) < levelOf(ofRecords, day)),
    implicitDeletes: floor.implicitDeletes === 'deny' && own.implicitDeletes !== 'deny',
    legalHold: floor.legalHold === true && own.legalHold !== true,
    keepYears: (own.keepYears ?? Infinity) < (floor.keepYears ?? 0),
    startWithin:
      minutes(own.startWithin ?? (own.tier === 'production' ? '8h' : '7d')) >
      minutes(floor.startWithin ?? '7d'),
    freezes: lacks(own.freezes, floor.freezes),
    notify: lacks(own.notify, floor.notify),
    from: lacks(own.promotion?.from, earlier),
    soak: minutes(own.promotion?.soak) < minutes(floor.promotion?.soak),
    metrics: (floor.promotion?.metrics ?? []).some(({ query, below = Infinity, above = -Infinity }) => {
      const metric = own.promotion?.metrics?.find((one) => one.query === query);
      if (metric === undefined || lacks(metric.from ?? own.promotion?.from, earlier)) return true;
      return (metric.below ?? Infinity) > below || (metric.above ?? -Infinity) < above;
    }),
  };
}

/** The keys in which an environment is weaker than one of these minimums that matches it. */
const gapsOf = (own: Environment, minimums: readonly Minimum[]): readonly string[] =>
  minimums
    .filter(({ match }) => matches(match, own))
    .flatMap((floor, _, all) =>
      Object.entries({
        ...ruleGaps(own, floor, all),
        ...peopleGaps(own, floor, all),
        ...deliveryGaps(own, floor),
      }),
    )
    .flatMap(([key, isWeaker]) => (isWeaker ? `${own.name}: ${key}` : []));

function tryRead(...files: Parameters<typeof read>): Project | undefined {
  try {
    return read(...files);
  } catch (error) {
    if (error instanceof EngineError && error.code === 'PROJECT_SCHEMA') return undefined;
    throw error;
  }
}

describe('in generated Projects', () => {
  it('no environment is weaker than a minimum that matches it, and the resolved text has the same digests', () => {
    const wanted = runs(40, 10_000);
    let [seed, valid] = [0, 0];
    for (; valid < wanted && seed < wanted * 5; seed++) {
      const { main, teams } = generate(seed);
      const project = tryRead(main, teams);
      if (project === undefined) continue;
      valid += 1;
      const { minimums }: { minimums: readonly Minimum[] } = parseJson(main);
      const { digest, settingsDigests } = valid % 10 === 0 ? read(rendered(main, teams)) : project;
      expect({
        seed,
        gaps: project.environments.flatMap((one) => gapsOf(one, minimums)),
        digest,
        settingsDigests,
      }).toEqual({
        seed,
        gaps: [],
        digest: project.digest,
        settingsDigests: project.settingsDigests,
      });
    }
    // Refusing everything would also leave nothing weaker.
    expect(valid).toBe(wanted);
  }, 900_000);

  it('the oracle finds the gaps of environments that got no minimums', () => {
    const bare = {
      name: 'pay/production',
      tier: 'production',
      enforce: 'audit',
      failOn: 'critical',
    } as const;
    const gaps = Array.from({ length: 60 }, (_, seed) => {
      const { minimums }: { minimums: readonly Minimum[] } = parseJson(generate(seed).main);
      return gapsOf(bare, minimums);
    });
    const keys = 'packs enforce failOn approvals deployers require freezes notify from soak metrics'.split(
      ' ',
    );
    expect(keys.filter((key) => !gaps.flat().includes(`pay/production: ${key}`))).toEqual([]);
  });
});
