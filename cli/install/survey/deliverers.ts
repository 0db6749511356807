// SPDX-License-Identifier: Apache-2.0
// Finds who applies changes in a cluster: the user of the kubeconfig, and Flux and Argo CD.
import { at, textAt } from '../../../base/json/fields.ts';
import { type Deliverer, isProtected, type Tool } from '../../../engine/config/delivery.ts';
import type { Project } from '../../../engine/config/project.ts';
import { deliverersOf, userInfoOf } from '../../../engine/delivery/actor/index.ts';
import { type GitopsTool, STANDARD_USERS } from '../../../engine/delivery/actor/tools.ts';
import { ClusterError } from '../../../kube/error.ts';
import type { ClusterApi } from '../../../kube/index.ts';
import { freeName } from '../../audit/learn/propose.ts';
import { listAll } from './objects.ts';

export const TOOL_TITLES = { flux: 'Flux', 'argo-cd': 'Argo CD' } as const;

/** The workloads that apply objects, by the end of their names. */
const CONTROLLERS: Readonly<Record<GitopsTool, RegExp>> = {
  flux: /(?:^|-)(?:kustomize|helm)-controller$/,
  'argo-cd': /argo-?cd-(?:application-controller|server)$/,
};

export interface FoundTool {
  readonly tool: GitopsTool;
  readonly users: readonly string[];
}

/** Asks the API server who the user is. Rejects with {ClusterError} CLUSTER_* */
export async function currentUser(api: ClusterApi): Promise<ReturnType<typeof userInfoOf>> {
  for (const version of ['v1', 'v1beta1']) {
    const apiVersion = `authentication.k8s.io/${version}`;
    const body = { apiVersion, kind: 'SelfSubjectReview' };
    const { value } = await api.ask({ method: 'POST', path: `/apis/${apiVersion}/selfsubjectreviews`, body });
    if (value !== undefined) return userInfoOf(at(value, 'status'));
  }
  throw new ClusterError('CLUSTER_UNAVAILABLE', 'the API server cannot say who you are', {
    hint: 'install requires Kubernetes 1.27 or later; deploy/README.md shows how to install with Helm',
  });
}

export async function gitopsTools(api: ClusterApi): Promise<readonly FoundTool[]> {
  const selector = encodeURIComponent('app.kubernetes.io/part-of in (flux,argocd)');
  const lists = ['deployments', 'statefulsets'].map((name) =>
    listAll(api, `/apis/apps/v1/${name}?labelSelector=${selector}`),
  );
  const workloads = (await Promise.all(lists)).flat();
  const accounts = await listAll(api, '/api/v1/namespaces/flux-system/serviceaccounts');
  const userOf = (one: unknown, account: string | undefined): string =>
    `system:serviceaccount:${textAt(one, 'metadata', 'namespace')}:${account ?? 'default'}`;
  return (['flux', 'argo-cd'] as const).flatMap((tool) => {
    const isController = (one: unknown): boolean =>
      CONTROLLERS[tool].test(textAt(one, 'metadata', 'name') ?? '');
    const users = [
      ...workloads
        .filter(isController)
        .map((one) => userOf(one, textAt(one, 'spec', 'template', 'spec', 'serviceAccountName'))),
      ...accounts.filter(isController).map((one) => userOf(one, textAt(one, 'metadata', 'name'))),
    ];
    return users.length === 0 ? [] : [{ tool, users: [...new Set(users)].sort() }];
  });
}

/** The entries that the Project lacks for this user and these tools. */
export function missingDeliverers(
  project: Project,
  user: ReturnType<typeof userInfoOf>,
  tools: readonly FoundTool[],
): readonly Deliverer[] {
  const taken = new Set(project.deliverers?.map(({ name }) => name));
  const isListed = (one: typeof user, tool: Tool): boolean =>
    project.environments
      .filter(isProtected)
      .some(({ name }) => deliverersOf(one, project, name).some((entry) => entry.tools?.includes(tool))) ||
    !project.environments.some(isProtected);
  const own = { tools: ['helm', 'kubectl'], users: [user.username] } as const;
  return [
    ...(isListed(user, 'helm') ? [] : [{ name: freeName(user.username, taken), ...own }]),
    ...tools
      .filter(
        ({ tool, users }) => !users.every((username) => isListed({ username, groups: [], extra: {} }, tool)),
      )
      .map(({ tool, users }) => ({
        name: freeName(tool, taken),
        tools: [tool],
        ...(users.every((one) => STANDARD_USERS[tool].includes(one)) ? {} : { users }),
      })),
  ];
}
