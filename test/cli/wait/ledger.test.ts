// SPDX-License-Identifier: Apache-2.0
// The statements of a webhook in a real ledger, from the search to the result.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { generateKeyPair, readSigner } from '../../../attest/index.ts';
import { signEntry } from '../../../attest/ledger/entry.ts';
import type { Args } from '../../../cli/args.ts';
import { ledgerSource } from '../../../cli/wait/statements.ts';
import type { DriftPredicate } from '../../../engine/delivery/drift/predicates.ts';
import type { Goal } from '../../../engine/delivery/gitops/progress/reported.ts';
import type { AppliedPredicate } from '../../../engine/delivery/timeline/applied.ts';
import { type DeliveryEvent, GONE } from '../../../engine/delivery/timeline/events.ts';
import {
  appliedStatement,
  driftStatement,
  eventStatements,
} from '../../../engine/delivery/timeline/statements.ts';
import { DECISION_PREDICATE_TYPE } from '../../../engine/record/predicate.ts';
import { openState } from '../../../project/ledger/state.ts';
import { worldOf } from '../world.ts';

const state = mkdtempSync(join(tmpdir(), 'countersign-wait-'));
const [webhook, stranger] = [
  readSigner(generateKeyPair().privateKeyPem),
  readSigner(generateKeyPair().privateKeyPem),
];
const io = worldOf();
const ledger = openState(state, webhook, io);
afterAll(async () => {
  await ledger.close();
  rmSync(state, { recursive: true });
});

const [SET, NEXT, RECORD] = ['a'.repeat(64), 'b'.repeat(64), 'c'.repeat(64)];
const [WEB, API] = ['/ConfigMap/shop/web', '/ConfigMap/shop/api'];
const EU = { name: 'eu', uid: 'eu-1' };
const at = (minute: number): string => new Date(Date.UTC(2026, 10, 24, 11, minute)).toISOString();
const args: Args = {
  positionals: [],
  text: (name) => (name === 'state' ? state : undefined),
  list: () => [],
  has: () => false,
};

let count = 0;
/** An environment of its own in the ledger. The record of its set is from minute 10. */
function story(digest = 'approved') {
  const environment = `production-${++count}`;
  const append = async (statement: string, signer = webhook) =>
    ledger.enter(await signEntry(Buffer.from(statement), signer));
  const happens = (event: DeliveryEvent, cluster = EU) =>
    append(eventStatements([event], { environment, cluster, time: event.time })[0] ?? '');
  return {
    happens,
    starts: (minute: number) =>
      happens({
        kind: 'started',
        set: SET,
        record: RECORD,
        how: 'applied',
        approvedAt: at(10),
        time: at(minute),
      }),
    reports: (minute: number, more: Partial<AppliedPredicate> = {}, signer = webhook) => {
      const lists = {
        missing: [],
        extra: [],
        unseen: [],
        counts: { objects: 1, missing: 0, extra: 0, unseen: 0 },
      };
      const about = { environment, cluster: EU, time: at(minute), record: { sha256: RECORD } };
      const isConfirmed = more.status === undefined;
      const times = isConfirmed ? { completeAt: at(minute) } : {};
      return append(
        appliedStatement(SET, { ...about, status: 'complete', ...times, ...lists, ...more }),
        signer,
      );
    },
    drifts: (minute: number, more: Partial<DriftPredicate>) =>
      append(driftStatement({ environment, cluster: EU, time: at(minute), began: [], ended: [], ...more })),
    admits: (minute: number, verdict: string, id = WEB) => {
      const findings = [{ rule: 'delivery.content', result: 'fail' }];
      const about = { id: 'd1', phase: 'admission', verdict, time: at(minute), scope: { environment } };
      const predicate = { ...about, set: { objects: [{ id }] }, findings, requester: { id: 'carol' } };
      const head = { _type: 'https://in-toto.io/Statement/v1', subject: [{ digest: { sha256: NEXT } }] };
      return append(JSON.stringify({ ...head, predicateType: DECISION_PREDICATE_TYPE, predicate }));
    },
    async seen(cluster: AppliedPredicate['cluster'] = {}, countsDenials = true, goal: Goal = 'complete') {
      const change = {
        ...{ environment, set: SET, record: RECORD, time: at(10), objects: new Map([[WEB, digest]]) },
        ...{ id: 'r1', listing: '', revision: undefined, refusal: undefined, files: undefined },
      };
      const source = await ledgerSource(args, { change, cluster, countsDenials, goal, found: undefined }, io);
      const { state, message, details = [] } = await source.look().finally(() => source.close());
      return [`${state}: ${message}`, ...details].join('\n');
    },
  };
}

