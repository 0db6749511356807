// SPDX-License-Identifier: Apache-2.0
// Gives the engine its view of the cluster, and runs the reports about drift. It compares the objects that have changed, and everything
// whenever an environment has a new plan of watches. The results are cached, so a pass over unchanged objects is cheap.
import type { Environment } from '../../../engine/config/project.ts';
import type { Definitions } from '../../../engine/delivery/compare/index.ts';
import {
  forgetDeleted,
  type Inspection,
  isSecretId,
  isStored,
  type StoredObject,
} from '../../../engine/delivery/drift/index.ts';
import type { Comparison, UnreadableResource } from '../../../engine/delivery/drift/predicates.ts';
import { splitObjectId } from '../../../engine/delivery/ids.ts';
import type { Situation } from '../../../engine/delivery/situation.ts';
import { storedEvent } from '../../../engine/delivery/timeline/starts.ts';
import { openDrift } from '../../../engine/delivery/timeline/timeline.ts';
import type { Connection } from '../../../kube/index.ts';
import { openEventWriter } from '../../observability/events/writer.ts';
import type { Log } from '../../observability/log.ts';
import { whyLeftOut } from '../adoption/derived.ts';
import { type ProtectionSettings, protectedEnvironments } from '../protection.ts';
import type { Timekeeper } from '../timekeeper.ts';
import { type ComparisonReporter, openComparisonReporter } from './comparison.ts';
import { type DriftReporter, type DriftReporterOptions, openDriftReporter } from './drift.ts';
import { driftEventOf } from './event.ts';
import { openMirror } from './mirror.ts';
import { openPlanner, type Planner, type PlanOptions, type WatchPlan } from './plan.ts';

export interface InspectorOptions extends Omit<PlanOptions, 'api'>, Omit<DriftReporterOptions, 'onReported'> {
  readonly connection: Connection;
  readonly timekeeper: Pick<Timekeeper, 'situationOf' | 'timelineIdOf' | 'note'>;
  readonly protection: () => ProtectionSettings;
  readonly definitions: Definitions | undefined;
  /** Called when objects have arrived or changed. */
  readonly onChange: () => void;
  readonly log: Log;
  readonly now: () => Date;
}

export interface Inspector {
  inspectionOf(situation: Situation): Inspection;
  /** Opens and closes watches as these environments and their approved sets require. It does not wait for their objects. */
  follow(environments: readonly Environment[]): Promise<void>;
  /** Notes in the timelines the hooks and Jobs that have arrived. */
  noteArrivals(): void;
  /** Signs the drift and the comparisons that are due. Rejects as `record` does */
  report(environment: Environment): Promise<void>;
  /** Lists all objects again, and records the result with this gap. */
  compareAfter(gap: NonNullable<Comparison['gap']>): void;
  unreadable(): readonly (readonly [environment: string, resources: readonly UnreadableResource[]])[];
  close(): Promise<void>;
}

/** The inspection of one environment. `passed` is the plan under which everything was last compared. */
interface Inspected {
  readonly planner: Planner;
  readonly drift: DriftReporter;
  readonly comparison: ComparisonReporter;
  readonly changed: Set<string>;
  plan?: WatchPlan | undefined;
  passed?: WatchPlan;
}

