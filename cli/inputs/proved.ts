// SPDX-License-Identifier: Apache-2.0
// Gathers the facts of a check that others prove: the CI job's id tokens, and attestations about images. Their code is loaded only if
// needed. The flags `--id-token` and `--server` are defined here too.

import type { Environment, Project } from '../../engine/config/project.ts';
import type { Change } from '../../engine/index.ts';
import type { Document } from '../../engine/manifest/index.ts';
import type { FoundClaims } from '../../project/attestations/claims.ts';
import type { BundleSettings } from '../../project/bundles/settings.ts';
import { type Args, type Flags, needing } from '../args.ts';
import type { Io } from '../io.ts';
import { withProgress } from '../output/progress.ts';
import { SERVER_FLAGS as CALLER_FLAGS } from '../server/flags.ts';

export const TOKEN_FLAG: Flags = {
  'id-token': {
    value: 'ENV|FILE',
    multiple: true,
    excludes: ['against'],
    help: 'id token of the job: an environment variable by its name, or a file; the Project must trust the issuer (with --server: the Project of the server)',
  },
};

/** A server decides by its own policies and settings, so flags that would change those are refused. */
const SERVER_DECIDED_FLAGS = [
  ...['policy', 'pack', 'policy-namespace', 'all-policy-namespaces', 'strict-errors', 'data', 'parameters'],
  ...['against', 'schema', 'crds', 'no-cache', 'key-password-file', 'state', 'approvals'],
  ...['v0-compatible', 'v1-compatible', 'verification-key', 'verification-key-id', 'signing-alg', 'scope'],
  'allow-bundle',
];

/** The value of `--server` without a URL. */
export const PROJECT_SERVER = 'project';

const { login, kubeconfig, context } = CALLER_FLAGS;

export const SERVER_FLAGS: Flags = {
  server: {
    value: 'URL',
    alone: PROJECT_SERVER,
    excludes: SERVER_DECIDED_FLAGS,
    help: "let a server decide and sign, by its own policies and Project: the Project's server, or countersign serve at https://… (a URL requires --env, and --trust FILE or trusted record keys in the Project)",
  },
  'server-ca': {
    value: 'FILE',
    needs: ['server'],
    help: 'CA certificates (PEM) that the certificate of the server must chain to, such as ca.crt of its state folder',
  },
  unverified: {
    needs: ['server'],
    excludes: ['trust'],
    help: 'trust the TLS certificate of the server alone, and do not verify the signature of its record',
  },
  ...needing(['server'], { login, kubeconfig, context }),
};

/** Verifies the tokens of `--id-token`. A check calls this first and only once, because a token expires within minutes. */
export async function tokensOf(
  args: Args,
  project: Project | undefined,
  io: Io,
): Promise<Pick<Change, 'oidc'>> {
  if (!args.has('id-token')) return {};
  return (await import('./tokens.ts')).readTokens(args.list('id-token'), project, io);
}

/** Fetches and verifies the attestations of the objects' images ("claims"). Undefined if the environment asks for none. */
export async function claimsFor(
  documents: readonly Document[],
  {
    environment,
    bundles,
  }: { readonly environment: Environment | undefined; readonly bundles: BundleSettings },
  io: Io,
): Promise<FoundClaims | undefined> {
  const { name = '', attestations } = environment ?? {};
  if (attestations === undefined) return undefined;
  return withProgress(io, 'fetching attestations', async () => {
    const { fetchClaims } = await import('../../project/attestations/claims.ts');
    return fetchClaims(documents, { name, attestations }, bundles);
  });
}

/** The digest of the trust settings, if the decision relies on claims, id tokens or signed statements. Empty otherwise. */
export async function trustDigestFor(
  project: Project | undefined,
  known: {
    readonly claims: FoundClaims | undefined;
    readonly oidc?: Change['oidc'];
    readonly people: unknown;
  },
): Promise<Pick<Change, 'trustDigest'>> {
  const { claims, oidc, people } = known;
  const usesTrust = claims !== undefined || oidc !== undefined || people !== undefined;
  if (project === undefined || !usesTrust) return {};
  const { trustDigest } = await import('../../engine/config/trust.ts');
  return { trustDigest: trustDigest(project, claims?.trustedRoot) };
}
