// SPDX-License-Identifier: Apache-2.0
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, it } from '@jest/globals';
import type { WriteRequest } from '../../../engine/actor/request.ts';
import { gateOf, isPromotionCondition, promotionCondition } from '../../../engine/gitops/index.ts';
import type { JsonObject } from '../../../engine/manifest/index.ts';
import { setOf, writeOf } from './requests.ts';

const ID = 'argoproj.io/Rollout/shop/shop';
const spec = { replicas: 2, template: { image: 'web:2' } };
const approved = { apiVersion: 'argoproj.io/v1alpha1', kind: 'Rollout', metadata: { name: 'shop' }, spec };
const status = { currentStepIndex: 1, stableRS: 'old', pauseConditions: [{ reason: 'CanaryPauseStep' }] };
const derived = [{ user: 'rollouts', kinds: ['apps/ReplicaSet'], owner: 'argoproj.io/Rollout' }];
const STATUS = { subResource: 'status' };

function judged(old: JsonObject, change: JsonObject, more: Partial<WriteRequest> = {}) {
  const set = setOf(undefined, { [ID]: approved });
  const gate = gateOf(writeOf('Rollout', [old, { ...old, ...change }], more), { environments: [], derived });
  const result = gate?.judge({
    sets: [set],
    matching: ({ value }) => (isDeepStrictEqual(value, approved) ? { set } : { findings: [] }),
  });
  return result?.findings.map(({ result, message }) => `${result}: ${message}`);
}

const unapproved = { ...spec, template: { image: 'web:3' } };
const APPROVED = ['skip: record r1 approves this Rollout'];
const DENIED = ['fail: the Rollout must not be promoted: it matches no approved set'];
const FREE = ['skip: aborting, retrying, pausing or restarting a Rollout needs no record'];

describe('a promotion', () => {
  const promotions: readonly (readonly [string, JsonObject])[] = [
    ['ends a pause', { pauseConditions: [] }],
    ['skips a step', { currentStepIndex: 2 }],
    ['promotes fully', { promoteFull: true }],
    ['declares another ReplicaSet stable', { stableRS: 'new' }],
  ];

  it.each(promotions)('that %s passes only for the approved Rollout', (_, change) => {
    const promoted = { status: { ...status, ...change } };
    expect(judged({ spec, status }, promoted, STATUS)).toEqual(APPROVED);
    expect(judged({ spec: unapproved, status }, promoted, STATUS)).toEqual(DENIED);
  });

  it('that resumes passes only for the approved Rollout', () => {
    const resumed = (base: JsonObject) =>
      judged({ spec: { ...base, paused: true } }, { spec: { ...base, paused: false } });
    expect([resumed(spec), resumed(unapproved)]).toEqual([APPROVED, DENIED]);
  });

  it('passes after an autoscaler and a restart have changed the Rollout', () => {
    const old = { spec: { ...spec, replicas: 9, restartAt: '2026-11-24T12:00:00Z' }, status };
    expect(judged(old, { status: { ...status, promoteFull: true } }, STATUS)).toEqual(APPROVED);
  });

  it.each(['system:serviceaccount:argo-rollouts:argo-rollouts', 'rollouts'])(
    'by the controller %s passes',
    (username) => {
      const by = { ...STATUS, user: { username, groups: [], extra: {} } };
      expect(judged({ spec: unapproved, status }, { status: { currentStepIndex: 2 } }, by)).toEqual([
        'skip: the Rollouts controller writes the status',
      ]);
    },
  );
});

describe('other writes to a Rollout', () => {
  const old = { spec: unapproved, status };

  it('pass without a record if they abort, retry, pause or restart', () => {
    expect(judged(old, { status: { ...status, abort: true } }, STATUS)).toEqual(FREE);
    expect(judged({ ...old, status: { abort: true } }, { status: { abort: false } }, STATUS)).toEqual(FREE);
    expect(judged(old, { spec: { ...unapproved, paused: true } })).toEqual(FREE);
    expect(judged(old, { spec: { ...unapproved, restartAt: '2026-11-24T12:00:00Z' } })).toEqual(FREE);
  });

  it('are left to the ordinary check if they change more', () => {
    expect(judged({ spec }, { spec: { ...unapproved, paused: true } })).toBeUndefined();
    expect(judged({ spec }, { spec: { replicas: 3 } }, { subResource: 'scale' })).toBeUndefined();
    const resumed = writeOf('Rollout', [
      { spec: { ...spec, paused: true } },
      { spec: { ...spec, replicas: 50 } },
    ]);
    expect(gateOf(resumed, { environments: [] })?.isComplete).toBe(false);
  });
});

describe('the condition for promotions', () => {
  it('is recognised with any controllers, but not with anything else in their place', () => {
    const condition = promotionCondition({ derived });
    expect([promotionCondition(), condition].map(isPromotionCondition)).toEqual([true, true]);
    expect(isPromotionCondition(condition.replace(", 'rollouts']", ', request.userInfo.username]'))).toBe(
      false,
    );
  });
});
