// SPDX-License-Identifier: Apache-2.0
// Says which environments take part in a promotion, and what the later ones want of each earlier one.
import { durationMs } from '../config/delivery.ts';
import { allEnvironments } from '../config/environments.ts';
import type { Environment, Project } from '../config/project.ts';
import { soakOf } from './soak.ts';

const indexes = new WeakMap<Project, ReadonlyMap<string, readonly Environment[]>>();

/** The environments of all clusters that promote from this one. */
export function promotersOf(project: Project, name: string): readonly Environment[] {
  const known = indexes.get(project);
  if (known !== undefined) return known.get(name) ?? [];
  const index = new Map<string, Environment[]>();
  for (const later of allEnvironments(project))
    for (const earlier of later.promotion?.from ?? [])
      index
        .set(earlier, index.get(earlier) ?? [])
        .get(earlier)
        ?.push(later);
  indexes.set(project, index);
  return index.get(name) ?? [];
}

/** The soaks that later environments want of this one, each once. */
export const wantedSoaksMs = (project: Project, name: string): readonly number[] => [
  ...new Set(
    promotersOf(project, name).flatMap(({ promotion }) => (promotion ? [durationMs(soakOf(promotion))] : [])),
  ),
];

/** Whether an environment has `promotion`, or another one promotes from it. Its server then signs the images of its sets. */
export const takesPart = (project: Project, { name, promotion }: Environment): boolean =>
  promotion !== undefined || promotersOf(project, name).length > 0;
