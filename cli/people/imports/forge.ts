// SPDX-License-Identifier: Apache-2.0
// For `approvals import`: reads from the flags which merge request, pull request, deployment or run is meant, and fetches its approvals
// from the forge (GitLab or GitHub).
import { setTimeout as wait } from 'node:timers/promises';
import { AttestError } from '../../../attest/error.ts';
import {
  type ForgeApprovals,
  type ForgeClient,
  type MergeRequestQuery,
  openForge,
  readDeployment,
  readDeploymentReviews,
  readMergeRequest,
  readPullRequest,
} from '../../../attest/forge/index.ts';
import type { ApprovalRule, Forge, ForgeVia, ImportRule } from '../../../engine/config/people.ts';
import type { Args, Flags } from '../../args.ts';
import { UsageError } from '../../exit.ts';
import { readTokenFile } from '../../flags/token.ts';
import type { Io } from '../../io.ts';
import type { SigningContext } from '../context.ts';

const WAYS = ['merge-request', 'pull-request', 'deployment', 'run'] as const satisfies readonly ForgeVia[];
/** The flags that come after `own` in `WAYS`, so that each pair of them is declared as exclusive once. */
const others = (own: ForgeVia): readonly ForgeVia[] => WAYS.slice(WAYS.indexOf(own) + 1);

/** The flags that name the change, and the token to read it with. */
export const FORGE_FLAGS: Flags = {
  'merge-request': {
    value: 'NUMBER',
    excludes: others('merge-request'),
    help: 'GitLab: import approvals for the head of this merge request',
  },
  'pull-request': {
    value: 'NUMBER',
    excludes: others('pull-request'),
    help: 'GitHub: import reviews for the head of this pull request',
  },
  deployment: {
    value: 'NUMBER',
    excludes: others('deployment'),
    help: 'GitLab: import approvals of this deployment, by the number on its page or by its id in the API',
  },
  run: { value: 'ID', help: 'GitHub: import reviews of the deployments of this workflow run' },
  token: {
    value: 'VARIABLE|FILE',
    help: 'token that may read the approvals: an environment variable by its name, or a file; ./NAME is always a file (default: none is sent)',
  },
};

/** The change that the flags name (`via` is its kind), and the Project's approval rule that accepts imports from it. */
export interface ForgeChange {
  readonly via: ForgeVia;
  readonly number: string;
  readonly role: string;
  readonly rule: ImportRule;
  readonly forge: Forge;
}

/** Reads which change is meant, and for which rule. @throws {UsageError} */
export function forgeChangeFromFlags({ args, environment, found }: SigningContext): ForgeChange {
  const via = WAYS.find((way) => args.has(way));
  if (via === undefined)
    throw new UsageError(
      'no change is named to import approvals from',
      'use one of --merge-request, --pull-request, --deployment and --run',
    );
  const number = args.text(via) ?? '';
  if (!/^[1-9]\d{0,15}$/.test(number))
    throw new UsageError(
      `--${via} ${JSON.stringify(number)} is not a number`,
      'write it as the forge shows it, without ! or #',
    );
  const { role, imported: rule } = ruleFor(via, args, environment);
  const forge = found.project.forges?.find(({ name }) => name === rule.forge);
  // Reading the Project has already checked that the forge of every rule is declared.
  if (forge === undefined)
    throw new UsageError(`forge ${JSON.stringify(rule.forge)} is not declared`, 'declare it under "forges"');
  return { via, number, role, rule, forge };
}

/** The environment's one approval rule that accepts imports of this kind, narrowed by `--role`. */
function ruleFor(
  via: ForgeVia,
  args: Args,
  { name, approvals = [] }: SigningContext['environment'],
): { readonly role: string; readonly imported: ImportRule } {
  const wanted = args.text('role');
  const rules = approvals.flatMap(({ role, imported }: ApprovalRule) =>
    imported?.via.includes(via) === true && (wanted === undefined || role === wanted)
      ? [{ role, imported }]
      : [],
  );
  const [rule, more] = rules;
  if (rule === undefined)
    throw new UsageError(
      `no rule of environment ${JSON.stringify(name)} accepts an approval of a ${via}${wanted === undefined ? '' : ` in role ${JSON.stringify(wanted)}`}`,
      'set "imported" for the rule in the Project; without it, only signatures of people count',
    );
  if (more !== undefined)
    throw new UsageError(
      `several rules of environment ${JSON.stringify(name)} accept these approvals`,
      `choose one with --role ${rules.map(({ role }) => role).join(' or ')}`,
    );
  return rule;
}

/** Reads the present approvals from the forge. @throws {AttestError} FORGE_UNAVAILABLE | FORGE_REFUSED | TOKEN_UNREADABLE */
export function fetchForgeApprovals(
  change: ForgeChange,
  { args, environment, io }: SigningContext,
): Promise<ForgeApprovals> {
  const { forge, rule, number, via } = change;
  const token = args.text('token');
  const client = openForge({
    api: forge.api,
    kind: forge.kind,
    wait: io.wait ?? ((ms) => wait(ms)),
    now: io.now,
    ...(token === undefined ? {} : { token: readForgeToken(token, io) }),
  });
  const { target } = rule;
  const commit = args.text('commit')?.toLowerCase();
  return READERS[via](client, rule.project, {
    number,
    environment: rule.environment ?? environment.name,
    ...(target === undefined ? {} : { target }),
    ...(commit === undefined ? {} : { commit }),
  });
}

type ForgeReader = (
  client: ForgeClient,
  project: string,
  request: MergeRequestQuery & { readonly environment: string; readonly commit?: string },
) => Promise<ForgeApprovals>;

const READERS = {
  'merge-request': readMergeRequest,
  'pull-request': readPullRequest,
  deployment: (client, project, { number, environment, commit }) =>
    readDeployment(client, {
      ...{ project, number },
      ...(commit === undefined ? {} : { expected: { commit, environment } }),
    }),
  run: (client, project, { number, environment }) =>
    readDeploymentReviews(client, project, { run: number, environment }),
} as const satisfies Record<ForgeVia, ForgeReader>;

const MAX_TOKEN_BYTES = 4096;

/**
 * Reads the token from the environment variable of that name, else from a file. No message quotes the content.
 * @throws {AttestError} TOKEN_UNREADABLE
 */
export function readForgeToken(name: string, io: Io): string {
  const variable = /^[A-Za-z_][A-Za-z0-9_]*$/.test(name) ? io.env[name] : undefined;
  const token = (variable ?? readTokenFile(name).toString('latin1')).replace(/\r?\n$/, '');
  // Any other text could add a header of its own, or appear in an error.
  if (/^[!-~]+$/.test(token) && token.length <= MAX_TOKEN_BYTES) return token;
  throw new AttestError('TOKEN_UNREADABLE', `there is no token in ${JSON.stringify(name)}`, {
    hint: 'it must hold one line without spaces: the token or the secret',
  });
}
