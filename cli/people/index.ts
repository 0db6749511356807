// SPDX-License-Identifier: Apache-2.0
// The commands with which people sign statements: approve.ts, reject.ts, revoke.ts, waive.ts, break_glass.ts and lock.ts. approvers.ts and
// waivers.ts only list. context.ts and signing.ts hold the steps that they share, and signer.ts chooses the key or login.
// ids/ finds, shows and lists the changes and statements of a server.
// sets/ shows a set of objects to its signer, and imports/ takes approvals from GitLab and GitHub. orders/ has the
// statements that tell the webhook to admit an earlier set again (`rollback`, `reinstate`) or to stop admitting one (`revoke`).
// cli/commands.ts loads the file of one command at a time.
export {};
