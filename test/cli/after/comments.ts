// SPDX-License-Identifier: Apache-2.0
// The routes of GitLab and GitHub for comments on request 7 of the project shop/rules.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

export const COMMIT = 'c'.repeat(40);
export const BOT = 'github-actions[bot]';
const NOTES = '/projects/shop%2Frules/merge_requests/7/notes';
const ROUTES = {
  gitlab: { list: NOTES, update: `PUT ${NOTES}/` },
  github: { list: '/repos/shop/rules/issues/7/comments', update: 'PATCH /repos/shop/rules/issues/comments/' },
};

export interface CommentForge {
  readonly comments: { by: string; body: string }[];
  /** The variables of a job. Only the token `writer` may write. */
  readonly env: Readonly<Record<string, string>>;
  close(): void;
}

export async function openCommentForge(kind: keyof typeof ROUTES): Promise<CommentForge> {
  const { list, update } = ROUTES[kind];
  const comments: CommentForge['comments'] = [];
  const authorOf = (by: string): object =>
    kind === 'gitlab' ? { author: { username: by } } : { user: { login: by } };
  const answer = (route: string, mayWrite: boolean, sent: string): readonly [number, object] => {
    if (route === 'GET /user') return kind === 'gitlab' ? [200, { username: BOT }] : [403, {}];
    if (route === `GET ${list}`)
      return [200, comments.map(({ by, body }, id) => ({ id, body, ...authorOf(by) }))];
    if (!mayWrite) return [403, {}];
    const { body } = JSON.parse(sent);
    if (route === `POST ${list}`) return [201, { id: comments.push({ by: BOT, body }) - 1 }];
    const found = comments.find((_, id) => route === `${update}${id}`);
    return found === undefined ? [404, {}] : [200, Object.assign(found, { body })];
  };
  const server = createServer(async (request, response) => {
    const { method, url = '', headers } = request;
    const [status, body] = answer(
      `${method} ${url.split('?')[0]}`,
      headers.authorization === 'Bearer writer',
      await text(request),
    );
    response.writeHead(status).end(JSON.stringify(body));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  const api = `http://127.0.0.1:${typeof address === 'object' ? address?.port : ''}`;
  const env: CommentForge['env'] =
    kind === 'gitlab'
      ? {
          CI_API_V4_URL: api,
          CI_MERGE_REQUEST_PROJECT_PATH: 'shop/rules',
          CI_MERGE_REQUEST_IID: '7',
          CI_COMMIT_SHA: COMMIT,
          CI_JOB_NAME: 'job',
        }
      : {
          GITHUB_API_URL: api,
          GITHUB_REPOSITORY: 'shop/rules',
          GITHUB_REF: 'refs/pull/7/merge',
          GITHUB_SHA: COMMIT,
          GITHUB_JOB: 'job',
        };
  return { comments, env, close: () => server.close() };
}
