// SPDX-License-Identifier: Apache-2.0
// `countersign protect`: the file that it writes, how it edits one, and what it refuses.
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { fixedLine, makeKey } from '../../attest/ssh/openssh.ts';
import { HEAD, openScene, refusal } from './scene.ts';

const { forge, owning, run, text, stated } = await openScene();
const BOTH = '--approvers bob=bob.pub,carol=carol.pub --need 2';
const OBJECT = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web, namespace: shop}\n';
/** With this, approvers sign no application, which a check without a record cannot state. */
const PLAIN = `${HEAD}environments: [{name: live, tier: production, namespaces: [shop], implicitDeletes: allow, packs: [{name: pss-baseline}]}]\n`;
const LATER = '2026-11-24T12:01:00Z';
const names = (): unknown => stated().people?.map(({ name }) => name);

describe('a folder without a Project', () => {
  it('gets a short one, which a second run leaves alone without a request', async () => {
    const line = 'protect shop --approvers gitlab:bob,github:carol --need 2';
    const { exit, out, err } = await run(line);
    expect(text()).toBe(`${HEAD}unmapped: warn
environments:
  - name: production
    tier: production
    namespaces: [shop]
    packs: [{name: pss-baseline}]
    require: [policy, record]
    implicitDeletes: deny
    deployers: [alice]
    approvals:
      - {role: approver, count: 2, from: [production-approvers]}
    breakGlass: {from: [production-approvers]}
people:
  - name: bob
    groups: [production-approvers]
    identities:
      - {issuer: https://gitlab.com, subject: "41", username: bob}
    ssh:
      - ${fixedLine('bob')} gitlab.com
  - name: carol
    groups: [production-approvers]
    identities:
      - {issuer: https://github.com, subject: "42", username: carol}
    ssh:
      - ${fixedLine('carol')} github.com
  - name: alice
    ssh:
      - ${fixedLine('alice')}
waivers: {from: [production-approvers]}
`);
    const summary = `environment production (shop): each change needs 2 approvals
  approvers  bob, carol
  deployers  alice

next: countersign install --image IMAGE    # or --local, for a cluster such as kind
`;
    const added = text().replace(/^(?=.)/gm, '+');
    expect({ exit, out, err }).toEqual({
      exit: 0,
      out: `--- countersign.yaml\n+++ countersign.yaml\n@@ -0,0 +1,31 @@\n${added}\ncreated countersign.yaml\n${summary}`,
      err: '',
    });
    forge.requests.length = 0;
    expect(await run(line)).toEqual({ exit: 0, out: `countersign.yaml is up to date\n${summary}`, err: '' });
    expect(forge.requests).toEqual([]);
  });

  it('makes check report only the missing approvals, and deny even with them until deploy proves the requester', async () => {
    makeKey('erin');
    writeFileSync('countersign.yaml', PLAIN);
    await run('protect shop --approvers erin.pub --need 1');
    writeFileSync('web.yaml', OBJECT);
    const findings = async (): Promise<unknown> => {
      const { exit, out } = await run('check web.yaml --approvals signed');
      return [exit, out.match(/\[approval\.\w+\]|hint: run countersign \w+/g)];
    };
    mkdirSync('signed');
    expect(await findings()).toEqual([1, ['[approval.missing]', 'hint: run countersign deploy']]);
    await run('approve web.yaml --key erin --out signed/erin.json');
    expect(await findings()).toEqual([1, ['[approval.requester]', 'hint: run countersign deploy']]);
  });
});

