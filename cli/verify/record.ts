// SPDX-License-Identifier: Apache-2.0
// `countersign verify record`: verifies a signed decision offline, and optionally that given manifests and approvals are those that it
// covers.

import { hash } from 'node:crypto';
import { readTrust, type Trust } from '../../attest/index.ts';
import { jsonText } from '../../base/escape/json.ts';
import { oneLine } from '../../base/escape/log.ts';
import type { Project } from '../../engine/config/project.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { type Check, proveRecord, type RecordExpectations } from '../../engine/record/prove.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import {
  appliedSubjects,
  checkManifests,
  environmentOfRecord,
  type Subjects,
} from '../../project/discover/compare.ts';
import { withReading } from '../../project/discover/reading.ts';
import { readSource } from '../../project/files/read.ts';
import { findInstallation } from '../../project/installation.ts';
import { listingBeside, listsBeside } from '../../project/ledger/lists.ts';
import type { LoadedProject } from '../../project/project.ts';
import { findProject } from '../../project/project.ts';
import { readTrustFile } from '../../project/trust_file.ts';
import { type Args, type Command, onlyArgument } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { OF_CLUSTER_FLAG, wantedCluster } from '../flags/project.ts';
import { isExcludedBy } from '../flags/search.ts';
import { formatOf } from '../flags/values.ts';
import { openFetching } from '../inputs/fetching.ts';
import { type Io, sharingInput } from '../io.ts';
import { TRUSTED_ROOT_HELP, withTimestampedCheckpoint } from '../ledger/timestamps.ts';
import { type OnProgress, withProgress } from '../output/progress.ts';

