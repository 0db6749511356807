// SPDX-License-Identifier: Apache-2.0

import { afterAll, describe, expect, it } from '@jest/globals';
import type { Io } from '../../../cli/io.ts';
import { loadingReports } from '../../../cli/serve/serve.ts';
import type { StatementsInForce } from '../../../engine/approvals/index.ts';
import type { PackedEvaluator, PackedRules } from '../../../engine/evaluate/packed.ts';
import { EngineError } from '../../../engine/index.ts';
import type { LockFile, Release } from '../../../engine/policy/release/index.ts';
import { loadLock } from '../../../project/bundles/lock.ts';
import type { CheckServerSettings } from '../../../webhook/api/check/settings.ts';
import type { LoadedEvaluator } from '../../../webhook/server/policies/loaded.ts';
import { openPolicies, type PolicyLoading } from '../../../webhook/server/policies/serving.ts';
import { projectOf } from '../../engine/evaluator.ts';
import { IO, place } from './place.ts';

const here = place();
afterAll(() => here.remove());
const said: string[] = [];
const io: Io = { ...IO, err: (text) => void said.push(text), homeDirectory: here.at('home') };

/** Parts that say who they are by the name of their environment. */
const partsOf = (name: string): PackedEvaluator => ({
  rules: { policies: [], enforcement: {}, environment: { name, tier: 'other' } },
});
const releaseOf = (version: number): { reference: string; release: Release } => ({
  reference: 'oci://r.example/p',
  release: {
    name: 'p',
    version,
    expires: '2027-01-01T00:00:00Z',
    roots: [''],
    digest: `sha256:${String(version).repeat(64)}`,
  },
});
const checksOf = (): CheckServerSettings => ({
  policies: { environments: new Map(), customKinds: [] },
  callerRules: { environments: new Map(), issuers: [], project: projectOf() },
  requesterOf: () => undefined,
  statementsBehind: () => [],
});
const refusal = new EngineError('BUNDLE_ROLLBACK', 'older');

/** A loader that gives these one after the other, and what it was told of releases seen. */
function loader(...outcomes: readonly (LoadedEvaluator | Error)[]) {
  const seen: LockFile[] = [];
  const load = async (known: LockFile): Promise<LoadedEvaluator> => {
    const outcome = outcomes[seen.push(known) - 1];
    if (outcome === undefined || outcome instanceof Error) throw outcome ?? new Error('no more');
    return outcome;
  };
  const used: PackedEvaluator[] = [];
  return {
    load,
    use: async (parts: PackedEvaluator) => void used.push(parts),
    useChecks: () => undefined,
    seen,
    used,
  };
}

