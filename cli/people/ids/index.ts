// SPDX-License-Identifier: Apache-2.0
// Changes and statements that a server keeps, and that people name by an id. find.ts finds them, and waiting.ts lists those that wait for
// the user. change.ts verifies and shows a change, verdict.ts approves or rejects it, and finding.ts chooses its finding to waive.
// progress.ts says what a change still needs.
export {};
