// SPDX-License-Identifier: Apache-2.0
// The steps of the gate. The core steps always run. Suites take long or test the product with third-party programs. They run if their
// subject has changed or if it is their turn (plan.ts). Their commands come from the tables in ../suite.ts and ../generate.ts.
import type { GENERATORS } from '../generate.ts';
import type { SUITE_TASKS } from '../suite.ts';

/** One command of the gate. */
export interface Step {
  readonly name: string;
  readonly command: readonly string[];
  /** Minutes on two slow cores (2 GHz) without any cache, builds included. At most 20 for a suite: split a longer one. */
  readonly minutes: number;
}

/** A step that does not run every time. */
export interface Suite extends Step {
  /** The files and folders that the suite tests. A change inside one of them makes the suite run. */
  readonly about: readonly string[];
}

const npm = (...words: string[]): readonly string[] => ['npm', 'run', ...words];
const suite = (name: keyof typeof SUITE_TASKS, ...words: string[]): readonly string[] =>
  npm('suite', '--', name, ...words);
const generate = (name: keyof typeof GENERATORS, ...words: string[]): readonly string[] =>
  npm('generate', '--', name, ...words);
const countersign = (...words: string[]): readonly string[] => ['node', 'cli/launcher.cjs', ...words];

export const CORE: readonly Step[] = [
  { name: 'lint', command: npm('lint'), minutes: 1 },
  { name: 'types', command: npm('typecheck'), minutes: 2 },
  { name: 'tests', command: ['npm', 'test'], minutes: 6 },
  { name: 'slow tests', command: suite('slow'), minutes: 4 },
  { name: 'coverage of the code that decides', command: suite('coverage'), minutes: 6 },
  { name: 'documentation', command: suite('docs'), minutes: 6 },
  { name: 'demo', command: npm('demo'), minutes: 1 },
  { name: 'policies: check', command: countersign('policy', 'check', 'policies'), minutes: 1 },
  { name: 'policies: lint', command: countersign('policy', 'lint', 'policies'), minutes: 1 },
  { name: 'policies: test', command: countersign('policy', 'test', 'policies'), minutes: 2 },
  { name: 'third-party notices are complete', command: generate('notices', '--check'), minutes: 4 },
];

/** The file that pins the versions of third-party programs, and the files that build and keep them. */
const PROGRAMS = 'test/cluster/programs.ts';
const BUILDS = ['test/cluster/go.ts', 'test/cluster/cache.ts'];

const CLUSTER = ['kube', 'webhook', 'test/cluster'];
const DELIVERY = ['engine/delivery', 'webhook/delivery', 'test/cluster/delivery'];

/** A suite of parts of test/cluster. */
function cluster({
  name,
  parts,
  about,
  minutes,
}: Omit<Suite, 'command'> & { parts: readonly string[] }): Suite {
  return {
    name: `cluster: ${name}`,
    command: suite('cluster', ...parts),
    about: [...about, PROGRAMS, ...parts.map((part) => `test/cluster/parts/${part}.ts`)],
    minutes,
  };
}

