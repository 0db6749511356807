// SPDX-License-Identifier: Apache-2.0
// The pages about rules: where they are enforced, how often they fire, and what a proposed change would have denied.
// - catalogue.ts lists the rules of a scope. own.ts reads the user's rules in a thread. list.ts and rule.ts are the pages.
// - form.ts and proposal.ts take a proposed change, replay.ts replays it in a thread, and result.ts shows the result.
export { policiesSection } from './section.ts';
