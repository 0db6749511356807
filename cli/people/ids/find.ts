// SPDX-License-Identifier: Apache-2.0
// Reads the changes and statements of the Project's servers, and finds the one that an id names.
import { existsSync } from 'node:fs';
import { codeOf, messageOf } from '../../../base/error.ts';
import { oneLine } from '../../../base/escape/log.ts';
import type {
  AnySignedStatement,
  GatheredStatements,
  StatementFile,
} from '../../../engine/approvals/index.ts';
import { environmentNamed } from '../../../engine/config/project.ts';
import { serverFor } from '../../../engine/config/server.ts';
import { type ChangeState, type ChangeSummary, ID_DIGITS } from '../../../engine/delivery/request/view.ts';
import { UsageError } from '../../exit.ts';
import { listChanges, readChange } from '../../server/changes.ts';
import { hasServer } from '../../server/find.ts';
import {
  gatherStatements,
  type ProjectContext,
  type SigningContext,
  serverFiles,
  withServer,
} from '../context.ts';

/** The changes and the verified statements that a server has for one environment. */
export interface EnvironmentContent extends GatheredStatements {
  readonly context: SigningContext;
  readonly changes: readonly ChangeSummary[];
  readonly files: readonly StatementFile[];
}

export interface NamedChange extends EnvironmentContent {
  readonly change: ChangeSummary;
}

export interface NamedStatement extends EnvironmentContent {
  readonly statement: AnySignedStatement;
}

/** About as long as an id, with at most two wrong letters. */
const isMistypedId = (text: string): boolean =>
  /^[0-9a-z]{11,13}$/i.test(text) && text.replace(/[0-9a-f]/gi, '').length <= 2;

/**
 * The digits of the first argument if it is an id. Without a server, an existing path is never an id.
 * @throws {UsageError} if the id is too short, or is also a path or mistyped
 */
export function idArgument({ found, args }: ProjectContext): string | undefined {
  const [text = ''] = args.positionals;
  const digits = /^(?:sha256:)?([0-9a-f]{1,64})$/i.exec(text)?.[1]?.toLowerCase();
  if (existsSync(text)) {
    if (digits === undefined || digits.length < ID_DIGITS || !hasServer(found.project)) return undefined;
    throw new UsageError(
      `${text} may be an id, but a file or folder here has that name too`,
      `write sha256:${digits} for the id, or ./${text} for the path`,
    );
  }
  if (digits === undefined) {
    if (!isMistypedId(text) || !hasServer(found.project)) return undefined;
    throw new UsageError(
      `${JSON.stringify(text)} is neither a path nor an id: an id has only the digits 0 to 9 and a to f`,
      'countersign approve lists what waits for you, with the ids',
    );
  }
  if (!hasServer(found.project)) {
    if (digits.length < ID_DIGITS || args.has('env')) return undefined;
    throw new UsageError(
      'an id needs a server, and the Project names none',
      'get the countersign.yaml that countersign install has written, or name files and --env NAME',
    );
  }
  if (digits.length >= ID_DIGITS) return digits;
  throw new UsageError(
    `${JSON.stringify(text)} is neither a path nor an id: an id has at least ${ID_DIGITS} digits`,
    'countersign approve lists what waits for you, with the ids',
  );
}

/**
 * Reads the environment of `--env`, or else all that have a server. One broken server must not stop the work on the others, so it causes a
 * warning and `isWhole: false`. If no server answers, the first error is thrown.
 */
export async function readServers(
  project: ProjectContext,
): Promise<{ readonly all: readonly EnvironmentContent[]; readonly isWhole: boolean }> {
  const { found, args, io } = project;
  const name = args.text('env');
  const chosen = name === undefined ? found.project.environments : [environmentNamed(found.project, name)];
  const contexts = chosen
    .filter((environment) => hasServer(found.project, environment))
    .map((environment): SigningContext => ({ ...project, environment, isById: true }));
  if (contexts.length === 0)
    throw new UsageError(
      `${name === undefined ? 'no environment has a' : `environment ${JSON.stringify(name)} has no`} server`,
      'countersign install sets one up',
    );
  const all: EnvironmentContent[] = [];
  const failures: { readonly names: string; readonly error: unknown }[] = [];
  for (const group of Map.groupBy(contexts, ({ environment }) =>
    serverFor(found.project, environment),
  ).values())
    try {
      all.push(...(await readServer(group)));
    } catch (error) {
      failures.push({ names: group.map(({ environment }) => environment.name).join(', '), error });
    }
  if (all.length === 0) throw failures[0]?.error;
  for (const { names, error } of failures)
    io.err(`warning: cannot read the server of ${oneLine(`${names}: ${messageOf(error)}`)}\n`);
  return { all, isWhole: failures.length === 0 };
}

