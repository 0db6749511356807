// SPDX-License-Identifier: Apache-2.0
// Which edits of a Project change the digest that the approvals of one environment bind.
import { resolve } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { stringify } from 'yaml';
import { ENVIRONMENT_BINDINGS, PROJECT_BINDINGS, settingsDigestOf } from '../../../engine/config/binding.ts';
import schema from '../../../engine/config/project.schema.json' with { type: 'json' };
import { readProject } from '../../../engine/config/project.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';

const reader = openYamlReader(resolve('engine/toolchain/built'));
const LIVE = { name: 'live', tier: 'production', cluster: 'main', namespaces: ['shop'] };
const SANDPIT = { name: 'sandpit', tier: 'development', namespaces: ['play'] };
const MAIN = { name: 'main', uid: '11111111-1111-1111-1111-111111111111' };
const OTHER_UID = '22222222-2222-2222-2222-222222222222';
const PROJECT = {
  ...{ apiVersion: 'countersign.dev/v1alpha1', kind: 'Project' },
  ...{ environments: [LIVE, SANDPIT], policies: [{ path: 'rules' }], clusters: [MAIN] },
};

const digestIn = (text: string): string | undefined =>
  settingsDigestOf(readProject({ name: 'countersign.yaml', bytes: Buffer.from(text) }, reader), 'live');
const isVoidedBy = (edit: object): boolean =>
  digestIn(JSON.stringify({ ...PROJECT, ...edit })) !== digestIn(JSON.stringify(PROJECT));
const inLive = (edit: object): object => ({ environments: [{ ...LIVE, ...edit }, SANDPIT] });
const keyFor = (use: string, environment = '*'): object => ({
  trust: { keys: [{ name: 'a', uses: [use], environments: [environment], publicKey: 'A' }] },
});

describe('the digest of the settings of an environment', () => {
  it('has a row for each key of the schema: decide in engine/config/binding.ts whether a new key affects an environment', () => {
    expect(Object.keys(PROJECT_BINDINGS).sort()).toEqual(Object.keys(schema.properties).sort());
    expect(Object.keys(ENVIRONMENT_BINDINGS).sort()).toEqual(
      Object.keys(schema.$defs.environment.properties).sort(),
    );
  });

  it('does not depend on comments or the order of keys', () => {
    expect(digestIn(`# ours\n${stringify(PROJECT, { sortMapEntries: true })}`)).toBe(
      digestIn(JSON.stringify(PROJECT)),
    );
  });

  it.each<[string, object]>([
    ['a namespace elsewhere', { environments: [{ ...SANDPIT, namespaces: ['play', 'play2'] }, LIVE] }],
    ['a person who approves waivers', { people: [{ name: 'ann' }], waivers: { from: ['ann'] } }],
    ['a key for approvals', keyFor('approval')],
    ['a signer of images elsewhere', keyFor('provenance', 'sandpit')],
    ['another cluster', { clusters: [MAIN, { name: 'second', uid: OTHER_UID }] }],
    ['another folder for the policies', { policies: [{ path: 'elsewhere' }] }],
    ['a record source', { recordSources: [{ folder: 'changes' }] }],
    ['a grace', inLive({ grace: [{ digest: `sha256:${'a'.repeat(64)}`, until: '2027-01-01' }] })],
  ])('stays with %s', (_, edit) => expect(isVoidedBy(edit)).toBe(false));

  it.each<[string, object]>([
    ['its own namespaces', inLive({ namespaces: ['shop', 'till'] })],
    ['its enforcement', inLive({ enforce: 'warn' })],
    ['a signer of images', keyFor('provenance')],
    ['a key that signs policies', keyFor('policy', 'live')],
    ['the uid of its cluster', { clusters: [{ ...MAIN, uid: OTHER_UID }] }],
    ['the packages of a policy', { policies: [{ path: 'rules', namespaces: ['other'] }] }],
    [
      'the length of waivers',
      { people: [{ name: 'ann' }], waivers: { from: ['ann'], longestDays: { low: 1 } } },
    ],
    ['excluded files', { exclude: ['vendor'] }],
  ])('changes with %s', (_, edit) => expect(isVoidedBy(edit)).toBe(true));

  it.each<[string, object]>([
    ['deliverers', { name: 'flux', tools: ['flux'] }],
    ['derived', { user: 'operator', kinds: ['Secret'] }],
    ['exemptions', { reason: 'an agent', until: '2027-01-01', names: ['agent'] }],
    ['onCall', { groups: ['sre'], may: ['scale'] }],
  ])('covers only the entries of %s that apply to it', (key, entry) => {
    const scopes = [{}, { environments: ['live'] }, { environments: ['sandpit'] }];
    expect(scopes.map((scope) => isVoidedBy({ [key]: [{ ...entry, ...scope }] }))).toEqual([
      true,
      true,
      false,
    ]);
  });
});
