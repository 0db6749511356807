// SPDX-License-Identifier: Apache-2.0
import base, { SLOW } from './jest.config.js';

export default {
  ...base,
  testMatch: [...SLOW, '<rootDir>/test/**/*.slow.test.ts'],
  testPathIgnorePatterns: ['/node_modules/'],
};
