// SPDX-License-Identifier: Apache-2.0
// Reads and verifies the approvals, waivers and other statements that people signed for one environment, and identifies the requester of a
// check. Loaded only if a Project lists people. The imports skip the index of attest/, which would load the ledger.

import { join, resolve } from 'node:path';
import { isLogin } from '../../attest/login/index.ts';
import type { Keyring } from '../../attest/tokens/index.ts';
import { isRecord } from '../../base/json/fields.ts';
import {
  type ChangeOrigin,
  type FileProof,
  type GatheredStatements,
  gather,
  type StatementFile,
  type StatementsInForce,
  verifiedAt,
} from '../../engine/approvals/index.ts';
import {
  isToldApart,
  type JobUser,
  jobUserOf,
  mayApproveUnlisted,
  personOfJob,
} from '../../engine/config/job_users.ts';
import {
  type LoginFacts,
  loginFacts,
  mappedGroups,
  personOfLogin,
  unlistedName,
} from '../../engine/config/logins.ts';
import { type Person, personOfIdentity, personOfKey } from '../../engine/config/people.ts';
import type { Environment, Project } from '../../engine/config/project.ts';
import { fieldOf, type JsonObject, textField } from '../../engine/manifest/index.ts';
import type { LoadedProject } from '../project.ts';
import { loginIssuer, verifyLoginFile } from './login.ts';
import { statementFiles } from './statements.ts';
import { trustOf } from './trust.ts';

export { loginIssuer, trustOf };

/** Selects the signed statements to read for one environment. */
export interface StandingRequest {
  readonly found: LoadedProject;
  readonly environment: Environment;
  /** Further folders of statements. A statement in them that fails verification is ignored and does not stop the check. */
  readonly folders: readonly string[];
  /** Further statements, such as those that a server keeps. */
  readonly files?: readonly StatementFile[];
  readonly now: Date;
  /** For a replay: revocations that were signed later are ignored, because nobody knew of them yet. */
  readonly knownUntil?: Date;
}

/**
 * Reads the folders of signed statements, and verifies them with `gather`. In the result, `signed` has every validly signed statement, and
 * `standing` has the waivers, locks and approvals in force. Files in the Project's own folder are marked (`true` below): if such a file
 * could restrict a deployment, as a revocation does, and does not verify, the check is denied.
 * @throws {AttestError} TRUST_SHAPE @throws {EngineError} INPUT_UNREADABLE | INPUT_TOO_LARGE
 */
export async function gatherFor(request: StandingRequest): Promise<GatheredStatements> {
  const { found, environment, folders, now, knownUntil } = request;
  const { project } = found;
  const own = statementsFolder(found);
  const files = [
    ...(own === undefined ? [] : statementFiles(own, true)),
    ...(request.files ?? []),
    ...folders
      .filter((folder) => resolve(folder) !== resolve(own ?? ''))
      .flatMap((folder) => statementFiles(folder, false)),
  ];
  const proved = await Promise.all(
    files.map((file) => provedFile(file, project, verifiedAt(file, now, knownUntil))),
  );
  const known = knownUntil === undefined ? {} : { knownUntil };
  return gather(proved, { project, environment, trust: trustOf(project), at: now, ...known });
}

/**
 * If a statement was signed by OIDC login instead of a key, verifies that login and attaches the result as `proof`, also if it failed.
 * @param keyring the provider's keys, for a signer who checks their own file before a server has vouched for it
 * @throws {AttestError} TOKEN_KEYS | TRUST_SHAPE
 */
export async function provedFile(
  file: StatementFile,
  project: Project,
  now: Date,
  keyring?: Keyring,
): Promise<StatementFile> {
  if (!isLogin(file.bytes)) return file;
  return { ...file, proof: await loginProof(file.bytes, project, now, keyring) };
}

async function loginProof(
  bytes: Uint8Array,
  project: Project,
  now: Date,
  keyring?: Keyring,
): Promise<FileProof> {
  const { login, people = [] } = project;
  if (login === undefined) return { ok: false, reason: 'the Project trusts no login' };
  const verdict = await verifyLoginFile(bytes, project, now, keyring);
  if (!verdict.ok) return verdict;
  const { issuer, subject } = verdict;
  const facts = loginFacts(project, verdict.token);
  const [person, groups] = [personOfLogin(project, facts), mappedGroups(login, facts)];
  if (typeof person === 'string') return { ok: false, reason: person };
  const isByIdentity = personOfIdentity(people, facts) !== undefined;
  const signer = {
    person: person.name,
    ...(groups.length > 0 && { groups }),
    ...(!isByIdentity && { account: subject }),
  };
  return {
    ok: true,
    how: 'login',
    issuer,
    subject,
    uses: login.uses,
    environments: login.environments,
    signer,
  };
}

/** The folder that the Project names for its statements. */
export const statementsFolder = ({ project, directory }: LoadedProject): string | undefined =>
  project.statements === undefined ? undefined : join(directory, project.statements.directory);