/** Reads the environments of one server over one connection. The server refuses those in which the user has no role. */
async function readServer(contexts: readonly SigningContext[]): Promise<readonly EnvironmentContent[]> {
  const [first] = contexts;
  if (first === undefined) return [];
  return withServer(first, async (server) => {
    const listed = await listChanges(server, first.args.text('env'));
    const all: EnvironmentContent[] = [];
    let refusal: unknown;
    for (const context of contexts)
      try {
        const files = await serverFiles(server, context.environment);
        const changes = listed.filter(({ environment }) => environment === context.environment.name);
        all.push({ context, changes, files, ...(await gatherStatements(context, files)) });
      } catch (error) {
        if (codeOf(error) !== 'SERVER_REFUSED') throw error;
        refusal = error;
      }
    if (all.length === 0) throw refusal;
    return all;
  });
}

/**
 * The change or statement whose digest begins with these digits; undefined if there is none.
 * @param state chooses among environments that have the very same change
 * @throws {UsageError} if the id is ambiguous
 */
export async function findById(
  digits: string,
  project: ProjectContext,
  state?: ChangeState,
): Promise<NamedChange | NamedStatement | undefined> {
  const { all } = await readServers(project);
  const listed = all.flatMap((content) => [
    ...content.changes.filter(({ set }) => set.startsWith(digits)).map((change) => ({ ...content, change })),
    // Two people may have signed the same bytes, which is one statement.
    ...new Map(
      content.signed
        .filter(({ id }) => id.startsWith(digits))
        .map((statement) => [statement.id, { ...content, statement }]),
    ).values(),
  ]);
  const matches = listed.length > 0 ? listed : await olderChanges(digits, all);
  const [only, second] = matches;
  if (second === undefined) return only;
  const digests = matches.map((one) => ('change' in one ? one.change.set : one.statement.id));
  const isOne = new Set(digests).size === 1;
  const fitting = matches.filter((one) => 'change' in one && one.change.state === state);
  if (isOne && fitting.length === 1) return fitting[0];
  throw new UsageError(
    `id ${digits} is ambiguous: it fits ${matches.map(({ context }, index) => `${digests[index]} in ${context.environment.name}`).join(' and ')}`,
    isOne ? 'choose one with --env NAME' : 'give more digits',
  );
}

/** A list has only recent changes, so each server is asked for this one. */
async function olderChanges(
  digits: string,
  all: readonly EnvironmentContent[],
): Promise<readonly NamedChange[]> {
  const found: NamedChange[] = [];
  for (const content of all)
    try {
      const environment = content.context.environment.name;
      found.push({
        ...content,
        change: await withServer(content.context, (server) => readChange(server, digits, { environment })),
      });
    } catch (error) {
      if (codeOf(error) !== 'SERVER_REFUSED') throw error;
    }
  return found;
}

/** As `findById`, for an id that must exist. @throws {UsageError} */
export async function namedById(
  digits: string,
  project: ProjectContext,
  state?: ChangeState,
): Promise<NamedChange | NamedStatement> {
  const named = await findById(digits, project, state);
  if (named !== undefined) return named;
  throw unknownId(digits);
}

export const unknownId = (digits: string): UsageError =>
  new UsageError(
    `the server has nothing with the id ${digits}`,
    'countersign approve lists what waits for you',
  );

/** As `findById`, for the id of a change. @throws {UsageError} */
export async function changeById(
  digits: string,
  project: ProjectContext,
  state: ChangeState,
): Promise<NamedChange> {
  const named = await namedById(digits, project, state);
  if ('change' in named) return named;
  throw new UsageError(
    `${digits} must be the id of a change, but its kind is ${named.statement.kind}`,
    `to end it, run: countersign revoke ${digits} --reason TEXT`,
  );
}
