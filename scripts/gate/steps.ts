// SPDX-License-Identifier: Apache-2.0
// The steps of the gate. The core steps always run. Suites take long or test the product with third-party programs. They run if their
// subject has changed or if it is their turn (plan.ts).

/** One command of the gate. */
export interface Step {
  readonly name: string;
  readonly command: readonly string[];
}

/** A step that does not run every time. */
export interface Suite extends Step {
  /** The files and folders that the suite tests. A change inside one of them makes the suite run. */
  readonly about: readonly string[];
  /** Minutes on two slow cores (2 GHz) without any build cache. At most 20: split a longer suite. */
  readonly minutes: number;
  /** Minutes for building programs that no other suite has built before it. */
  readonly ownBuildMinutes?: number;
}

const npm = (...words: string[]): readonly string[] => ['npm', 'run', ...words];
const countersign = (...words: string[]): readonly string[] => ['node', 'cli/launcher.cjs', ...words];

export const CORE: readonly Step[] = [
  { name: 'lint', command: npm('lint') },
  { name: 'types', command: npm('typecheck') },
  { name: 'tests', command: ['npm', 'test'] },
  { name: 'slow tests', command: npm('test:slow') },
  { name: 'coverage of the code that decides', command: npm('test:coverage') },
  { name: 'documentation', command: npm('test:docs') },
  { name: 'demo', command: npm('demo') },
  { name: 'policies: check', command: countersign('policy', 'check', 'policies') },
  { name: 'policies: lint', command: countersign('policy', 'lint', 'policies') },
  { name: 'policies: test', command: countersign('policy', 'test', 'policies') },
  { name: 'third-party notices are complete', command: npm('notices', '--', '--check') },
];

/** The file that builds third-party Go programs for the suites. The cluster suites test the one that starts them. */
const BUILDS = ['test/cluster/go.ts'];

const CLUSTER = ['webhook', 'test/cluster'];
const DELIVERY = ['engine/delivery', 'webhook/delivery', 'test/cluster/delivery'];