export const verifyRecordCommand: Command = {
  name: 'verify record',
  summary: 'Verifies a record offline: who signed it, that the ledger holds it, and what it decided.',
  positionals: 'RECORD',
  details:
    'Exit code: 0 the record holds and says allow; 1 it does not hold, or it says deny; 3 and above are errors.',
  flags: {
    trust: {
      value: 'FILE',
      help: 'keys and logs that you trust, such as trust.json of a state folder (default: those of --project, or of countersign.yaml in this folder if it has a server)',
    },
    manifests: {
      value: 'PATH',
      multiple: true,
      help: 'manifests that the record must cover, object by object: the same file or folder as for check, or the output of countersign render',
    },
    exclude: {
      value: 'GLOB',
      multiple: true,
      needs: ['manifests'],
      help: 'files and folders below --manifests that the check left out with --exclude',
    },
    namespace: {
      value: 'NAME',
      help: 'namespace that the record must be for, and that of objects in --manifests that name none (default: the only namespace of its environment)',
    },
    env: { value: 'NAME', help: 'environment that the record must be for' },
    ...OF_CLUSTER_FLAG,
    at: {
      value: 'TIME',
      help: 'when the objects are, or were, first applied (2026-11-24T12:00:00Z; default now): key, log and record must be valid then',
    },
    project: { value: 'FILE', help: 'Project that the record must have been decided under' },
    approvals: {
      value: 'DIR',
      needs: ['project'],
      help: 'folder of signed statements: each one that the record rests on must be there, and hold',
    },
    timestamped: {
      value: 'FILE',
      needs: ['trusted-root'],
      help: 'timestamped checkpoint of the log: it proves that a record was signed before its key ended',
    },
    'trusted-root': { value: 'FILE', needs: ['timestamped'], help: TRUSTED_ROOT_HELP },
    'policy-digest': {
      value: 'SHA256',
      multiple: true,
      help: 'digest of a policy that must have been evaluated (this command prints the digests)',
    },
    format: { value: 'text|json', help: 'how to print the result' },
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  const file = onlyArgument(
    args,
    'exactly one record is required',
    'countersign verify record RECORD --trust FILE',
  );
  const format = formatOf(args, ['text', 'json']);
  const projectFile = args.text('project');
  const found =
    projectFile === undefined
      ? undefined
      : findProject(projectFile, openYamlReader(findInstallation().toolchain));
  const project = found?.project;
  const trust = trustFromFileOrProject(args.text('trust'), project);
  const wanted = wantedBy(args, io, project);
  const { checks, decided } = await withProgress(io, 'verifying', (onProgress) =>
    verify({ file, trust, wanted, found, args, io, ...(onProgress === undefined ? {} : { onProgress }) }),
  );
  const holds = checks.every((check) => check.holds);
  const result = { record: file, verified: holds, checks, ...(decided === undefined ? {} : { decided }) };
  const conclusion = conclusionOf(checks, decided);
  io.out(format === 'json' ? `${jsonText(result, 2)}\n` : checksText(file, checks, conclusion));
  for (const [code, hint] of Object.entries(HINTS))
    if (checks.some(({ detail }) => detail.endsWith(`[${code}]`))) io.err(`hint: ${hint}\n`);
  return holds ? 0 : 1;
}

/** Hints for a key or log that is not trusted. */
const HINTS = {
  LOG_UNKNOWN:
    'countersign records trusted-root prints the log of a ledger: add it under logs in the trust file, or under trust in the Project',
  KEY_UNKNOWN:
    'add the public key of the signer under keys in the trust file, or under trust in the Project, with the use record',
} as const;

/** The trusted keys and logs: those of `--trust`, else those of the Project, which limits each key to its environments. */
export function trustFromFileOrProject(file: string | undefined, named: Project | undefined): Trust {
  if (file !== undefined) return readTrustFile(file);
  const project = named ?? servedProject();
  if (project?.trust !== undefined)
    return readTrust({
      apiVersion: 'countersign.dev/v1alpha1',
      kind: 'Trust',
      keys: project.trust.keys ?? [],
      logs: project.trust.logs ?? [],
    });
  throw new UsageError('--trust is missing', 'name the keys and logs you trust: --trust trust.json');
}

/** The Project of this folder, if `install` has written its server's keys into it. */
function servedProject(): Project | undefined {
  const project = findProject(undefined, openYamlReader(findInstallation().toolchain))?.project;
  return project?.server === undefined ? undefined : project;
}

interface Verification {
  readonly checks: readonly Check[];
  /** The content of the record, if its proof holds. */
  readonly decided?: DecisionPredicate;
}

interface RecordVerification {
  readonly file: string;
  readonly trust: Trust;
  /** What the flags demand of the record, such as its environment and the time at which it must be valid. */
  readonly wanted: RecordExpectations;
  readonly found: LoadedProject | undefined;
  readonly args: Args;
  readonly io: Io;
  readonly onProgress?: OnProgress;
}

/** Checks signature, ledger proof and the flags' demands. If the record is genuine (`proved`), also its listing, people and manifests. */
async function verify(options: RecordVerification): Promise<Verification> {
  const { file, args, wanted, io } = options;
  const { trust, checks: times } = withTimestampedCheckpoint(options.trust, { args, io });
  const { checks: found, proved } = proveRecord(readSource(file).bytes, trust, {
    ...wanted,
    lists: listsBeside(file),
  });
  const checks = [...times, ...found];
  if (proved === undefined) return { checks };
  const { verified, decided } = proved;
  const manifests = args.has('manifests') ? [await manifestCheck(options, verified.subjects, decided)] : [];
  const people = await peopleChecks(options, decided);
  return { checks: [...checks, ...listingCheck(file, verified.subjects), ...people, ...manifests], decided };
}

/**
 * Checks that the list of objects beside a record (FILE.set.txt), if there is one, has the signed digest, which is the record's first
 * subject. People read that file and rely on it.
 */
function listingCheck(file: string, subjects: Subjects): readonly Check[] {
  const listing = listingBeside(file);
  if (listing === undefined) return [];
  const holds = hash('sha256', readSource(listing).bytes) === subjects[0]?.digest['sha256'];
  const detail = `${listing} is ${holds ? '' : 'not '}the listing that was signed`;
  return [{ name: 'listing', holds, detail }];
}

/** Checks what people signed if `--approvals` is given, and else repeats what the record says about it. */
async function peopleChecks(
  { args, io, found, wanted: { at } }: RecordVerification,
  decided: DecisionPredicate,
): Promise<readonly Check[]> {
  const folder = args.text('approvals');
  const { peopleOf, provePeople } = await import('./people.ts');
  if (folder !== undefined && found !== undefined)
    return provePeople({ decided, found, folder, at }, (note) => io.err(`note: ${oneLine(note)}\n`));
  const summary = peopleOf(decided);
  const detail = `${summary}, as the record says (--approvals DIR verifies what they signed)`;
  return summary === undefined ? [] : [{ name: 'people', holds: true, detail }];
}

function wantedBy(args: Args, io: Io, project: Project | undefined): RecordExpectations {
  const environment = args.text('env');
  const cluster = wantedCluster(args, project);
  const namespace = args.text('namespace');
  const digests = args.list('policy-digest').map((given) => {
    const digest = /^(?:sha256:)?([0-9a-f]{64})$/.exec(given)?.[1];
    if (digest !== undefined) return digest;
    throw new UsageError(
      `--policy-digest ${JSON.stringify(given)} is not a SHA-256 digest`,
      'use 64 lower-case hex digits, as this command prints them',
    );
  });
  return {
    at: parseAtFlag(args.text('at')) ?? io.now(),
    policyDigests: digests,
    ...(environment === undefined ? {} : { environment }),
    ...(cluster === undefined ? {} : { cluster }),
    ...(namespace === undefined ? {} : { namespace }),
    ...(project === undefined ? {} : { project }),
  };
}

/** Parses an RFC 3339 time in UTC. @throws {UsageError} */
export function parseAtFlag(text: string | undefined): Date | undefined {
  if (text === undefined) return undefined;
  const time = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,3})?Z$/.test(text) ? new Date(text) : undefined;
  // Node reads 30 February as a day in March.
  if (
    time !== undefined &&
    Number.isFinite(time.getTime()) &&
    time.toISOString().slice(0, 19) === text.slice(0, 19)
  )
    return time;
  throw new UsageError(
    `--at ${JSON.stringify(text)} is not a time`,
    'for example 2026-11-24T12:00:00Z, in UTC',
  );
}

