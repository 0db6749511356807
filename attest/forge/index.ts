// SPDX-License-Identifier: Apache-2.0
// Talks to a forge (GitLab or GitHub). An approval there covers a commit but not the deployed objects, so it proves less than a statement
// that a person signs.
// - client.ts sends the requests.
// - gitlab.ts and github.ts read approvals into the form of approvals.ts.
// - accounts.ts reads the SSH keys of an account.
// - comment.ts comments on a merge request, and compliance.ts sets the status of external controls in GitLab.
// `openForge` opens the client. The `read…` functions return the approvals of a merge request, a pull request or a deployment.

export { type ForgeAccount, readAccount } from './accounts.ts';
export type { ForgeApproval, ForgeApprovals, MergeRequestQuery } from './approvals.ts';
export { type ForgeAccess, type ForgeClient, openForge } from './client.ts';
export { type ExternalControl, setControlStatus } from './compliance.ts';
export { readDeploymentReviews, readPullRequest } from './github.ts';
export { readDeployment, readMergeRequest } from './gitlab.ts';
