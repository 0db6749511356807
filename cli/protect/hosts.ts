// SPDX-License-Identifier: Apache-2.0
// Finds the GitLab or GitHub that a prefix such as `gitlab:` means, from the variables that `glab`, `gh` and CI jobs use.
import type { Forge } from '../../engine/config/people.ts';
import type { ProjectIssuer } from '../../engine/config/project.ts';
import { UsageError } from '../exit.ts';
import type { Io } from '../io.ts';

/** A GitLab or GitHub. `issuer` is its web address, which is the issuer in the identities of its accounts. */
export interface ForgeHost extends Pick<Forge, 'kind' | 'api' | 'issuer'> {
  /** Set only for the host that the variables name, so that a mistyped host gets no token. */
  readonly token?: string;
}

type Variables = Io['env'];

const GITLAB = 'https://gitlab.com';
const GITHUB = 'https://github.com';
const GITHUB_API = 'https://api.github.com';

/** The audience that a job must ask for in its id token. */
const JOB_AUDIENCE = 'countersign';

/**
 * @param prefix `gitlab`, `github`, or a host name
 * @throws {UsageError} if nothing says which kind of forge a host is
 */
export function forgeNamed(prefix: string, env: Variables, declared: readonly Forge[]): ForgeHost {
  if (prefix === 'gitlab') return configuredGitlab(env);
  if (prefix === 'github') return configuredGithub(env);
  const known = [configuredGitlab(env), configuredGithub(env), ...declared].find(
    ({ issuer }) => hostNameOf(issuer) === prefix,
  );
  if (known !== undefined) return known;
  const issuer = `https://${prefix}`;
  if (/\bgitlab\b/.test(prefix)) return { kind: 'gitlab', issuer, api: `${issuer}/api/v4` };
  if (/\bgithub\b|\.ghe\.com$/.test(prefix)) return { kind: 'github', issuer, api: githubApi(issuer) };
  throw new UsageError(
    `it is not known whether ${JSON.stringify(prefix)} is a GitLab or a GitHub`,
    'set GITLAB_HOST or GH_HOST to that host',
  );
}

export const hostNameOf = (url: string): string => URL.parse(url)?.host ?? url;

function configuredGitlab(env: Variables): ForgeHost {
  const issuer = addressIn(env, ['GITLAB_HOST', 'GITLAB_URI', 'CI_SERVER_URL']) ?? GITLAB;
  const api = `${addressIn(env, ['GITLAB_API_HOST']) ?? issuer}/api/v4`;
  return { kind: 'gitlab', issuer, api, ...tokenIn(env, ['GITLAB_TOKEN', 'GITLAB_ACCESS_TOKEN']) };
}

function configuredGithub(env: Variables): ForgeHost {
  const chosen = addressIn(env, ['GH_HOST']);
  const ofJob = addressIn(env, ['GITHUB_SERVER_URL']);
  const statedApi = chosen === undefined || chosen === ofJob ? addressIn(env, ['GITHUB_API_URL']) : undefined;
  const issuer = chosen ?? ofJob ?? (statedApi === undefined ? GITHUB : githubOfApi(statedApi));
  // As in `gh`, a token for github.com is not sent to another server, unless that server runs this job.
  const names = [
    ...(isGithubCloud(issuer) ? [] : ['GH_ENTERPRISE_TOKEN', 'GITHUB_ENTERPRISE_TOKEN']),
    ...(isGithubCloud(issuer) || issuer === ofJob ? ['GH_TOKEN', 'GITHUB_TOKEN'] : []),
  ];
  return { kind: 'github', issuer, api: statedApi ?? githubApi(issuer), ...tokenIn(env, names) };
}

const isGithubCloud = (issuer: string): boolean => issuer === GITHUB || issuer.endsWith('.ghe.com');

const githubApi = (issuer: string): string =>
  isGithubCloud(issuer) ? `https://api.${hostNameOf(issuer)}` : `${issuer}/api/v3`;

const githubOfApi = (api: string): string =>
  api === GITHUB_API || api.endsWith('.ghe.com') ? api.replace('//api.', '//') : new URL(api).origin;

/** The first variable that is set, as a URL without a slash at its end. @throws {UsageError} */
function addressIn(env: Variables, names: readonly string[]): string | undefined {
  const name = names.find((one) => env[one]);
  if (name === undefined) return undefined;
  const text = env[name] ?? '';
  const url = URL.parse(text.includes('://') ? text : `https://${text}`);
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new UsageError(`${name} must be a host name or an https URL`, 'correct or unset the variable');
  return `${url.origin}${url.pathname}`.replace(/\/+$/, '');
}

function tokenIn(env: Variables, names: readonly string[]): Pick<ForgeHost, 'token'> {
  const token = names.map((name) => env[name]).find(Boolean);
  return token === undefined ? {} : { token };
}

/** The entry of `issuers` for the id tokens of a forge's jobs. */
export function jobIssuer({ kind, issuer: web }: ForgeHost): ProjectIssuer {
  const isCloud = web === GITLAB || isGithubCloud(web);
  const issuer = kind === 'gitlab' ? web : githubJobs(web);
  const url = `${issuer}${kind === 'gitlab' ? '/oauth/discovery/keys' : '/.well-known/jwks'}`;
  const name = web === GITLAB || web === GITHUB ? kind : hostNameOf(web);
  return { name, issuer, audience: JOB_AUDIENCE, kind, jwks: isCloud ? { url } : { url, private: true } };
}

function githubJobs(web: string): string {
  if (web === GITHUB) return 'https://token.actions.githubusercontent.com';
  return isGithubCloud(web) ? `https://token.actions.${hostNameOf(web)}` : `${web}/_services/token`;
}
