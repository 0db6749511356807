// SPDX-License-Identifier: Apache-2.0
// A flag that would have no effect is refused, or said to have none: somebody counts on it. Every flag of every command is either one
// that always has an effect, or has a case here, or stands in its command's list with what it needs.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import type { Command } from '../../cli/args.ts';
import { COMMANDS } from '../../cli/commands.ts';
import { REGISTRY_FLAGS } from '../../cli/flags/bundles.ts';
import { SERVER_FLAGS } from '../../cli/server/flags.ts';
import { countersign } from './world.ts';

const folder = mkdtempSync(join(tmpdir(), 'countersign-idle-'));
afterAll(() => rmSync(folder, { recursive: true }));
const put = (name: string, text: string): string => {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
};
const HEAD = 'apiVersion: countersign.dev/v1alpha1\nkind: Project\n';
const EMPTY_PROJECT = put('empty.yaml', HEAD);
const RULES = 'examples/conftest/policy';
const OBJECT = 'examples/shop-fixed/deploy/network.yaml';
const state = join(folder, 'state');

const commands: readonly Command[] = await Promise.all(Object.values(COMMANDS).map(({ load }) => load()));
const flagsOf = commands.flatMap((command) =>
  Object.entries(command.flags).map(([name, flag]) => ({ verb: command.name, name, flag })),
);
const given = (command: string, name: string): string[] => {
  const value = flagsOf.find((one) => one.verb === command && one.name === name)?.flag.value;
  return value === undefined ? [`--${name}`] : [`--${name}`, 'x'];
};

describe('a flag that needs another', () => {
  const cases = flagsOf.flatMap(({ verb: command, name, flag: { needs } }) =>
    // Without a remote chart, `--version` is refused earlier, as the flag that prints the version.
    needs === undefined || name === 'version' ? [] : [[command, name, needs] as const],
  );

  it.each(cases)('is refused in %s if --%s is given without --%s', async (command, name, needs) => {
    const missing = needs.map((flag) => `--${flag}`).join(' or ');
    expect(await countersign([...command.split(' '), ...given(command, name)])).toEqual({
      exit: 2,
      out: '',
      err: `countersign: --${name} needs ${missing}\nhint: without it --${name} has no effect; see countersign ${command} --help\n`,
    });
  });
});

describe('flags that exclude each other', () => {
  const cases = flagsOf.flatMap(({ verb: command, name, flag: { excludes = [] } }) =>
    excludes.map((other) => [command, name, other] as const),
  );

  it.each(cases)('are refused together: %s --%s and --%s', async (command, name, other) => {
    const argv = [...command.split(' '), ...given(command, name), ...given(command, other)];
    expect(await countersign(argv)).toEqual({
      exit: 2,
      out: '',
      err: `countersign: --${name} and --${other} exclude each other\nhint: give one of them\n`,
    });
  });
});

const ABOUT_BUNDLES = [
  ['trust', 't', 'no policy is an archive or oci://…'],
  ['lock', 'l', 'no policy is an archive or oci://…'],
  ['allow-bundle', 'sha256:0', 'no policy is an archive or oci://…'],
  ['plain-http', undefined, 'no policy is oci://…'],
  ['allow-private', 'registry.example', 'no policy is oci://…'],
  ['token-service', 'git.example', 'no policy is oci://…'],
] as const;
/** Each command that loads policies, with a folder of Rego, which is no bundle. */
const LOADING = [
  ['check', [OBJECT, '--policy', RULES]],
  ['serve', ['--policy', RULES]],
  ['policy build', [RULES]],
  ['policy build', [RULES, '--bundle']],
  ['policy check', [RULES]],
  ['policy test', [RULES]],
  ['policy bench', [RULES]],
  ['policy eval', ['1', '--policy', RULES]],
  ['policy eval', ['1']],
  ['policy deps', ['data.main.deny', '--policy', RULES]],
  ['policy inspect', [RULES]],
] as const;

describe('a flag for policy bundles, if there is no policy bundle,', () => {
  const cases = LOADING.flatMap(([command, argv]) =>
    ABOUT_BUNDLES.map(([flag, value, what]) => [command, flag, value, what, argv] as const),
  );

  it.each(cases)('is refused in %s --%s %s, because %s (%j)', async (command, flag, value, what, argv) => {
    const all = [...command.split(' '), ...argv, `--${flag}`, ...(value === undefined ? [] : [value])];
    expect(await countersign(all)).toEqual({
      exit: 2,
      out: '',
      err: `countersign: --${flag} has no effect: ${what}\nhint: leave the flag out, or name the policies that it applies to\n`,
    });
  });
});

