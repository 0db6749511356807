// SPDX-License-Identifier: Apache-2.0
// The people and applications of the example company.

/** A person of the example. `id` is their user number in the example's GitLab. */
export interface Person {
  readonly name: string;
  readonly id: number;
  readonly groups: readonly string[];
  /** The person's job, as the example login shows it. */
  readonly job: string;
}

export const PEOPLE = [
  { name: 'bob', id: 2, groups: ['security'], job: 'Security reviewer. Can approve the waiting change.' },
  { name: 'carol', id: 3, groups: ['security'], job: 'Security reviewer. Has already approved it.' },
  { name: 'alice', id: 1, groups: ['payments'], job: 'Operates checkout. Asked for the waiting change.' },
  { name: 'dave', id: 4, groups: ['storefront'], job: 'Operates the web shop and its search.' },
  {
    name: 'erin',
    id: 5,
    groups: ['data'],
    job: 'Operates recommendations, which staging denies. Cannot see production.',
  },
  {
    name: 'frank',
    id: 6,
    groups: ['platform'],
    job: 'Platform engineer. Also sees the health of the server.',
  },
  { name: 'grace', id: 7, groups: ['compliance'], job: 'Compliance manager. Prepares the audit.' },
] as const satisfies readonly Person[];

export type PersonName = (typeof PEOPLE)[number]['name'];

export const idOf = (name: PersonName): number => PEOPLE.find((one) => one.name === name)?.id ?? 0;

export type EnvironmentName = 'development' | 'staging' | 'production';

/** An application with its repository `group/name`. */
export interface Application {
  readonly name: string;
  readonly group: string;
  readonly team: string;
  /** The person who starts its pipelines. */
  readonly owner: PersonName;
  readonly kind?: 'DaemonSet';
}

export const APPLICATIONS = {
  checkout: { name: 'checkout', group: 'payments', team: 'checkout', owner: 'alice' },
  invoices: { name: 'invoices', group: 'payments', team: 'billing', owner: 'alice' },
  web: { name: 'web', group: 'storefront', team: 'web', owner: 'dave' },
  search: { name: 'search', group: 'storefront', team: 'discovery', owner: 'dave' },
  recommendations: { name: 'recommendations', group: 'data', team: 'models', owner: 'erin' },
  nodeAgent: { name: 'node-agent', group: 'platform', team: 'runtime', owner: 'frank', kind: 'DaemonSet' },
  logShipper: { name: 'log-shipper', group: 'platform', team: 'runtime', owner: 'frank', kind: 'DaemonSet' },
} as const satisfies Record<string, Application>;

/** Each group has a namespace in each environment. */
export const GROUPS = ['payments', 'storefront', 'data', 'platform'] as const;

const SUFFIXES = { development: '-dev', staging: '-staging', production: '' } as const;

export const namespaceOf = (group: string, environment: EnvironmentName): string =>
  `${group}${SUFFIXES[environment]}`;

export const repositoryOf = ({ group, name }: Application): string => `${group}/${name}`;

export const REGISTRY = 'registry.shop.example';
export const GITLAB = 'https://gitlab.shop.example';
export const JOB_AUDIENCE = 'countersign.shop.example';
/** The user that the cluster knows the pipelines as. */
export const DELIVERER = 'system:serviceaccount:ci:deployer';
