// SPDX-License-Identifier: Apache-2.0
// Combines `packs`, `enforce` and `rules` of several layers, so that each rule is enforced on every day as strictly as any layer wants.
import { isDeepStrictEqual } from 'node:util';
import { escapeStep } from '../../../base/json/pointer.ts';
import { ALL_RULES, type Enforce, strictestEnforce } from '../../evaluate/decide/enforcement.ts';
import type { Environment } from '../sections.ts';
import {
  itemsOf,
  type Layer,
  type Merge,
  originOf,
  refuse,
  refuseWeaker,
  type Setting,
  settingsOf,
  withDefaults,
} from './layer.ts';

type Pack = NonNullable<Environment['packs']>[number];

const NEVER = '9';

/** The first day on which an enforcement denies, and the first on which it at least warns. The empty text is before all days. */
function daysOf(enforce: Enforce): readonly [deny: string, warn: string] {
  const {
    mode,
    warnFrom = NEVER,
    denyFrom = NEVER,
  } = typeof enforce === 'string' ? { mode: enforce } : enforce;
  if (mode === 'deny') return ['', ''];
  return [denyFrom, mode === 'warn' ? '' : warnFrom < denyFrom ? warnFrom : denyFrom];
}

function isAtLeast(value: Enforce, floor: Enforce): boolean {
  const [[deny, warn], [floorDeny, floorWarn]] = [daysOf(value), daysOf(floor)];
  return deny <= floorDeny && warn <= floorWarn;
}

/** The strictest enforcement on every day. Two schedules may each be the stricter one on some days. */
export function strictestOf(
  merge: Merge,
  what: string,
  all: readonly Setting<Enforce>[],
): Setting<Enforce> | undefined {
  refuseWeaker(merge, what, all, isAtLeast);
  const best = all.filter((one) => all.every(({ value }) => isAtLeast(one.value, value)));
  const found = best.findLast(({ isDefault }) => isDefault !== true) ?? best[0];
  if (found !== undefined || all[0] === undefined) return found;
  return { ...all[0], value: strictestEnforce(all.map(({ value }) => value)) };
}

/** The key with which a layer brings rules, if it does. Such a layer relies on the defaults of `failOn`, `existing` and `against`. */
export function bringsRules({ hasPolicies }: Merge, { kind, values }: Layer): string | undefined {
  if (values.packs?.length) return '/packs';
  if (kind === 'minimum' && (values.rules ?? values.enforce) !== undefined)
    return values.rules === undefined ? '/enforce' : '/rules';
  return kind === 'main' && hasPolicies ? '' : undefined;
}

export function mergeRules(merge: Merge): Pick<Environment, 'packs' | 'enforce' | 'rules'> {
  const listed = itemsOf(merge, '/packs', ({ packs }) => packs);
  const general = strictestOf(
    merge,
    'enforce',
    withDefaults(merge, 'enforce', 'deny' as const, ({ kind, values: { packs = [] } }) => {
      if (packs.some(({ enforce }) => enforce === undefined)) return '/packs';
      return kind === 'main' && merge.hasPolicies ? '' : undefined;
    }),
  );
  const enforce = general?.isDefault === true ? undefined : general;
  if (enforce !== undefined) merge.note('/enforce', enforce);
  refuseOtherParameters(merge, listed);
  // A later version of a pack may lack rules of an earlier one, so both apply.
  const packs = [
    ...Map.groupBy(listed, ({ value }) => `${value.name}@${value.version ?? 1}`).values(),
  ].flatMap((same, index) => mergePack(merge, same, `/packs/${index}`, enforce?.value ?? 'deny'));
  const rules = mergeSingleRules(merge, listed);
  return {
    ...(packs.length > 0 && { packs }),
    ...(enforce && { enforce: enforce.value }),
    ...(rules.length > 0 && { rules: Object.fromEntries(rules) }),
  };
}

/** The `enforce` that a layer writes for all rules. */
const generalIn = (layer: Layer): readonly Setting<Enforce>[] =>
  layer.values.enforce === undefined ? [] : [{ value: layer.values.enforce, layer, path: '/enforce' }];

/** How a layer wants one of its packs enforced. */
function enforceOfPack({ main }: Merge, { value, layer, path }: Setting<Pack>): Setting<Enforce> {
  if (value.enforce !== undefined) return { value: value.enforce, layer, path: `${path}/enforce` };
  const inherited = layer.values.enforce ?? (layer.kind === 'team' ? main.enforce : undefined);
  return { value: inherited ?? 'deny', layer, path, isDefault: true };
}

