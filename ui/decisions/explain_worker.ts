// SPDX-License-Identifier: Apache-2.0
// The thread that evaluates kept policies again, to find the messages of a decision.
import { ATTEST_ERRORS, answerAsThread } from '../../attest/thread.ts';
import { explainer } from './explainer.ts';

answerAsThread(explainer(), { errors: ATTEST_ERRORS });
