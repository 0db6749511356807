// SPDX-License-Identifier: Apache-2.0
// The objects that the night shift works on.
import { field } from '../api.ts';
import { cronJob, workload } from '../healing/objects.ts';

/** The definition of Argo Rollouts, as far as a pause needs it. */
export const ROLLOUTS = {
  metadata: { name: 'rollouts.argoproj.io' },
  spec: {
    ...{ group: 'argoproj.io', scope: 'Namespaced', names: { plural: 'rollouts', kind: 'Rollout' } },
    versions: [
      {
        ...{ name: 'v1alpha1', served: true, storage: true },
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
};

const yearly = (name: string): object => {
  const made = cronJob(name, []);
  return { ...made, spec: { schedule: '0 3 29 2 *', jobTemplate: field(made, 'spec', 'jobTemplate') } };
};

/** The approved objects, with this number of replicas for `api`. */
export const objectsWith = (replicas: number): readonly object[] => [
  workload('Deployment', 'api', [], replicas),
  ...['web', 'queue', 'search', 'fix'].map((name) => workload('Deployment', name, [])),
  ...['report', 'backup'].map(yearly),
  { ...workload('Deployment', 'canary', []), apiVersion: 'argoproj.io/v1alpha1', kind: 'Rollout' },
];
