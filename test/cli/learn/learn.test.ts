// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { generateKeyPair, openInputs, readSigner, signStatement } from '../../../attest/index.ts';
import type { WriteRequest } from '../../../engine/delivery/actor/index.ts';
import { denied, passed, UNCHECKED_APPROVALS } from '../../../engine/delivery/findings.ts';
import type { Delivery } from '../../../engine/delivery/outcome.ts';
import { openEvaluator } from '../../../engine/evaluate/index.ts';
import type { JsonObject } from '../../../engine/manifest/index.ts';
import { statementOf } from '../../../engine/record/statement.ts';
import { openState } from '../../../project/ledger/state.ts';
import {
  objectOf,
  ownedBy,
  type Stored,
  system,
  templateOf,
  userOf,
  writeOf,
} from '../../engine/delivery/actor/fixture.ts';
import { changeOf, FACTS, policyOf, ruleAt } from '../../engine/evaluator.ts';
import { countersign } from '../world.ts';

const folder = mkdtempSync(join(tmpdir(), 'countersign-learn-'));
afterAll(() => rmSync(folder, { recursive: true }));

const account = (name: string): string => `system:serviceaccount:ops:${name}`;
const webOf = (spec: JsonObject = {}): Stored =>
  objectOf('apps/v1/Deployment', 'web', { spec: { ...templateOf('web:1'), ...spec } });
const OF_CANARY = ownedBy(objectOf('flagger.app/v1beta1/Canary', 'web'));
const hookOf = (caBundle: string): Stored =>
  objectOf('admissionregistration.k8s.io/v1/ValidatingWebhookConfiguration', 'h', {
    webhooks: [{ name: 'a', clientConfig: { caBundle } }],
  });
const jobOf = (id: number) =>
  userOf(`gitlab:ci_job:${id}`, { groups: ['gitlab:project:150', 'gitlab:project_env:150:prod'] });

type Seen = readonly [
  request: WriteRequest,
  options?: { readonly fieldManager?: string; readonly daysAgo?: number; readonly delivery?: Delivery },
];

const WEEK: readonly Seen[] = [
  [writeOf('system:serviceaccount:flux-system:kustomize-controller', { object: webOf() })],
  [writeOf(jobOf(1), { object: webOf() }), { fieldManager: 'helm' }],
  [writeOf(jobOf(2), { object: webOf() }), { fieldManager: 'helm' }],
  [writeOf('alice', { old: webOf(), object: webOf({ replicas: 2 }) }), { fieldManager: 'kubectl-edit' }],
  [writeOf('bob', { object: objectOf('v1/Service', 'web', {}, OF_CANARY) })],
  [writeOf(account('flagger'), { object: objectOf('v1/Service', 'web', {}, OF_CANARY) })],
  [writeOf(account('flagger'), { object: objectOf('apps/v1/Deployment', 'web-primary', {}, OF_CANARY) })],
  [writeOf(account('flagger'), { old: webOf(), object: webOf({ replicas: 0 }) })],
  [writeOf(account('injector'), { old: hookOf('YQ=='), object: hookOf('Yg==') })],
  [
    writeOf(account('pager'), { old: webOf(), object: webOf({ replicas: 0 }) }),
    { fieldManager: 'kubectl-patch', delivery: { findings: [passed('on-call.scale', 'on call')] } },
  ],
  [writeOf(account('certs'), { object: objectOf('v1/Secret', 'tls') })],
  [writeOf(account('script'), { object: webOf() })],
  [writeOf(account('denied'), { object: objectOf('v1/ConfigMap', 'bad') })],
  [writeOf(account('retired'), { object: objectOf('v1/ConfigMap', 'a') }), { daysAgo: 8 }],
  [
    writeOf(system('deployment-controller'), {
      object: objectOf('apps/v1/ReplicaSet', 'web-1', {}, ownedBy(webOf())),
    }),
  ],
];

/** Writes the ledger of a server whose Project does not use deliveries. */
async function ledgerOf(seen: readonly Seen[], keepsInputs = true): Promise<string> {
  const state = mkdtempSync(join(folder, 'state-'));
  const signer = readSigner(generateKeyPair().privateKeyPem);
  const [ledger, inputs] = [
    openState(state, signer, { now: () => FACTS.time }),
    openInputs(state, { create: true }),
  ];
  const policies = [
    policyOf('p', [ruleAt('name.bad', '/metadata', (object) => JSON.stringify(object).includes('"bad"'))]),
  ];
  const evaluator = openEvaluator({
    policies,
    enforcement: {},
    environment: { name: 'production', tier: 'production' },
    storesInputs: true,
  });
  const items = [];
  for (const [{ operation, user, object, old }, { daysAgo = 1, delivery, ...options } = {}] of seen) {
    const time = new Date(FACTS.time.getTime() - daysAgo * 86_400_000);
    const change = changeOf((object ?? old)?.value ?? {}, {
      ...{ operation, user, requester: { uid: 'u', username: user.username, isAuthenticated: false } },
      request: () => Buffer.from(JSON.stringify({ userInfo: user, options })),
      ...(object && old && { oldObject: old.json }),
      ...(delivery && { delivery }),
    });
    const evaluation = evaluator.review(change, { ...FACTS, time });
    const kept = evaluation.storedInputs?.();
    if (kept && keepsInputs) items.push({ kind: 'input' as const, ...kept, time: time.toISOString() });
    await ledger.append(
      await signStatement(Buffer.from(statementOf(evaluation, { version: '0.1.0', opa: '1' }, kept)), signer),
      signer,
    );
  }
  inputs.put(items);
  inputs.close();
  await ledger.close();
  return state;
}

