// SPDX-License-Identifier: Apache-2.0
// The overview: what needs attention, the environments side by side, trends, exceptions and health, also by project, team and group.
// - summary/ computes one plain value for a visitor. `/v1/reports/summary` and `countersign status` give out that value.
// - tables/ turns the value into tables, which pages/ shows and which are also the CSV files.
export { overviewSection } from './section.ts';
export { openSummaries } from './summary/summaries.ts';
