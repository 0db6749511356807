// SPDX-License-Identifier: Apache-2.0
// How commands find, verify and call the server that the Project names.
// - find.ts chooses the server and the environment, and flags.ts has the flags. Both load no client, so commands import them directly.
// - asked.ts decides whether a command that reads a ledger asks the server.
// - open.ts opens the server: cluster.ts makes a port-forward, and credential.ts identifies the caller. project/server has the HTTPS client,
//   and verifies the server's key.
// - named.ts opens the server of `--server URL`. server.ts has the types. evidence.ts asks servers about the images of a promotion.
// - changes.ts and content.ts call the routes for changes, and verify their objects. shape.ts checks a Decision.
export { clusterOf } from './cluster.ts';
export { protectedEnvironment } from './find.ts';
export { openServer } from './open.ts';
