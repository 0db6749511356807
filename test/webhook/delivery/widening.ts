// SPDX-License-Identifier: Apache-2.0
// The first of Argo CD's two requests for a role or a binding, which appends to the stored list.
import { describe, expect, it } from '@jest/globals';
import type { JsonObject } from '../../../engine/manifest/index.ts';
import { openWorld, rulesOf, type Thing } from './world.ts';

const GROUP = 'rbac.authorization.k8s.io';
const ABOUT = { apiVersion: `${GROUP}/v1`, metadata: { name: 'web', namespace: 'shop' } };
const DELIVERERS = [
  { name: 'ci', users: ['ci'], tools: ['helm'] },
  { name: 'argo', users: ['argo'], tools: ['argo-cd'] },
] as const;

const role = (...rules: readonly JsonObject[]): Thing => ({ ...ABOUT, kind: 'Role', rules });
const binding = (...names: readonly string[]): Thing => ({
  ...{ ...ABOUT, kind: 'RoleBinding', roleRef: { apiGroup: GROUP, kind: 'Role', name: 'web' } },
  subjects: names.map((name) => ({ kind: 'User', name })),
});

const STORED = { apiGroups: [''], resources: ['services'], verbs: ['get'] };
const UNNAMED = { apiGroups: [''], resources: ['configmaps'], verbs: ['get'] };
const PART = { ...UNNAMED, resourceNames: ['a'] };
const APPROVED = { ...UNNAMED, resourceNames: ['a', 'b'], verbs: ['get', 'watch'] };

describe('a widened role or binding', () => {
  it('passes only for Argo CD, and only with additions that the approved object has', async () => {
    const world = await openWorld({ project: { deliverers: DELIVERERS } });
    await world.deploy([role(STORED), binding('ann')]);
    await world.publish([role(APPROVED), binding('ben')]);
    const ask = async (thing: Thing, user = 'argo'): Promise<unknown> =>
      rulesOf(await world.apply(thing, { user, dryRun: true }))
        .slice(0, 2)
        .join(', ')
        .replace(/\/\d.*/, '');
    const labelled = { ...role(STORED, PART), metadata: { ...ABOUT.metadata, labels: { team: 'a' } } };
    expect({
      part: await ask(role(STORED, PART)),
      subject: await ask(binding('ann', 'ben')),
      otherDeliverer: await ask(role(STORED, PART), 'ci'),
      otherVerb: await ask(role(STORED, { ...PART, verbs: ['delete'] })),
      allNames: await ask(role(STORED, UNNAMED)),
      changedStored: await ask(role({ ...STORED, verbs: ['delete'] }, PART)),
      otherSubject: await ask(binding('ann', 'ben', 'eve')),
      label: await ask(labelled),
    }).toEqual({
      part: 'approved, kept /rules',
      subject: 'approved, kept /subjects',
      otherDeliverer: 'content, content /rules',
      otherVerb: 'content, content /rules',
      allNames: 'content, content /rules',
      changedStored: 'content, content /rules',
      otherSubject: 'content, content /subjects',
      label: 'content, content /metadata/labels/team',
    });
  });
});
