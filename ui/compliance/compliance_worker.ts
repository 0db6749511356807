// SPDX-License-Identifier: Apache-2.0
// The thread of one job of the compliance pages.
import { answerJob } from '../jobs/answer.ts';
import type { Question } from './runners.ts';
import { assessAll } from './work/assess.ts';
import { archiveFiles, collectFiles } from './work/pack.ts';

await answerJob<Question, unknown>((question, onProgress) => {
  if (question.work === 'archive') return archiveFiles(question);
  return question.work === 'assess' ? assessAll(question, onProgress) : collectFiles(question, onProgress);
});
