// SPDX-License-Identifier: Apache-2.0
// For `audit --learn`: turns the observed writes into entries for the Project that allow no more than was seen. `deliverers` names the
// users who deploy approved changes, and `derived` the objects that operators may write without an approval.

import { bytewise, plural } from '../../../base/text.ts';
import type { Deliverer, DerivedWrites } from '../../../engine/config/delivery.ts';
import type { Project } from '../../../engine/config/project.ts';
import {
  HELM_CHART,
  type KindWrites,
  type Sender,
  type WriteCount,
  type WritesBySender,
} from './evidence.ts';

/** An entry for the Project, and the comment that tells a reviewer why. */
export interface ProposedEntry<T> {
  readonly entry: T;
  readonly comment: string;
}

export interface LearnedEntries {
  readonly deliverers: readonly ProposedEntry<Deliverer>[];
  readonly derived: readonly ProposedEntry<DerivedWrites>[];
  /** The writes for which nothing is proposed, with the reason. */
  readonly notes: readonly string[];
}

/** A user who may write these kinds freely can run any code, or give away any right. */
const POWERFUL =
  /^(?:Pod|ReplicationController|Namespace|(?:apps|batch|(?:rbac\.authorization|admissionregistration|apiextensions)\.k8s\.io|(?:kustomize|helm)\.toolkit\.fluxcd\.io|argoproj\.io)\/.*)$/;
/** More changed fields of one parent than this are proposed as the parent. */
const MOST_SIBLINGS = 8;
const MOST_PATHS = 64;
const MOST_KINDS = 64;

const sorted = <T extends string>(values: Iterable<T>): T[] => [...new Set(values)].sort(bytewise);

export function proposeEntries(evidence: WritesBySender, project: Project): LearnedEntries {
  const senders = [...evidence].sort(([a], [b]) => bytewise(a, b)).map(([, sender]) => sender);
  const taken = new Set(project.deliverers?.map(({ name }) => name));
  const operators = senders.map(operatorOf);
  return {
    deliverers: senders.flatMap((sender) => delivererOf(sender, taken)),
    derived: operators.flatMap(({ derived }) => derived),
    notes: operators.flatMap(({ notes }) => notes),
  };
}

function describeWrites(counts: readonly WriteCount[]): string {
  const sum = (key: 'writes' | 'denied'): number => counts.reduce((all, one) => all + one[key], 0);
  const writes = plural(sum('writes'), 'write');
  return sum('denied') === 0 ? writes : `${writes} (${sum('denied')} denied)`;
}

/**
 * The `deliverers` entry for a sender's undeclared tools, if it needs one. A person who uses only kubectl does not, because anybody may
 * apply approved objects. Unknown users, GitLab jobs of no known project, and names with `*` never get one.
 */
function delivererOf(
  { actor, group, undeclared }: Sender,
  taken: Set<string>,
): readonly ProposedEntry<Deliverer>[] {
  const { type, id, serviceAccount, gitlab, person } = actor;
  // helm-controller also writes the Secrets of Helm's releases.
  const tools = sorted(undeclared.tools).filter((tool) => tool !== 'helm' || !undeclared.tools.has('flux'));
  const isNeeded = tools.some((tool) => type !== 'human' || tool !== 'kubectl');
  if (!isNeeded || type === 'unknown' || group === 'gitlab:ci_job' || (group ?? id).includes('*')) return [];
  const stem =
    serviceAccount?.name ?? (group === undefined ? (person ?? id) : `gitlab-project-${gitlab?.projectId}`);
  const entry = {
    name: freeName(stem, taken),
    tools,
    ...(group === undefined ? { users: [id] } : { groups: [group] }),
    environments: sorted(undeclared.environments),
  };
  return [
    { entry, comment: `${describeWrites([undeclared])}${type === 'human' ? '; this is a person' : ''}` },
  ];
}

/** A name for a deliverer that is made of this text and is not taken yet. */
export function freeName(text: string, taken: Set<string>): string {
  const stem =
    text
      .toLowerCase()
      .replace(/[^a-z0-9._@-]+/g, '-')
      .slice(0, 100)
      .replace(/^[^a-z0-9]+|[^a-z0-9]+$/g, '') || 'deliverer';
  let name = stem;
  for (let number = 2; taken.has(name); number++) name = `${stem}-${number}`;
  taken.add(name);
  return name;
}

