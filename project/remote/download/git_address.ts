// SPDX-License-Identifier: Apache-2.0
// Applies the rules for hosts to Git. Git follows no redirect by itself, and connects only to the IP addresses that were checked.
import { lookup } from 'node:dns/promises';
import { writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { checkAddress, checkProxiedName, type NetworkRules } from '../../../attest/oci/address.ts';
import { send } from '../../../attest/oci/http.ts';
import { usableProxyFor } from '../../../attest/oci/proxy.ts';
import { redirectOf } from '../../../attest/oci/session.ts';
import { isLoopback, proxyVariables } from '../../../base/proxy.ts';
import { MIB } from '../../../base/units.ts';
import { failed } from './access.ts';
import { type GitResult, type GitSettings, outputOf, runGit, type Workspace } from './git_program.ts';
import { MAX_REDIRECTS, webAddress } from './web.ts';

/** A repository whose host may be contacted. */
export interface Origin {
  /** Runs `git COMMAND… -- ADDRESS REFS…`. */
  run(command: readonly string[], refs: readonly string[]): Promise<GitResult>;
}

// These forms are narrow, so that Git, curl and ssh cannot read another host or an option into them.
const HOST = '([a-z0-9][a-z0-9.-]*|\\[[0-9a-f:]+\\])';
const PATH = '[\\w~./%+@-]*';
const WEB = new RegExp(`^https?://(?:[\\w.~%:+=-]+@)?${HOST}(?::\\d+)?/${PATH}$`, 'i');
const SSH = new RegExp(`^ssh://(?:\\w[\\w.-]*@)?${HOST}(?::\\d+)?/(?!.*@)${PATH}$`, 'i');
const SCP = new RegExp(`^(?:\\w[\\w.-]*@)?${HOST}:(?!//|-|.*@)${PATH}$`, 'i');

function hostOf(address: string): string {
  const host = (WEB.exec(address) ?? SSH.exec(address) ?? SCP.exec(address))?.[1];
  // Git reads `c:path` as a folder on Windows.
  if (host !== undefined && host.length > 1) return host.replace(/^\[|\]$/g, '').toLowerCase();
  throw failed(
    'its address must be https://HOST/PATH, ssh://HOST/PATH or USER@HOST:PATH',
    'write the address in one of these forms',
  );
}

/** Opens a repository without contacting it. Its commands reject with {EngineError} RENDER_FETCH or {AttestError} REGISTRY_… */
export function openOrigin(stated: string, workspace: Workspace, rules: NetworkRules): Origin {
  let address = stated;
  let route: Route | undefined;
  return {
    async run(command, refs) {
      for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
        route ??= await routeTo(address, workspace, rules);
        const result = await runGit(workspace, [...command, '--', route.address, ...refs], {
          ...route,
          answerMs: rules.connectMs,
        });
        if (route.url === undefined || !/returned error: 30[12378]/.test(result.error ?? '')) return result;
        address = await redirectedFrom(route.url, rules);
        route = undefined;
      }
      throw failed(`it redirects more than ${MAX_REDIRECTS} times`);
    },
  };
}

/** How Git reaches an address. `url` is the web address after the user's `insteadOf`. */
interface Route extends GitSettings {
  readonly address: string;
  readonly url?: URL;
}

async function routeTo(stated: string, workspace: Workspace, rules: NetworkRules): Promise<Route> {
  hostOf(stated);
  const address = /^http:/i.test(stated) ? webAddress(stated).href : stated;
  const rewritten = await runGit(workspace, ['ls-remote', '--get-url', '--', address]);
  const target = outputOf(rewritten).toString().trim();
  const host = hostOf(target);
  const strict = { ...rules, plainHttp: false };
  if (!WEB.test(target)) {
    // The user's settings for ssh may name a jump host, which resolves the name as a proxy does.
    await checkName(host, strict);
    return { address, env: { ...proxyVariables(), GIT_ALLOW_PROTOCOL: 'ssh' } };
  }
  const url = new URL(target);
  if (url.protocol === 'http:' && !isLoopback(url)) throw failed("Git's insteadOf must lead to https");
  const proxy = url.protocol === 'http:' ? undefined : usableProxyFor(url);
  const place = url.origin + url.pathname;
  const own = await runGit(workspace, ['config', '--get-urlmatch', 'http.proxy', place]);
  const isDirect = proxy === undefined && own.output.toString().trim() === '' && isIP(host) === 0;
  if (!isDirect) await checkName(host, strict);
  const pinned = isDirect ? [`http.${place}.curloptResolve=${await resolved(url, host, strict)}`] : [];
  const certificates = rules.certificates?.get(url.host);
  const file = join(workspace.folder, 'certificates.pem');
  if (certificates !== undefined) writeFileSync(file, certificates);
  return {
    address,
    url,
    // A setting for the whole address overrides each of the user's.
    config: [
      'http.followRedirects=false',
      `http.${place}.followRedirects=false`,
      `http.${place}.sslVerify=true`,
      ...pinned,
    ],
    env: {
      GIT_ALLOW_PROTOCOL: url.protocol.slice(0, -1),
      ...(proxy === undefined ? {} : { https_proxy: proxy.href }),
      ...(certificates === undefined ? {} : { GIT_SSL_CAINFO: file }),
    },
  };
}

const checkName = async (host: string, rules: NetworkRules): Promise<void> =>
  isIP(host) === 0 ? checkProxiedName(host, rules) : checkAddress(host, host, rules);

/** Checks the addresses of a host, and returns them as `HOST:PORT:ADDRESSES` for curl. */
async function resolved(url: URL, host: string, rules: NetworkRules): Promise<string> {
  const found = await lookup(host, { all: true }).catch(() => {
    throw failed(`the name ${JSON.stringify(host)} cannot be resolved`, 'check the name and the network');
  });
  const plainHttp = url.protocol === 'http:';
  for (const { address } of found) checkAddress(host, address, { ...rules, plainHttp });
  const addresses = found.map(({ address, family }) => (family === 6 ? `[${address}]` : address));
  return `${host}:${url.port || (plainHttp ? 80 : 443)}:${addresses.join(',')}`;
}

/** The new address of a repository that has moved. A password in the old address is kept only for the same origin. */
async function redirectedFrom(old: URL, rules: NetworkRules): Promise<string> {
  const url = new URL(`${old.origin}${old.pathname.replace(/\/+$/, '')}/info/refs?service=git-upload-pack`);
  const response = await send({ method: 'GET', url, headers: {}, maxBytes: MIB, timeoutMs: 30_000 }, rules);
  const next = redirectOf(response, url);
  if (next === undefined || !next.pathname.endsWith('/info/refs'))
    throw failed(
      'it redirects to an address that is not a repository',
      'check the address and your credentials',
    );
  const moved = webAddress(next.origin + next.pathname.slice(0, -'/info/refs'.length));
  if (moved.origin === old.origin) [moved.username, moved.password] = [old.username, old.password];
  return moved.href;
}
