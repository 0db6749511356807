// SPDX-License-Identifier: Apache-2.0
// A GitLab and a GitHub on this machine that serve accounts and their SSH keys, with the responses that their APIs document.
import { once } from 'node:events';
import { createServer } from 'node:http';

export interface MockAccount {
  readonly id: number;
  /** Lines of `.pub` files. GitHub has no dates, and serves the keys in `signingKeys` from a second list. */
  readonly keys: readonly (string | { readonly key: string; readonly expires: string })[];
  readonly signingKeys?: readonly string[];
  /** A blocked user in GitLab, and an organisation in GitHub. */
  readonly isNoPerson?: boolean;
}

interface MockForge {
  readonly url: string;
  /** With these variables, `gitlab:bob` and `github:bob` are accounts of gitlab.com and github.com that are fetched from here. */
  readonly env: Readonly<Record<string, string>>;
  /** The accounts by user name. A test may change them. */
  readonly accounts: Map<string, MockAccount>;
  /** The path of each request, followed by its token if it had one. */
  readonly requests: string[];
  /** Responses that the next requests get in place of the usual ones. */
  readonly refusals: { readonly status: number; readonly headers?: Readonly<Record<string, string>> }[];
  close(): Promise<void>;
}

export async function openMockForge(known: Readonly<Record<string, MockAccount>>): Promise<MockForge> {
  const accounts = new Map(Object.entries(known));
  const [requests, refusals]: [MockForge['requests'], MockForge['refusals']] = [[], []];
  const server = createServer((request, response) => {
    const url = new URL(request.url ?? '/', 'http://127.0.0.1');
    requests.push([url.pathname, request.headers.authorization ?? []].flat().join(' '));
    const refusal = refusals.shift();
    const body = refusal === undefined ? (ofGitlab(url, accounts) ?? ofGithub(url, accounts)) : undefined;
    const status = refusal?.status ?? (body === undefined ? 404 : 200);
    response.writeHead(status, { 'content-type': 'application/json', ...refusal?.headers });
    response.end(JSON.stringify(body ?? { message: String(status) }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = server.address();
  const url = `http://127.0.0.1:${typeof address === 'object' ? address?.port : ''}`;
  return {
    url,
    env: { GITLAB_API_HOST: url, GITHUB_SERVER_URL: 'https://github.com', GITHUB_API_URL: `${url}/api/v3` },
    accounts,
    requests,
    refusals,
    close: async () => {
      server.closeAllConnections();
      await once(server.close(), 'close');
    },
  };
}

/** @see https://docs.gitlab.com/api/user_keys/ */
function ofGitlab({ pathname, searchParams }: URL, accounts: ReadonlyMap<string, MockAccount>): unknown {
  if (pathname === '/api/v4/users') {
    const username = searchParams.get('username') ?? '';
    const account = accounts.get(username);
    return account ? [{ id: account.id, username, state: account.isNoPerson ? 'blocked' : 'active' }] : [];
  }
  return [...accounts.values()]
    .find(({ id }) => pathname === `/api/v4/users/${id}/keys`)
    ?.keys.map((one, id) => ({
      id,
      title: 'laptop',
      usage_type: 'auth_and_signing',
      ...(typeof one === 'string'
        ? { key: one, expires_at: null }
        : { key: one.key, expires_at: one.expires }),
    }));
}

/** @see https://docs.github.com/rest/users */
function ofGithub({ pathname }: URL, accounts: ReadonlyMap<string, MockAccount>): unknown {
  const [, login = '', list] =
    /^\/api\/v3\/users\/([^/]+)(?:\/(keys|ssh_signing_keys))?$/.exec(pathname) ?? [];
  const account = accounts.get(login);
  if (account === undefined) return undefined;
  if (list === undefined)
    return { login, id: account.id, type: account.isNoPerson ? 'Organization' : 'User' };
  const keys = list === 'keys' ? account.keys : (account.signingKeys ?? []);
  return keys.map((one, id) => ({ id, key: typeof one === 'string' ? one : one.key }));
}
