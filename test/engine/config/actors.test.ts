// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import { actorFaults } from '../../../engine/config/actors.ts';

const environments = [{ name: 'production' }];
const faultsOf = (stated: Parameters<typeof actorFaults>[0]): readonly string[] =>
  actorFaults({ ...stated, environments }).map(({ pointer, message }) => `${pointer}: ${message}`);

describe('the deliverers, operators and clusters of a Project', () => {
  it('may be Flux by default, a group, and an operator in a declared environment', () => {
    expect(
      faultsOf({
        deliverers: [
          { name: 'flux', tools: ['flux'] },
          { name: 'ci', groups: ['system:serviceaccounts:ci'] },
        ],
        derived: [
          {
            user: 'system:serviceaccount:a:b',
            kinds: ['Secret', 'apps/Deployment'],
            environments: ['production'],
          },
        ],
        clusters: [
          { name: 'a', uid: '1' },
          { name: 'b', uid: '2' },
        ],
      }),
    ).toEqual([]);
  });

  it('refuse a deliverer that is repeated, or matches nobody or everybody', () => {
    expect(
      faultsOf({
        deliverers: [
          { name: 'ci', tools: ['helm'] },
          {
            name: 'ci',
            groups: ['system:authenticated'],
            users: ['system:anonymous', 'system:serviceaccount:ci'],
            environments: ['prod'],
          },
        ],
      }),
    ).toEqual([
      '/deliverers/1/name: deliverer "ci" is declared twice',
      '/deliverers/0: deliverer "ci" matches nobody: give it users or groups; only flux and argo-cd have default users',
      '/deliverers/1/users/0: "system:anonymous" is every anonymous client: name the user that the program signs in as',
      '/deliverers/1/users/1: "system:serviceaccount:ci" must be system:serviceaccount:NAMESPACE:NAME',
      '/deliverers/1/groups/0: group "system:authenticated" contains every user: name a narrower group, or users',
      '/deliverers/1/environments/0: environment "prod" is not declared under environments',
    ]);
  });

  it('refuse an operator that could never match, and a repeated cluster', () => {
    const cluster = { name: 'eu', uid: '1' };
    expect(
      faultsOf({
        derived: [{ user: 'system:serviceaccounts:a', kinds: ['Deployment'], owner: 'v1/Secret' }],
        clusters: [cluster, cluster],
      }),
    ).toEqual([
      '/derived/0/user: "system:serviceaccounts:a" is a group: name one user',
      '/derived/0/kinds/0: kind "Deployment" needs its API group, as in apps/Deployment',
      '/derived/0/owner: kind "v1/Secret" must be written as Secret, without a group or a version',
      '/clusters/1/name: cluster "eu" is declared twice',
      '/clusters/1/uid: the cluster with uid "1" is declared twice',
    ]);
  });
});

describe('the key onCall', () => {
  it('is refused if it matches nobody or everybody, or lacks the images for debug', () => {
    const faults = actorFaults({
      onCall: [
        {
          groups: ['sre'],
          may: ['debug'],
          debugImages: ['registry.example/debug'],
          environments: ['production'],
        },
        { groups: ['system:authenticated'], may: ['scale', 'debug'], environments: ['other'] },
        { may: ['scale'], debugImages: ['registry.example/'] },
      ],
      environments: [
        {
          name: 'production',
          onCall: [{ users: ['system:anonymous'], may: ['pause'], environments: ['production'] }],
        },
      ],
    });
    expect(faults.map(({ pointer }) => pointer)).toEqual([
      ...['/onCall/1/groups/0', '/onCall/1/may/1', '/onCall/1/environments/0'],
      ...['/onCall/2', '/onCall/2/debugImages', '/onCall/2/debugImages/0'],
      ...['/environments/0/onCall/0/users/0', '/environments/0/onCall/0/environments'],
    ]);
  });
});
