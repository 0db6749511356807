// SPDX-License-Identifier: Apache-2.0
import { expect, it } from '@jest/globals';
import { denied, withNextSteps } from '../../../engine/delivery/findings.ts';

const SHOP = { name: 'shop', tier: 'production', namespaces: ['shop'] } as const;
const DEPLOY = 'to have a change approved and applied, run: countersign deploy PATH --env shop';

it.each([
  ['content', undefined, DEPLOY],
  ['record', 'run countersign check again, and publish the new bundle', DEPLOY],
  ['secret', 'add the key', `add the key; ${DEPLOY}`],
  [
    'record',
    'to go back, sign and publish: countersign rollback sha256:0',
    'to go back, run: countersign deploy --rollback --env shop',
  ],
  [
    'delete',
    'list it with countersign check --delete FILE',
    'to have it deleted, leave it out of the manifests and run: countersign deploy PATH --env shop',
  ],
] as const)(
  'with deployers or a server, a denial at the step %s with the advice %s names deploy',
  (step, remedy, expected) => {
    const findings = [denied(step, { message: 'no', ...(remedy && { remedy }) })];
    const both = [
      withNextSteps(findings, { ...SHOP, deployers: ['alice'] }, () => ''),
      withNextSteps(findings, SHOP, () => '', true),
    ];
    expect(both.map(([first]) => first?.remedy)).toEqual([expected, expected]);
  },
);
