// SPDX-License-Identifier: Apache-2.0
// The thread of one replay.
import { answerJob } from '../jobs/answer.ts';
import { replayProposal } from './replay.ts';

await answerJob(replayProposal);