const HINT = 'leave the flag out, or name the policies that it applies to';
const BUNDLE = join(folder, 'nothing.tar.gz');
const TAG = 'oci://registry.example/policies:1';
const CASES: readonly (readonly [verb: string, flag: string, argv: readonly string[], message: string])[] = [
  [
    'check',
    'state',
    [OBJECT, '--state', 'x'],
    '--state has no effect: nothing is recorded, and no policy is an archive or oci://…',
  ],
  ['check', 'data', [OBJECT, '--data', 'x'], '--data needs --policy: the shipped packs read no data'],
  ...['approvals', 'requester', 'author'].map(
    (flag) =>
      [
        'check',
        flag,
        [OBJECT, `--${flag}`, 'x'],
        `--${flag} has no effect: no environment is chosen`,
      ] as const,
  ),
  ['serve', 'data', ['--data', 'x'], '--data needs --policy: the shipped packs read no data'],
  ...[['check', OBJECT] as const, ['serve'] as const, ['policy eval', '1'] as const].map(
    ([command, ...argv]) =>
      [
        command,
        'verification-key',
        [...argv, '--verification-key', 'k'],
        '--verification-key has no effect: no policies are named for the key to verify',
      ] as const,
  ),
  ...['allow-bundle', 'lock'].map(
    (flag) =>
      [
        'check',
        flag,
        [OBJECT, '--policy', BUNDLE, `--${flag}`, 'x'],
        `--${flag} has no effect: no key is trusted to sign policies`,
      ] as const,
  ),
  [
    'serve',
    'follow',
    ['--policy', RULES, '--refresh', '60', '--follow'],
    '--follow has no effect: no policy is oci://…',
  ],
  [
    'serve',
    'follow',
    ['--policy', TAG, '--refresh', '60', '--follow'],
    '--follow has no effect: no key is trusted to sign policies',
  ],
  ...['policy', 'pack', 'parameters', 'strict-errors'].map(
    (flag) =>
      [
        'serve',
        flag,
        ['--project', EMPTY_PROJECT, `--${flag}`, ...(flag === 'strict-errors' ? [] : ['x'])],
        `--${flag} has no effect: the Project declares no environments`,
      ] as const,
  ),
  ...['key', 'release', 'expires'].map(
    (flag) =>
      [
        'publish',
        flag,
        [BUNDLE, `--${flag}`, 'x'],
        `--${flag} has no effect: only a Project is signed when it is published`,
      ] as const,
  ),
  [
    'publish',
    'project',
    [EMPTY_PROJECT, '--project', 'x'],
    '--project has no effect: a Project is published',
  ],
  ['publish', 'earlier', ['a.json', state, '--earlier'], '--earlier has no effect: this is a statement'],
  ...['plain-http', 'allow-private', 'token-service'].map(
    (flag) =>
      [
        'publish',
        flag,
        [BUNDLE, state, `--${flag}`, ...(flag === 'plain-http' ? [] : ['x'])],
        `--${flag} has no effect: no target is oci://…`,
      ] as const,
  ),
  [
    'serve',
    'project-key',
    ['--project', EMPTY_PROJECT, '--project-key', 'x'],
    '--project-key has no effect: the Project is a file',
  ],
  ...['state', 'server'].map(
    (flag) =>
      [
        'audit',
        flag,
        [`--${flag}`, 'x'],
        `--${flag} has no effect: only an environment that requires a record has drift`,
      ] as const,
  ),
  ['serve', 'cluster', ['--cluster', 'x'], '--cluster needs a Project, and none was found'],
  ['serve', 'publish-every', ['--publish-every', '5'], '--publish-every has no effect: nothing is published'],
  [
    'policy pull',
    'env',
    [TAG, '--env', 'production'],
    '--env has no effect: no key is trusted to sign policies',
  ],
  [
    'policy pull',
    'allow-bundle',
    [TAG, '--allow-bundle', 'x'],
    '--allow-bundle has no effect: no key is trusted to sign policies',
  ],
  [
    'policy deps',
    'data',
    ['data.main.deny', '--data', 'data.json'],
    '--data "data.json" has no effect: it holds no Rego',
  ],
  ...['plain-http', 'allow-private', 'token-service'].map(
    (flag) =>
      [
        'attest',
        flag,
        [OBJECT, '--predicate', EMPTY_PROJECT, '--type', 'spdx', '--key', 'k', `--${flag}`].concat(
          flag === 'plain-http' ? [] : ['x'],
        ),
        `--${flag} has no effect: ${JSON.stringify(OBJECT)} is not an image`,
      ] as const,
  ),
  [
    'policy test',
    'coverage',
    [RULES, '--format', 'junit', '--coverage'],
    '--coverage is not available in junit',
  ],
];

