// SPDX-License-Identifier: Apache-2.0
// A chart with random values on its way from approvers to a change bundle. Each command renders other values.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { endDefaulting } from '../../engine/toolchain/defaulting.ts';
import { compare } from '../../library/index.ts';
import { type Approved, type Office, openOffice } from '../cluster/delivery/office.ts';
import { TOOLCHAIN } from '../engine/delivery/compare/objects.ts';
import { writeRandomChart } from '../engine/render/random_chart.ts';

jest.setTimeout(240_000);

const root = mkdtempSync(join(tmpdir(), 'countersign-unpinned-'));
const chart = writeRandomChart(join(root, 'chart'));
const flags = ['--root', root];
let office: Office;
let approved: Approved;
beforeAll(async () => {
  writeFileSync(join(root, 'name.rego'), 'package main\n\nwarn contains "seen" if input.kind == "Pod"\n');
  office = await openOffice(root, {
    environment: { packs: undefined },
    project: { policies: [{ path: '../name.rego' }] },
  });
  approved = await office.approve([chart], { flags });
});
afterAll(async () => {
  await endDefaulting(TOOLCHAIN);
  rmSync(root, { recursive: true, force: true });
});

const WEBHOOKS = 'admissionregistration.k8s.io/ValidatingWebhookConfiguration//till';
const NOTICES = `note: admission cannot protect these objects, so only drift detection covers them [set.unprotected]
    ${WEBHOOKS}
note: these values differ in each rendering, so any digest or any certificates are admitted there [set.unpinned]
    ${WEBHOOKS} /webhooks/0/clientConfig/caBundle
    apiregistration.k8s.io/APIService//v1.till.example /spec/caBundle
    apps/Deployment/shop/till /spec/template/metadata/annotations/checksum~1secret
note: these test hooks have random names, so the set leaves them out and a protected environment denies them [set.test-hook]
    /Pod/shop/till-test-%random%
`;

const SOURCES = {
  Flux: `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: till, namespace: shop}
spec:
  interval: 1m
  chart: {spec: {chart: ./chart, sourceRef: {kind: GitRepository, name: shop}}}
  postRenderers: [{kustomize: {images: [{name: registry.example/till, newTag: "2"}]}}]
`,
  'Argo CD': `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: till, namespace: argocd}
spec:
  project: default
  source: {repoURL: "https://git.example/shop.git", path: chart}
  destination: {server: "https://kubernetes.default.svc", namespace: shop}
`,
};

describe('a chart with random values', () => {
  it('gives a change bundle that verifies, and that has placeholders but no test hook', async () => {
    await office.must('verify', 'change', approved.bundle, '--env', 'production');
    const objects = readFileSync(join(approved.bundle, 'objects.jsonl'), 'utf8').trim().split('\n');
    expect(
      objects.map((line) => [JSON.parse(line).kind, line.split('countersign/unpinned').length - 1]),
    ).toEqual([
      ['Secret', 0],
      ['ValidatingWebhookConfiguration', 1],
      ['APIService', 1],
      ['Deployment', 1],
    ]);
  });

  it('shows an approver what stays open, and the rules still see its test hook', async () => {
    const output = await office.must(
      'approve',
      chart,
      ...flags,
      '--env',
      'production',
      '--key',
      office.keyOf('dave'),
    );
    expect(output).toContain(`: /Pod/shop/till-test-%random%: seen\n${NOTICES}`);
  });

  it('has notices in a check, which fail no pipeline', async () => {
    const project = { policies: [{ path: '../quiet.rego' }] };
    writeFileSync(join(root, 'quiet.rego'), 'package main\n\ndeny contains "no" if input.kind == "Job"\n');
    office.write({ environment: { packs: undefined, approvals: undefined }, project });
    writeFileSync(
      join(root, 'lease.yaml'),
      'apiVersion: coordination.k8s.io/v1\nkind: Lease\nmetadata: {name: a, namespace: shop}\n',
    );
    const output = await office.must(
      'check',
      chart,
      join(root, 'lease.yaml'),
      ...flags,
      '--env',
      'production',
      '--fail-on',
      'warn',
    );
    expect(output).toContain(
      NOTICES.replace(`${WEBHOOKS}\n`, `${WEBHOOKS}\n    coordination.k8s.io/Lease/shop/a\n`),
    );
  });

  it('is the same as its next rendering for the library', async () => {
    const content = await office.must('render', chart, ...flags);
    expect(content).not.toMatch(/unpinned|%random%/);
    const { objects } = await compare({
      approved: [chart],
      given: [{ name: 'rendered.yaml', content }],
      namespace: 'shop',
    });
    expect(objects.map(({ id, result }) => `${id.split('/')[1]} ${result}`)).toEqual([
      'Pod unapproved',
      'Secret same',
      'ValidatingWebhookConfiguration same',
      'APIService same',
      'Deployment same',
    ]);
  });

  it.each(Object.entries(SOURCES))('has one digest as a source of %s', async (_, text) => {
    writeFileSync(join(root, 'source.yaml'), text);
    const listing = () => office.must('render', '--from', join(root, 'source.yaml'), ...flags, '--digest');
    const first = await listing();
    expect([
      first.match(/^[0-9a-f]{64} {2}/gm)?.length,
      first.includes('differently'),
      await listing(),
    ]).toEqual([4, false, first]);
  });
});
