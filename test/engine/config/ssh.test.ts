// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import { parseSshKey } from '../../../attest/ssh/index.ts';
import { signatoriesOf } from '../../../engine/approvals/index.ts';
import { credentialsDigest } from '../../../engine/config/binding.ts';
import { readProject } from '../../../engine/config/project.ts';
import { personOfSshKey } from '../../../engine/config/ssh.ts';
import { trustDigest } from '../../../engine/config/trust.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../../project/installation.ts';
import { trustOf } from '../../../project/people/standing.ts';
import { fixedLine, lineOf } from '../../attest/ssh/openssh.ts';

const reader = openYamlReader(findInstallation().toolchain);
const TEXT = `apiVersion: countersign.dev/v1alpha1
kind: Project
people:
  - {name: alice, ssh: ["${fixedLine('alice')} laptop"]}
  - {name: bob, groups: [testers], ssh: ["${fixedLine('bob')}", "${fixedLine('spare')}"]}
  - {name: carol, groups: [testers], ssh: ["${fixedLine('carol')}"]}
  - {name: dave, groups: [security], ssh: ["${fixedLine('dave')}"]}
  - {name: erin, ssh: ["${fixedLine('erin')}"]}
  - {name: frank, ssh: ["${fixedLine('frank')}"]}
waivers: {from: [testers, security]}
environments:
  - name: staging
    tier: staging
    namespaces: [staging]
    approvals: [{role: approver, count: 1, from: [testers]}]
  - name: production
    tier: production
    namespaces: [shop]
    require: [policy, record]
    deployers: [alice]
    breakGlass: {from: [carol]}
    reinstate: {from: [erin], quorum: 1}
`;
const read = (text = TEXT) => readProject({ name: 'countersign.yaml', bytes: Buffer.from(text) }, reader);
const NOW = new Date('2026-11-24T12:00:00Z');
const WITHOUT_SPARE = TEXT.replace(`, "${fixedLine('spare')}"`, '');

describe('the SSH keys of people', () => {
  it('have only the uses that their roles need in each environment', () => {
    const keys = trustOf(read(WITHOUT_SPARE)).keys;
    expect(keys.map(({ person, environments, uses }) => `${person} in ${environments}: ${uses}`)).toEqual([
      'alice in production: waiver',
      'bob in staging: approval,waiver,lock',
      'carol in staging: approval,waiver,lock',
      'carol in production: break-glass',
      'dave in staging,production: waiver',
      'erin in production: approval',
    ]);
  });

  it('make their owners signatories there', () => {
    const project = read();
    const able = signatoriesOf(project, trustOf(project), {
      uses: ['approval'],
      environment: 'staging',
      now: NOW,
    });
    expect(able.filter(({ by }) => by.includes('key')).map(({ name }) => name)).toEqual(['bob', 'carol']);
  });

  it('change the digests of credentials and trust when one is removed, but not with a comment or a role', () => {
    const digests = (text: string) => ['alice', 'bob'].map((name) => credentialsDigest(read(text), name));
    const [alice, bob] = digests(TEXT);
    expect(digests(TEXT.replace('laptop', 'desk').replace('from: [carol]', 'from: [bob]'))).toEqual([
      alice,
      bob,
    ]);
    expect(digests(WITHOUT_SPARE).map((one) => one === alice || one === bob)).toEqual([true, false]);
    expect(trustDigest(read(WITHOUT_SPARE))).not.toBe(trustDigest(read()));
    expect(read(WITHOUT_SPARE).settingsDigests).toEqual(read().settingsDigests);
  });

  it('name their owner, also without a role, and under trust.keys only within their dates', () => {
    const entry = `{name: old, uses: [approval], environments: [staging], publicKey: "${fixedLine('old')} x", revokedAt: "2026-11-24T12:00:01Z"}`;
    const project = read(
      `${TEXT.replace('name: erin,', 'name: erin, keys: [old],')}trust: {keys: [${entry}]}`,
    );
    const owner = (name: string, now = NOW) =>
      personOfSshKey(project, parseSshKey(fixedLine(name)), now)?.name;
    expect([owner('alice'), owner('frank'), owner('old'), owner('stranger')]).toEqual([
      'alice',
      'frank',
      'erin',
      undefined,
    ]);
    expect(owner('old', new Date('2026-11-24T12:00:01Z'))).toBeUndefined();
  });

  it.each([
    [
      `${fixedLine('alice')} copy`,
      `SSH key ${parseSshKey(fixedLine('alice')).fingerprint} already belongs to "alice"`,
    ],
    [lineOf('ssh-dss', 'p'), 'DSA keys are too weak to sign'],
    ['carol.pub', 'this is not a public SSH key: it must be one line with a type and base64'],
  ])('are a fault with its line if two people share one, or one is invalid (%#)', (line, message) => {
    const problems = [{ message, location: expect.objectContaining({ line: 6 }) }];
    expect(() => read(TEXT.replace(fixedLine('carol'), line))).toThrow(
      expect.objectContaining({ code: 'PROJECT_SCHEMA', problems }),
    );
  });
});