describe('other flags without effect', () => {
  it.each(CASES)('are refused: %s --%s %j', async (command, flag, argv, message) => {
    const { exit, out, err } = await countersign([...command.split(' '), ...argv]);
    expect({ exit, out, first: err.split('\n')[0] }).toEqual({
      exit: 2,
      out: '',
      first: `countersign: ${message}`,
    });
    expect(Object.keys(commands.find(({ name }) => name === command)?.flags ?? {})).toContain(flag);
  });

  it('are refused with a hint', async () => {
    const { err } = await countersign(['check', OBJECT, '--policy', BUNDLE, '--lock', 'x']);
    expect(err.split('\n')[1]).toBe(`hint: ${HINT}`);
  });

  it('are named in a note if serve --print-manifest ignores them', async () => {
    const argv = ['serve', '--print-manifest', '--state', state, '--drain-delay', '5', '--listen', '[::1]:1'];
    const { exit, out, err } = await countersign(argv);
    expect({ exit, err }).toEqual({
      exit: 0,
      err: 'note: --print-manifest ignores --listen, --drain-delay\n',
    });
    expect(out).toContain('kind: ValidatingWebhookConfiguration');
  });
});

/** These always have an effect, or ask for what holds anyway. */
const ALWAYS: Readonly<Record<string, string>> = {
  render: 'file digest env project exclude',
  check:
    'file exclude explain-files fix no-cache schema crds against policy pack strict-errors env project parameters format all group fail-on record key',
  'verify record': 'namespace trust manifests env cluster at project policy-digest format',
  audit:
    'all-roles env project namespaces kubeconfig context cluster without policy pack format all group fail-on',
  doctor:
    'project cluster kubeconfig context configuration no-cluster days format fail-on bypasses expect metrics metrics-token-file',
  replay: 'from state policy instead format project trust partial',
  'inputs prune': 'project state dry-run',
  'report controls': 'framework env from trust policy format state project ledger',
  'report evidence': 'framework env from to trust policy state project ledger out key',
  'report sample': 'env from to count seed changes trust state project ledger out key',
  'report vsa': 'trust project env cluster key state ledger out',
  'verify change': 'project env cluster at approvals no-policies format',
  deploy:
    'file env project application reason no-wait rollback timeout bundle format all group exclude gitops',
  wait: 'env project cluster timeout grace format server trust flux argo-cd ready',
  install: 'local remove project cluster kubeconfig context timeout',
  demo: 'keep projects no-open',
  protect: 'approvers need deployers env refresh-keys project',
  adopt: 'env project out namespaces without kubeconfig context cluster',
  'verify report': 'trust unsigned',
  'verify delivery': 'trust project env at format',
  'verify bundle': 'bundle key trusted-root tuf-mirror type no-log offline format',
  'verify image':
    'key trusted-root tuf-mirror type no-log offline format plain-http allow-private token-service',
  serve:
    'warn in-cluster kubeconfig listen threads readers state project env refresh key metrics-token-file drain-delay host print-manifest service namespace publish ledger ui-listen client-ca',
  waive: 'object reason ticket expires env key project out',
  waivers: 'env project approvals format',
  approve:
    'all format application revision delete role comment expires previous env key project state out exclude explain-files crds',
  reject:
    'all application revision delete role reason previous env key project state out exclude explain-files crds',
  'approvals import': 'run token commit role expires env key project into',
  revoke: 'reason env key project out',
  'break-glass': 'incident user for reason env key project out',
  approvers: 'env project format',
  rollback: 'reason env key project out',
  reinstate: 'for reason kubeconfig context state ledger trust from env key project out',
  reviews: 'env project state',
  lock: 'release image objects namespace env key project out',
  unlock: 'release role env key project out',
  'verify lock': 'env project namespace',
  'policy build': 'output bundle entrypoint optimize verification-key',
  'policy check': 'schema watch verification-key',
  'policy test': 'run threshold verbose timeout data format watch verification-key',
  'policy new': 'output template',
  'policy lint': 'skip data format policy-namespace',
  'policy doc': 'output policy-namespace',
  'policy fmt': 'write diff fail',
  'policy eval': 'target entrypoint policy data input format explain strict-builtin-errors fail fail-defined',
  'policy inspect': 'format verification-key',
  'policy packs': 'format',
  'policy deps': 'policy format verification-key',
  'policy bench': 'input entrypoint duration optimize data parameters format verification-key',
  sign: 'key bundle rekor timestamp',
  attest: 'predicate type key bundle rekor timestamp',
  'policy sign': 'key name release expires',
  'policy push': 'plain-http allow-private token-service',
  'policy pull': 'output update project lock trust plain-http allow-private token-service verification-key',
  'records list': 'artefact env actor rule verdict type from to limit before format state project ledger',
  'records show': 'format state project ledger',
  'records export': 'artefact env actor rule verdict type from to format state project ledger',
  'records prove': 'checkpoint output state project ledger',
  'records verify': 'since trust format state project ledger',
  'records waivers': 'env project approvals format state ledger',
  'records checkpoint': 'state project ledger',
  'records publish': 'to state project ledger',
  'records trusted-root': 'state project ledger',
  'records drain': 'state project ledger',
  'records tiles': 'state project ledger',
  'records archive': 'to all state project ledger',
  'records retain': 'dry-run today adopt-archive state project ledger',
  status: 'env at format server state project ledger',
  rollout: 'days env team-label without format all fail-on state project ledger',
  completion: '',
  fetch: 'update env project exclude repo version root lock plain-http allow-private token-service',
  init: 'ci offline accept-existing accept-new env',
  explain: 'policy env project key state ledger plain-http allow-private token-service',
};
/** What a chart, an overlay or a source is rendered with: `refuseIdle` of cli/inputs says what becomes of them where there is none. */
const OF_RENDERING =
  'fetch repo version values set set-string set-file release namespace kube-version api-versions include-crds helmfile-var from values-from chart root'.split(
    ' ',
  );
