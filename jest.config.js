// SPDX-License-Identifier: Apache-2.0

/** Tests that run many whole commands or a login provider. `npm run suite -- slow` runs them with each `*.slow.test.ts`. */
export const SLOW = [
  ...['cli/accepted', 'cli/audit', 'cli/files', 'cli/recorded_folder', 'cli/serve_start'],
  ...['cli/discover/search', 'cli/init/ci', 'cli/remote/people', 'cli/remote/server'],
  ...['cli/demo', 'cli/people/ids'],
  ...['engine/render/limits', 'engine/render/trace', 'policies/pages'],
  ...['ui/access/login', 'ui/approvals/approvals', 'ui/compliance/pages'],
].map((name) => `<rootDir>/test/${name}.test.ts`);

export default {
  testEnvironment: '<rootDir>/test/jest/environment.cjs',
  testRunner: '<rootDir>/test/jest/runner.cjs',
  testMatch: ['<rootDir>/test/**/*.test.ts'],
  // Node itself removes the types.
  transform: {},
  injectGlobals: false,
  modulePathIgnorePatterns: [
    '<rootDir>/dist/',
    '<rootDir>/test/cluster/',
    '<rootDir>/test/bench/.build/',
    '<rootDir>/test/bundles/.build/',
    '<rootDir>/test/images/.build/',
    '<rootDir>/test/archive/.build/',
    '<rootDir>/test/kms/.build/',
    '<rootDir>/test/proxy/.build/',
  ],
  testPathIgnorePatterns: [
    '/node_modules/',
    ...SLOW,
    '[.]slow[.]test[.]ts$',
    '<rootDir>/test/cosign/',
    '<rootDir>/test/docs/',
    '<rootDir>/test/archive/',
    '<rootDir>/test/kms/',
    '<rootDir>/test/opa/',
    '<rootDir>/test/postgres/',
    // Run by `npm run suite -- processes`: programs that are started, killed, or without room on their disk.
    '<rootDir>/test/cli/(?:cache|disk|process).test.ts',
    '<rootDir>/test/attest/ledger/processes.test.ts',
    // Run by `npm run suite -- fuel`: policies that are stopped at their last step.
    '<rootDir>/test/fuel/',
    '<rootDir>/test/engine/rego/evil/',
    // Run by `npm run suite -- coverage`: threads that run out of memory, and thousands of mutants.
    '<rootDir>/test/webhook/admission/threads.test.ts',
    '<rootDir>/test/attest/bundle/mutants.test.ts',
  ],
  globalSetup: '<rootDir>/test/jest/build.cjs',
  maxWorkers: 2,
  // A busy machine needs more than the default half second to free a worker. A worker with a leak never exits, so it is still reported.
  workerGracefulExitTimeout: 10_000,
  testTimeout: 30_000,
};