/** Everything that may identify the person who requests a check. */
export interface RequesterEvidence {
  /** Id of the key that signs the record. */
  readonly keyId?: string;
  /** Claims of verified id tokens, in the format of `input.context.oidc`. */
  readonly tokens: readonly JsonObject[];
  /** The person whose SSH key signed the request. */
  readonly person?: Person | undefined;
  /** The environment whose approvers an unlisted developer must differ from. Absent: every environment. */
  readonly environment?: Pick<Environment, 'name'> | undefined;
  /** The names that the caller gives for the requester and the authors. Nothing proves them. */
  readonly requester?: string;
  readonly authors: readonly string[];
}

/** One identity in the evidence. It is proved if no approver can hide behind it. */
interface Named {
  readonly id: string;
  readonly how: 'oidc' | 'key';
  readonly isProved: boolean;
  readonly account?: string;
  readonly starter?: string;
}

/**
 * Identifies the requester of a check: the person in an id token, or else the person who signed the request or the record.
 * Everybody else who is named counts as an author and therefore cannot approve. This includes unproved names, and keys and logins that
 * belong to no listed person, because they may be an approver's.
 */
export function identifyRequester({ project }: LoadedProject, evidence: RequesterEvidence): ChangeOrigin {
  const { keyId, tokens, person, requester, authors, environment } = evidence;
  const key = keyId === undefined ? undefined : trustOf(project).keys.find((one) => one.id === keyId)?.name;
  const owner = key === undefined ? undefined : personOfKey(project.people ?? [], key)?.name;
  const environments = project.environments.filter(
    ({ name }) => environment === undefined || name === environment.name,
  );
  const all: Named[] = tokens.map((token) => ({
    ...namedBy(token, project, environments),
    ...accountOf(token, project),
  }));
  // With a token, `person` only repeats what the token proves.
  if (person !== undefined && !all.some(({ id }) => id === person.name))
    all.push({ id: person.name, how: 'key', isProved: true });
  if (key !== undefined) all.push({ id: owner ?? key, how: 'key', isProved: owner !== undefined });
  const [first, ...others] = all;
  const named = requester === undefined ? [] : [requester];
  if (first !== undefined) {
    const { isProved, ...who } = first;
    return {
      requester: { ...who, trust: isProved ? 'verified' : 'asserted' },
      authors: [
        ...authors,
        ...others.map(({ id }) => id),
        ...all.flatMap(({ starter }) => starter ?? []),
        ...named,
      ],
    };
  }
  if (requester === undefined) return { authors };
  return { requester: { id: requester, how: 'flag', trust: 'asserted' }, authors };
}

/** Names the holder of a token. Somebody who is not listed gets the name under which their login would approve. */
function namedBy(token: JsonObject, project: Project, environments: readonly Environment[]): Named {
  const [person, user] = [personOfToken(project, token), jobUserOf(token)];
  if (user === undefined) {
    const id = person?.name ?? unlistedName(project.login, factsOf(project, token));
    return { id, how: 'oidc', isProved: person !== undefined };
  }
  const starter = starterOf(user, project, environments);
  if (person === undefined || person.name === starter.id) return starter;
  // The Project lists the job's subject, which everybody who can start that job shares.
  return environments.some(({ approvals = [] }) => approvals.length > 0)
    ? { ...starter, id: person.name, starter: starter.id }
    : { id: person.name, how: 'oidc', isProved: true };
}

/** Names the user who started a job. */
function starterOf(user: JobUser, project: Project, environments: readonly Environment[]): Named {
  const person = personOfJob(project, user);
  return person === undefined
    ? {
        id: unlistedName(project.login, user),
        how: 'oidc',
        isProved: isToldApart(project, environments, user),
      }
    : {
        id: person.name,
        how: 'oidc',
        isProved: !mayApproveUnlisted(project, environments, { person, user }),
      };
}

/** The subject that an approval by the login of a token's holder would have, if that person is not listed under it. */
function accountOf(token: JsonObject, project: Project): Pick<Named, 'account'> {
  const { issuer, subject } = jobUserOf(token) ?? factsOf(project, token);
  const isListed = personOfIdentity(project.people ?? [], { issuer, subject }) !== undefined;
  return issuer === loginIssuer(project)?.issuer && !isListed ? { account: subject } : {};
}

/**
 * The person in a verified id token, in the format of `input.context.oidc`. For a login it is a listed person or a member of one of the
 * provider's groups. For a job it is the listed person who started it.
 */
export function personOfToken(project: Project, token: JsonObject): Person | undefined {
  const [user, facts] = [jobUserOf(token), factsOf(project, token)];
  if (user !== undefined) return personOfIdentity(project.people ?? [], facts) ?? personOfJob(project, user);
  const person = personOfLogin(project, facts);
  return typeof person === 'string' ? undefined : person;
}

/** Only the login's issuer is believed about addresses and groups. */
function factsOf(project: Project, token: JsonObject): LoginFacts {
  const [issuer, subject] = [textField(token, 'issuer') ?? '', textField(token, 'subject') ?? ''];
  const claims: unknown = fieldOf(token, 'claims');
  return issuer === loginIssuer(project)?.issuer && isRecord(claims)
    ? loginFacts(project, { issuer, subject, claims })
    : { issuer, subject };
}

/** The statements for a check that writes no record. Break-glass statements are removed, because nobody would see their use. */
export function withoutRecord(standing: StatementsInForce): StatementsInForce {
  return { ...standing, breakGlass: [] };
}
