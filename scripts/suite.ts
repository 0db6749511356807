// SPDX-License-Identifier: Apache-2.0
// `npm run suite -- NAME [arguments]` runs tests that `npm test` leaves out. The gate runs the same rows; gate/steps.ts says when.
import { BUILD, runTask, type Task } from './tasks.ts';

const JEST = 'test/jest/run.cjs';

/** Runs test files that jest.config.js ignores. */
const jestFiles = (...patterns: string[]): readonly string[] => [
  ...[JEST, '--testPathIgnorePatterns', 'node_modules', '--testMatch'],
  ...patterns.map((pattern) => `<rootDir>/test/${pattern}.test.ts`),
];

export const SUITE_TASKS = {
  slow: {
    summary: 'tests that run many whole commands or a login provider',
    commands: [[JEST, '--config', 'jest.slow.config.js']],
  },
  coverage: {
    summary: 'every line and branch of the code that decides',
    commands: [[JEST, '--config', 'jest.coverage.config.js']],
    env: { CASES: 'all' },
  },
  cases: {
    summary: 'all cases of which npm test takes a sample',
    commands: [[JEST, '--findRelatedTests', 'test/cases.ts']],
    env: { CASES: 'all' },
  },
  docs: {
    summary: 'the examples in the manual',
    commands: [BUILD, jestFiles('docs', 'docs/*')],
    env: { DOCS: 'all' },
  },
  processes: {
    summary: 'processes that are started, killed, or have a full disk',
    commands: [jestFiles('cli/(cache|disk|process)', 'attest/ledger/processes')],
  },
  install: {
    summary: 'the npm package, the library and the executable, with their sizes and SBOMs',
    commands: [['test/install/run.ts']],
  },
  container: {
    summary: 'the image as the webhook and as a pipeline job; needs buildah and mmdebstrap',
    commands: [['test/container/run.ts']],
  },
  cluster: {
    summary: "Kubernetes' API server, controllers and scheduler; arguments name files of test/cluster/parts",
    commands: [BUILD, ['test/cluster/run.ts']],
  },
  chaos: {
    summary: 'the same cluster, whose parts are killed, paused and starved for ten minutes',
    commands: [BUILD, ['test/chaos/run.ts']],
  },
  browser: {
    summary: 'the web UI and the HTML reports, with Chromium, axe and an OpenID Connect provider',
    commands: [BUILD, ['test/browser/run.ts']],
  },
  render: {
    summary: 'charts and overlays, against helm and kustomize',
    commands: [BUILD, ['test/render/run.ts']],
  },
  'pre-commit': {
    summary: 'the hooks, with pre-commit from PyPI',
    commands: [BUILD, ['test/pre_commit/run.ts']],
  },
  editor: {
    summary: 'Regal, as a linter and as a language server',
    commands: [BUILD, ['test/editor/run.ts']],
  },
  corpus: { summary: 'precision and recall of the shipped rules', commands: [['test/corpus/run.ts']] },
  'pod-security': {
    summary: "the shipped rules against Kubernetes' Pod Security admission, on generated pods",
    commands: [['test/pod_security/run.ts']],
  },
  opa: { summary: "OPA's own test cases", commands: [jestFiles('opa/*')] },
  fuel: {
    summary: 'the limits on the steps of a policy, on Node 24 and 26',
    commands: [jestFiles('fuel/*', 'engine/rego/evil/*'), ['test/fuel/run.ts']],
  },
  long: { summary: 'memory over a million evaluations', commands: [['--expose-gc', 'test/fuel/long.ts']] },
  bundles: {
    summary: 'policy bundles and remotes, with OPA, Conftest, Helm, Flux and a registry',
    commands: [BUILD, ['test/bundles/run.ts']],
  },
  images: {
    summary: 'signatures and attestations of images, with cosign and a registry',
    commands: [BUILD, ['test/images/run.ts']],
  },
  cosign: { summary: 'records and signatures, against cosign', commands: [['test/cosign/run.ts']] },
  kms: { summary: "keys in Vault and with the clouds' clients", commands: [['test/kms/run.ts']] },
  postgres: { summary: 'the ledger and tokens in PostgreSQL', commands: [jestFiles('postgres/**/*')] },
  archive: { summary: "the ledger's archive in an object store", commands: [['test/archive/run.ts']] },
  crash: {
    summary: 'a ledger whose process is killed or whose disk fails',
    commands: [['test/crash/run.ts']],
  },
  proxy: {
    summary: "outgoing requests through Debian's tinyproxy-bin, in a network namespace with only loopback",
    commands: [BUILD, ['test/proxy/run.ts']],
  },
  'fuzz-yaml': { summary: 'the readers of YAML agree', commands: [['test/fuzz/yaml.ts']] },
  'fuzz-schema': {
    summary: "the schema agrees with Kubernetes' types",
    commands: [[JEST, 'test/engine/schema/differential.test.ts']],
    env: { SCHEMA_RUNS: '20000' },
  },
  'fuzz-policies': {
    summary: "compiled policies agree with OPA's evaluator",
    commands: [['test/fuzz/policies.ts']],
  },
  'fuzz-attest': {
    summary: 'mutants of Sigstore bundles, envelopes and trust roots',
    commands: [['test/fuzz/attest.ts']],
  },
  'fuzz-tokens': { summary: 'no mutant of a valid token is accepted', commands: [['test/fuzz/tokens.ts']] },
} as const satisfies Readonly<Record<string, Task>>;

if (import.meta.main) process.exitCode = await runTask('suite', SUITE_TASKS, process.argv.slice(2));
