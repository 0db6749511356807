// SPDX-License-Identifier: Apache-2.0
// Compiled rules read the inventory through an evaluator.
import { resolve } from 'node:path';
import { beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { Evaluation } from '../../../engine/evaluate/change.ts';
import { statementFor } from '../../../engine/evaluate/conclude.ts';
import { type Change, type EnvironmentRules, openEvaluator } from '../../../engine/evaluate/index.ts';
import {
  openPackedEvaluator,
  packEnvironmentRules,
  packPolicy,
  reusingPolicies,
} from '../../../engine/evaluate/packed.ts';
import { type InventoryState, inventoryKey, openFeed, STATE_KEY } from '../../../engine/inventory/index.ts';
import { type CompiledPolicy, compilePolicy, loadPolicy, type Policy } from '../../../engine/policy/index.ts';
import { inventoryKindsIn } from '../../../engine/policy/reads/inventory.ts';
import { readDecision } from '../../../engine/record/predicate.ts';
import { openRegoToolchain } from '../../../engine/toolchain/rego.ts';
import { changeOf, FACTS, limitPassed, NO_PARTS, policyOf, projectOf } from '../evaluator.ts';

const TEXT = `package main
import data.inventory
deny contains name if inventory.namespace[_].v1.Service[name]
warn contains json.marshal([inventory, data.countersign.inventory]) if input.kind == "Echo"
`;
let compiled: CompiledPolicy;
beforeAll(async () => {
  const toolchain = openRegoToolchain({ directory: resolve('engine/toolchain/built'), deadlineMs: 60_000 });
  const request = {
    name: 'reader',
    sources: [{ file: 'a.rego', text: TEXT }],
    namespaces: { names: ['main'], all: false },
  };
  compiled = await compilePolicy(request, toolchain).finally(() => toolchain.close());
}, 60_000);

const reader = (data = {}): Policy =>
  loadPolicy(compiled, { name: 'reader', revision: '', parameters: {}, data });
const other = policyOf('other', [{ code: 'other.rule', effect: 'warn', says: () => ['other'] }]);
const FROM_FILE = { inventory: { namespace: { a: { v1: { Service: { 'from-file': {} } } } } } };
const service = (namespace: string, name: string): string =>
  inventoryKey({ apiVersion: 'v1', kind: 'Service', namespace, name });
const aged = (ms: number): InventoryState => ({ confirmedAt: FACTS.time.getTime() - ms, objects: 2 });

function cluster(state: InventoryState | undefined, kinds = ['v1/Service']) {
  const feed = openFeed(10_000);
  if (state !== undefined) feed.publish(new Map([[STATE_KEY, JSON.stringify(state)]]));
  return {
    inventory: { memory: feed.memory, kinds, maxAgeMs: 60_000 },
    set: (key: string, text?: string) => feed.publish(new Map([[key, text]])),
  };
}

function evaluated(
  rules: Partial<EnvironmentRules>,
  kind = 'Pod',
  phase: Change['phase'] = 'admission',
): Evaluation {
  const change = changeOf({ apiVersion: 'v1', kind, metadata: { name: 'a' } }, { phase });
  return openEvaluator({ policies: [reader()], enforcement: {}, storesInputs: true, ...rules }).review(
    change,
    FACTS,
  );
}
const said = ({ decision }: Evaluation): readonly string[] =>
  decision.findings.map(({ result, message }) => `${result}: ${message}`);

describe('a policy that reads the inventory', () => {
  it('follows its changes, sees its age, and keeps its own digest', () => {
    const { inventory, set } = cluster(aged(1_500));
    const rules = { policies: [reader(FROM_FILE)], inventory };
    const before = rules.policies[0]?.reference;
    set(service('a', 'one'), '{"n":1}');
    set(service('b', 'two'), '{"n":2}');
    expect(said(evaluated(rules))).toEqual(['fail: one', 'fail: two']);
    set(service('b', 'two'));
    set(service('a', 'one'), '{"n":3}');
    const { decision } = evaluated(rules, 'Echo');
    expect(JSON.parse(decision.findings[1]?.message ?? '')).toEqual([
      { cluster: {}, namespace: { a: { v1: { Service: { one: { n: 3 } } } } } },
      { ageSeconds: 2, objects: 2 },
    ]);
    expect(decision.policies).toEqual([before]);
  });

  it('leaves a record that states the inventory and cannot be repeated', () => {
    const evaluation = evaluated({ inventory: cluster(aged(60_000)).inventory });
    const statement = statementFor(
      evaluation,
      { version: '1.0.0', opa: '1.0.0' },
      evaluation.storedInputs?.(),
    );
    expect(readDecision(Buffer.from(statement))).toMatchObject({
      verdict: 'allow',
      inventory: { ageSeconds: 60, objects: 2 },
      inputs: { replayable: false, because: ['inventory'] },
    });
  });

  it.each([
    ['there is none', {}],
    ['it has not been listed yet', cluster(undefined)],
    ['v1/Service has not been listed yet', cluster({ trouble: 'v1/Service has not been listed yet' })],
    ['it is 61 s old, and maxAge is 60 s', cluster(aged(60_001))],
    ['it does not contain the kind v1/Service', cluster(aged(0), ['serving.knative.dev/v1/Service'])],
  ])('gives an error beside the results of other policies if %s', (why, supplied) => {
    for (const phase of ['admission', 'audit'] as const) {
      const evaluation = evaluated({ ...supplied, policies: [reader(), other] }, 'Pod', phase);
      expect(said(evaluation)).toEqual([
        'warn: other',
        `error: the policy reads data.inventory, but ${why} [POLICY_DATA]`,
      ]);
      expect(evaluation.decision.verdict).toBe('error');
    }
  });

  it('is evaluated in a check, with a warning that it saw no other objects', () => {
    const evaluation = evaluated({}, 'Pod', 'check');
    expect(said(evaluation)).toEqual([
      'warn: policy "reader" reads data.inventory, which is missing here: its rules saw no other objects',
    ]);
    expect(evaluation.storedInputs?.().because).toEqual(['inventory']);
  });

  it.each(['check', 'admission'] as const)(
    'takes the inventory from its own data if no cluster supplies one (%s)',
    (phase) => {
      const evaluation = evaluated({ policies: [reader(FROM_FILE)] }, 'Pod', phase);
      expect([said(evaluation), evaluation.storedInputs?.().because]).toEqual([['fail: from-file'], []]);
    },
  );
});

describe('the environments of a Project', () => {
  it('share a policy that reads the inventory, so that a thread has only one copy of it', () => {
    const rules = packEnvironmentRules({ policies: [reader()], enforcement: {} });
    const parts = { project: projectOf(), environments: new Map(Object.entries({ a: rules, b: rules })) };
    const open = jest.fn(() => reader());
    openPackedEvaluator(parts, { prepare: () => undefined, begin: () => undefined, call: limitPassed }, open);
    expect(open).toHaveBeenCalledTimes(1);
  });
});

describe('other policies', () => {
  it('are taken over by the next load, unless they have changed or read the inventory', () => {
    const open = jest.fn(() => other);
    const beginLoad = reusingPolicies(open);
    const builtins = { prepare: () => undefined, begin: () => undefined, call: limitPassed };
    const [plain, reading] = [packPolicy(other), packPolicy(reader())];
    const loads = [plain, { ...plain }, { ...plain, data: '{"a":1}' }, plain, reading, reading];
    const opened = loads.map((packed) => {
      beginLoad()(packed, builtins);
      return open.mock.calls.length;
    });
    expect(opened).toEqual([1, 1, 2, 3, 4, 5]);
  });

  it('are evaluated and recorded as if there were no inventory, even if it is too old', () => {
    const evaluation = evaluated({ policies: [other], inventory: cluster(aged(1e9)).inventory });
    expect([said(evaluation), evaluation.inventory, evaluation.storedInputs?.().because]).toEqual([
      ['warn: other'],
      undefined,
      [],
    ]);
  });

  it('get a warning if they are ready-made modules that contain the word, but not in a replay', () => {
    if (NO_PARTS.kind !== 'module') throw new Error('the stub must be a module');
    const parts = { ...NO_PARTS, file: { ...NO_PARTS.file, bytes: Buffer.from('\0inventory\0') } };
    const policies = [{ ...policyOf('module', [{ code: 'main.deny', says: () => [] }]), parts }];
    expect(said(evaluated({ policies }))).toEqual([
      'warn: policy "module" may read data.inventory, which is missing here: its rules saw no other objects',
    ]);
    expect(said(evaluated({ policies, isMasked: true }))).toEqual([]);
  });
});

describe('the kinds that a rule reads', () => {
  it.each([
    ['data.inventory.namespace[ns]["apps/v1"].Deployment[name]', 'apps/v1/Deployment'],
    ['data.inventory.namespace[input.a["b"]][version]["Ingress"][_]', 'Ingress'],
    ['data.inventory["namespace"][_]["v1"]["Service"]', 'v1/Service'],
    ['import data.inventory\ninventory.cluster.v1.Namespace', 'v1/Namespace'],
    ['import data.inventory as inv\nx := inv.namespace[_].v1.Service[_]\nx.metadata', 'v1/Service'],
    ['count(object.get(data.inventory, ["namespace", "shop", "v1", "Service"], {}))', 'v1/Service'],
    ['object.get(object.get(data.inventory.cluster, "v1", {}), "Node", {})', 'v1/Node'],
    ['ns := data.inventory.namespace[_]; ns["v1"].Service[_]', 'v1/Service'],
    ['some name, ns in data.inventory.namespace\nsome s in ns.v1.Service', 'v1/Service'],
    [
      'data.inventory.cluster.v1.Node # data.inventory.cluster.v1.Pod\nmsg := "data.inventory.cluster.v1.Pod"',
      'v1/Node',
    ],
  ])('in %s are only %s', (text, kind) => {
    expect(inventoryKindsIn(text)).toEqual({ named: [kind], isComplete: true });
  });

  it.each([
    'data.inventory.cluster["v1"][kind][name]',
    'data.inventory[scope].v1.Node',
    'services_of(data.inventory.namespace.shop)',
    'ns := data.inventory.namespace[_]\nservices_of(ns)',
    'a := data.inventory\na := a',
    '',
  ])('are unknown in %j', (text) => {
    expect(inventoryKindsIn(text)).toEqual({ named: [], isComplete: false });
  });
});