/** The flags for the Project's server. `refuseServerFlags` refuses them in a run that does not ask it. */
const SIGNING = 'approve reject waive revoke break-glass lock unlock rollback reinstate'.split(' ');
const READING = ['waivers', 'records waivers', 'reviews', 'verify lock'];
const OF_SERVER = Object.keys(SERVER_FLAGS);
const ASKING = [
  'audit',
  'explain',
  'publish',
  'status',
  'wait',
  ...['list', 'show', 'export', 'prove'].map((verb) => `records ${verb}`),
];
/** Whose languages are told apart with the flags themselves, or by all commands alike. */
const OF_LANGUAGE = ['v0-compatible', 'v1-compatible', 'all-policy-namespaces'];

describe('every flag', () => {
  it("is covered by one of this file's lists", () => {
    const isPlaced = ({ verb: command, name, flag }: (typeof flagsOf)[number]): boolean =>
      flag.needs !== undefined ||
      flag.excludes !== undefined ||
      OF_LANGUAGE.includes(name) ||
      ([...ASKING, ...SIGNING, ...READING, 'deploy', 'adopt'].includes(command) &&
        OF_SERVER.includes(name)) ||
      (SIGNING.includes(command) && name === 'yes') ||
      (['check', 'render', 'approve', 'reject', 'deploy'].includes(command) && OF_RENDERING.includes(name)) ||
      (['render', 'approve', 'reject', 'deploy'].includes(command) && Object.hasOwn(REGISTRY_FLAGS, name)) ||
      (ALWAYS[command] ?? '').split(' ').includes(name) ||
      CASES.some(([ofCommand, ofFlag]) => ofCommand === command && ofFlag === name) ||
      (LOADING.some(([ofCommand]) => ofCommand === command) &&
        ABOUT_BUNDLES.some(([ofFlag]) => ofFlag === name));
    expect(
      flagsOf.filter((one) => !isPlaced(one)).map(({ verb: command, name }) => `${command} --${name}`),
    ).toEqual([]);
  });

  it("in this file's lists exists", () => {
    const stated = Object.entries(ALWAYS).flatMap(([command, names]) =>
      names
        .split(' ')
        .filter(Boolean)
        .map((name) => `${command} --${name}`),
    );
    const there = flagsOf.map(({ verb: command, name }) => `${command} --${name}`);
    expect(stated.filter((one) => !there.includes(one))).toEqual([]);
  });
});
