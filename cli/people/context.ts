import { type GatheredStatements, type StatementFile, statementId } from '../../engine/approvals/index.ts';
import { readUnverifiedStatement } from '../../engine/approvals/unverified.ts';
import { type Environment, environmentNamed } from '../../engine/config/project.ts';
import { ID_DIGITS } from '../../engine/delivery/request/view.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../project/installation.ts';
import { gatherFor, statementsFolder } from '../../project/people/standing.ts';
import type { LoadedProject } from '../../project/project.ts';
import { findProject } from '../../project/project.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';
import { requiredFlag } from '../flags/values.ts';
import type { Io } from '../io.ts';
import { readStatements } from '../server/changes.ts';
import { hasServer, protectedEnvironment } from '../server/find.ts';
import type { Server } from '../server/server.ts';
import { sshKeyIn } from '../sign/ssh.ts';

/** A command with its Project, before an environment is chosen. */
export interface ProjectContext {
  readonly found: LoadedProject;
  readonly args: Args;
  readonly io: Io;
}

export interface SigningContext extends ProjectContext {
  readonly environment: Environment;
  /** Whether statements go to the environment's server even if the Project has a folder for them. */
  readonly prefersServer?: boolean;
  /** Whether the argument is an id. The command has then shown its subject, and asks even if a flag names the signer. */
  readonly isById?: true;
}

/** Undefined if there is no Project. */
export function optionalProject(args: Args, io: Io): ProjectContext | undefined {
  const found = findProject(args.text('project'), openYamlReader(findInstallation().toolchain));
  return found && { found, args, io: askingOnce(io) };
}

/** @throws {UsageError} if there is no Project */
export function projectContext(args: Args, io: Io): ProjectContext {
  const context = optionalProject(args, io);
  if (context !== undefined) return context;
  throw new UsageError(
    'there is no Project',
    'go to the folder that has countersign.yaml, or name the file with --project FILE; if a colleague has just added it, run git pull',
  );
}

/** A locked key signs several requests and the statement, and its owner should type the passphrase once. */
function askingOnce(io: Io): Io {
  const { askPassword } = io;
  if (askPassword === undefined) return io;
  const answers = new Map<string, Promise<string | undefined>>();
  return {
    ...io,
    askPassword: (question) => {
      const answer = answers.get(question) ?? askPassword(question);
      answers.set(question, answer);
      return answer;
    },
  };
}

/** Adds the environment of `--env`. With a server or deployers, the only protected one is the default. @throws {UsageError} */
export function withEnvironment(context: ProjectContext): SigningContext {
  const { found, args } = context;
  const environment =
    !args.has('env') &&
    (hasServer(found.project) || found.project.environments.some(({ deployers }) => deployers !== undefined))
      ? protectedEnvironment(found, args)
      : environmentNamed(found.project, requiredFlag(args, 'env'));
  return { ...context, environment };
}

/** @throws {UsageError} if there is no Project, or if no environment is named */
export const signingContext = (args: Args, io: Io): SigningContext =>
  withEnvironment(projectContext(args, io));

export const namesSigner = (args: Args): boolean => args.has('key') || args.has('login');

/** Makes the server the place of statements, unless a flag names the signer: such a command writes to the Project's folder if it has one. */
export const preferringServer = (context: SigningContext): SigningContext => ({
  ...context,
  prefersServer: !namesSigner(context.args),
});

/** Whether the environment's statements are kept by its server. */
export const usesServer = ({ found, environment, prefersServer, isById }: SigningContext): boolean =>
  hasServer(found.project, environment) &&
  (isById ?? (prefersServer === true || statementsFolder(found) === undefined));

/** Whether the person is asked before signing. They are not if they have named the signer, and the subject by files or flags. */
export const asksFirst = ({ found, args, isById }: SigningContext): boolean =>
  isById ?? (hasServer(found.project) && !namesSigner(args));

/** Connects to the environment's server for one step, so that no connection stays open while a person reads. */
export async function withServer<T>(
  context: SigningContext,
  use: (server: Server) => Promise<T>,
): Promise<T> {
  const { args } = context;
  const key = args.text('key');
  // Only SSH keys sign requests. With another key, the request carries the user's usual credential.
  const own =
    key === undefined || sshKeyIn(key) !== undefined
      ? args
      : { ...args, text: (name: string) => (name === 'key' ? undefined : args.text(name)) };
  const server = await (await import('../server/open.ts')).openServer({ ...context, args: own });
  try {
    return await use(server);
  } finally {
    await server.close();
  }
}

/** The id of a change or a statement. */
export const shortId = (digest: string): string => digest.slice(0, ID_DIGITS);

/** The files that the environment's server keeps. They are verified like those of the Project's folder. */
export const serverFiles = async (server: Server, { name }: Environment): Promise<readonly StatementFile[]> =>
  (await readStatements(server, name)).map((bytes) => ({
    name: `statement ${shortId(statementId(readUnverifiedStatement(bytes)?.payload ?? bytes))}`,
    bytes,
    isOwn: true,
  }));

/**
 * Reads the environment's statements: `signed` has all that verify, `standing` those in force, and `notes` explains the rest.
 * @param fetched the server's files, if the caller has them already
 */
export async function gatherStatements(
  context: SigningContext,
  fetched?: readonly StatementFile[],
): Promise<GatheredStatements> {
  const { found, environment, args, io } = context;
  const files =
    fetched ??
    (usesServer(context) ? await withServer(context, (server) => serverFiles(server, environment)) : []);
  return gatherFor({ found, environment, folders: args.list('approvals'), files, now: io.now() });
}