function mergePack(merge: Merge, same: readonly Setting<Pack>[], pointer: string, general: Enforce): Pack[] {
  const [first] = same;
  if (first === undefined) return [];
  merge.note(pointer, first);
  const { name, version } = first.value;
  const wanted = merge.layers.flatMap((layer) => {
    const own = same.filter((one) => one.layer === layer).map((one) => enforceOfPack(merge, one));
    return own.length > 0 ? own : generalIn(layer).map((one) => ({ ...one, isDefault: true }));
  });
  const enforce = strictestOf(merge, `enforce of pack ${name}`, wanted);
  const isOwn = enforce !== undefined && !isDeepStrictEqual(enforce.value, general);
  if (isOwn) merge.note(`${pointer}/enforce`, enforce);
  const parameters = same.flatMap(parametersOf);
  for (const one of parameters) merge.note(`${pointer}/parameters/${escapeStep(one.value[0])}`, one);
  return [
    {
      name,
      ...(version !== undefined && { version }),
      ...(isOwn && { enforce: enforce.value }),
      ...(parameters.length > 0 && { parameters: Object.fromEntries(parameters.map(({ value }) => value)) }),
    },
  ];
}

const parametersOf = ({
  value,
  layer,
  path,
}: Setting<Pack>): readonly Setting<readonly [string, unknown]>[] =>
  Object.entries(value.parameters ?? {}).map((entry) => ({
    value: entry,
    layer,
    path: `${path}/parameters/${escapeStep(entry[0])}`,
  }));

/** Parameters have no order, and those of any pack reach a rule. So only the layer that brings a rule, or a minimum, may set them. */
function refuseOtherParameters(merge: Merge, listed: readonly Setting<Pack>[]): void {
  const all = listed.flatMap(parametersOf);
  for (const own of all) {
    const [code, value] = own.value;
    const first = all.find((one) => one.value[0] === code) ?? own;
    const earlier = merge.layers.slice(0, merge.layers.indexOf(own.layer));
    const owner =
      first.layer === own.layer && own.layer.kind !== 'minimum'
        ? listed.find((pack) => earlier.includes(pack.layer) && merge.rulesOf(pack.value).has(code))
        : undefined;
    if (owner !== undefined)
      refuse(
        merge,
        [own, owner],
        (line) => `parameters can weaken ${code}, which ${line} requires: set them there`,
      );
    else if (!isDeepStrictEqual(first.value[1], value))
      refuse(
        merge,
        [own, first],
        (line) => `the parameters of ${code} differ from those that ${line} requires`,
      );
  }
}

function mergeSingleRules(merge: Merge, listed: readonly Setting<Pack>[]): readonly [string, Enforce][] {
  const stated = settingsOf(merge, 'rules');
  for (const one of stated.filter(({ value }) => Object.hasOwn(value, ALL_RULES)))
    merge.report({ ...originOf(one), message: 'write "enforce" for all rules, not "*" under rules' });
  const codes = new Set(stated.flatMap(({ value }) => Object.keys(value)));
  return [...codes].flatMap((code) => {
    const packs = listed.filter(({ value }) => merge.rulesOf(value).has(code));
    const isNamed = stated.some(({ layer, value }) => layer.kind === 'minimum' && Object.hasOwn(value, code));
    const wanted = merge.layers.flatMap((layer) => demandsOn(merge, layer, { code, packs, isNamed }));
    const enforce = strictestOf(merge, `rule ${code}`, wanted);
    if (enforce === undefined) return [];
    merge.note(`/rules/${escapeStep(code)}`, enforce);
    return [[code, enforce.value]];
  });
}

interface SingleRule {
  readonly code: string;
  /** The packs of all layers that have the rule. */
  readonly packs: readonly Setting<Pack>[];
  /** Whether a minimum has an entry for the rule. It replaces the environment's default, so that one commit can introduce a rule. */
  readonly isNamed: boolean;
}

/** How a layer wants one rule enforced: by its entry, else by its packs that have the rule, else by its `enforce`. */
function demandsOn(merge: Merge, layer: Layer, { code, packs, isNamed }: SingleRule): Setting<Enforce>[] {
  const { rules = {}, enforce } = layer.values;
  const value = Object.hasOwn(rules, code) ? rules[code] : undefined;
  if (value !== undefined) return [{ value, layer, path: `/rules/${escapeStep(code)}` }];
  const yields = isNamed && layer.kind !== 'minimum' && enforce === undefined;
  const own = packs.filter((pack) => pack.layer === layer && !(yields && pack.value.enforce === undefined));
  const wanted = own.length > 0 ? own.map((pack) => enforceOfPack(merge, pack)) : generalIn(layer);
  // A rule of no pack comes from the Project's policies or from the engine, and so belongs to the main file.
  const isOfMain = layer.kind === 'main' && packs.length === 0 && !yields;
  if (wanted.length === 0 && isOfMain) return [{ value: 'deny', layer, path: '', isDefault: true }];
  return wanted.map((one) => ({ ...one, isDefault: true }));
}
