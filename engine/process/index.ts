// SPDX-License-Identifier: Apache-2.0
// The deployment process: promotion from earlier environments, and freezes. All functions take the time and verified facts as arguments.
// - facts.ts has the types, and rules.ts the codes of the findings.
// - soak.ts decides how far images have come. metrics.ts writes the questions for Prometheus, and compares the answers with their limits.
// - evidence.ts verifies the statements about runs. images.ts lists a set's images, and stages.ts says who promotes from whom.
// - state.ts joins settings and facts for one evaluation. findings.ts words the result, and recorded.ts writes it into the record.
// - freeze.ts says when an environment is frozen, with cron.ts and local_time.ts.
// - waiting.ts says whether a denied change only waits, for what, and until when.
export {};
