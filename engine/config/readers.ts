// SPDX-License-Identifier: Apache-2.0
// Decides who may read an environment through a server: its changes, objects and records.
import { fieldOf, type JsonObject, textField } from '../manifest/index.ts';
import { type Identity, mayDeploy } from './deployers.ts';
import { fitsAny } from './names.ts';
import { isAmong } from './people.ts';
import type { Project } from './project.ts';
import type { Environment } from './sections.ts';
import type { JobRule } from './ui.ts';

type Roles = Pick<Project, 'issuers' | 'ui' | 'waivers'>;

/**
 * Whether somebody has a role in an environment. A job reads only as a deployer or by `ui.jobs`. It does not get the other roles of the
 * person who started it, because an approver also starts pipelines that strangers have written.
 */
export function mayRead(project: Roles, environment: Environment, identity: Identity): boolean {
  const { ui = {}, waivers } = project;
  const {
    person,
    oidc: [token],
  } = identity;
  const covers = ({ environments }: Pick<JobRule, 'environments'>): boolean =>
    environments.includes('*') || environments.includes(environment.name);
  if (environment.deployers !== undefined && mayDeploy(project, environment, identity)) return true;
  if (token !== undefined && jobRulesOf(project, token).some(covers)) return true;
  if (person === undefined || projectOf(token) !== undefined) return false;
  const rules = [
    ...(environment.approvals ?? []),
    environment.breakGlass,
    waivers,
    ...(ui.viewers ?? []).filter(covers),
  ];
  return isAmong(person, [...rules.flatMap((rule) => rule?.from ?? []), ...(ui.administrators ?? [])]);
}

/** The entries of `ui.jobs` that fit a verified token. */
export function jobRulesOf({ ui, issuers = [] }: Roles, token: JsonObject): readonly JobRule[] {
  const [subject = '', project] = [textField(token, 'subject'), projectOf(token)];
  const name = issuers.find(({ issuer }) => issuer === textField(token, 'issuer'))?.name;
  return (ui?.jobs ?? []).filter(
    ({ issuer, projects = [], subjects = [] }) =>
      issuer === name &&
      (subjects.includes(subject) || (project !== undefined && fitsAny(projects, project))),
  );
}

const projectOf = (token: JsonObject | undefined): string | undefined =>
  textField(fieldOf(token, 'norm'), 'project');
