// SPDX-License-Identifier: Apache-2.0
// The deployment process in the summary of all environments: the way of each application, and the freezes. The types are plain values, and
// the functions give the words that the web UI and `countersign status` share.
import type { Freeze, Soak } from '../../engine/process/facts.ts';
import { durationText } from '../html/parts/index.ts';

/** The freezes of an environment that declares some. */
export interface FreezeState {
  readonly current: readonly Freeze[];
  /** While frozen: when sets may start again. Absent if that has no date. */
  readonly until?: string;
  readonly next?: Freeze;
}

/** A version of an application, such as `web 2.1.0`, with the digest of its set. */
export interface WayVersion {
  readonly name: string;
  readonly set: string;
}

/** The version that comes next to an environment, and how far its soak is. */
export interface NextVersion extends WayVersion {
  /** The state of its least advanced image. `unknown`: nothing is known of the earlier environment. `no-digest`: it cannot soak. */
  readonly soak: Soak['state'] | 'unknown' | 'no-digest';
  /** The earlier environment that this state is about. */
  readonly environment?: string;
  /** For a running soak: when it will be finished. */
  readonly soakedAt?: string;
}

export interface WayStep {
  readonly environment: string;
  /** Set for an environment that another server serves. Only the last known statements tell about it. */
  readonly cluster?: string;
  /** Absent if no version is known to run. */
  readonly runs?: WayVersion;
  readonly next?: NextVersion;
}

/** The way of one application through the environments, from the first to the last. */
export interface Way {
  readonly team?: string;
  readonly application: string;
  readonly steps: readonly WayStep[];
}

/** The application and the version in the name of a change, which has a space between them. */
export function splitName(name: string): readonly [application: string, version: string] {
  const [application = name, ...rest] = name.split(' ');
  return [application, rest.join(' ')];
}

/** The name of an application among those of all teams, such as `pay/web`. */
export const wayName = (team: string | undefined, application: string): string =>
  team === undefined ? application : `${team}/${application}`;

/** The name of an environment within its team: `staging` for `pay/staging`. */
export const withinTeam = (environment: string, team: string | undefined): string =>
  team !== undefined && environment.startsWith(`${team}/`) ? environment.slice(team.length + 1) : environment;

/** The order of applications in a list: 2 for a soak that has failed, 1 for one that runs or is finished, and 0 without a next version. */
export const urgencyOf = (next: NextVersion | undefined): number =>
  next === undefined ? 0 : next.soak === 'running' || next.soak === 'finished' ? 1 : 2;

/** The rest of a soak to the minute, rounded up, because `1 h` would be read as the time to come back. */
function restText(ms: number): string {
  const minutes = Math.ceil(ms / 60_000);
  const [hours, rest] = [Math.floor(minutes / 60), minutes % 60];
  return hours === 0 || hours >= 48 || rest === 0 ? durationText(minutes * 60_000) : `${hours} h ${rest} min`;
}

/** How far a soak is, as the words after the name of the version. */
export function soakText(
  { soak, environment = '', soakedAt = '' }: NextVersion,
  now: Date,
  team?: string,
): string {
  const [place, rest] = [withinTeam(environment, team), Date.parse(soakedAt) - now.getTime()];
  return {
    finished: 'has soaked',
    running:
      rest > 0 ? `soaks in ${place} for another ${restText(rest)}` : `soaks until ${place} confirms the end`,
    missing: `has not been ready in ${place}`,
    interrupted: `had its soak in ${place} interrupted`,
    replaced: `was replaced in ${place} before its soak ended`,
    revoked: `was revoked in ${place}`,
    unknown: `has an unknown soak in ${place}`,
    'no-digest': 'has an image without a digest',
  }[soak];
}

/** A time to the minute, such as `2027-01-04 07:00 UTC`. */
export const minuteText = (time: string): string =>
  `${new Date(time).toISOString().slice(0, 16).replace('T', ' ')} UTC`;

/** One freeze with all environments that have it. While it is in force, `end` is when they may change again. */
export interface SharedFreeze {
  readonly isCurrent: boolean;
  readonly reason: string;
  readonly start: string;
  readonly end: string | undefined;
  readonly environments: readonly string[];
}

/** The freezes in force, and then the next ones by their start. A minimum gives hundreds of environments the same freeze. */
export function sharedFreezes(
  environments: readonly { readonly name: string; readonly freezes?: FreezeState }[],
): readonly SharedFreeze[] {
  const all = environments.flatMap(({ name, freezes: { current = [], until, next } = {} }) => [
    ...current.map(({ reason, start }) => ({ name, freeze: { isCurrent: true, reason, start, end: until } })),
    ...(next === undefined
      ? []
      : [{ name, freeze: { isCurrent: false, reason: next.reason, start: next.start, end: next.end } }]),
  ]);
  return [...Map.groupBy(all, ({ freeze }) => JSON.stringify(freeze)).values()]
    .flatMap((own) =>
      own[0] === undefined ? [] : { ...own[0].freeze, environments: own.map(({ name }) => name) },
    )
    .sort((a, b) => Date.parse(a.start) - Date.parse(b.start));
}
