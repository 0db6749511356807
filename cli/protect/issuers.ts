// SPDX-License-Identifier: Apache-2.0
// The entries of `issuers` that `protect` adds: the organisation's login, and the forges whose jobs may ask for changes.
import { AttestError } from '../../attest/error.ts';
import { findProvider } from '../../attest/login/index.ts';
import type { Deployer } from '../../engine/config/deployers.ts';
import type { ProjectIssuer } from '../../engine/config/project.ts';
import { serversOf } from '../../engine/config/server.ts';
import { UsageError } from '../exit.ts';
import { DEFAULT_URI } from '../sign/loopback.ts';
import { type ForgeHost, jobIssuer } from './hosts.ts';
import type { Settings } from './roles.ts';

/** The path to which the provider returns a browser. The web UI is loaded only by servers, so a test compares the two. */
export const UI_CALLBACK = '/ui/callback';

/** Adds an issuer under a name that is free. */
function withIssuer(settings: Settings, entry: ProjectIssuer): { settings: Settings; name: string } {
  const { issuers = [] } = settings;
  const isTaken = issuers.some(({ name }) => name === entry.name);
  const name = isTaken ? `${entry.name}-${issuers.length + 1}` : entry.name;
  return { settings: { ...settings, issuers: [...issuers, { ...entry, name }] }, name };
}

/** The deployer for the jobs of a project, and the settings with the issuer of their id tokens. @throws {UsageError} */
export function withJobs(
  settings: Settings,
  { forge, path }: { readonly forge: ForgeHost; readonly path: string },
): { readonly settings: Settings; readonly deployer: Deployer } {
  const entry = jobIssuer(forge);
  const known = settings.issuers?.find(({ issuer }) => issuer === entry.issuer);
  if (known !== undefined && known.kind !== entry.kind)
    throw new UsageError(
      `${JSON.stringify(entry.issuer)} is the issuer ${JSON.stringify(known.name)} of the Project, which is not for jobs`,
      'one issuer cannot serve both the login and jobs; name people as deployers, or let approvers sign with SSH keys',
    );
  requireHttps(entry.issuer);
  const added = known === undefined ? withIssuer(settings, entry) : { settings, name: known.name };
  return { settings: added.settings, deployer: { issuer: added.name, project: path } };
}

function requireHttps(issuer: string): void {
  if (!/^https:\/\/[^/?#@\s]+(?:\/[^?#\s]*)?$/.test(issuer) || !URL.canParse(issuer))
    throw new UsageError(
      `issuer ${JSON.stringify(issuer)} must be an https URL without a query`,
      'give the value of "iss" in its id tokens',
    );
}

/**
 * Checks the provider's discovery document, and sets up its login.
 * @throws {UsageError} @throws {AttestError} LOGIN_UNAVAILABLE
 */
export async function withLogin(settings: Settings, url: string, clientId: string): Promise<Settings> {
  const issuer = url.replace(/\/\.well-known\/openid-configuration$/, '');
  requireHttps(issuer);
  const { issuers = [], login } = settings;
  const current = issuers.find(({ name }) => name === login?.issuer);
  const isSame = (one: ProjectIssuer): boolean => withoutSlash(one.issuer) === withoutSlash(issuer);
  const other = issuers.find((one) => one !== current && isSame(one));
  if (other !== undefined || (current !== undefined && !isSame(current)))
    throw new UsageError(
      other === undefined
        ? `the Project already has the login ${JSON.stringify(current?.issuer)}`
        : `${JSON.stringify(issuer)} is already the issuer ${JSON.stringify(other.name)} of the Project`,
      'to replace it, first remove its entry under issuers, and the key login',
    );
  if (current !== undefined) {
    if (current.audience === clientId) return settings;
    return {
      ...settings,
      issuers: issuers.map((one) => (one === current ? { ...one, audience: clientId } : one)),
    };
  }
  const exact = await discovered(issuer, clientId);
  const added = withIssuer(settings, { name: 'login', issuer: exact, audience: clientId, kind: 'generic' });
  const uses = ['approval', 'waiver', 'break-glass'];
  return { ...added.settings, login: { issuer: added.name, uses, environments: ['*'] } };
}

/** Asks for the scope `groups` when the first group of a provider gets a role, if the provider offers it. @throws {AttestError} LOGIN_* */
export async function withGroupsScope(settings: Settings): Promise<Settings> {
  const { login, issuers = [] } = settings;
  const stated = issuers.find(({ name }) => name === login?.issuer);
  if (login === undefined || stated === undefined || (login.groups ?? login.scopes) !== undefined)
    return settings;
  const { discovery } = login;
  const provider = await findProvider({
    issuer: stated.issuer,
    clientId: stated.audience,
    ...(discovery && { discovery }),
  });
  return provider.hasGroupsScope ? { ...settings, login: { ...login, scopes: ['groups'] } } : settings;
}

const withoutSlash = (url: string): string => url.replace(/\/$/, '');

/** The issuer as its provider writes it. Issuers are compared exactly, and some end with a slash. */
async function discovered(issuer: string, clientId: string): Promise<string> {
  const spelled = async (text: string): Promise<string> =>
    findProvider({ issuer: text, clientId }).then(() => text);
  try {
    return await spelled(issuer);
  } catch (cause) {
    if (!(cause instanceof AttestError)) throw cause;
    const other = issuer.endsWith('/') ? withoutSlash(issuer) : `${issuer}/`;
    if (cause.message.endsWith(JSON.stringify(other))) return spelled(other);
    throw new AttestError(cause.code, `cannot use the login ${JSON.stringify(issuer)}: ${cause.message}`, {
      cause,
      hint: `--login takes the issuer, below which the provider serves /.well-known/openid-configuration`,
    });
  }
}

/** The lines that say which redirect addresses the provider's client needs. */
export function redirectLines(settings: Settings): readonly string[] {
  const urls = serversOf(settings).flatMap(({ url }) => url ?? []);
  const inBrowser = urls.map((url) => `${withoutSlash(url)}${UI_CALLBACK}`);
  return [
    'register these redirect addresses with the client at your provider:',
    `  command line  ${settings.login?.redirectUri ?? DEFAULT_URI}`,
    ...(inBrowser.length > 0
      ? inBrowser
      : [`https://SERVER${UI_CALLBACK}, once the web UI has its address`]
    ).map((address) => `  browser       ${address}`),
  ];
}
