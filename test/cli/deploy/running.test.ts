// SPDX-License-Identifier: Apache-2.0
// `deploy` and `adopt` with objects that ran before the environment was protected.
import { describe, expect, it } from '@jest/globals';
import { takeoverPatch } from '../../../cli/deploy/managers.ts';

const entry = (manager: string, fieldsV1: object, more: object = {}) => ({
  ...{ manager, operation: 'Update', apiVersion: 'v1', fieldsV1, ...more },
});
const patchOf = (...managedFields: readonly object[]): unknown => {
  const patch = takeoverPatch({ metadata: { resourceVersion: '7', managedFields } });
  return patch && JSON.parse(Buffer.from(patch).toString());
};
const OTHERS = [
  entry('kube-controller-manager', { 'f:metadata': {} }),
  entry('kubectl-rollout', { 'f:spec': {} }),
  entry('kubectl', { 'f:spec': { 'f:replicas': {} } }, { subresource: 'scale' }),
];

describe('the fields of kubectl', () => {
  it('are joined with those of deploy, and other managers keep theirs', () => {
    const own = entry('countersign', { 'f:data': {} }, { operation: 'Apply' });
    const applied = entry('kubectl-client-side-apply', { 'f:data': { 'f:old': {} } });
    const edited = entry('kubectl-edit', { 'f:data': { 'f:hand': {} } });
    const fieldsV1 = { 'f:data': { '.': {}, 'f:old': {}, 'f:hand': {} } };
    expect(patchOf(applied, ...OTHERS, own, edited)).toEqual({
      metadata: { resourceVersion: '7', managedFields: [{ ...own, fieldsV1 }, ...OTHERS] },
    });
  });

  it('need no patch if there are none, or if the object is missing', () => {
    expect([patchOf(...OTHERS), takeoverPatch(undefined)]).toEqual([undefined, undefined]);
  });
});
