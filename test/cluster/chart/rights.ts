// SPDX-License-Identifier: Apache-2.0
// Compares the rights that the chart grants with the requests in the API server's audit log.
import { readFileSync } from 'node:fs';
import type { Right } from '../../deploy/objects.ts';
import { field } from '../api.ts';

const accountOf = (namespace: string): string => `system:serviceaccount:${namespace}:countersign`;

/** An audit policy that logs every request of the chart's account in a namespace, and the writes of the administrator. */
export const auditPolicy = (namespace: string): object => ({
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived'],
  rules: [
    { level: 'Metadata', users: [accountOf(namespace)] },
    { level: 'Metadata', users: ['admin'], verbs: ['create', 'update', 'patch', 'delete'] },
  ],
});

/** A request for a resource, with the right that it needs. */
export interface LoggedRequest extends Right {
  readonly user: string;
  readonly isRefused: boolean;
}

export function requestsIn(auditLog: string): LoggedRequest[] {
  // The last line may be incomplete.
  const events = readFileSync(auditLog, 'utf8').split('\n').slice(0, -1);
  return events.flatMap((line) => {
    const event: unknown = JSON.parse(line);
    const text = (...path: string[]): string | undefined => field(event, ...path)?.toString();
    const resource = [text('objectRef', 'resource'), text('objectRef', 'subresource')]
      .filter(Boolean)
      .join('/');
    return {
      user: text('user', 'username') ?? '',
      verb: text('verb') ?? '',
      group: text('objectRef', 'apiGroup') ?? '',
      resource: resource || (text('requestURI') ?? ''),
      namespace: text('objectRef', 'namespace'),
      name: text('objectRef', 'name'),
      isRefused: text('annotations', 'authorization.k8s.io/decision') === 'forbid',
    };
  });
}

const lineOf = ({ verb, group, resource, namespace, name }: Right): string =>
  [verb, group, resource, namespace, name].filter(Boolean).join(' ');

const covers = (right: Right, request: Right): boolean =>
  (['verb', 'group', 'resource', 'namespace', 'name'] as const).every(
    (member) => right[member] === undefined || right[member] === request[member],
  );

const requestsOf = (auditLog: string, namespace: string): LoggedRequest[] =>
  requestsIn(auditLog).filter(({ user }) => user === accountOf(namespace));

/** The requests of the chart's account that the API server refused. */
export const refused = (auditLog: string, namespace: string): string[] => [
  ...new Set(
    requestsOf(auditLog, namespace)
      .filter(({ isRefused }) => isRefused)
      .map(lineOf),
  ),
];

/** The rights that no request of the chart's account has needed. */
export function unused(auditLog: string, namespace: string, rights: readonly Right[]): string[] {
  const requests = requestsOf(auditLog, namespace);
  return rights.filter((right) => !requests.some((request) => covers(right, request))).map(lineOf);
}
