// SPDX-License-Identifier: Apache-2.0
// Combines the layers of one environment. Lists of requirements add up, and of two settings the stricter counts.
import { SEVERITIES } from '../../evaluate/decide/finding.ts';
import { durationMs, isProtected, startSeconds } from '../delivery.ts';
import type { Environment } from '../sections.ts';
import {
  addedUp,
  itemsOf,
  type Layer,
  type Merge,
  refuse,
  settingsOf,
  strictest,
  withDefaults,
} from './layer.ts';
import { mergePromotion } from './promotion.ts';
import { mergeRoles } from './roles.ts';
import { bringsRules, mergeRules, strictestOf } from './rules.ts';

/** The environment that its layers stand for. Weaker values are reported, and the result is then of no use. */
export function mergeLayers(merge: Merge): Environment {
  const { main } = merge;
  if (merge.layers.length === 1)
    return { ...main, ...(impliesRecord(main) && requirementsOf(merge)), ...mergePromotion(merge) };
  const freezes = addedUp(
    merge,
    '/freezes',
    itemsOf(merge, '/freezes', (values) => values.freezes),
  );
  const notify = addedUp(
    merge,
    '/notify',
    itemsOf(merge, '/notify', (values) => values.notify),
  );
  return {
    ...main,
    ...inputsOf(merge),
    ...requirementsOf(merge),
    ...mergeRules(merge),
    ...orderedOf(merge),
    ...mergeRoles(merge),
    ...mergePromotion(merge),
    ...(freezes.length > 0 && { freezes }),
    ...(notify.length > 0 && { notify }),
  };
}

/** The keys that say what is checked. They have no order, so only one layer may write each. */
export const INPUT_KEYS = ['paths', 'values', 'apiVersions', 'generators'] as const;

function inputsOf(merge: Merge): Partial<Environment> {
  const entries = INPUT_KEYS.flatMap((key) => {
    const [first, second] = settingsOf(merge, key);
    if (first === undefined) return [];
    if (second !== undefined) refuse(merge, [second, first], (line) => `${key} is already set at ${line}`);
    merge.note(`/${key}`, first);
    return [[key, first.value]];
  });
  return Object.fromEntries(entries);
}

/** Only a record carries a promotion to the webhook. So a layer with one requires records, unless it writes `require` itself. */
const impliesRecord = ({ promotion, require }: Layer['values']): boolean =>
  promotion !== undefined && require === undefined;

function requirementsOf(merge: Merge): Pick<Environment, 'require' | 'enforceRecord'> {
  const listed = itemsOf(merge, '/require', (values) => values.require);
  const main = merge.layers.find(({ kind }) => kind === 'main');
  const implied = merge.layers
    .filter(({ values }) => impliesRecord(values))
    .map((layer) => ({ value: 'record', layer, path: '/promotion' }) as const);
  if (listed.length + implied.length === 0 || main === undefined) return {};
  const standard = { value: 'policy', layer: main, path: '', isDefault: true } as const;
  const require = addedUp(merge, '/require', [
    ...listed,
    ...(merge.main.require ? [] : [standard]),
    ...implied,
  ]);
  return { require };
}

/** A key whose values have an order. */
interface OrderedKey {
  readonly key: keyof Environment;
  readonly fallback: (main: Environment) => unknown;
  /** Higher is stricter. */
  readonly rank: (value: unknown) => number;
  /** The key for whose sake a layer relies on the default, if it does. */
  readonly reliesOn: (merge: Merge, layer: Layer) => string | undefined;
}

/** The main file's entry relies on every default that a team cannot change, so a minimum never loosens it. */
const always: OrderedKey['reliesOn'] = (_merge, { kind }) => (kind === 'main' ? '' : undefined);

/** A key with two values, of which the default is the stricter one. */
const strictByDefault = (
  key: keyof Environment,
  strict: string,
  reliesOn: OrderedKey['reliesOn'],
): OrderedKey => ({
  key,
  fallback: () => strict,
  rank: (value) => Number(value === strict),
  reliesOn,
});

const ORDERED_KEYS: readonly OrderedKey[] = [
  {
    key: 'failOn',
    fallback: () => 'low',
    rank: (value) => SEVERITIES.map(String).indexOf(String(value)),
    reliesOn: bringsRules,
  },
  strictByDefault('existing', 'deny', bringsRules),
  strictByDefault('against', 'deny', bringsRules),
  strictByDefault('requester', 'verified', (merge, layer) =>
    layer.values.approvals === undefined ? always(merge, layer) : '/approvals',
  ),
  strictByDefault('callers', 'verified', always),
  {
    key: 'implicitDeletes',
    fallback: () => 'allow',
    rank: (value) => Number(value === 'deny'),
    reliesOn: always,
  },
  { key: 'legalHold', fallback: () => false, rank: Number, reliesOn: always },
  { key: 'keepYears', fallback: () => Infinity, rank: Number, reliesOn: always },
  {
    key: 'startWithin',
    fallback: ({ tier }) => `${startSeconds({ tier })}s`,
    rank: (value) => -durationMs(String(value)),
    reliesOn: always,
  },
];

function orderedOf(merge: Merge): Partial<Environment> {
  const isWritten = (key: keyof Environment): boolean => merge.layers.some(({ values }) => key in values);
  const found = ORDERED_KEYS.filter(({ key }) => isWritten(key)).map(({ key, fallback, rank, reliesOn }) => {
    const all = withDefaults(merge, key, fallback(merge.main), (layer) => reliesOn(merge, layer));
    return { key, setting: strictest(merge, key, all, rank) };
  });
  const ofRecords = withDefaults(merge, 'enforceRecord', 'deny' as const, ({ values }) =>
    isProtected(values) ? '/require' : impliesRecord(values) ? '/promotion' : undefined,
  );
  refuseAccepted(merge);
  return Object.fromEntries(
    [...found, { key: 'enforceRecord', setting: strictestOf(merge, 'enforceRecord', ofRecords) }].flatMap(
      ({ key, setting }) => {
        if (setting === undefined || setting.isDefault === true) return [];
        merge.note(`/${key}`, setting);
        return [[key, setting.value]];
      },
    ),
  );
}

/** Accepted findings warn in a check, as those of `--against` do. So a minimum with rules must permit the latter. */
function refuseAccepted(merge: Merge): void {
  for (const own of settingsOf(merge, 'accepted'))
    for (const layer of merge.layers.filter(
      ({ kind, values }) => kind === 'minimum' && values.against !== 'allow',
    )) {
      const path = bringsRules(merge, layer);
      if (path !== undefined)
        refuse(
          merge,
          [own, { value: undefined, layer, path }],
          (line) =>
            `accepted findings weaken the rules that ${line} requires: that minimum needs "against: allow"`,
        );
    }
}