export const SUITES: readonly Suite[] = [
  // The suites with a cluster share one build of Kubernetes, which takes most of their time. The first one to run pays for it.
  {
    name: 'cluster: admission and switching on',
    command: npm('test:cluster', '--', 'admission', 'healing', 'namespaces', 'rollout', 'day'),
    about: [...CLUSTER, 'engine/cluster', 'engine/review', 'cli/rollout', 'test/webhook/harness.ts'],
    minutes: 20,
  },
  {
    name: 'cluster: installation and recovery',
    command: npm('test:cluster', '--', 'chart', 'manifests', 'registration', 'coverage', 'recovery'),
    about: [...CLUSTER, 'deploy', 'cli/doctor'],
    minutes: 20,
  },
  {
    name: 'cluster: monitoring and audits',
    command: npm('test:cluster', '--', 'monitoring', 'audit', 'inventory'),
    about: [...CLUSTER, 'engine/inventory', 'cli/audit'],
    minutes: 20,
  },
  {
    name: 'cluster: approved content, and a week of life',
    command: npm('test:cluster', '--', 'delivery', 'actors', 'content', 'week'),
    about: [...DELIVERY, 'engine/actor', 'engine/content', 'webhook/owners', 'docs/delivery.md'],
    minutes: 20,
  },
  {
    name: 'cluster: from the pipeline to the cluster',
    command: npm('test:cluster', '--', 'adopt', 'sources', 'wait'),
    about: [
      ...['engine/approved', 'engine/gitops', 'project/changes', 'project/released', 'webhook/sources'],
      ...['cli/adopt', 'cli/publish', 'cli/wait', 'docs/changes.md', 'docs/publish.md', 'docs/wait.md'],
    ],
    minutes: 20,
  },
  {
    name: 'cluster: emergencies and disasters',
    command: npm('test:cluster', '--', 'emergency'),
    about: [...DELIVERY, 'cli/people', 'docs/bootstrap.md', 'docs/break-glass.md', 'docs/statements.md'],
    minutes: 20,
  },
  {
    name: 'cluster: Helm, Flux and Argo CD',
    command: npm('test:cluster', '--', 'deliver-helm', 'deliver-flux', 'deliver-argo-cd'),
    about: [
      'engine/content',
      'engine/delivery',
      'engine/gitops',
      'webhook/delivery',
      'examples/deliver',
      'test/cluster/deliverers',
      ...['helm', 'flux', 'argo-cd'].flatMap((tool) => [
        `docs/deliver-${tool}.md`,
        `test/cluster/parts/deliver-${tool}.ts`,
      ]),
    ],
    minutes: 20,
    ownBuildMinutes: 4,
  },
  {
    name: 'cluster: workloads and logs on the pages',
    command: npm('test:cluster', '--', 'pages'),
    about: ['ui/cluster', 'ui/deployments', 'ui/server', 'test/cluster/pages', 'test/cluster/parts/pages.ts'],
    minutes: 20,
  },
  {
    name: 'container image',
    command: npm('test:container'),
    about: ['deploy', 'cli/launcher.cjs', 'test/container'],
    minutes: 6,
  },
  {
    name: "OPA's own cases",
    command: npm('test:opa'),
    about: ['engine/rego', 'engine/policy', 'engine/toolchain', 'test/opa', 'test/opa-cases'],
    minutes: 5,
  },
  {
    name: 'charts and overlays',
    command: npm('test:render'),
    about: ['engine/render', 'engine/toolchain/programs/render', 'test/render', ...BUILDS],
    minutes: 6,
  },
  {
    name: "Kubernetes' Pod Security admission agrees",
    command: npm('test:pod-security'),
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
    command: npm('test:pre-commit'),
    about: ['.pre-commit-hooks.yaml', 'cli/init/ci', 'cli/launcher.cjs', 'test/pre_commit'],
    minutes: 6,
  },
  {
    name: 'editors: Regal',
    command: npm('test:editor'),
    about: ['cli/policy/editor.ts', 'cli/policy/new', 'examples/tutorial', 'test/editor'],
    minutes: 2,
  },
  {
    name: 'cosign',
    command: npm('test:cosign'),
    about: ['attest/sign', 'attest/trust', 'attest/verify', 'test/cosign', ...BUILDS],
    minutes: 8,
  },
  {
    name: 'the runtime of policies',
    command: npm('wasm', '--', '--check', 'runtime'),
    about: ['engine/rego/runtime', 'package-lock.json', 'scripts/runtime.ts'],
    minutes: 1,
  },
  {
    name: 'WASM programs: rego',
    command: npm('wasm', '--', '--check', 'rego'),
    about: ['engine/toolchain/programs/rego', 'engine/toolchain/built/rego.json', 'scripts/wasm.ts'],
    minutes: 5,
  },
  {
    name: 'processes that are started, killed, or have a full disk',
    command: npm('test:processes'),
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
    command: npm('test:cases'),
    about: ['attest', 'engine', 'library', 'test/attest', 'test/engine', 'test/cases.ts'],
    minutes: 5,
  },
  {
    name: 'ways to install: npm, the library, the executable',
    command: npm('test:install'),
    about: [
      'cli/launcher.cjs',
      'cli/version.cjs',
      'library',
      'package-lock.json',
      'scripts/build.ts',
      'scripts/built_in.ts',
      'scripts/executable.ts',
      'test/install',
    ],
    minutes: 5,
  },
  {
    name: 'precision and recall of the shipped rules',
    command: npm('test:corpus'),
    about: ['policies/lib', 'policies/rules', 'engine/claims', 'engine/manifest/files', 'test/corpus'],
    minutes: 1,
  },
  {
    name: 'PostgreSQL',
    command: npm('test:postgres'),
    about: ['attest/ledger', 'attest/tokens', 'test/postgres'],
    minutes: 2,
  },
  {
    name: 'pages in a browser',
    command: npm('test:browser'),
    about: ['pages', 'ui', 'reports', 'cli/demo', 'test/browser'],
    minutes: 6,
  },
  {
    name: 'bundles: OPA, Conftest and a registry',
    command: npm('test:bundles'),
    about: [
      'engine/archive',
      'engine/policy/bundle',
      'attest/oci',
      'project/bundles',
      'test/bundles',
      ...BUILDS,
    ],
    minutes: 8,
  },
  {
    name: 'two readers of YAML agree',
    command: npm('fuzz:yaml'),
    about: ['engine/manifest', 'engine/toolchain/programs/yaml', 'test/fuzz'],
    minutes: 3,
  },
  {
    name: "Kubernetes' types and the schema agree",
    command: npm('fuzz:schema'),
    about: ['engine/schema', 'engine/toolchain/programs/kube', 'test/engine/schema'],
    minutes: 3,
  },
  {
    name: 'WASM programs: yaml and kube',
    command: npm('wasm', '--', '--check', 'yaml', 'kube'),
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
    command: npm('test:images'),
    about: ['attest/image', 'attest/oci', 'engine/claims', 'webhook/claims', 'test/images', ...BUILDS],
    minutes: 8,
  },
  {
    name: 'crash',
    command: npm('test:crash', '--', '--kills', '150'),
    about: ['attest/ledger', 'attest/log', 'test/crash'],
    minutes: 8,
  },
  {
    name: 'mutants of bundles, envelopes and trust roots',
    command: npm('fuzz:attest'),
    about: ['attest/trust', 'attest/verify', 'test/fuzz'],
    minutes: 3,
  },
  {
    name: 'archive in an object store',
    command: npm('test:archive'),
    about: ['attest/ledger', 'cli/records', 'test/archive', ...BUILDS],
    minutes: 8,
  },
  {
    name: 'KMS',
    command: npm('test:kms'),
    about: ['attest/sign/kms', 'test/kms', ...BUILDS],
    minutes: 10,
  },
  {
    name: 'steps of policies, on Node 24 and 26',
    command: npm('test:fuel'),
    about: ['engine/rego', 'engine/toolchain/programs/rego', 'test/engine/rego/evil', 'test/fuel'],
    minutes: 2,
  },
  {
    name: 'WASM programs: render',
    command: npm('wasm', '--', '--check', 'render'),
    about: ['engine/toolchain/programs/render', 'engine/toolchain/built/render.json', 'scripts/wasm.ts'],
    minutes: 8,
  },
  {
    name: 'memory is flat over a million evaluations',
    command: npm('test:long'),
    about: ['engine/rego', 'test/fuel'],
    minutes: 4,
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