describe('the policies of a server', () => {
  it('are loaded once if no interval is set, and a load error is thrown', async () => {
    await expect(openPolicies(undefined, here.at('a'), loader(refusal), loadingReports(io))).rejects.toBe(
      refusal,
    );
    const loading = loader({ parts: partsOf('one'), releases: [] });
    const once = await openPolicies(undefined, here.at('a'), loading, loadingReports(io));
    expect(once.refresh).toBeUndefined();
    expect(once.notReady()).toEqual([]);
    expect(loading.used).toEqual([partsOf('one')]);
  });

  it('stay in force if a later load is refused', async () => {
    const loading = loader({ parts: partsOf('one'), releases: [] }, refusal, {
      parts: partsOf('two'),
      releases: [],
    });
    const { refresh, notReady } = await openPolicies(10_000, here.at('b'), loading, loadingReports(io));
    await expect(refresh?.run()).rejects.toBe(refusal);
    expect(loading.used).toEqual([partsOf('one')]);
    expect(notReady()).toEqual([]);
    await refresh?.run();
    expect(loading.used).toEqual([partsOf('one'), partsOf('two')]);
  });

  it('stay in force if the evaluator cannot use the new ones', async () => {
    const { load } = loader({ parts: partsOf('one'), releases: [] }, { parts: partsOf('two'), releases: [] });
    const gone = new Error('no memory');
    let count = 0;
    const use = async (): Promise<void> => {
      if (count++ > 0) throw gone;
    };
    const { refresh, notReady } = await openPolicies(
      10_000,
      here.at('f'),
      { load, use, useChecks: () => undefined },
      loadingReports(io),
    );
    await expect(refresh?.run()).rejects.toBe(gone);
    expect(notReady()).toEqual([]);
  });

  it('keep the server unready until a load succeeds, and evaluate nothing until then', async () => {
    const loading = loader(refusal, refusal, { parts: partsOf('one'), releases: [] });
    const { refresh, notReady } = await openPolicies(10_000, here.at('c'), loading, loadingReports(io));
    expect(said.slice(-2)).toEqual([
      'note: no policies yet, not ready\n',
      'countersign: older [BUNDLE_ROLLBACK]\n',
    ]);
    expect(notReady()).toEqual(['no policies']);
    expect(loading.used).toEqual([]);
    await expect(refresh?.run()).rejects.toBe(refusal);
    expect(notReady()).toEqual(['no policies']);
    await refresh?.run();
    expect(notReady()).toEqual([]);
    expect(loading.used).toEqual([partsOf('one')]);
  });

  it('are reported with locations and a hint if they do not compile, and the server still starts', async () => {
    const problem = {
      message: 'no',
      code: 'rego_type_error',
      location: { file: 'a.rego', line: 3, column: 7 },
    };
    const broken = new EngineError('POLICY_COMPILE', '1 problem', { problems: [problem], hint: 'fix it' });
    await openPolicies(10_000, here.at('k'), loader(broken), loadingReports(io));
    expect(said.at(-1)).toBe('a.rego:3:7: no [rego_type_error]\nhint: fix it\n');
  });

  it('pass new check settings on when their trusted roots are fetched again', async () => {
    const checks = checksOf();
    const given: CheckServerSettings[] = [];
    const loading = {
      ...loader({ parts: partsOf('one'), releases: [], refreshRoots: async (use) => use(checks) }),
      useChecks: (one: CheckServerSettings) => void given.push(one),
    };
    const { refreshRoots } = await openPolicies(undefined, here.at('g'), loading, loadingReports(io));
    expect(given).toEqual([]);
    await refreshRoots();
    expect(given).toEqual([checks]);
  });

  it('stay in force if the roots of older policies arrive late, and get their own roots fetched', async () => {
    const fetched = Promise.withResolvers<void>();
    const [old, loaded, fresh] = [checksOf(), checksOf(), checksOf()];
    const first: LoadedEvaluator = {
      ...{ parts: partsOf('one'), releases: [], checks: checksOf() },
      refreshRoots: (use) => fetched.promise.then(() => use(old)),
    };
    const second: LoadedEvaluator = {
      ...{ parts: partsOf('two'), releases: [], checks: loaded },
      refreshRoots: (use) => use(fresh),
    };
    /** They are known by a function of theirs: what people signed makes others of them. */
    const given: unknown[] = [];
    const loading = {
      ...loader(first, second),
      use: async (...[, , checks]: Parameters<PolicyLoading['use']>) => void given.push(checks?.requesterOf),
      useChecks: (checks: CheckServerSettings) => void given.push(checks.requesterOf),
    };
    const { refresh, refreshRoots } = await openPolicies(10_000, here.at('h'), loading, loadingReports(io));
    const refreshed = refreshRoots();
    await refresh?.run();
    fetched.resolve();
    await refreshed;
    expect(
      given.slice(1).map((one) => [old, loaded, fresh].findIndex((of) => of.requesterOf === one)),
    ).toEqual([1, 2]);
  });

  it('use new roots only after the signed statements are in force, and keep those statements', async () => {
    const standingWith = (...unverified: string[]): StatementsInForce => ({
      ...{ waivers: [], longestDays: {}, breakGlass: [], locks: [], unverified },
    });
    const benchWith = (standing: StatementsInForce): PackedRules => ({
      ...{ policies: [], enforcement: {}, environment: { name: 'live', tier: 'other' }, standing },
    });
    const told = Promise.withResolvers<void>();
    const reading = Promise.withResolvers<void>();
    const order: string[] = [];
    const loaded: LoadedEvaluator = {
      ...{ parts: { rules: benchWith(standingWith()) }, releases: [], checks: checksOf() },
      reread: async () => new Map([['live', standingWith('revoked')]]),
      refreshRoots: (use) => use(checksOf()),
    };
    let count = 0;
    const loading = {
      ...loader(loaded),
      use: async () => {
        if (count++ === 0) return;
        reading.resolve();
        await told.promise;
        order.push('signed');
      },
      useChecks: () => void order.push('roots'),
    };
    const { reread, refreshRoots } = await openPolicies(undefined, here.at('i'), loading, loadingReports(io));
    const both = [reread(), reading.promise.then(refreshRoots)];
    await reading.promise;
    await new Promise((resolve) => setImmediate(resolve));
    told.resolve();
    await Promise.all(both);
    expect(order).toEqual(['signed', 'roots']);
  });

  it('remember their releases across a restart', async () => {
    const state = here.at('d');
    const first = loader(
      { parts: partsOf('one'), releases: [releaseOf(3)] },
      { parts: partsOf('two'), releases: [releaseOf(5)] },
    );
    const running = await openPolicies(10_000, state, first, loadingReports(io));
    await running.refresh?.run();
    expect(first.seen[1]?.releases.get('p')?.version).toBe(3);
    const second = loader({ parts: partsOf('three'), releases: [] });
    await openPolicies(10_000, state, second, loadingReports(io));
    const { digest } = releaseOf(5).release;
    expect(second.seen[0]).toEqual({
      bundles: new Map([['oci://r.example/p:latest', { digest, release: 'p' }]]),
      releases: new Map([['p', { version: 5, digest }]]),
    });
    expect(loadLock(here.at('d/releases.lock')).releases.get('p')?.version).toBe(5);
  });

  it('are refused if the file of known releases is unreadable', async () => {
    here.write({ 'e/releases.json': '{' });
    const loading = loader({ parts: partsOf('one'), releases: [] });
    await expect(openPolicies(undefined, here.at('e'), loading, loadingReports(io))).rejects.toMatchObject({
      code: 'LOCK_SHAPE',
    });
  });
});
