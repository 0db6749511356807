// SPDX-License-Identifier: Apache-2.0
// Lists the environments that a visitor of the web UI may see.

import { bytewise } from '../../base/text.ts';
import { allEnvironments } from '../../engine/config/environments.ts';
import { orderOf } from '../../reports/tiers.ts';
import { type Scope, type Site, sees } from '../site/index.ts';

/**
 * The names of the environments in a scope, from the first to production. These are the Project's, by tier and promotion, else in its order.
 * Without a Project, or if it declares none, they are the environments that records name.
 */
export function visibleEnvironments(site: Pick<Site, 'found' | 'records'>, scope: Scope): readonly string[] {
  const project = site.found()?.project;
  const [declared, order] = [project?.environments ?? [], orderOf(project ? allEnvironments(project) : [])];
  return (declared.length > 0 ? declared.map(({ name }) => name) : recorded(site, scope))
    .filter((name) => sees(scope, name))
    .sort((a, b) => order(a) - order(b));
}

const recorded = ({ records }: Pick<Site, 'records'>, scope: Scope): string[] =>
  records
    .count({ scope }, ['environment'])
    .flatMap(({ keys }) => keys.environment ?? [])
    .sort(bytewise);
