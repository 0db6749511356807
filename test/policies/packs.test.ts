// SPDX-License-Identifier: Apache-2.0
import { resolve } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { readPack, severityIn } from '../../engine/policy/index.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { readRulePage } from '../../project/policies/pages.ts';
import { countersign } from '../cli/world.ts';

const policies = resolve('policies');
const reader = openYamlReader(resolve('engine/toolchain/built'));
const baseline = (version: number) => readPack(policies, { name: 'baseline', version }, reader);

describe('the pack baseline', () => {
  it('has at most three findings for a plain nginx Deployment, and none above medium', async () => {
    const before = process.cwd();
    process.chdir('examples/nginx');
    const { out } = await countersign(['check', '--format', 'json']).finally(() => process.chdir(before));
    expect(JSON.parse(out)).toMatchObject({
      policies: [{ name: 'baseline@2' }],
      findings: [
        { rule: 'pod.privilege-escalation', severity: 'medium' },
        { rule: 'pod.run-as-non-root', severity: 'medium' },
      ],
    });
  }, 120_000);

  it('keeps the rules and severities of version 1', () => {
    const pack = baseline(1);
    const pages = pack.rules.flatMap((code) => readRulePage(policies, code) ?? []);
    expect(Object.fromEntries(pages.map((page) => [page.code, severityIn([pack], page)]))).toEqual({
      'images.digest': 'high',
      'images.registry': 'high',
      'pod.capabilities': 'medium',
      'pod.host-namespaces': 'high',
      'pod.host-path': 'high',
      'pod.privilege-escalation': 'medium',
      'pod.privileged': 'critical',
      'pod.read-only-root': 'low',
      'pod.resource-limits': 'medium',
      'pod.run-as-non-root': 'high',
      'pod.service-account-token': 'medium',
      'rbac.cluster-admin': 'high',
      'rbac.escalation': 'high',
      'rbac.everybody': 'critical',
      'rbac.wildcard': 'high',
    });
  });

  it('keeps a severity beside a pack that has a lower one', () => {
    const rule = { code: 'pod.run-as-non-root', severity: 'high' };
    expect(severityIn([baseline(2)], rule)).toBe('medium');
    expect(severityIn([baseline(1), baseline(2)], rule)).toBe('high');
    expect(severityIn([], rule)).toBe('high');
  });
});
