// SPDX-License-Identifier: Apache-2.0
// Resolves `include` and `minimums` into plain environments when a Project is read, so that no other code knows them.
// An environment is made of layers: the minimums that match it, its entry in the main file, and its entry in its team's file.
// - resolve.ts finds the layers: places.ts expands `$team`, team_file.ts reads what a team may write, and minimums.ts matches.
// - waivers.ts keeps a team's roles from widening who approves waivers.
// - merge.ts combines them, with rules.ts, roles.ts and promotion.ts. layer.ts has the types, and refuses a weaker value.
// - print.ts writes the resolved Project with the origin of each value.
export {};
