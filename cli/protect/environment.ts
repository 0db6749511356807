// SPDX-License-Identifier: Apache-2.0
// Chooses the environment that `protect` edits or creates for some namespaces.
import { quotedList } from '../../base/text.ts';
import { environmentOfNamespace } from '../../engine/config/namespaces.ts';
import type { Environment } from '../../engine/config/project.ts';
import { UsageError } from '../exit.ts';
import { nameFrom } from './members.ts';

/** The environment for the namespaces, and all environments with that one among them. */
interface Placement {
  readonly environment: Environment;
  readonly environments: readonly Environment[];
}

/** The pack `baseline` requires the user's registries as a parameter. This one loads as it is. */
const DEFAULT_PACKS = [{ name: 'pss-baseline' }];

interface PlacementOptions {
  /** The value of `--env`. */
  readonly name: string | undefined;
  /** Whether an environment already has the wanted people and quorum, so that new namespaces can join it. */
  readonly isAlike: (environment: Environment) => boolean;
}

/** @throws {UsageError} if several environments fit, or if `--env` would leave another environment without a namespace */
export function place(
  all: readonly Environment[],
  namespaces: readonly string[],
  { name, isAlike }: PlacementOptions,
): Placement {
  const covering = namespaces
    .map((namespace) => environmentOfNamespace({ environments: all }, namespace))
    .find((one) => one !== undefined);
  const existing =
    name === undefined
      ? (ownerOf(all, namespaces) ?? (covering === undefined ? all.find(isAlike) : undefined))
      : all.find((one) => one.name === name);
  if (name === undefined || existing === undefined) refuseOtherRules(all, namespaces, existing ?? covering);
  const base = existing ?? created(name ?? freeName(all, namespaces), covering);
  const environment = { ...base, namespaces: [...new Set([...(base.namespaces ?? []), ...namespaces])] };
  const others = all.map((one) => (one === existing ? environment : without(one, namespaces, environment)));
  return { environment, environments: existing === undefined ? [...others, environment] : others };
}

/** The environment that lists some of the namespaces. If clusters share a namespace, production is meant. */
function ownerOf(all: readonly Environment[], namespaces: readonly string[]): Environment | undefined {
  const listing = (one: Environment): readonly string[] =>
    namespaces.filter((namespace) => one.namespaces?.includes(namespace));
  const owners = all.filter((one) => listing(one).length > 0);
  if (owners.length <= 1) return owners[0];
  const [production, second] = owners.filter(({ tier }) => tier === 'production');
  const isShared = owners.flatMap(listing).every((namespace) => production?.namespaces?.includes(namespace));
  if (second === undefined && isShared) return production;
  throw severalEnvironments(owners);
}

/** Refuses to give a namespace the rules of `source` in place of those that it has through a pattern. */
function refuseOtherRules(
  all: readonly Environment[],
  namespaces: readonly string[],
  source: Environment | undefined,
): void {
  const present = namespaces.map((one) =>
    source?.namespaces?.includes(one) ? source : environmentOfNamespace({ environments: all }, one),
  );
  const owners = all.filter((one) => one === source || present.includes(one));
  if (owners.length > 1) throw severalEnvironments(owners);
}

const severalEnvironments = (owners: readonly Environment[]): UsageError =>
  new UsageError(
    `the namespaces belong to several environments: ${quotedList(owners.map(({ name }) => name))}`,
    'choose one with --env NAME, or protect each namespace by itself',
  );

function freeName(all: readonly Environment[], [namespace = '']: readonly string[]): string {
  const own = nameFrom(namespace) || 'production';
  const names = ['production', own, ...all.map((_, index) => `${own}-${index + 2}`)];
  return names.find((name) => !all.some((one) => one.name === name)) ?? own;
}

/** A new environment starts with the rules that its namespaces have today, so that protecting them loosens nothing. */
function created(name: string, covering: Environment | undefined): Environment {
  if (covering === undefined) return { name, tier: 'production', namespaces: [], packs: DEFAULT_PACKS };
  const { clusterScoped, namespaceSelector, namespacesFrom, ...rules } = covering;
  return { ...rules, name, namespaces: [] };
}

/** Takes the namespaces away from another environment of the same cluster. */
function without(other: Environment, namespaces: readonly string[], { cluster }: Environment): Environment {
  const isApart = cluster !== undefined && other.cluster !== undefined && cluster !== other.cluster;
  const rest = other.namespaces?.filter((one) => !namespaces.includes(one)) ?? [];
  if (isApart || rest.length === (other.namespaces?.length ?? 0)) return other;
  if (rest.length > 0) return { ...other, namespaces: rest };
  throw new UsageError(
    `environment ${JSON.stringify(other.name)} has only ${quotedList(other.namespaces ?? [])}, so it would be empty`,
    'leave out --env to protect that environment',
  );
}
