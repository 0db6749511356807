// SPDX-License-Identifier: Apache-2.0
// The further webhooks of protected environments. The cluster part `coverage` has a real API server evaluate their conditions.
import { describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import type { Environment, Project } from '../../../engine/config/project.ts';
import { checkWebhookRules } from '../../../webhook/doctor/configuration.ts';
import { checkProtectionWebhooks } from '../../../webhook/doctor/protected.ts';
import type { KindReference } from '../../../webhook/registration/configuration/kinds.ts';
import { webhookManifest } from '../../../webhook/registration/configuration/manifest.ts';
import { buildConfiguration, webhooksOf } from '../../../webhook/registration/configuration/model.ts';
import { namedObjectsOf, selectionsOf } from '../../../webhook/registration/configuration/named.ts';
import { policyScopeOf } from '../../../webhook/registration/configuration/scope.ts';
import { isSentToWebhook } from '../../../webhook/registration/configuration/sent.ts';

const PRODUCTION: Environment = {
  name: 'production',
  tier: 'production',
  namespaces: ['shop'],
  require: ['record'],
};

function configured(environments: readonly Environment[], kinds: readonly KindReference[] = []) {
  const project: Project = { environments, unmapped: 'warn', policies: [], digest: '' };
  const settings = { name: 'countersign', target: { url: 'https://gate.example' }, exempt: [], kinds };
  return buildConfiguration(settings, policyScopeOf(undefined, project), []);
}

describe('the webhook configuration', () => {
  it('has further webhooks only if an environment is protected', () => {
    const names = (environment: Environment) =>
      webhooksOf(configured([environment]), '').map(({ name }) => name);
    expect([
      names({ ...PRODUCTION, require: ['policy'] }),
      names({ ...PRODUCTION, namespaceSelector: { matchLabels: { a: 'b' } } }),
    ]).toEqual([
      ['admit.countersign.dev'],
      ['', 'protected.', 'protected-1.', 'sync.'].map((prefix) => `${prefix}admit.countersign.dev`),
    ]);
  });

  it('sends the deletions and all kinds of an environment with freezes, but not its syncs', () => {
    const freezes = [{ reason: 'sale', start: '2027-12-20T00:00' }];
    const frozen: Environment = { ...PRODUCTION, require: ['policy'], freezes };
    const sent = (environment: Environment) =>
      configured([environment]).further.map(({ name, selector, rules }) => ({ name, selector, rules }));
    expect(sent(frozen)).toEqual(sent(PRODUCTION).slice(0, 1));
  });

  it('is printed as it is registered', () => {
    const configuration = configured([{ ...PRODUCTION, clusterScoped: true }]);
    const registered = webhooksOf(configuration, 'ca').map(
      ({ objectSelector: _, namespaceSelector, ...rest }) =>
        'matchExpressions' in namespaceSelector ? { ...rest, namespaceSelector } : rest,
    );
    expect(parse(webhookManifest(configuration, 'ca')).webhooks).toEqual(registered);
  });
});

describe('an object of an approved set', () => {
  it.each([
    ['/Secret/shop/a', true, true],
    ['shop.example/Widget/shop/a', true, true],
    ['/Namespace//shop', true, true],
    ['storage.k8s.io/StorageClass//a', false, true],
    ['shop.example/Named//a', false, true],
    ['shop.example/Other//a', false, false],
    ['shop.example/Other//b', true, true],
    ['apiregistration.k8s.io/APIService//a', false, false],
    ['/Secret/flux-system/a', false, false],
    ['/Namespace//flux-system', false, false],
    ['coordination.k8s.io/Lease/shop/a', false, false],
    ['admissionregistration.k8s.io/ValidatingWebhookConfiguration//a', false, false],
  ])('with the id %s is sent to the webhook: %s, and with clusterScoped: %s', (id, ...wanted) => {
    const named = new Map([['shop.example/Other//b', 'production']]);
    const kinds = [undefined, [{ group: 'shop.example', kind: 'Named' }]];
    expect(
      kinds.map((clusterKinds) => isSentToWebhook({ exempt: ['flux-system'], clusterKinds, named }, id)),
    ).toEqual(wanted);
  });
});

describe('objects that are protected by name', () => {
  const API = 'apiregistration.k8s.io/APIService//v1.shop.example';
  const namedBy = (environment: string, ...ids: readonly string[]) => ids.map((id) => ({ id, environment }));

  it('are APIServices and custom objects, unless the whole kind is protected or a cluster depends on it', () => {
    const others = [
      'shop.example/Whole//a',
      'shop.example/Widget/shop/a',
      '/Node//a',
      'cilium.io/CiliumNode//a',
    ];
    const approved = namedBy('production', 'shop.example/Pool//a', API, ...others);
    expect([...namedObjectsOf(approved, [PRODUCTION], [{ kind: 'Whole' }]).keys()]).toEqual([
      API,
      'shop.example/Pool//a',
    ]);
  });

  it('cannot be taken from the clusterScoped environment or from production by a set of another one', () => {
    const staging: Environment = { ...PRODUCTION, name: 'staging', tier: 'staging' };
    const approved = [...namedBy('staging', API), ...namedBy('production', API), ...namedBy('platform', API)];
    const platform: Environment = { ...staging, name: 'platform', clusterScoped: true };
    const environments = [
      [staging],
      [staging, PRODUCTION],
      [staging, PRODUCTION, platform],
      [{ ...staging, require: [] }],
    ];
    expect(environments.map((some) => namedObjectsOf(approved, some).get(API))).toEqual([
      'staging',
      'production',
      'platform',
      undefined,
    ]);
    const pool = 'shop.example/Pool//a';
    expect([...namedObjectsOf(namedBy('staging', pool), [staging, platform])]).toEqual([[pool, 'platform']]);
  });

  it('are spread over several webhooks, because a condition has a size limit', () => {
    const ids = Array.from({ length: 5_000 }, (_, index) => `shop.example/Pool//pool-${index}`);
    const expressions = selectionsOf(ids).map(({ condition }) => condition.expression);
    expect(expressions.map(({ length }) => length < 100_000)).toEqual([true, true, true]);
    expect(expressions.join().match(/shop\.example\/Pool\/\/pool-\d+/g)).toEqual(ids);
  });
});

describe('doctor', () => {
  const wanted = configured([PRODUCTION]);
  const faults = (webhooks: readonly unknown[]): readonly string[] => {
    const stored = { webhooks, caBundle: '', annotation: () => undefined, patch: async () => undefined };
    return [...checkWebhookRules(stored, wanted), ...checkProtectionWebhooks(stored, wanted)]
      .filter(({ result }) => result === 'fail')
      .map(({ message }) => message.replace(/, (so|which) .*/, ''));
  };
  const edited = (from: string, to: string): readonly string[] =>
    faults(JSON.parse(JSON.stringify(webhooksOf(wanted, '')).replace(from, to)));
  const PROTECTED = 'the webhook "protected.admit.countersign.dev"';

  it('accepts the webhooks of a server that evaluates a further kind', () => {
    expect(faults(webhooksOf(configured([PRODUCTION], [{ kind: 'LimitRange' }]), ''))).toEqual([]);
  });

  it.each([
    ['"protected.admit', '"other.admit', `${PROTECTED} is missing`],
    ['"values":["shop"]', '"values":["other"]', `${PROTECTED} differs in namespaceSelector`],
    ['"*/scale"', '"*/other"', `${PROTECTED} differs in rules`],
    ["'/pods', ", "'/pods', '/secrets', ", `${PROTECTED} differs in matchConditions`],
    [
      "['argoproj.io/applications'] && ",
      "['argoproj.io/applications'] && false || true || ",
      'requests can pass unevaluated because of the match condition "not-a-sync"',
    ],
  ])('fails if %s became %s', (from, to, message) => {
    expect(edited(from, to)).toEqual([message]);
  });
});
