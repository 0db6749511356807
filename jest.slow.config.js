// SPDX-License-Identifier: Apache-2.0
import base, { SLOW } from './jest.config.js';

export default { ...base, testMatch: SLOW, testPathIgnorePatterns: ['/node_modules/'] };
