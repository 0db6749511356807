// SPDX-License-Identifier: Apache-2.0
// Where a false allow would live, every line and branch is run by the tests of that folder: anything less fails.
import base from './jest.config.js';

export default {
  ...base,
  // V8 counts only the branches of code that is loaded after counting begins, so each test file loads its own copy of the sources.
  testEnvironment: '<rootDir>/test/jest/isolated.cjs',
  testRunner: 'jest-circus/runner',
  extensionsToTreatAsEsm: ['.ts'],
  transform: {
    '^.+\\.ts$': [
      '@swc/jest',
      {
        swcrc: false,
        sourceMaps: 'inline',
        jsc: {
          parser: { syntax: 'typescript' },
          target: 'es2024',
          experimental: { keepImportAttributes: true },
        },
        module: { type: 'es6' },
      },
    ],
  },
  testMatch: [
    // What these folders do for others is tested beside those.
    '<rootDir>/test/attest/verify/rotation.test.ts',
    '<rootDir>/test/engine/replay/replay.test.ts',
    '<rootDir>/test/cli/verify.test.ts',
    '<rootDir>/test/policies/false_findings.test.ts',
    ...['engine/record', 'engine/evaluate', 'attest/trust', 'attest/bundle', 'webhook'].map(
      (folder) => `<rootDir>/test/${folder}/**/*.test.ts`,
    ),
  ],
  testPathIgnorePatterns: ['/node_modules/'],
  collectCoverage: true,
  coverageProvider: 'v8',
  coverageReporters: ['text'],
  collectCoverageFrom: [
    '{engine/evaluate/decide,engine/record,attest/trust}/**/*.ts',
    'webhook/admission/*.ts',
    '!**/*.d.ts',
    // Runs in threads of its own, where nothing counts: test/webhook/admission/threads.test.ts asks it from outside.
    '!webhook/admission/evaluation_worker.ts',
  ],
  coverageThreshold: { global: { statements: 100, branches: 100, functions: 100, lines: 100 } },
};
