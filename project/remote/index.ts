// SPDX-License-Identifier: Apache-2.0
// Finds and downloads the remote charts, artifacts, Git repositories and files that a repository refers to.
//
// The cache is the folder `remotes` in the user's cache: `$COUNTERSIGN_CACHE/remotes`, else `$XDG_CACHE_HOME/countersign/remotes`, else
// `~/.cache/countersign/remotes`. The variables must be absolute paths. The folder may lie in the checked repository, where a job can
// save it: its content counts only if it has the digest that `countersign.lock` pins, and a search leaves it out.
//
// - remotes.ts answers from the lock file and the cache (cache.ts, tree.ts). pins.ts names the entries of the lock file.
// - download/ has all network code, and is loaded with the first download. all.ts chooses between chart.ts (with chart_index.ts),
//   registry.ts, git.ts (with git_address.ts and git_program.ts) and web.ts. helm.ts reads Helm's settings, and versions.ts its ranges.
//   silence.ts gives up on hosts that do not answer.
export { isCacheOf } from './cache.ts';
export { openRemotes, type RemoteOptions, type Remotes } from './remotes.ts';
