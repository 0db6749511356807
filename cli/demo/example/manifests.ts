// SPDX-License-Identifier: Apache-2.0
// The manifests of the example's applications, with the mistakes that the story needs.
import { hash } from 'node:crypto';
import type { Purpose } from '../../../engine/record/purpose.ts';
import { type Application, type EnvironmentName, namespaceOf, REGISTRY, repositoryOf } from './cast.ts';

/** A mistake that a rule finds. */
export type Flaw =
  | 'latest'
  | 'foreign-registry'
  | 'privileged'
  | 'root'
  | 'no-limits'
  | 'password'
  | 'host-network'
  | 'host-path';

/** One version of an application. */
export interface Release {
  readonly application: Application;
  readonly version: string;
  /** The revision that the job states, if it differs from the version. */
  readonly revision?: string;
  readonly replicas?: number;
  readonly variables?: Readonly<Record<string, string>>;
  readonly flaws?: readonly Flaw[];
  /** What the job tells the approvers. */
  readonly purpose?: Purpose;
}

/** The value in the Secret of the flaw `password`. No page may show it. */
export const EXAMPLE_PASSWORD = 'example-password-that-no-page-shows';

const has = ({ flaws = [] }: Release, flaw: Flaw): boolean => flaws.includes(flaw);
const only = (isWanted: boolean, text: string): string => (isWanted ? text : '');

/** A made-up commit that stays the same for a release. */
export const commitOf = ({ application, version, flaws = [] }: Release): string =>
  hash('sha1', `${application.name} ${version} ${flaws.join()}`);

function imageOf(release: Release): string {
  const registry = has(release, 'foreign-registry') ? 'docker.io' : REGISTRY;
  const repository = `${registry}/${repositoryOf(release.application)}`;
  if (has(release, 'latest')) return `${repository}:latest`;
  return `${repository}:${release.version}@sha256:${hash('sha256', repository + release.version)}`;
}

function containerOf(release: Release): string {
  const variables = Object.entries({ LOG_LEVEL: 'info', ...release.variables });
  return `
        - name: ${release.application.name}
          image: ${imageOf(release)}
          env:${variables.map(([name, value]) => `\n            - name: ${name}\n              value: ${JSON.stringify(value)}`).join('')}
          securityContext:${only(has(release, 'privileged'), '\n            privileged: true')}
            allowPrivilegeEscalation: ${has(release, 'privileged')}
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: 100m, memory: 256Mi}${only(!has(release, 'no-limits'), '\n            limits: {memory: 256Mi}')}`;
}

const LOG_VOLUME = `
          volumeMounts:
            - {name: logs, mountPath: /logs, readOnly: true}
      volumes:
        - name: logs
          hostPath: {path: /var/log/pods}`;

function workloadOf(release: Release, metadata: string): string {
  const { name, kind = 'Deployment' } = release.application;
  return `apiVersion: apps/v1
kind: ${kind}
${metadata}
spec:${only(kind === 'Deployment', `\n  replicas: ${release.replicas ?? 3}`)}
  selector:
    matchLabels: {app: ${name}}
  template:
    metadata:
      labels: {app: ${name}}
    spec:${only(has(release, 'host-network'), '\n      hostNetwork: true')}
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: ${!has(release, 'root')}
        runAsUser: ${has(release, 'root') ? 0 : 10001}
        seccompProfile: {type: RuntimeDefault}
      containers:${containerOf(release)}${only(has(release, 'host-path'), LOG_VOLUME)}
`;
}

/** The file that a pipeline checks and applies. */
export function manifestOf(release: Release, environment: EnvironmentName): string {
  const { name, group, team, kind } = release.application;
  const metadata = `metadata:
  name: ${name}
  namespace: ${namespaceOf(group, environment)}
  labels: {app: ${name}, team: ${JSON.stringify(team)}}`;
  const service = `apiVersion: v1
kind: Service
${metadata}
spec:
  selector: {app: ${name}}
  ports:
    - {name: http, port: 80, targetPort: 8080}
`;
  const secret = `apiVersion: v1
kind: Secret
${metadata}
stringData:
  password: ${EXAMPLE_PASSWORD}
`;
  return [
    workloadOf(release, metadata),
    only(kind === undefined, service),
    only(has(release, 'password'), secret),
  ]
    .filter(Boolean)
    .join('---\n');
}