const PROJECT = `# The shop.
apiVersion: countersign.dev/v1alpha1
kind: Project
environments:
  - { name: production, tier: production } # the only one
`;
const project = join(folder, 'countersign.yaml');
const learn = (state: string, ...flags: string[]) =>
  countersign(['audit', '--learn', '--project', project, '--state', state, ...flags]);

const LEARNT = `deliverers:
  # 2 writes
  - name: gitlab-project-150
    tools: [helm]
    groups: [gitlab:project_env:150:prod]
    environments: [production]
  # 1 write
  - name: kustomize-controller
    tools: [flux]
    users: [system:serviceaccount:flux-system:kustomize-controller]
    environments: [production]
derived:
  # 1 write; no owner, so it may write every such object
  - user: system:serviceaccount:ops:certs
    kinds: [Secret]
    environments: [production]
  # 2 writes
  - user: system:serviceaccount:ops:flagger
    kinds: [Service, apps/Deployment]
    owner: flagger.app/Canary
    environments: [production]
  # 1 write
  - user: system:serviceaccount:ops:flagger
    kinds: [apps/Deployment]
    paths: [/spec/replicas]
    environments: [production]
  # 1 write
  - user: system:serviceaccount:ops:injector
    kinds: [admissionregistration.k8s.io/ValidatingWebhookConfiguration]
    paths: [/webhooks/*/clientConfig/caBundle]
    environments: [production]
`;

describe('audit --learn', () => {
  it('proposes narrow entries as a patch that git applies, and nothing more afterwards', async () => {
    writeFileSync(project, PROJECT);
    const state = await ledgerOf(WEEK);
    const { exit, out, err } = await learn(state);
    expect({ exit, err: err.trimEnd().split('\n') }).toEqual({
      exit: 0,
      err: [
        'note: "alice" made 1 write and is never proposed as an operator: it is not a service account',
        'note: "bob" made 1 write and is never proposed as an operator: it is not a service account',
        `note: "${account('script')}" made 1 write to apps/Deployment: without an owner, an entry would let it bypass approvals; deliver these objects in approved changes`,
        'note: environment "production" sends no deletes, scales or custom kinds to the webhook: to learn these too, set require: [policy, record] and enforceRecord: warn',
        `note: apply the patch in the folder of ${JSON.stringify(project)}`,
        'read 14 admissions of the last 7 days: review the 6 entries, then use git apply',
      ],
    });
    execFileSync('git', ['apply'], { cwd: folder, input: out });
    expect(readFileSync(project, 'utf8')).toBe(PROJECT + LEARNT);
    expect(await learn(state)).toMatchObject({
      exit: 0,
      out: '',
      err: expect.stringMatching(/nothing to propose\n$/),
    });
    expect((await learn(state, '--days', '9')).out).toContain(`+  - user: ${account('retired')}\n`);
  });

  it('proposes the writes that lacked a record, and not those that passed', async () => {
    writeFileSync(project, PROJECT);
    const lacking = denied('candidates', { message: 'no set has this object' });
    const warned = { delivery: { findings: [{ ...lacking, result: 'warn', wouldDeny: true } as const] } };
    const approved = { delivery: { findings: [passed('approved', 'approved')], approval: 'a'.repeat(64) } };
    const map = objectOf('v1/ConfigMap', 'a', {}, OF_CANARY);
    const state = await ledgerOf([
      [writeOf(account('a'), { old: map }), warned],
      [writeOf(account('a'), { old: webOf(), object: webOf({ replicas: 1 }) }), approved],
      [writeOf(account('b'), { object: map }), { delivery: { findings: [lacking] } }],
      [writeOf(account('c'), { object: map }), { delivery: { findings: [UNCHECKED_APPROVALS] } }],
      [writeOf(account('d'), { old: map }), { delivery: { findings: [passed('replaceable', 'harmless')] } }],
    ]);
    const entryOf = (name: string, comment: string): string[] =>
      [
        `# ${comment}`,
        `- user: ${account(name)}`,
        '  kinds: [ConfigMap]',
        '  owner: flagger.app/Canary',
        '  environments: [production]',
      ].map((line) => `+  ${line}`);
    expect((await learn(state)).out.split('\n').filter((line) => line.startsWith('+ '))).toEqual([
      ...entryOf('a', '1 write'),
      ...entryOf('b', '1 write (1 denied)'),
      ...entryOf('c', '1 write'),
    ]);
  });

  it('proposes no workloads without stored inputs, and exits with 3 without admissions', async () => {
    writeFileSync(project, PROJECT);
    const state = await ledgerOf(
      WEEK.slice(5, 7).map(([request]) => [request, { daysAgo: 2 }]),
      false,
    );
    const { out, err } = await learn(state);
    expect(out.split('\n').filter((line) => line.startsWith('+ '))).toEqual([
      '+  # 1 write; no stored inputs, so add owner or paths by hand',
      `+  - user: ${account('flagger')}`,
      '+    kinds: [Service]',
      '+    environments: [production]',
    ]);
    expect(err).toContain(
      'to apps/Deployment: the state folder has no inputs that show their owner or paths',
    );
    expect(await learn(state, '--days', '1')).toMatchObject({ exit: 3, out: '' });
  });
});
