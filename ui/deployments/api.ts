// SPDX-License-Identifier: Apache-2.0
// `GET /v1/deployments`: lists changes with their stage, as JSON or CSV. openapi.yaml describes the response.
import {
  ADDRESSES,
  type Change,
  type Reply,
  refuseUnknown,
  type Site,
  textIn,
  UiError,
  type Visit,
  withQuery,
} from '../site/index.ts';
import { changesQuery, requireEnvironment, whyIncomplete } from './query.ts';
import { changesTable } from './table.ts';

/** Names each field, so that a new field of `Change` does not become part of the API by accident. */
function deploymentOf(change: Change): object {
  const { environment, set, name, application, project, group, team, requester, decision, since } = change;
  const { stage, note, remedy, successor, waitsFor, notBefore, way, approvals, objects, images } = change;
  const roles = approvals.roles.map(({ role, count, lifts, given, able }) => ({
    role,
    count,
    lifts,
    given: given.map(({ person, how, time }) => ({ person, how, time })),
    able,
  }));
  return {
    ...{ environment, set, name, application, project, group, team, requester, decision, since },
    ...{ stage, note, remedy, successor, waitsFor, notBefore },
    way: way.map(({ step, text, time, by }) => ({ step, text, time, by })),
    approvals: { state: approvals.state, roles },
    ...{ objects, images, page: ADDRESSES.change(environment, set) },
  };
}

/** The changes as a CSV file. A file cannot say that it is incomplete, so it is refused then. @throws {UiError} UI_UNAVAILABLE */
export function changesCsv(
  site: Site,
  visit: Visit,
  changes: readonly Change[],
  next: string | undefined,
): Reply {
  const gap = whyIncomplete(site);
  if (gap !== undefined)
    throw new UiError('UI_UNAVAILABLE', `the list would be incomplete: ${gap}`, 'try again later');
  return {
    kind: 'csv',
    name: 'deployments',
    table: changesTable(changes, visit.visitor, true),
    ...(next !== undefined && { next }),
  };
}

export async function deploymentsApi(site: Site, visit: Visit): Promise<Reply> {
  refuseUnknown(visit.query, ['environment', 'project', 'stage', 'limit', 'before', 'format']);
  const named = textIn(visit.query, 'environment');
  const environment = named === undefined ? undefined : requireEnvironment(site, visit, named);
  const query = changesQuery(visit, environment, 50);
  const { changes, next } = await site.changes.list(query);
  if (!visit.wantsCsv)
    return {
      kind: 'json',
      value: { deployments: changes.map(deploymentOf), next, incomplete: whyIncomplete(site) },
    };
  const { project, stage, limit } = query;
  const more = { environment, project, stage, limit, before: next, format: 'csv' };
  return changesCsv(site, visit, changes, next && withQuery('/v1/deployments', more));
}
