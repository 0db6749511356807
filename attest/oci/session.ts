// SPDX-License-Identifier: Apache-2.0
// Sends requests to one repository of an OCI registry. It logs in when the registry demands it, and follows redirects without passing the
// credentials on.
import { AttestError } from '../error.ts';
import { readChallenge } from './challenge.ts';
import { type HttpRequest, type HttpResponse, send } from './http.ts';
import type { OciReference } from './reference.ts';
import { answerChallenge, type ChallengeResult, type TokenAccess } from './token.ts';

/** How registries are reached. */
export interface RegistryAccess extends TokenAccess {
  /** The mirrors by host, with its port if it has one. */
  readonly mirrors?: ReadonlyMap<string, Mirrors>;
}

/** The mirrors of one registry. */
interface Mirrors {
  /** The mirrors as `host[:port][/prefix]`, in the order in which they are asked. */
  readonly places: readonly string[];
  /** If true, only the mirrors are asked, never the registry itself. */
  readonly isClosed: boolean;
}

export interface RegistryResponse extends HttpResponse {
  /** A hint for the user if the registry refused the request. */
  readonly advice?: string;
}

type SessionRequest = Omit<HttpRequest, 'headers'> & {
  readonly headers?: Record<string, string>;
  /** A redirect status that is returned as the response instead of being followed. */
  readonly stopAt?: number;
};

/** A session with one repository. */
export interface RegistrySession {
  /** Returns the URL of a path below `/v2/<repository>/`. */
  url(path: string): URL;
  /** Sends a request. It answers one authentication challenge, and follows up to three redirects of a GET. */
  request(request: SessionRequest): Promise<RegistryResponse>;
}

const MAX_REDIRECTS = 3;
const HUB = 'registry-1.docker.io';

/** Opens a session without sending anything yet. */
export function openSession(
  { registry, repository }: OciReference,
  actions: 'pull' | 'pull,push',
  access: RegistryAccess,
): RegistrySession {
  const host = registry === 'docker.io' ? HUB : registry;
  const origin = `${access.plainHttp ? 'http' : 'https'}://${host}`;
  const base = new URL(`${origin}/v2/${repository}/`);
  let authorization: string | undefined;
  let advice: string | undefined;

  const once = async (request: HttpRequest): Promise<RegistryResponse> => {
    // Credentials are sent only to the registry itself, never to the target of a redirect or an upload.
    const isHome = request.url.origin === base.origin;
    const headers =
      isHome && authorization !== undefined ? { ...request.headers, authorization } : request.headers;
    const response = await send({ ...request, headers }, access);
    return advice === undefined ? response : { ...response, advice };
  };

  /** Sends a request. At the registry's first 401, it logs in and sends the request again; later requests reuse that login. */
  const authenticated = async (request: HttpRequest): Promise<RegistryResponse> => {
    const response = await once(request);
    if (response.status !== 401 || authorization !== undefined || request.url.origin !== base.origin)
      return response;
    const challenge = readChallenge(response.headers['www-authenticate']);
    if (challenge === undefined) return response;
    const wanted = { registry, host, repository, actions };
    const logIn = async (): Promise<readonly [RegistryResponse, ChallengeResult]> => {
      const result = await answerChallenge(challenge, wanted, access);
      ({ authorization, advice } = result);
      if (authorization !== undefined) return [await once(request), result];
      return [advice === undefined ? response : { ...response, advice }, result];
    };
    const [second, { forget }] = await logIn();
    if ((second.status !== 401 && second.status !== 403) || forget === undefined) return second;
    // Remembered credentials may have expired or been revoked. ECR says so with 403.
    forget();
    return (await logIn())[0];
  };

  return {
    url: (path) => new URL(path, base),
    request: async ({ stopAt, ...request }) => {
      let next: HttpRequest = { ...request, headers: request.headers ?? {} };
      for (let redirects = 0; ; redirects++) {
        const response = await authenticated(next);
        const isFollowed = request.method === 'GET' && response.status !== stopAt;
        const location = isFollowed ? redirectOf(response, next.url) : undefined;
        if (location === undefined) return response;
        if (redirects === MAX_REDIRECTS)
          throw new AttestError(
            'REGISTRY_UNAVAILABLE',
            `${JSON.stringify(host)} redirects more than ${MAX_REDIRECTS} times`,
          );
        next = { ...next, url: location };
      }
    },
  };
}

/** The target of a redirect; undefined for any other response. @throws {AttestError} REGISTRY_CONTENT */
export function redirectOf({ status, headers }: HttpResponse, from: URL): URL | undefined {
  if (![301, 302, 303, 307, 308].includes(status)) return undefined;
  return locationOf(headers.location, from);
}

/** Reads the URL that a response names. @throws {AttestError} REGISTRY_CONTENT */
export function locationOf(location: string | undefined, from: URL): URL {
  if (location !== undefined && URL.canParse(location, from)) {
    const url = new URL(location, from);
    if (url.username === '' && url.password === '') return url;
  }
  throw new AttestError(
    'REGISTRY_CONTENT',
    `${JSON.stringify(from.host)} names no valid address to continue`,
  );
}
