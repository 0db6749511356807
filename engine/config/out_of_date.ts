// SPDX-License-Identifier: Apache-2.0
// The words for a server whose Project or policies are older than those of a pipeline or an approver.

/** How to bring a server up to date. */
export const RELOAD_PROJECT =
  'reload the Project and its policies: restart the server with the current files, run it with --refresh, or publish the Project';

/** Rewrites a denial so that it blames the server. A job on an old branch looks the same to a server, so the usual remedy comes last. */
export const outOfDate = (denial: { readonly message: string; readonly remedy: string }): typeof denial => ({
  message: `${denial.message}: the server's Project is out of date`,
  remedy: `${RELOAD_PROJECT}; only if the server is up to date: ${denial.remedy}`,
});
