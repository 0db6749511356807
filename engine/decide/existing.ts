// SPDX-License-Identifier: Apache-2.0
// Decides whether a finding of a new object already existed in an older one: the same rule reported the same at the same path, and the
// value there is the same.
import { at, isRecord, listAt, textAt } from '../../attest/members.ts';
import { exactText } from '../record/canonical.ts';
import { denies, type Finding } from './finding.ts';
import { isAmong, isValueKept, type Placed, placeOf, placeWithin } from './place.ts';

/** An object with exact numbers (`parseExact`), and the findings about it. */
export interface Reported {
  readonly object: unknown;
  readonly findings: readonly Finding[];
}

const placesOf = ({ object, findings }: Reported): readonly Placed[] =>
  findings.filter(denies).map((finding) => placeOf(finding, object));

const isSamePath = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((segment, index) => segment === b[index]);

function isSamePlace(now: Placed, before: Placed): boolean {
  if (now.finding.path === undefined || before.finding.path === undefined)
    return now.finding.path === before.finding.path;
  return (
    (isSamePath(now.named, before.named) || isSamePath(now.segments, before.segments)) &&
    isValueKept(now, before)
  );
}

const keyOf = ({ rule, severity }: Finding, message: string): string =>
  JSON.stringify([rule, severity, message]);

/** Returns the findings that have a counterpart. Each counterpart counts once, so a second fault of the same kind is new. */
function paired(
  now: readonly Placed[],
  before: readonly Placed[],
  { wordings = (message) => [message], isSame = isSamePlace }: Pairing = {},
): ReadonlySet<Finding> {
  const candidates = Map.groupBy(before, ({ finding, message }) => keyOf(finding, message));
  const taken = new Set<Finding>();
  const found = new Set<Finding>();
  for (const placed of now) {
    const counterpart = wordings(placed.message)
      .flatMap((message) => candidates.get(keyOf(placed.finding, message)) ?? [])
      .find((one) => !taken.has(one.finding) && isSame(placed, one));
    if (counterpart === undefined) continue;
    taken.add(counterpart.finding);
    found.add(placed.finding);
  }
  return found;
}

interface Pairing {
  /** The ways in which the older object's finding may word a message. */
  readonly wordings?: (message: string) => readonly string[];
  readonly isSame?: (now: Placed, before: Placed) => boolean;
}

const RBAC = 'rbac.authorization.k8s.io/';

/** The findings of an updated object that its previous version had too. */
export function keptByUpdate(now: Reported, before: Reported): ReadonlySet<Finding> {
  if (textAt(now.object, 'apiVersion')?.startsWith(RBAC) !== true)
    return paired(placesOf(now), placesOf(before));
  // The same right for more people is a new finding. So is a changed rule of a role, which may have lost its `resourceNames`.
  if (!isAmong(holdersOf(now.object), holdersOf(before.object))) return new Set();
  const isSame = (a: Placed, b: Placed): boolean =>
    isSamePath(a.named, b.named) && isSamePlace(a, b) && (a.named.length > 1 || hasNoNewRules(now, before));
  return paired(placesOf(now), placesOf(before), { isSame });
}

const hasNoNewRules = (now: Reported, before: Reported): boolean =>
  isAmong(listAt(now.object, 'rules'), listAt(before.object, 'rules'));

/** The subjects of a binding, or the labels that add a role to an aggregated role. Any label can do so. */
const holdersOf = (object: unknown): readonly unknown[] => [
  ...listAt(object, 'subjects'),
  ...listAt(object, 'aggregationRule', 'clusterRoleSelectors'),
  ...Object.entries(Object(at(object, 'metadata', 'labels'))).filter(([key]) => key.includes('aggregate')),
];

/** Messages may name their object, so the name and the kind of the new object are also tried as those of the older one. */
function wordingsFor({ object }: Reported, older: Reported): (message: string) => readonly string[] {
  const swap = (message: string, ...keys: string[]): string => {
    const [own, theirs = ''] = [textAt(object, ...keys), textAt(older.object, ...keys)];
    return own === undefined ? message : message.replaceAll(own, () => theirs);
  };
  return (message) => {
    const renamed = swap(message, 'metadata', 'name');
    return [...new Set([message, renamed, swap(renamed, 'kind')])];
  };
}

/**
 * The findings of a new object that its owner has too.
 * @param template the pointer at which the owner has the content of the new object
 */
export function keptFromOwner(made: Reported, owner: Reported, template: string): ReadonlySet<Finding> {
  // A ControllerRevision holds the content of its owner under `data`.
  const isRevision = textAt(made.object, 'kind') === 'ControllerRevision';
  const now = placesOf(made).map((one) => (isRevision ? (placeWithin(one, '/data') ?? one) : one));
  // A finding outside the template, such as one about the namespace, keeps its path.
  const before = placesOf(owner).map((one) => placeWithin(one, template) ?? one);
  return paired(now, before, { wordings: wordingsFor(made, owner) });
}

/** The findings of a new object that an earlier object of the same workload has too. */
export const keptFromPredecessor = (made: Reported, predecessor: Reported): ReadonlySet<Finding> =>
  paired(placesOf(made), placesOf(predecessor), { wordings: wordingsFor(made, predecessor) });

/**
 * The findings in containers and volumes that the cluster has added to a pod, such as the proxy of a service mesh, if the predecessor
 * breaks the same rule at the same place. The value may differ, because the cluster chooses it and may have been upgraded.
 */
export function keptInAdded(made: Reported, predecessor: Reported, template: unknown): ReadonlySet<Finding> {
  const isAdded = ({ named: [spec = '', list = '', item = ''] }: Placed): boolean =>
    item.startsWith('[') &&
    listAt(template, spec, list).every((one) => `[${textAt(one, 'name')}]` !== item) &&
    ADDED_TO.has(list);
  const placeKey = ({ finding, named }: Placed): string => JSON.stringify([finding.rule, named]);
  const known = new Set(placesOf(predecessor).map(placeKey));
  const kept = placesOf(made).filter((one) => isAdded(one) && known.has(placeKey(one)));
  return new Set(kept.map(({ finding }) => finding));
}

const ADDED_TO: ReadonlySet<string> = new Set(['containers', 'initContainers', 'volumes']);

/**
 * Whether two objects agree in everything that a template states. Both have passed the same mutating webhooks, so they are compared with
 * each other and not with the template.
 */
export function agreeIn(template: unknown, a: unknown, b: unknown): boolean {
  if (isRecord(template))
    return Object.entries(template).every(([key, part]) => agreeIn(part, at(a, key), at(b, key)));
  const isNamed = Array.isArray(template) && template.every((item) => textAt(item, 'name') !== undefined);
  if (!isNamed) return exactText(a) === exactText(b);
  const itemIn = (list: unknown, item: unknown): unknown =>
    listAt(list).find((one) => textAt(one, 'name') === textAt(item, 'name'));
  return template.every((item) => agreeIn(item, itemIn(a, item), itemIn(b, item)));
}
