// SPDX-License-Identifier: Apache-2.0
// Reads the user's settings for Helm: the repositories of `helm repo add`, and the logins of `helm registry login`.
// @see https://helm.sh/docs/helm/helm/
import { existsSync, readFileSync } from 'node:fs';
import { platform } from 'node:os';
import { isAbsolute, join } from 'node:path';
import type { CredentialsOf } from '../../../attest/oci/credentials.ts';
import { openLogins } from '../../../attest/oci/index.ts';
import { orUndefined, whyOf } from '../../../base/error.ts';
import { listAt, textAt } from '../../../base/json/fields.ts';
import type { Host } from '../../host.ts';
import { type Access, failed } from './access.ts';
import { parseTexts } from './chart_index.ts';
import { loginIn, type WebOptions, webAddress } from './web.ts';

/** A file of Helm. A relative default is skipped, because it would lead into the checked repository. */
function helmFile({ env, homeDirectory }: Host, variable: string, name: string): string | undefined {
  const bySystem: Readonly<Record<string, string | undefined>> = {
    darwin: join(homeDirectory, 'Library', 'Preferences'),
    win32: env['APPDATA'],
  };
  const settings = env['XDG_CONFIG_HOME'] || bySystem[platform()] || join(homeDirectory, '.config');
  const usual = join(env['HELM_CONFIG_HOME'] || join(settings, 'helm'), name);
  const file = env[variable] || (isAbsolute(usual) ? usual : undefined);
  return file !== undefined && existsSync(file) ? file : undefined;
}

function readText(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (cause) {
    throw failed(
      `cannot read ${JSON.stringify(file)}: ${whyOf(cause)}`,
      "check this file of Helm's settings",
    );
  }
}

function repositoriesOf(host: Host): readonly unknown[] {
  const file = helmFile(host, 'HELM_REPOSITORY_CONFIG', 'repositories.yaml');
  if (file === undefined) return [];
  const text = readText(file);
  // The parser's message is dropped, because it may quote a password.
  const settings = orUndefined(() => parseTexts(text));
  if (settings === undefined)
    throw failed(`${JSON.stringify(file)} must be valid YAML`, 'write it again with helm repo add');
  return listAt(settings, 'repositories');
}

/** The address of a repository, which may be named as `@name` or `alias:name`. @throws {EngineError} RENDER_FETCH */
export function repositoryAddress(stated: string, host: Host): string {
  const name = /^(?:@|alias:)(.*)$/.exec(stated)?.[1];
  if (name === undefined) return stated;
  const entry = repositoriesOf(host).find((each) => textAt(each, 'name') === name);
  const url = textAt(entry, 'url');
  if (url !== undefined) return url;
  throw failed(
    `Helm has no repository with the name ${JSON.stringify(name)}`,
    'write the address of the repository instead, or run helm repo add',
  );
}

const placeOf = ({ origin, pathname }: URL): string => origin + pathname.replace(/\/+$/, '');

/**
 * The credentials and certificates for a repository. They apply only to its own host, even if Helm has `pass_credentials_all` for it.
 * @throws {EngineError} RENDER_FETCH
 */
export function repositoryOptions(url: URL, { host, rules }: Access): WebOptions {
  const entry = repositoriesOf(host).find(
    (each) => orUndefined(() => placeOf(webAddress(textAt(each, 'url') ?? ''))) === placeOf(url),
  );
  const [user, password = '', ca, cert, key] = ['username', 'password', 'caFile', 'certFile', 'keyFile'].map(
    (name) => textAt(entry, name),
  );
  const own = ca === undefined ? [] : [[url.host, readText(ca)] as const];
  const client = cert && key ? [[url.host, { cert: readText(cert), key: readText(key) }] as const] : [];
  return {
    login: user === undefined ? loginIn(url) : { origin: url.origin, credentials: { user, password } },
    rules: {
      ...rules,
      certificates: new Map([...own, ...(rules.certificates ?? [])]),
      clients: new Map(client),
    },
  };
}

/** The logins of each host object, so that a credential helper runs once for all downloads. */
const known = new WeakMap<Host, CredentialsOf>();

/** Finds the credentials for a registry: Helm's first, then those that all other commands use. @throws {AttestError} KEY_UNREADABLE */
export function registryLogins(host: Host): CredentialsOf {
  const file = helmFile(host, 'HELM_REGISTRY_CONFIG', join('registry', 'config.json'));
  const usual = openLogins(host);
  if (file === undefined) return usual;
  const helm = known.get(host) ?? openLogins({ ...host, env: { ...host.env, REGISTRY_AUTH_FILE: file } });
  known.set(host, helm);
  return async (scope, rules) => {
    const found = await helm(scope);
    return found === undefined || 'problem' in found ? ((await usual(scope, rules)) ?? found) : found;
  };
}