/** The `derived` entries of one sender, and notes on the writes that get none. Only a service account is ever proposed as an operator. */
function operatorOf(sender: Sender): Pick<LearnedEntries, 'derived' | 'notes'> {
  const { actor, group, all, isDelivering, kinds } = sender;
  const who = JSON.stringify(group ?? actor.id);
  if (actor.serviceAccount === undefined) {
    if (group === 'gitlab:ci_job')
      return {
        derived: [],
        notes: [
          `${describeWrites([all])} by jobs of GitLab whose project is unknown: declare their group under deliverers by hand`,
        ],
      };
    const isQuiet = actor.type === 'ci_job' && isDelivering;
    return {
      derived: [],
      notes: isQuiet
        ? []
        : [
            `${who} made ${describeWrites([all])} and is never proposed as an operator: it is not a service account`,
          ],
    };
  }
  // A deliverer's writes must be approved, except the HelmCharts that Flux generates. Writes whose objects were not stored (`hasInputs`)
  // show no owner or paths, so they are dropped if other writes to that kind do.
  const written = [...kinds.values()].filter(
    (one) =>
      (!isDelivering || one.kind === HELM_CHART) &&
      (one.hasInputs || ![...kinds.values()].some((other) => other.kind === one.kind && other.hasInputs)),
  );
  const reasons = written.map((one) => [one, reasonNotProposed(one)] as const);
  return {
    derived: entriesOf(
      actor.id,
      reasons.flatMap(([one, why]) => (why === undefined ? [one] : [])),
    ),
    notes: reasons.flatMap(([one, why]) =>
      why === undefined ? [] : [`${who} made ${describeWrites([one])} to ${one.kind}: ${why}`],
    ),
  };
}

/** Whether an entry would have neither an owner nor paths, and so allow any write to the kind. */
const isUnlimited = ({ owner, paths }: KindWrites): boolean => owner === undefined && paths === undefined;

/** Why no safe `derived` entry can be proposed for these writes. Undefined if one can. */
function reasonNotProposed(writes: KindWrites): string | undefined {
  if (writes.kind === 'autoscaling/Scale')
    return 'the scaled kind is unknown; declare it by hand with paths: [/spec/replicas]';
  if (!/^(?:[a-z0-9][-a-z0-9.]*\/)?[A-Z][A-Za-z0-9]*$/.test(writes.kind))
    return 'derived cannot name this kind';
  if (!POWERFUL.test(writes.kind) || !isUnlimited(writes)) return undefined;
  return writes.hasInputs
    ? 'without an owner, an entry would let it bypass approvals; deliver these objects in approved changes'
    : 'the state folder has no inputs that show their owner or paths; declare them by hand';
}

/** The `derived` entries of one user. Kinds with the same owner, paths and environments share an entry, up to `MOST_KINDS` in each. */
function entriesOf(user: string, written: readonly KindWrites[]): readonly ProposedEntry<DerivedWrites>[] {
  const limitsOf = ({ owner, paths, environments }: KindWrites): Omit<DerivedWrites, 'user' | 'kinds'> => ({
    ...(owner === undefined ? {} : { owner }),
    ...(paths === undefined ? {} : { paths: shortened([...paths]) }),
    environments: sorted(environments),
  });
  const ordered = [...written].sort((a, b) => bytewise(`${a.kind} ${a.owner}`, `${b.kind} ${b.owner}`));
  const groups = Map.groupBy(ordered.entries(), ([index, one]) =>
    JSON.stringify([limitsOf(one), one.hasInputs, Math.floor(index / MOST_KINDS)]),
  );
  return [...groups.values()].flatMap((group) => {
    const same = group.map(([, one]) => one);
    const [first] = same;
    if (first === undefined) return [];
    const warning = first.hasInputs
      ? '; no owner, so it may write every such object'
      : '; no stored inputs, so add owner or paths by hand';
    const entry = { user, kinds: same.map(({ kind }) => kind), ...limitsOf(first) };
    return [{ entry, comment: `${describeWrites(same)}${isUnlimited(first) ? warning : ''}` }];
  });
}

const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/')) || path;

/**
 * Drops paths that another one contains, and replaces more than `most` siblings by their parent. If too many remain, all move up a level.
 */
function shortened(all: readonly string[], most = MOST_SIBLINGS): readonly string[] {
  const paths = sorted(all);
  const outer = paths.filter((path) => !paths.some((other) => path.startsWith(`${other}/`)));
  const merged = [...Map.groupBy(outer, parentOf)].flatMap(([parent, siblings]) =>
    siblings.length > most ? [parent] : siblings,
  );
  if (merged.join() !== outer.join()) return shortened(merged);
  return outer.length <= MOST_PATHS || most === 0 ? outer : shortened(outer, 0);
}