export const SUITES: readonly Suite[] = [
  // The minutes of each suite with a cluster include three for building KWOK, which only the first one needs.
  cluster({
    name: 'admission and switching on',
    parts: ['admission', 'healing', 'subresources', 'namespaces', 'rollout', 'day'],
    about: [...CLUSTER, 'engine/controllers', 'engine/evaluate', 'cli/rollout', 'test/webhook/harness.ts'],
    minutes: 9,
  }),
  cluster({
    name: 'installation and recovery',
    parts: ['chart', 'manifests', 'registration', 'coverage', 'recovery', 'guard'],
    about: [...CLUSTER, 'deploy', 'cli/doctor'],
    minutes: 10,
  }),
  cluster({
    name: 'monitoring and audits',
    parts: ['monitoring', 'audit', 'inventory'],
    about: [...CLUSTER, 'engine/inventory', 'cli/audit'],
    minutes: 7,
  }),
  cluster({
    name: 'approved content, and a week of life',
    parts: ['delivery', 'binding', 'signed-deletes', 'actors', 'content', 'unpinned', 'week'],
    about: [
      ...DELIVERY,
      'engine/delivery/actor',
      'engine/delivery/compare',
      'engine/record/unpinned.ts',
      'webhook/admission/owners',
      'docs/reference/delivery.md',
    ],
    minutes: 8,
  }),
  cluster({
    name: 'reading back, and drift',
    parts: ['drift'],
    about: [...DELIVERY, 'kube/watch.ts', 'test/cluster/drift'],
    minutes: 6,
  }),
  cluster({
    name: 'from the pipeline to the cluster',
    parts: ['adopt', 'sources', 'wait'],
    about: [
      ...[
        'engine/delivery/bundle',
        'engine/delivery/gitops',
        'project/changes',
        'project/released',
        'webhook/delivery/sources',
      ],
      ...['cli/audit', 'cli/status'],
      ...['cli/adopt', 'cli/publish', 'cli/wait', 'docs/reference/delivery.md'],
    ],
    minutes: 6,
  }),
  cluster({
    name: 'emergencies and disasters',
    parts: ['emergency', 'on-call'],
    about: [
      ...DELIVERY,
      'cli/people',
      'docs/operate/bootstrap.md',
      'docs/guides/waivers.md',
      'docs/reference/delivery.md',
    ],
    minutes: 5,
  }),
  cluster({
    name: 'Helm, Flux and Argo CD',
    parts: ['deliver-helm', 'deliver-flux', 'deliver-argo-cd'],
    about: [
      'engine/delivery/compare',
      'engine/delivery',
      'engine/delivery/gitops',
      'webhook/delivery',
      'examples/deliver',
      'test/cluster/deliverers',
      'docs/guides/delivery.md',
      'docs/reference/delivery.md',
    ],
    minutes: 15,
  }),
  cluster({
    name: 'workloads and logs in the web UI',
    parts: ['pages'],
    about: ['ui/cluster', 'ui/deployments', 'ui/server', 'test/cluster/pages'],
    minutes: 5,
  }),
  cluster({
    name: 'the four commands',
    parts: ['forward', 'install', 'deploy', 'four-ssh', 'four-login', 'four-flux', 'four-replicas'],
    about: [
      ...['cli/protect', 'cli/install', 'cli/deploy', 'cli/people', 'cli/server', 'kube', 'deploy/helm'],
      ...['attest/requests', 'attest/ssh', 'attest/login', 'engine/delivery/request', 'webhook/api'],
      ...['test/cluster/install', 'test/cluster/deploy', 'test/cluster/four'],
      ...['README.md', 'docs/guides/approvals.md', 'docs/guides/delivery.md'],
    ],
    minutes: 18,
  }),
  cluster({
    name: 'an organisation: promotion, freezes and notifications',
    parts: ['organisation'],
    about: [
      ...DELIVERY,
      ...['engine/process', 'engine/config', 'project/process', 'webhook/api', 'cli/deploy', 'cli/verify'],
      ...[
        'examples/organisation',
        'docs/guides/process.md',
        'test/cluster/organisation',
        'test/cluster/week',
      ],
    ],
    minutes: 9,
  }),
  {
    name: 'container image',
    command: suite('container'),
    about: ['deploy', 'cli/launcher.cjs', 'test/container'],
    minutes: 6,
  },
  {
    name: "OPA's own cases",
    command: suite('opa'),
    about: ['engine/rego', 'engine/policy', 'engine/toolchain', 'test/opa', 'test/opa-cases'],
    minutes: 5,
  },
  {
    name: 'charts and overlays',
    command: suite('render'),
    about: ['engine/render', 'engine/toolchain/programs/render', 'test/render', ...BUILDS],
    minutes: 6,
  },
  {
    name: "Kubernetes' Pod Security admission agrees",
    command: suite('pod-security'),
    about: [
      'policies/rules/pod',
      'policies/lib',
      'policies/packs',
      'test/pod_security',
      'test/cluster/cmd/pod-security',
      ...BUILDS,
    ],
    minutes: 5,
  },
  {
    name: 'pre-commit',
    command: suite('pre-commit'),
    about: [
      '.pre-commit-hooks.yaml',
      'scripts/pre_commit.cjs',
      'cli/init/ci',
      'cli/launcher.cjs',
      'test/pre_commit',
    ],
    minutes: 6,
  },
  {
    name: 'editors: Regal',
    command: suite('editor'),
    about: ['cli/policy/editor.ts', 'cli/policy/new', 'examples/tutorial', 'test/editor'],
    minutes: 2,
  },
  {
    name: 'cosign',
    command: suite('cosign'),
    about: ['attest/sign', 'attest/trust', 'attest/verify', 'test/cosign', PROGRAMS, ...BUILDS],
    minutes: 6,
  },
  {
    name: 'the runtime of policies',
    command: generate('wasm', '--check', 'runtime'),
    about: ['engine/rego/runtime', 'package-lock.json', 'scripts/runtime.ts'],
    minutes: 1,
  },
  {
    name: 'WASM programs: rego',
    command: generate('wasm', '--check', 'rego'),
    about: ['engine/toolchain/programs/rego', 'engine/toolchain/built/rego.json', 'scripts/wasm.ts'],
    minutes: 5,
  },
  {
    name: 'processes that are started, killed, or have a full disk',
    command: suite('processes'),
    about: [
      'attest/ledger',
      'cli/launcher.cjs',
      'project/files',
      'project/ledger',
      'webhook/recording',
      'engine/policy/cache.ts',
    ],
    minutes: 3,
  },
  {
    name: 'all cases of which the tests take a sample',
    command: suite('cases'),
    about: [
      'base',
      'attest',
      'engine',
      'library',
      'test/base',
      'test/attest',
      'test/engine',
      'test/cases.ts',
    ],
    minutes: 5,
  },
  {
    name: 'ways to install: npm, the library, the executable',
    command: suite('install'),
    about: [
      'cli/launcher.cjs',
      'cli/version.cjs',
      'library',
      'package-lock.json',
      'scripts/build.ts',
      'scripts/built_in',
      'scripts/built_in.ts',
      'scripts/executable.ts',
      'scripts/pack.ts',
      'scripts/prepare.cjs',
      'test/install',
    ],
    minutes: 5,
  },
  {
    name: 'precision and recall of the shipped rules',
    command: suite('corpus'),
    about: ['policies/lib', 'policies/rules', 'engine/attestations', 'engine/manifest/files', 'test/corpus'],
    minutes: 1,
  },
  {
    name: 'PostgreSQL',
    command: suite('postgres'),
    about: ['attest/ledger', 'attest/tokens', 'test/postgres'],
    minutes: 2,
  },
  {
    name: 'web UI in a browser',
    command: suite('browser'),
    about: ['ui', 'reports', 'cli/demo', 'test/browser'],
    minutes: 8,
  },
  {
    name: 'bundles: OPA, Conftest and a registry',
    command: suite('bundles'),
    about: [
      'engine/archive',
      'engine/policy/bundle',
      'attest/oci',
      'project/bundles',
      'test/bundles',
      PROGRAMS,
    ],
    minutes: 3,
  },
  {
    name: 'two readers of YAML agree',
    command: suite('fuzz-yaml'),
    about: ['engine/manifest', 'engine/toolchain/programs/yaml', 'test/fuzz'],
    minutes: 3,
  },
  {
    name: "Kubernetes' types and the schema agree",
    command: suite('fuzz-schema'),
    about: ['engine/schema', 'engine/toolchain/programs/kube', 'test/engine/schema'],
    minutes: 3,
  },
  {
    name: 'WASM programs: yaml and kube',
    command: generate('wasm', '--check', 'yaml', 'kube'),
    about: [
      'engine/toolchain/programs/yaml',
      'engine/toolchain/programs/kube',
      'engine/toolchain/built/yaml.json',
      'engine/toolchain/built/kube.json',
      'scripts/wasm.ts',
    ],
    minutes: 8,
  },
  {
    name: 'images: cosign and a registry',
    command: suite('images'),
    about: [
      'attest/image',
      'attest/oci',
      'engine/attestations',
      'webhook/admission/attestations',
      'test/images',
      PROGRAMS,
    ],
    minutes: 3,
  },
  {
    name: 'crash',
    command: suite('crash', '--kills', '150'),
    about: ['attest/ledger', 'attest/log', 'test/crash'],
    minutes: 8,
  },
  {
    name: 'mutants of bundles, envelopes and trust roots',
    command: suite('fuzz-attest'),
    about: ['attest/trust', 'attest/verify', 'test/fuzz'],
    minutes: 3,
  },
  {
    name: 'archive in an object store',
    command: suite('archive'),
    about: ['attest/ledger', 'cli/records', 'test/archive', ...BUILDS],
    minutes: 8,
  },
  {
    name: 'a proxy',
    command: suite('proxy'),
    about: ['base/proxy.ts', 'attest/clients.ts', 'attest/oci', 'webhook/observability/traces', 'test/proxy'],
    minutes: 2,
  },
  {
    name: 'KMS',
    command: suite('kms'),
    about: ['attest/sign/kms', 'test/kms', ...BUILDS],
    minutes: 10,
  },
  {
    name: 'steps of policies, on Node 24 and 26',
    command: suite('fuel'),
    about: ['engine/rego', 'engine/toolchain/programs/rego', 'test/engine/rego/evil', 'test/fuel'],
    minutes: 2,
  },
  {
    name: 'WASM programs: render',
    command: generate('wasm', '--check', 'render'),
    about: ['engine/toolchain/programs/render', 'engine/toolchain/built/render.json', 'scripts/wasm.ts'],
    minutes: 8,
  },
  {
    name: 'memory is flat over a million evaluations',
    command: suite('long'),
    about: ['engine/rego', 'test/fuel'],
    minutes: 4,
  },
  {
    name: "WASM programs: render's own tests",
    command: ['bash', '-c', 'cd engine/toolchain/programs/render && go test ./...'],
    about: ['engine/toolchain/programs/render'],
    minutes: 6,
  },
  {
    name: "WASM programs: rego's own tests",
    command: [
      'bash',
      '-c',
      'cd engine/toolchain/programs/rego && go vet ./internal/... && go test ./internal/...',
    ],
    about: ['engine/toolchain/programs/rego'],
    minutes: 4,
  },
];

/** The suites whose programs come from conda-forge, repeated with the newest versions. Building those takes too long for every commit. */
export const NEWEST: readonly Step[] = [
  {
    name: 'build Kubernetes and the other programs',
    command: [
      ...['node', PROGRAMS, 'etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubectl'],
      ...['helm', 'helm3', 'cosign', 'conftest', 'opa'],
    ],
    minutes: 35,
  },
  ...SUITES.filter(({ about }) => about.includes(PROGRAMS)),
].map(({ name, command, minutes }) => ({
  name: `newest: ${name}`,
  command: ['env', 'PROGRAMS=newest', ...command],
  minutes,
}));