describe('an existing Project', () => {
  const OWN = `# ours
${HEAD}environments:
- name: 'staging'   # first
  tier: staging
  namespaces: [ test ]
- name: "live"
  tier: production
  namespaces: [
    shop,
  ]
  enforceRecord: warn

unmapped: deny   # strict
`;

  it('keeps comments, quotes, indentation, line ends, the BOM and an explicit unmapped', async () => {
    const windows = (lines: string): string => `\ufeff${lines.replaceAll('\n', '\r\n')}`;
    writeFileSync('countersign.yaml', windows(OWN));
    const { err } = await run('protect shop --approvers bob.pub --need 1 --deployers dave.pub');
    const rules = `  require: [policy, record]
  implicitDeletes: deny
  deployers: [dave]
  approvals:
  - {role: approver, count: 1, from: [live-approvers]}
  breakGlass: {from: [live-approvers]}
`;
    expect(text()).toBe(
      windows(`${OWN.replace('  enforceRecord: warn\n', rules)}people:
- name: bob
  groups: [live-approvers]
  ssh:
  - ${fixedLine('bob')}
- name: dave
  ssh:
  - ${fixedLine('dave')}
waivers: {from: [live-approvers]}
`),
    );
    expect(err).toMatch(/^warning: the Project denies changes in every namespace that has no environment/);
  });

  it('keeps a week of warnings, and the deployers when somebody else runs the command', async () => {
    await run(`protect shop ${BOTH}`);
    const before = text().replace('    implicitDeletes', '    enforceRecord: warn\n$&');
    writeFileSync('countersign.yaml', before);
    owning(fixedLine('frank'));
    await run(`protect shop ${BOTH}`);
    expect(text()).toBe(before);
  });

  it('keeps the number of approvals when only the approvers change', async () => {
    await run(`protect shop ${BOTH}`);
    expect((await run('protect shop --approvers bob,dave.pub')).out).toContain(
      'each change needs 2 approvals\n  approvers  bob, dave\n',
    );
  });

  it('gets a second environment for other approvers, and none for the same', async () => {
    await run(`protect shop ${BOTH}`);
    await run('protect wiki --approvers bob,carol --need 2');
    await run('protect no --approvers dave.pub --need 1');
    expect(stated().environments.map(({ name, namespaces }) => [name, namespaces])).toEqual([
      ['production', ['shop', 'wiki']],
      ['no', ['no']],
    ]);
    expect(text()).toContain('namespaces: ["no"]');
    expect(stated().waivers).toEqual({ from: ['production-approvers', 'no-approvers'] });
  });

  it.each([
    ['shop-eu', '', ['shop', 'blog', 'shop-*']],
    ['shop', ' --env shop', ['blog', 'shop-*']],
  ])('gives %s an environment with the rules that it had', async (namespace, flag, rest) => {
    const packs = [{ name: 'pss-restricted' }];
    const old = { name: 'production', tier: 'production', namespaces: ['shop', 'blog', 'shop-*'], packs };
    writeFileSync('countersign.yaml', `${HEAD}environments: [${JSON.stringify(old)}]\n`);
    await run(`protect ${namespace} ${BOTH}${flag}`);
    expect(stated().environments).toEqual([
      { ...old, namespaces: rest },
      expect.objectContaining({ name: namespace, namespaces: [namespace], packs }),
    ]);
  });

  it('is refused if one namespace would get the rules of another', async () => {
    const own = `${HEAD}environments:\n- {name: lax, tier: other, namespaces: [shop, blog-*]}\n- {name: strict, tier: production, namespaces: [pay-*]}\n`;
    writeFileSync('countersign.yaml', own);
    const refused = [2, 'the namespaces belong to several environments: "lax", "strict"'];
    for (const names of ['shop pay-eu', 'blog-eu pay-eu', 'blog-eu pay-eu --env new'])
      expect([refusal(await run(`protect ${names} ${BOTH}`)), text()]).toEqual([refused, own]);
  });

  it('is warned of if a selector may lose a namespace, or a pattern misses one', async () => {
    writeFileSync(
      'countersign.yaml',
      `${HEAD}environments:\n- {name: pci, tier: production, namespaceSelector: {matchLabels: {pci: 'yes'}}}\n- {name: test, tier: other, namespaces: [shop-test]}\n`,
    );
    expect((await run(`protect shop-* ${BOTH}`)).err.match(/^warning: .*/gm)).toEqual([
      'warning: a name wins over labels and lists, so the rules of "pci" no longer apply to "shop-*"',
      'warning: another environment has "shop-test", so these approvals are not required there',
    ]);
  });

  it('lets a login count in the environment only if somebody needs it there', async () => {
    const issuers = 'issuers: [{name: sso, issuer: "https://id.example", audience: cs, kind: generic}]';
    const login = 'login: {issuer: sso, uses: [approval], environments: [staging]}';
    writeFileSync(
      'countersign.yaml',
      `${PLAIN.replace('[{', '[{name: staging, tier: staging}, {')}${issuers}\n${login}\n`,
    );
    await run(`protect shop ${BOTH} --deployers dave.pub`);
    expect(stated().login?.environments).toEqual(['staging']);
    await run('protect shop --approvers bob,erin@shop.example --need 2');
    expect(stated().login?.environments).toEqual(['staging', 'live']);
  });

  it('is refused if an anchor would carry the edit to another environment', async () => {
    const own = `${HEAD}environments:\n- {name: a, tier: other, namespaces: [shop], require: &r [policy]}\n- {name: b, tier: other, require: *r}\n`;
    writeFileSync('countersign.yaml', own);
    expect([refusal(await run(`protect shop ${BOTH}`)), text()]).toEqual([
      [2, '"countersign.yaml" shares a setting that must change through a YAML anchor'],
      own,
    ]);
  });
});

