// SPDX-License-Identifier: Apache-2.0
// Computes the way of each application through the environments: the version that runs in each, and the soak of the one that comes next.
// The soak is that of `promotedImages`, so the overview cannot disagree with a check.
import { bytewise } from '../../../base/text.ts';
import { allEnvironments, teamOf } from '../../../engine/config/environments.ts';
import type { Environment, Project } from '../../../engine/config/project.ts';
import type { AppliedImages, PromotionEvidence, SetImage } from '../../../engine/process/facts.ts';
import { hasSoaked, type PromotionTarget, promotedImages, soakedAt } from '../../../engine/process/soak.ts';
import {
  type NextVersion,
  splitName,
  type Way,
  type WayStep,
  type WayVersion,
  wayName,
} from '../../../reports/summary/process.ts';
import type { EnvironmentState } from '../../../reports/summary/summary.ts';
import { orderOf } from '../../../reports/tiers.ts';
import { field } from '../../records/index.ts';
import { type Site, sees } from '../../site/index.ts';
import { evidenceIn } from './evidence.ts';
import type { OverviewOptions } from './options.ts';

/** A version with the images that a soak is about. */
interface Candidate extends WayVersion {
  readonly images: readonly SetImage[];
}

/** Whether a Project has a promotion or a team. The environments of any other Project are a way in themselves. */
export const hasWays = (project: Project): boolean =>
  allEnvironments(project).some((one) => one.promotion !== undefined || teamOf(one) !== undefined);

/** The ways through the environments of `states` and their neighbours, by name. Rejects as `evidenceIn` does */
export async function waysOf(
  site: Site,
  project: Project,
  states: readonly EnvironmentState[],
  options: OverviewOptions,
): Promise<readonly Way[]> {
  const byName = new Map(states.map((one) => [one.name, one]));
  const places = placesOf(project, byName, options);
  const promoting = places.flatMap(({ name, promotion }) =>
    promotion === undefined ? [] : [name, ...promotion.from],
  );
  const evidence =
    promoting.length === 0 ? { applied: [], revoked: [] } : await evidenceIn(site, new Set(promoting));
  const applied = Map.groupBy(evidence.applied, ({ environment }) => environment);
  const revoked = Map.groupBy(evidence.revoked, ({ environment }) => environment);
  const stated = new Map(
    places.map(({ name }) => [name, statedIn(applied.get(name) ?? [], byName.get(name))]),
  );
  const elsewhere = new Set(project.elsewhere);
  const ways = new Map<string, Way>();
  for (const place of places) {
    const { name: environment, promotion: rule } = place;
    const { changes } = byName.get(environment) ?? {};
    const runs = byApplication<WayVersion>(
      changes?.running ?? [...(stated.get(environment)?.values() ?? [])],
    );
    const involved = [environment, ...(rule?.from ?? [])];
    const own: PromotionEvidence = {
      applied: involved.flatMap((name) => applied.get(name) ?? []),
      revoked: involved.flatMap((name) => revoked.get(name) ?? []),
    };
    // A version that is requested comes before the one that runs in the earlier environment.
    const versions: Candidate[] = [];
    for (const name of (rule?.from ?? []).toReversed()) {
      const known = [...(stated.get(name)?.values() ?? [])];
      const unstated = byName
        .get(name)
        ?.changes?.running.filter(({ set }) => !known.some((one) => one.set === set));
      versions.push(...known, ...(await withImages(site, name, unstated ?? [])));
    }
    if (rule !== undefined) versions.push(...(await withImages(site, environment, changes?.waiting ?? [])));
    const candidates = byApplication(versions);
    const team = teamOf(place);
    for (const application of new Set([...runs.keys(), ...candidates.keys()])) {
      const [running, candidate] = [runs.get(application), candidates.get(application)];
      const step: WayStep = {
        environment,
        ...field('cluster', elsewhere.has(place) ? place.cluster : undefined),
        ...field('runs', running && { name: running.name, set: running.set }),
        ...field(
          'next',
          rule && candidate && nextOf(candidate, own, { environment, application, rule, time: options.now }),
        ),
      };
      if (step.runs === undefined && step.next === undefined) continue;
      const key = wayName(team, application);
      ways.set(key, { ...field('team', team), application, steps: [...(ways.get(key)?.steps ?? []), step] });
    }
  }
  return [...ways].sort(([a], [b]) => bytewise(a, b)).map(([, way]) => way);
}