const NOTHING = 'waiting: no object of the set has arrived';
const REPAIR = 'next: apply the set again; kubectl replace also removes fields that others have added';
const COMPLETE = 'applied: complete, with 1 of 1 objects read back';

describe('the statements about a set', () => {
  it('move its status from unseen through partial to complete', async () => {
    const { seen, starts, reports } = story();
    expect(await seen()).toBe(NOTHING);
    await starts(11);
    expect(await seen()).toBe('waiting: some objects have arrived');
    await reports(21, {
      status: 'partial',
      missing: [WEB],
      counts: { objects: 1, missing: 1, extra: 0, unseen: 0 },
    });
    expect(await seen()).toBe(`partial: objects: 1, missing: 1, left over: 0\nmissing: ${WEB}`);
    await reports(22);
    expect(await seen()).toBe(COMPLETE);
  });

  it('are no success if the set was only admitted', async () => {
    const { seen, reports, happens } = story();
    await happens({
      kind: 'admitted',
      set: SET,
      record: RECORD,
      how: 'applied',
      since: at(11),
      time: at(11),
    });
    expect(await seen()).toBe(
      'waiting: the webhook has allowed objects of the set, but the server has found none in the cluster',
    );
    await reports(12, { status: 'admitted' });
    expect(await seen()).toBe(
      'admitted: admitted, not confirmed: the server has no connection to the cluster, so it cannot read objects back\nnext: start countersign serve with --in-cluster or --kubeconfig',
    );
  });

  it('say ready only with the time of readiness, and name the workloads until then', async () => {
    const { seen, reports, admits } = story();
    const ready = () => seen({}, true, 'ready');
    await reports(11, { status: 'complete' });
    const earlier = 'complete, with 1 of 1 objects seen by an earlier release, which read nothing back';
    expect([await seen(), await ready()]).toEqual([
      `applied: ${earlier}`,
      `waiting: ${earlier}, so the set does not count as ready\nnext: upgrade the server, and start it with --in-cluster or --kubeconfig`,
    ]);
    const counts = { objects: 2, missing: 0, extra: 0, unseen: 1, unconfirmed: 1, unready: 1 };
    await Promise.all([reports(12, { counts, unready: [WEB], unconfirmed: [API] }), admits(13, 'deny')]);
    expect(await ready()).toBe(
      `waiting: complete, with 1 of 2 objects read back (Secrets and finished hooks or Jobs need not be), but not ready: ${WEB}\nunready: ${WEB}\nunconfirmed: ${API}`,
    );
    await reports(14, { readyAt: at(14) });
    expect(await ready()).toBe(`${COMPLETE}, and ready since ${at(14)}`);
  });

  it('name the objects that the server cannot read', async () => {
    const { seen, reports } = story();
    const counts = { objects: 1, missing: 1, extra: 0, unseen: 0, unreadable: 1 };
    await reports(12, { status: 'partial', counts, missing: [WEB], unreadable: [WEB] });
    expect(await seen()).toBe(
      `partial: objects: 1, missing: 1, left over: 0, unreadable: 1\nmissing: ${WEB}\nunreadable: ${WEB}\nnext: countersign doctor prints the right that the server lacks`,
    );
  });

  it('are no success while an object of the set has drifted', async () => {
    const { seen, reports, drifts } = story();
    const drift = { kind: 'changed', since: at(13), paths: ['/data/a'], manager: 'kubectl' } as const;
    await reports(12);
    await drifts(13, { began: [{ ...drift, id: API }] });
    expect(await seen()).toBe(COMPLETE);
    await drifts(14, { began: [{ ...drift, id: WEB }] });
    expect(await seen()).toBe(
      `partial: the set was complete, but 1 of its objects has drifted\ndrift: ${WEB} is changed at /data/a; last field manager "kubectl"; since ${at(13)}\n${REPAIR}`,
    );
    await drifts(15, { ended: [{ id: WEB, since: at(13) }] });
    expect(await seen()).toBe(COMPLETE);
  });

  it('name the drift that keeps a started set from being complete', async () => {
    const { seen, starts, drifts } = story();
    await drifts(11, { began: [{ kind: 'changed', since: at(11), paths: ['/data/a'], id: WEB }] });
    await starts(12);
    expect(await seen()).toBe(
      `waiting: some objects have arrived\ndrift: ${WEB} is changed at /data/a; since ${at(11)}\n${REPAIR}`,
    );
  });

  it('are no success while an object that the set deletes is back', async () => {
    const { seen, reports, drifts } = story(GONE);
    await reports(12);
    await drifts(13, { began: [{ kind: 'unapproved', since: at(13), paths: [], id: WEB }] });
    expect(await seen()).toBe(
      `partial: the set was complete, but 1 of its objects has drifted\ndrift: ${WEB} is unapproved; since ${at(13)}\n${REPAIR}`,
    );
  });

  it('stop counting when the set is replaced, until a rollback is complete', async () => {
    const { seen, starts, reports, happens } = story();
    await Promise.all([starts(11), reports(12)]);
    await happens({ kind: 'replaced', set: SET, by: NEXT, approvedAt: at(13), time: at(14) });
    expect(await seen()).toBe(`waiting: set sha256:${NEXT} replaced this set at ${at(14)}`);
    await starts(15);
    expect(await seen()).toBe('waiting: some objects have arrived');
    await reports(16);
    expect(await seen()).toBe(COMPLETE);
  });

  it('count for a newer record of the same set, until another set changes one of its objects', async () => {
    const { seen, starts, reports, happens } = story();
    const claims = (id: string) =>
      happens({ kind: 'claimed', set: NEXT, objects: [[id, 'other']], approvedAt: at(3), time: at(4) });
    await Promise.all([starts(1), reports(2), claims(API)]);
    expect(await seen()).toBe(COMPLETE);
    await claims(WEB);
    expect(await seen()).toBe(`waiting: set sha256:${NEXT} changed ${WEB} at ${at(4)}`);
  });

  it('count only in their own cluster, and not after it was rebuilt', async () => {
    const { seen, reports, happens } = story();
    await reports(12);
    const others = [await seen({ name: 'us' }), await seen({ name: 'eu', uid: 'eu-2' })];
    expect([await seen(EU), ...others]).toEqual([COMPLETE, NOTHING, NOTHING]);
    await happens({ kind: 'enrolled', time: at(13) }, { name: 'eu', uid: 'eu-2' });
    expect(await seen({ name: 'eu' })).toBe(NOTHING);
    await reports(14, { cluster: { name: 'us', uid: 'us-1' } });
    await expect(seen()).rejects.toThrow('the environment runs in several clusters');
  });

  it('report denied after a revocation', async () => {
    const { seen, reports, happens } = story();
    await reports(12);
    await happens({ kind: 'revoked', record: RECORD, message: 'bob revoked it', time: at(13) });
    expect(await seen()).toBe('denied: the record no longer counts: bob revoked it');
  });

  it('report denied if the webhook denies an object of the set between its record and its admission', async () => {
    const { seen, admits } = story();
    await Promise.all([admits(9, 'deny'), admits(11, 'deny', API)]);
    expect(await seen()).toBe(NOTHING);
    await admits(12, 'deny');
    expect(await seen()).toBe(
      `denied: the webhook has denied an object of the set\n${WEB} by carol [delivery.content]: countersign explain d1`,
    );
    expect(await seen({}, false)).toBe(NOTHING);
    await admits(13, 'allow');
    expect(await seen()).toBe(NOTHING);
  });

  it('are an error if another key has signed one', async () => {
    const { seen, reports } = story();
    await reports(12, {}, stranger);
    await expect(seen()).rejects.toMatchObject({ code: 'SERVER_ANSWER' });
  });
});
