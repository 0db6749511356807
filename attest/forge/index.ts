// SPDX-License-Identifier: Apache-2.0
// Reads from GitLab and GitHub who approved a change there. client.ts sends the requests; gitlab.ts and github.ts read the answers. An
// approval there covers a number and a commit, but not the objects that are deployed. It therefore proves less than a statement that a
// person signs. compliance.ts sets the status of external controls in GitLab.
export { type ForgeAccess, type ForgeClient, openForge } from './client.ts';
export { type ExternalControl, setControlStatus } from './compliance.ts';
export { readDeploymentReviews, readPullRequest } from './github.ts';
export { readDeployment, readMergeRequest } from './gitlab.ts';
export type { AskedRequest, ForgeApproval, ForgeReading, ForgeUser } from './reading.ts';