export function openInspector(options: InspectorOptions): Inspector {
  const { connection, timekeeper, definitions, record, settleMs, log, now } = options;
  const inspected = new Map<string, Inspected>();
  const arrivals = new Map<string, StoredObject>();
  const events = openEventWriter({ connection, count: () => undefined, log, now });
  const mirror = openMirror(connection.api, (id, object) => {
    if (object !== undefined && !object.content.isEnding) arrivals.set(id, object);
    for (const { changed } of inspected.values()) changed.add(id);
    options.onChange();
  });
  const environments = (): readonly Environment[] => protectedEnvironments(options.protection());
  const situationOf = (environment: Environment): Situation =>
    timekeeper.situationOf(environment, options.protection());

  function stateOf({ name: environment }: Environment): Inspected {
    const known = inspected.get(environment);
    if (known !== undefined) return known;
    const drift = openDriftReporter({
      ...{ record, settleMs },
      onReported(found, hasEnded) {
        events.add(driftEventOf(found, hasEnded, mirror));
        const status = hasEnded ? 'ended' : found.kind;
        log({ level: hasEnded ? 'info' : 'warn', event: 'drift', environment, object: found.id, status });
      },
    });
    const state = {
      planner: openPlanner(mirror, { ...options, api: connection.api }),
      ...{ drift, comparison: openComparisonReporter(drift, { record, log }), changed: new Set<string>() },
    };
    inspected.set(environment, state);
    return state;
  }

  /** A cluster has hundreds of roles from before the protection, which belong to no application. Only later ones need a record. */
  function isNewToCluster(id: string, { environment, timeline }: Situation): boolean {
    const [stored, [since]] = [
      mirror.read(id),
      [...timeline.started.values()].map(({ time }) => time).sort(),
    ];
    const isNew = isStored(stored) && stored.content.createdMs > Date.parse(since ?? '');
    // A rollback or a snapshot can move the first start to a later time. That must not end drift.
    if (!isNew && timeline.drift.get(id)?.drift === undefined) return false;
    return !environments().some(
      (one) => one.name !== environment.name && situationOf(one).timeline.claims.has(id),
    );
  }

  const inspectionOf = (situation: Situation): Inspection => ({
    ...{ situation, definitions, cluster: mirror, project: options.protection().found.project },
    isBuiltIn: (object) => whyLeftOut(object, () => []) !== undefined,
    needsRecord(id) {
      const { namespace } = splitObjectId(id);
      const isOwn = stateOf(situation.environment).plan?.namespaces.has(namespace) === true;
      return isOwn && options.isSent(id) && (namespace !== '' || isNewToCluster(id, situation));
    },
  });

  function unreadable(environment: Environment): readonly UnreadableResource[] {
    const states = (stateOf(environment).plan?.targets ?? []).map(mirror.stateOf);
    const failing = new Map(
      states.filter((one) => typeof one === 'object').map((one) => [JSON.stringify(one), one]),
    );
    return [...failing].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, one]) => one);
  }

  async function report(environment: Environment): Promise<void> {
    const [state, inspection] = [stateOf(environment), inspectionOf(situationOf(environment))];
    const [{ plan, changed }, { timeline }] = [state, inspection.situation];
    if (plan === undefined) return;
    const isFull = plan !== state.passed;
    const isLoaded = isFull && plan.targets.every((target) => mirror.stateOf(target) !== 'loading');
    const ids = isFull
      ? [
          ...timeline.claims.keys(),
          ...plan.targets.flatMap(mirror.idsOf),
          ...openDrift(timeline).map(({ id }) => id),
        ]
      : [...changed];
    changed.clear();
    if (isFull) forgetDeleted(inspection);
    const scope = timekeeper.timelineIdOf(environment);
    await state.drift.report(
      ids.filter((id) => !isSecretId(id)),
      inspection,
      scope,
    );
    state.passed = plan;
    // A gap that ended meanwhile has dropped the plan, so this pass says nothing about it.
    if (isLoaded && state.plan === plan) {
      state.planner.search(plan, now().getTime());
      const unsearched = typeof plan.search === 'object' ? plan.search.unsearched : undefined;
      if (plan.search !== undefined)
        state.comparison.passed({ unreadable: unreadable(environment), unsearched }, now().getTime());
    }
    await state.comparison.report(inspection.situation, scope);
  }

  return {
    ...{ inspectionOf, report },
    unreadable: () => environments().map((environment) => [environment.name, unreadable(environment)]),
    async follow(current) {
      for (const name of inspected.keys())
        if (!environments().some((one) => one.name === name)) inspected.delete(name);
      for (const [name, state] of inspected)
        if (!current.some((one) => one.name === name)) state.plan = undefined;
      for (const environment of current)
        stateOf(environment).plan = await stateOf(environment).planner.update(situationOf(environment));
      await mirror.follow(current.flatMap((environment) => stateOf(environment).plan?.targets ?? []));
    },
    noteArrivals() {
      for (const environment of arrivals.size === 0 ? [] : environments()) {
        const inspection = inspectionOf(situationOf(environment));
        for (const [id, object] of arrivals) {
          const event = storedEvent(id, { ...inspection, cluster: { ...mirror, read: () => object } });
          if (event !== undefined) timekeeper.note(environment, event);
        }
      }
      arrivals.clear();
    },
    compareAfter(gap) {
      mirror.forget();
      for (const state of environments().map(stateOf)) {
        state.plan = undefined;
        state.planner.forget();
        state.comparison.request(gap);
      }
    },
    close: async () => void (await Promise.all([mirror.close(), events.stop()])),
  };
}