/**
 * The environments that are shown, and the visible ones before and after them, in the order of the way. A later one is left out unless
 * this server knows all that it promotes from.
 */
function placesOf(
  project: Project,
  shown: ReadonlyMap<string, EnvironmentState>,
  { scope, visible = scope }: OverviewOptions,
): readonly Environment[] {
  const all = allEnvironments(project);
  const here = new Set(project.environments.map(({ name }) => name));
  const before = new Set(all.flatMap(({ name, promotion }) => (shown.has(name) && promotion?.from) || []));
  const isAfter = ({ name, promotion: { from } = { from: [] } }: Environment): boolean =>
    from.some((one) => shown.has(one)) && (here.has(name) || from.every((one) => here.has(one)));
  const order = orderOf(all);
  return all
    .filter(
      (one) => shown.has(one.name) || (sees(visible, one.name) && (before.has(one.name) || isAfter(one))),
    )
    .sort((a, b) => order(a.name) - order(b.name));
}

/** Of several versions of an application, the last one counts. */
const byApplication = <Version extends WayVersion>(
  versions: readonly Version[],
): ReadonlyMap<string, Version> => new Map(versions.map((one) => [splitName(one.name)[0], one]));

/** The version of each application that the statements of an environment show. If its changes are known, they say which sets run. */
function statedIn(
  applied: readonly AppliedImages[],
  state: EnvironmentState | undefined,
): ReadonlyMap<string, Candidate> {
  const names = state?.changes && new Map(state.changes.running.map(({ set, name }) => [set, name]));
  // The statement about a set may also end the runs of the set before it.
  const isReplaced = ({ runs, images }: AppliedImages): boolean =>
    runs.some(({ image, ended }) => ended === 'replaced' && images.includes(image));
  const latest = new Map(
    applied.toSorted((a, b) => Date.parse(a.time) - Date.parse(b.time)).map((one) => [one.set, one]),
  );
  return byApplication(
    [...latest.values()]
      .filter((one) => names?.has(one.set) ?? true)
      .sort(
        (a, b) => Number(isReplaced(b)) - Number(isReplaced(a)) || Date.parse(a.time) - Date.parse(b.time),
      )
      .map((one) => ({
        name: names?.get(one.set) ?? nameOf(one),
        set: one.set,
        images: one.images.map((digest) => ({ ref: digest, digest })),
      })),
  );
}

/** A set without an application is named after a workload, and a commit is shortened, as in the name of a change. */
const nameOf = ({ application, revision, set, runs }: AppliedImages): string =>
  `${application ?? runs[0]?.workloads[0]?.split('/').at(-1) ?? 'set'} ${(revision ?? set).replace(/^(?:sha256:)?([0-9a-f]{7})[0-9a-f]{33,57}$/, '$1')}`;

/** The versions with the images of their checks. A version whose check is unknown is left out. */
async function withImages(
  { changes }: Site,
  environment: string,
  versions: readonly WayVersion[],
): Promise<readonly Candidate[]> {
  const found: Candidate[] = [];
  for (const { name, set } of versions) {
    const refs = (await changes.find(environment, set))?.images;
    const images = refs?.map((ref) => ({
      ref,
      ...field('digest', /@(sha256:[0-9a-f]{64})$/.exec(ref)?.[1]),
    }));
    if (images !== undefined) found.push({ name, set, images });
  }
  return found;
}

/** Undefined if no image of the version is new to the environment. */
function nextOf(
  { name, set, images }: Candidate,
  evidence: PromotionEvidence,
  target: PromotionTarget,
): NextVersion | undefined {
  const promoted = promotedImages(images, evidence, target);
  if (promoted.every(({ known }) => known !== undefined)) return undefined;
  if (promoted.every(hasSoaked)) return { name, set, soak: 'finished' };
  const open = promoted.flatMap(({ soaks }) => soaks).filter(({ state }) => state !== 'finished');
  const end = soakedAt(promoted);
  const worst = open.find((one) => (one.state === 'running' ? one.end === end : end === undefined));
  if (worst === undefined || images.some(({ digest }) => digest === undefined))
    return { name, set, soak: 'no-digest' };
  const { environment, state } = worst;
  const isKnown = evidence.applied.some((one) => one.environment === environment);
  return { name, set, soak: isKnown ? state : 'unknown', environment, ...field('soakedAt', end) };
}
