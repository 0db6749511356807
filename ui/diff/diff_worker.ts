// SPDX-License-Identifier: Apache-2.0
// The thread that compares large sets.
import { ATTEST_ERRORS, answerAsThread } from '../../attest/thread.ts';
import { compare } from './compare.ts';

answerAsThread(compare, { errors: ATTEST_ERRORS });