describe('a changed list', () => {
  it('removes a person only when no role is left', async () => {
    await run(`protect shop ${BOTH}`);
    await run('protect blog --approvers carol --need 1');
    const { err } = await run('protect shop --approvers dave.pub --need 1');
    expect([names(), err]).toEqual([
      ['carol', 'alice', 'dave'],
      'note: bob has no role any more, and is removed\n',
    ]);
  });

  it('keeps a revocation of a removed approver valid, and lets them approve nothing', async () => {
    makeKey('erin');
    mkdirSync('signed');
    writeFileSync('countersign.yaml', `${PLAIN}statements: {directory: signed}\n`);
    writeFileSync('web.yaml', OBJECT);
    await run('protect shop --approvers erin.pub --need 1');
    await run('approve web.yaml --key erin --out signed/erin.json');
    expect((await run('revoke signed/erin.json --key erin --reason no')).exit).toBe(0);
    expect((await run('protect shop --approvers bob.pub --need 1')).err).toMatch(/^note: erin stays listed/);
    expect(stated().people?.[0]).toEqual({ name: 'erin', keys: ['erin formerly in live 1'] });
    const { exit, out } = await run('check web.yaml', {}, LATER);
    expect([exit, out.match(/\[[\w.-]+\]$/gm)]).toEqual([1, ['[approval.missing]']]);
    expect((await run('approve web.yaml --key erin --out late.json', {}, LATER)).exit).not.toBe(0);
    await run('protect shop --approvers bob,erin.pub --need 1');
    expect((await run('approve web.yaml --key erin --out again.json', {}, LATER)).exit).toBe(0);
  });
});

describe('the caller', () => {
  it('is the approver who has one of their keys, and so cannot fill the quorum of their own change', async () => {
    owning(fixedLine('bob'));
    expect(refusal(await run(`protect shop ${BOTH}`))).toEqual([
      2,
      '2 approvals are required, but changes of bob could never get that many: nobody approves their own change',
    ]);
    await run('protect shop --approvers bob.pub,carol.pub --need 1');
    expect([names(), stated().environments[0]?.deployers]).toEqual([['bob', 'carol'], ['bob']]);
  });

  it('is refused with the name of an approver and other keys, or without a key', async () => {
    expect(refusal(await run(`protect shop ${BOTH}`, { USER: 'Bob' }))).toEqual([
      2,
      'your name is bob, but the bob of the Project has none of your SSH keys',
    ]);
    owning('');
    expect(refusal(await run(`protect shop ${BOTH}`))).toEqual([
      2,
      'you have no SSH key in an agent or in ~/.ssh, so you cannot be the deployer',
    ]);
  });
});

it.each([
  [BOTH, 'no namespace is given'],
  [`Shop ${BOTH}`, '"Shop" is not the name of a namespace'],
  [`kube-system ${BOTH}`, 'the webhook never evaluates kube-system, so that a cluster can recover'],
  ['shop --approvers bob.pub', '--need is missing'],
  ['shop --approvers bob.pub --need 0', '--need "0" must be a number from 1 to 99'],
  [
    'shop --approvers bob.pub,bob=carol.pub --need 2',
    '2 approvals are required, but there is only 1 approver',
  ],
  ['shop --approvers bob --need 1', 'the Project has no person or group "bob"'],
  ['shop --approvers bob.pub, --need 1', '"" names nobody'],
  ['shop --approvers gitlab:shop/web --need 1', '"shop/web" is a project, and only people approve'],
  ['shop --approvers bob@shop.example --need 1', '"bob@shop.example" requires a login'],
  [
    'shop --approvers git.example:bob --need 1',
    'it is not known whether "git.example" is a GitLab or a GitHub',
  ],
  ['shop --approvers gitlab:nobody --need 1', 'there is no account "nobody" on gitlab.com'],
  ['shop --approvers github:nobody --need 1', 'there is no account "nobody" on github.com'],
  ['shop --approvers gitlab:gone --need 1', 'account "gone" on gitlab.com is blocked, or is not a person'],
  ['shop --approvers github:gone --need 1', 'account "gone" on github.com is blocked, or is not a person'],
  ['shop --approvers gitlab:keyless --need 1', 'keyless has no usable SSH key'],
  [
    'shop --approvers bob.pub,carol=bob.pub --need 2',
    expect.stringMatching(/^bob and carol have the same SSH key/),
  ],
])('protect %s is refused, and writes nothing', async (words, message) => {
  expect([refusal(await run(`protect ${words}`)), existsSync('countersign.yaml')]).toEqual([
    [2, message],
    false,
  ]);
});
