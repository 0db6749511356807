// SPDX-License-Identifier: Apache-2.0
// Remote charts and parts that are not checked, with a real server and real approvers.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { startRegistry } from '../../attest/oci/registry.ts';
import { pushChart } from '../../remote/servers.ts';
import { type Office, openOffice } from '../people/office.ts';

const registry = await startRegistry();
let office: Office;
beforeAll(async () => {
  office = await openOffice();
});
afterAll(() => Promise.all([office.close(), registry.close()]));

pushChart(registry, 'charts/web', '1.0.0', {
  'templates/a.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\ndata: {text: one}\n',
});
const CHART = [`oci://${registry.host}/charts/web:1.0.0`, '--plain-http'];

const as = (person: string, command: string, ...rest: readonly string[]) =>
  office.as(person, [command, '--project', office.path('own.yaml'), '--env', 'production', ...rest]);

/** Deploys, has the change approved, and deploys again. Gives what was applied, and the findings of the record. */
async function deploy(name: string, ...what: readonly string[]) {
  const [applied, bundle] = [office.path(`${name}.applied`), office.path(`${name}.bundle`)];
  const run = (...flags: readonly string[]) =>
    as('alice', 'deploy', ...what, '--format', 'json', ...flags, '--', 'tee', applied);
  const { id } = JSON.parse((await run('--no-wait')).out);
  for (const person of ['bob', 'carol']) await office.as(person, ['approve', id]);
  await run('--timeout', '0s', '--bundle', bundle);
  const { items } = JSON.parse(readFileSync(applied, 'utf8'));
  return {
    kinds: items.map(({ kind }: { kind: string }) => kind),
    warned: warnedIn(`${bundle}/record.json`),
  };
}

function warnedIn(record: string): readonly string[] {
  const { payload } = JSON.parse(readFileSync(record, 'utf8')).dsseEnvelope;
  const { findings } = JSON.parse(Buffer.from(payload, 'base64').toString()).predicate;
  return findings.flatMap(({ rule, object }: { rule: string; object: string }) =>
    rule === 'manifest.unchecked' ? [object] : [],
  );
}

it('deploys a chart from a registry', async () => {
  expect(await deploy('web', ...CHART)).toEqual({ kinds: ['ConfigMap'], warned: [] });
});

it('checks a chart from a registry on the server, which takes flags for registries only then', async () => {
  const check = (...what: readonly string[]) =>
    as('alice', 'check', ...what, '--server', '--application', 'news');
  expect((await check(...CHART)).out).toContain('in 1 object');
  expect((await check('a.yaml', '--plain-http')).err).toContain(
    '--server and --plain-http exclude each other',
  );
});

it('shows an approver a chart from a registry, without cached policies or renderings', async () => {
  const { exit, out } = await as('dave', 'approve', ...CHART, '--application', 'web');
  const isCached = (name: string): boolean => existsSync(office.path('dave', '.cache', 'countersign', name));
  expect([exit, out.includes('/ConfigMap/shop/web')]).toEqual([0, true]);
  expect(['remotes', 'policies', 'renderings'].filter(isCached)).toEqual(['remotes']);
});

it('names a release that was not rendered in the records of a server, also after approvals', async () => {
  const [folder, record] = [office.path('mail'), office.path('mail.json')];
  mkdirSync(folder);
  const release = {
    ...{
      apiVersion: 'helm.toolkit.fluxcd.io/v2',
      kind: 'HelmRelease',
      metadata: { name: 'mail', namespace: 'shop' },
    },
    spec: { chart: { spec: { chart: 'mail', sourceRef: { kind: 'HelmRepository', name: 'charts' } } } },
  };
  writeFileSync(`${folder}/release.json`, JSON.stringify(release));
  const warned = ['///HelmRelease shop/mail'];
  const checked = await as('alice', 'check', folder, '--server', '--application', 'mail', '--record', record);
  expect([checked.out, warnedIn(record)]).toEqual([expect.stringContaining('1 of 2 parts checked'), warned]);
  expect(await deploy('mail', folder)).toEqual({ kinds: ['HelmRelease'], warned });
});
