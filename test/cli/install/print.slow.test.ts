// SPDX-License-Identifier: Apache-2.0
// `install --print` without a cluster, with the real chart.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { storedFiles } from '../../../cli/install/files.ts';
import { dataOf, objectsOf, podOf } from '../../deploy/objects.ts';
import { countersign } from '../world.ts';

const folder = mkdtempSync(join(tmpdir(), 'countersign-print-'));
afterAll(() => rmSync(folder, { recursive: true }));
const RULE = 'package main\n\ndeny contains "no" if false\n';
const PROJECT = `# \u{1f680} ä
apiVersion: countersign.dev/v1alpha1
kind: Project
unmapped: warn
policies: [{path: rules}]
environments:
  - {name: production, tier: production, namespaces: [shop], packs: [{name: pss-baseline}], require: [policy, record]}
`;
mkdirSync(join(folder, 'rules'));
writeFileSync(join(folder, 'rules', 'own.rego'), RULE);
writeFileSync(join(folder, 'countersign.yaml'), PROJECT);
const print = (...flags: string[]) =>
  countersign([
    'install',
    '--print',
    '--project',
    join(folder, 'countersign.yaml'),
    '--image',
    'registry.example:5000/countersign:1',
    ...flags,
  ]);

it('prints the manifests with the exact Project, and without a password or a private key', async () => {
  const { exit, out } = await print(
    '--replicas=3',
    '--postgres=postgres://ledger:hunter2@db.example/ledger',
    '--url=https://a.example',
  );
  const objects = objectsOf(out);
  expect(exit).toBe(0);
  expect(out).not.toMatch(/hunter2|PRIVATE KEY/);
  expect(dataOf(objects, 'ConfigMap', 'countersign-project')).toEqual({
    'countersign.yaml': PROJECT,
    'countersign.revision': expect.stringMatching(/^[0-9a-f]{64}$/),
    'rules__own.rego': RULE,
  });
  expect(podOf(objects).args.filter((arg) => /^--(?:host|ledger|ui-listen|warn)/.test(arg))).toEqual([
    '--host=a.example',
    '--ledger=postgres://ledger@db.example/ledger',
    '--ui-listen=127.0.0.1:8080',
  ]);
});

it("passes on the chart's reason for a refusal, and prints nothing", async () => {
  expect(await print('--replicas=3')).toEqual({
    exit: 2,
    out: '',
    err: expect.stringContaining('the chart refuses these settings: replicas with separate ledgers'),
  });
});

it('gives the server the files of its teams, and the right to read the namespaces that they protect', async () => {
  const team = 'environments: [{name: pay/live, require: [record]}]\n';
  mkdirSync(join(folder, 'org', 'teams'), { recursive: true });
  writeFileSync(join(folder, 'org', 'teams', 'pay.yaml'), team);
  const file = join(folder, 'org', 'countersign.yaml');
  writeFileSync(
    file,
    `apiVersion: countersign.dev/v1alpha1
kind: Project
include: [{files: teams/*.yaml, teams: [pay]}]
environments: [{name: $team/live, tier: production, namespaces: [$team], packs: [{name: pss-baseline}]}]
`,
  );
  const { out } = await countersign([
    'install',
    '--print',
    '--project',
    file,
    '--image',
    'registry.example/c:1',
  ]);
  const objects = objectsOf(out);
  const stored = storedFiles(dataOf(objects, 'ConfigMap', 'countersign-project'), './teams/*.yaml');
  expect(stored).toEqual([{ name: 'teams/pay.yaml', bytes: Buffer.from(team) }]);
  expect(objects).toContainEqual(
    expect.objectContaining({ kind: 'RoleBinding', metadata: expect.objectContaining({ namespace: 'pay' }) }),
  );
});
