// SPDX-License-Identifier: Apache-2.0
// Finds the addresses of the commit, the merge request and the pipeline of a change, which approvers get as links.
import type { Purpose } from '../../engine/record/purpose.ts';
import { gitOutput } from '../../project/git.ts';
import type { Io } from '../io.ts';

type Links = NonNullable<Purpose['links']>;
type Parts = readonly (string | undefined)[];

/** The links from the variables of GitLab or GitHub. Outside a pipeline, the commit is linked at the remote `origin`. */
export function linksOf(env: Io['env'], commit: string | undefined): Links {
  const parts = ofGitLab(env) ?? ofGitHub(env) ?? { commit: [commit && remoteOf(env), 'commit', commit] };
  return Object.fromEntries(
    Object.entries(parts).flatMap(([name, steps]) => {
      const url = steps.every(Boolean) ? URL.parse(steps.join('/')) : null;
      return url?.protocol === 'https:' ? [[name, `${url.origin}${url.pathname}`]] : [];
    }),
  );
}

const ofGitLab = (env: Io['env']): Record<keyof Links, Parts> | undefined =>
  env['CI_PROJECT_URL']
    ? {
        commit: [env['CI_PROJECT_URL'], '-/commit', env['CI_COMMIT_SHA']],
        mergeRequest: [env['CI_MERGE_REQUEST_PROJECT_URL'], '-/merge_requests', env['CI_MERGE_REQUEST_IID']],
        pipeline: [env['CI_PIPELINE_URL']],
      }
    : undefined;

function ofGitHub(env: Io['env']): Record<keyof Links, Parts> | undefined {
  if (!env['GITHUB_REPOSITORY']) return undefined;
  const repository = [env['GITHUB_SERVER_URL'], env['GITHUB_REPOSITORY']];
  return {
    commit: [...repository, 'commit', env['GITHUB_SHA']],
    mergeRequest: [...repository, 'pull', /^refs\/pull\/(\d+)\//.exec(env['GITHUB_REF'] ?? '')?.[1]],
    pipeline: [...repository, 'actions/runs', env['GITHUB_RUN_ID']],
  };
}

/** The web address of a remote. A user name or a token in it is left out, and so is the port of SSH. */
function remoteOf(env: Io['env']): string | undefined {
  const remote = (gitOutput('.', ['config', '--get', 'remote.origin.url'], env) ?? '').trim();
  const url = URL.parse(remote.replace(/^([\w.-]+@[\w.-]+):\/?/, 'ssh://$1/'));
  if (url === null || !['https:', 'ssh:'].includes(url.protocol)) return undefined;
  return `https://${url.protocol === 'ssh:' ? url.hostname : url.host}${url.pathname.replace(/(?:\.git)?\/?$/, '')}`;
}
