// SPDX-License-Identifier: Apache-2.0
// Validates the keys of the Project that name Kubernetes users and clusters: `deliverers` (users that apply approved objects), `derived`
// (operators whose writes need no record), `onCall` and `clusters`. It finds the mistakes that the JSON Schema cannot.
import { parseReference } from '../manifest/index.ts';
import type { Deliverer, DerivedWrites, ProjectDelivery } from './delivery.ts';
import type { OnCall, OnCallSettings } from './on_call.ts';
import type { SchemaFault } from './schema.ts';

type ActorSettings = ProjectDelivery & {
  readonly environments?: readonly (OnCallSettings & { readonly name: string })[];
};

const EVERYBODY: Readonly<Record<string, string>> = {
  'system:authenticated': 'every user',
  'system:unauthenticated': 'every anonymous client',
  'system:serviceaccounts': 'every service account',
};

const CORE_KINDS =
  `Binding ConfigMap Endpoints Event LimitRange Namespace Node PersistentVolume PersistentVolumeClaim Pod PodTemplate
  ReplicationController ResourceQuota Secret Service ServiceAccount`.split(/\s+/);

/** Finds entries that are declared twice, that match nobody, or that match everybody. */
export function actorFaults({
  deliverers = [],
  derived = [],
  onCall = [],
  clusters = [],
  environments = [],
}: ActorSettings): readonly SchemaFault[] {
  const names = environments.map(({ name }) => name);
  const within = (key: string, index: number, faults: readonly SchemaFault[]): readonly SchemaFault[] =>
    faults.map(({ message, pointer }) => ({ message, pointer: `/${key}/${index}${pointer}` }));
  return [
    ...twice(
      'deliverer',
      deliverers.map(({ name }) => name),
      (index) => `/deliverers/${index}/name`,
    ),
    ...deliverers.flatMap((one, index) =>
      within('deliverers', index, [...delivererFaults(one), ...unknownIn(one, names)]),
    ),
    ...derived.flatMap((one, index) =>
      within('derived', index, [...derivedFaults(one), ...unknownIn(one, names)]),
    ),
    ...onCall.flatMap((one, index) =>
      within('onCall', index, [...onCallFaults(one), ...unknownIn(one, names)]),
    ),
    ...environments.flatMap(({ onCall: own = [] }, place) =>
      own.flatMap((one, index) =>
        within(`environments/${place}/onCall`, index, [...onCallFaults(one), ...misplaced(one)]),
      ),
    ),
    ...twice(
      'cluster',
      clusters.map(({ name }) => name),
      (index) => `/clusters/${index}/name`,
    ),
    ...twice(
      'the cluster with uid',
      clusters.map(({ uid }) => uid),
      (index) => `/clusters/${index}/uid`,
    ),
  ];
}

const twice = (
  what: string,
  values: readonly string[],
  pointerOf: (index: number) => string,
): readonly SchemaFault[] =>
  values.flatMap((value, index) =>
    values.indexOf(value) === index
      ? []
      : [{ message: `${what} ${JSON.stringify(value)} is declared twice`, pointer: pointerOf(index) }],
  );

const unknownIn = (
  { environments = [] }: Deliverer | DerivedWrites | OnCall,
  names: readonly string[],
): readonly SchemaFault[] =>
  environments.flatMap((name, index) =>
    names.includes(name)
      ? []
      : [
          {
            message: `environment ${JSON.stringify(name)} is not declared under environments`,
            pointer: `/environments/${index}`,
          },
        ],
  );

function delivererFaults({ name, tools = [], users, groups }: Deliverer): readonly SchemaFault[] {
  if (users === undefined && groups === undefined && !tools.includes('flux') && !tools.includes('argo-cd'))
    return [
      {
        message: `deliverer ${JSON.stringify(name)} matches nobody: give it users or groups; only flux and argo-cd have default users`,
        pointer: '',
      },
    ];
  return memberFaults(users, groups);
}

function onCallFaults({ users, groups, may, debugImages }: OnCall): readonly SchemaFault[] {
  const faultIf = (isFault: boolean, message: string, pointer: string): readonly SchemaFault[] =>
    isFault ? [{ message, pointer }] : [];
  const mayDebug = may.includes('debug');
  return [
    ...faultIf(
      users === undefined && groups === undefined,
      'this entry of onCall matches nobody: give it users or groups',
      '',
    ),
    ...memberFaults(users, groups),
    ...faultIf(
      mayDebug && debugImages === undefined,
      '"debug" requires debugImages: list the repositories of the images that it may start',
      `/may/${may.indexOf('debug')}`,
    ),
    ...faultIf(
      !mayDebug && debugImages !== undefined,
      'debugImages has no effect: add "debug" to may',
      '/debugImages',
    ),
    ...(debugImages ?? []).flatMap((image, index) =>
      faultIf(
        parseReference(image).registry === '',
        `${JSON.stringify(image)} must be a repository or an image, such as registry.example/debug`,
        `/debugImages/${index}`,
      ),
    ),
  ];
}

const misplaced = ({ environments }: OnCall): readonly SchemaFault[] =>
  environments === undefined
    ? []
    : [
        {
          message:
            'an entry of an environment holds only there: move it to the top of the Project, or remove environments',
          pointer: '/environments',
        },
      ];

/** Finds users and groups that stand for everybody. */
function memberFaults(users: Deliverer['users'], groups: Deliverer['groups']): readonly SchemaFault[] {
  return [
    ...(users ?? []).flatMap((user, index) => userFaults(user, `/users/${index}`)),
    ...(groups ?? []).flatMap((group, index) =>
      Object.hasOwn(EVERYBODY, group)
        ? [
            {
              message: `group ${JSON.stringify(group)} contains ${EVERYBODY[group]}: name a narrower group, or users`,
              pointer: `/groups/${index}`,
            },
          ]
        : [],
    ),
  ];
}

const derivedFaults = ({ user, kinds, owner }: DerivedWrites): readonly SchemaFault[] => [
  ...userFaults(user, '/user'),
  ...kinds.flatMap((kind, index) => kindFaults(kind, `/kinds/${index}`)),
  ...(owner === undefined ? [] : kindFaults(owner, '/owner')),
];

function userFaults(user: string, pointer: string): readonly SchemaFault[] {
  const fault = (what: string): readonly SchemaFault[] => [
    { message: `${JSON.stringify(user)} ${what}`, pointer },
  ];
  if (user === 'system:anonymous')
    return fault('is every anonymous client: name the user that the program signs in as');
  if (Object.hasOwn(EVERYBODY, user) || user.startsWith('system:serviceaccounts:'))
    return fault('is a group: name one user');
  return user.startsWith('system:serviceaccount:') && !/^system:serviceaccount:[^:]+:[^:]+$/.test(user)
    ? fault('must be system:serviceaccount:NAMESPACE:NAME')
    : [];
}

function kindFaults(kind: string, pointer: string): readonly SchemaFault[] {
  if (/^(?:core|v1)\//.test(kind))
    return [
      {
        message: `kind ${JSON.stringify(kind)} must be written as ${kind.slice(kind.indexOf('/') + 1)}, without a group or a version`,
        pointer,
      },
    ];
  return kind.includes('/') || CORE_KINDS.includes(kind)
    ? []
    : [{ message: `kind ${JSON.stringify(kind)} needs its API group, as in apps/Deployment`, pointer }];
}