/** Checks that `--manifests` are the signed objects. They are rendered with the settings of the record's environment. */
async function manifestCheck(
  { file, args, io, found, wanted, onProgress }: RecordVerification,
  signed: Subjects,
  decided: DecisionPredicate,
): Promise<Check> {
  const subjects = appliedSubjects(decided, signed, listsBeside(file));
  const { toolchain } = findInstallation();
  const readOptions = {
    ...{ toolchain, reader: openYamlReader(toolchain), now: wanted.at, environ: io.env },
    environment: environmentOfRecord(decided, found?.project.environments),
    namespace: args.text('namespace'),
    isExcluded: isExcludedBy(args, found, io),
    stdin: sharingInput(io).stdin,
    find: openFetching({ args, io, found, isSigned: true }).find,
    mayLack: false, // a chart or overlay that cannot be rendered is an error, and is never left out
  };
  return withReading(readOptions, (tools) =>
    checkManifests(args.list('manifests'), subjects, {
      ...tools,
      stated: found?.project.customKinds,
      onProgress,
    }),
  );
}

/** The last line of the output. A valid denial is called a denial, because "verified" alone would be read as a yes. */
function conclusionOf(checks: readonly Check[], decided: DecisionPredicate | undefined): string {
  const failed = checks.filter(({ holds }) => !holds).map(({ name }) => name);
  if (failed.length === 0) return 'verified, allowed';
  if (decided !== undefined && failed.join() === 'decision')
    return decided.phase === 'audit'
      ? `the record holds, but it is from an audit, which said ${decided.verdict}: it permits no change`
      : `the record holds, but it says ${decided.verdict}: not an allow`;
  return 'not verified as an allow';
}

export function checksText(file: string, checks: readonly Check[], conclusion: string): string {
  const lines = checks.map(
    (check) => `${check.holds ? 'ok' : 'no'}  ${check.name}: ${oneLine(check.detail)}`,
  );
  return `${[...lines, `${oneLine(file)}: ${conclusion}`].join('\n')}\n`;
}
