// SPDX-License-Identifier: Apache-2.0
// Looks at a cluster before `install` changes it. deliverers.ts finds the user, Flux and Argo CD, objects.ts lists what runs in the protected
// namespaces, operators.ts finds who writes there, and the audit finds the objects that break a rule. proposal.ts reports and asks.
// result.ts has the types.
import { listAt } from '../../../base/json/fields.ts';
import { isProtected } from '../../../engine/config/delivery.ts';
import type { Environment, Project } from '../../../engine/config/project.ts';
import type { Finding } from '../../../engine/evaluate/decide/finding.ts';
import type { Resource } from '../../../kube/resources.ts';
import { findInstallation } from '../../../project/installation.ts';
import { parseCommand } from '../../args.ts';
import { audit } from '../../audit/audit.ts';
import { namespacesOf } from '../../audit/namespaces.ts';
import { auditBatches } from '../../audit/running.ts';
import { evaluateCheck } from '../../check/evaluate.ts';
import { hostOf } from '../../io.ts';
import type { Run } from '../place.ts';
import { currentUser, gitopsTools, missingDeliverers } from './deliverers.ts';
import { customResources, type ListedObject, objectsIn } from './objects.ts';
import { findOperators } from './operators.ts';
import type { Occupied, Survey } from './result.ts';

const WORKLOADS = new Set(['Pod', 'Deployment', 'StatefulSet', 'DaemonSet', 'Job', 'CronJob']);
const isWorkload = ({ resource, object }: ListedObject): boolean =>
  WORKLOADS.has(resource.kind) && (resource.kind !== 'Pod' || !hasOwner(object));
const hasOwner = (object: unknown): boolean => listAt(object, 'metadata', 'ownerReferences').length > 0;

/**
 * @param installed the Project in force. Its namespaces are protected already, so nothing is proposed for them
 * @param removed the Project of a server that was removed, whose approvals still count
 */
export async function surveyCluster(
  run: Run,
  installed: Project | undefined,
  removed?: Project,
): Promise<Survey> {
  const { api, io, found } = run;
  const { project } = found;
  const { openAuditListing } = await import('../../../webhook/index.ts');
  const listing = await openAuditListing(api, { without: [], hasAllRoles: false });
  const existing = await listing.namespaces();
  const protectedBy = (one: Project) =>
    Promise.all(
      one.environments
        .filter(
          (environment) => isProtected(environment) && [undefined, run.cluster].includes(environment.cluster),
        )
        .map(async (environment) => {
          const namespaces = await namespacesOf({ project: one, environment }, api, listing);
          return { environment, namespaces: namespaces.filter((name) => name !== 'kube-system') };
        }),
    );
  const places = await protectedBy(project);
  const earlier = new Set(
    installed && (await protectedBy(installed)).flatMap(({ namespaces }) => namespaces),
  );
  const former = new Set(removed && (await protectedBy(removed)).flatMap(({ namespaces }) => namespaces));
  const namespaces = [...new Set(places.flatMap((one) => one.namespaces))].sort();
  const [user, tools, custom] = await Promise.all([currentUser(api), gitopsTools(api), customResources(api)]);
  const leftOut = (message: string): void => hostOf(io).note(`not examined: ${message}`);
  const objects = await objectsIn(
    api,
    namespaces.filter((name) => existing.has(name)),
    { custom, leftOut },
  );
  const fresh = objects.filter(({ namespace }) => !earlier.has(namespace));
  const occupied: Occupied[] = [];
  for (const { environment, namespaces: own } of places) {
    const workloads = fresh.filter((one) => own.includes(one.namespace) && isWorkload(one));
    const used = [...new Set(workloads.map(({ namespace }) => namespace))];
    if (used.length > 0)
      occupied.push({
        environment,
        namespaces: used,
        isInForce: own.some((name) => earlier.has(name)),
        wasProtected: used.every((name) => former.has(name)),
        workloads: workloads.length,
        failures: await failuresIn(run, environment, used),
      });
  }
  return {
    tools,
    deliverers: missingDeliverers(project, user, tools),
    operators: await findOperators(api, fresh, { project, custom }),
    namespaces,
    missing: namespaces.filter((name) => !existing.has(name)),
    custom: custom.filter((one) => isOfDeliverer(one) || objects.some(({ resource }) => resource === one)),
    occupied,
  };
}

/** The findings that `countersign audit` would fail for. */
async function failuresIn(
  { args: own, io, reader, found }: Run,
  environment: Environment,
  namespaces: readonly string[],
): Promise<readonly Finding[]> {
  const access = ['kubeconfig', 'context'].flatMap((flag) =>
    own.list(flag).map((value) => `--${flag}=${value}`),
  );
  const args = parseCommand(audit, [...access, ...namespaces.map((name) => `--namespaces=${name}`)]);
  const settings = {
    args,
    failOn: 'fail',
    key: undefined,
    installation: findInstallation(),
    reader,
    found,
    tokens: {},
  } as const;
  const quiet = { ...io, err: () => undefined };
  const failures: Finding[] = [];
  for await (const { sources, inventory } of auditBatches(args, quiet, {
    project: found.project,
    environment,
  })) {
    const running = { sources, warnings: [], unstable: [] };
    const { evaluation } = await evaluateCheck(environment, { ...settings, running, inventory }, quiet);
    failures.push(
      ...evaluation.decision.findings.filter(({ result }) => result === 'fail' || result === 'error'),
    );
  }
  return failures;
}

/** The first change with Flux often brings its own HelmRelease, and is confirmed only if the server may read that. */
const isOfDeliverer = ({ group, kind, isNamespaced }: Resource): boolean =>
  isNamespaced &&
  (group.endsWith('.toolkit.fluxcd.io') || (group === 'argoproj.io' && kind === 'Application'));
