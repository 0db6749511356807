// SPDX-License-Identifier: Apache-2.0
// A check of `countersign doctor`: whether the Project lists this cluster under `clusters`. With that list, approved records count only in
// the listed clusters. A cluster is identified by the uid of its namespace kube-system.
import type { Project } from '../../../engine/config/project.ts';
import { ownServer } from '../../../project/installed.ts';
import { type Diagnosis, diagnosesFor } from '../diagnosis.ts';

/**
 * Passes if an entry of `clusters` has this cluster's `uid`, and also its `name` if the server was given one. Warns if the Project has no
 * list, and fails otherwise. `details` is the entry to paste.
 * @param name the name that the server has for its cluster, if any
 */
export function checkEnrolment(project: Project, name: string | undefined, uid: string): Diagnosis {
  const { ok, warn, fail } = diagnosesFor('enrolment');
  const { clusters, recordSources = [] } = project;
  // Such a server reads no records but its own, so there is nothing to confuse.
  const isOnlyOwn = recordSources.every((source) => 'ledger' in source && source.ledger === 'own');
  if (clusters === undefined && isOnlyOwn && ownServer(project)?.uid === uid)
    return ok('the server of the Project belongs to this cluster, and is its only record source');
  const named = (clusters ?? []).filter((one) => name === undefined || one.name === name);
  const found = named.find((one) => one.uid === uid);
  if (found !== undefined) return ok(`this cluster is enrolled as ${JSON.stringify(found.name)}`);
  const [only] = named.length === 1 ? named : [];
  const details = ['clusters:', `  - {name: ${JSON.stringify(name ?? only?.name ?? 'main')}, uid: ${uid}}`];
  if (clusters === undefined)
    return {
      ...warn(
        'the Project enrols no cluster, so its records count in any cluster',
        'add these lines to countersign.yaml',
      ),
      details,
    };
  const why =
    only === undefined
      ? 'the Project does not enrol this cluster'
      : `the Project enrols ${JSON.stringify(only.name)} with another uid (${only.uid})`;
  const hint =
    'check the kubeconfig, then put this entry into countersign.yaml; docs/operate/bootstrap.md has the steps for a rebuilt cluster';
  return { ...fail(`${why}, so no record counts here until people reinstate sets`, hint), details };
}
