// SPDX-License-Identifier: Apache-2.0
// `check --server`: reads and renders the manifests in the CI job, lets a server (webhook/api/check) decide and sign, and reports the
// verified result. The job's Project is never sent: it only renders the charts, and its trusted keys can only refuse the record.

import { hash } from 'node:crypto';
import { isAbsolute } from 'node:path';
import { parseTrust, type Trust } from '../../../attest/index.ts';
import { oneLine } from '../../../base/escape/log.ts';
import { RELOAD_PROJECT } from '../../../engine/config/out_of_date.ts';
import type { Project } from '../../../engine/config/project.ts';
import { type ChangeFiles, changeFilesOf, refuseUnbundled } from '../../../engine/delivery/bundle/files.ts';
import type { ChangeMetadata } from '../../../engine/evaluate/metadata.ts';
import type { Decision } from '../../../engine/index.ts';
import { type Document, type FileType, readDocuments } from '../../../engine/manifest/index.ts';
import { inNamespace, scopesOf } from '../../../engine/record/listable.ts';
import { listSet, type ObjectSet, refuseDuplicates } from '../../../engine/record/set.ts';
import type { Renderer } from '../../../engine/render/index.ts';
import { openYamlReader, type YamlReader } from '../../../engine/toolchain/yaml.ts';
import { nothingIn, objectsIn } from '../../../project/discover/documents.ts';
import type { ReadSources } from '../../../project/discover/sources.ts';
import { withPlaces } from '../../../project/discover/trace_findings.ts';
import { typesBeside } from '../../../project/discover/typed_files.ts';
import { readSource } from '../../../project/files/read.ts';
import { portablePath } from '../../../project/files/relative.ts';
import { isBundle, isListing, reserve } from '../../../project/files/reserve.ts';
import { findInstallation, type Installation } from '../../../project/installation.ts';
import { trustOf } from '../../../project/people/standing.ts';
import { findProject, type LoadedProject } from '../../../project/project.ts';
import type { Args } from '../../args.ts';
import { type ExitCode, UsageError } from '../../exit.ts';
import { severityIn } from '../../flags/fail_on.ts';
import { refuseIdleBesideServer } from '../../flags/idle.ts';
import { layoutOf, nextSteps } from '../../flags/layout.ts';
import { isExcludedBy } from '../../flags/search.ts';
import { readToken } from '../../flags/token.ts';
import { noteDeletes, reduceToNames } from '../../inputs/deletes.ts';
import { type Fetching, openFetching } from '../../inputs/fetching.ts';
import { refuseOtherInstances } from '../../inputs/instance.ts';
import { readInputs, refuseUnstable, skippedOf } from '../../inputs/render.ts';
import { rendererFor } from '../../inputs/renderer.ts';
import { namespaceFor } from '../../inputs/schema.ts';
import type { Io } from '../../io.ts';
import { withProgress } from '../../output/progress.ts';
import { type ReportTarget, reserveReportSpace, writeReports } from '../../output/report.ts';
import type { SkippedCounts } from '../../output/skipped.ts';
import type { ChangeBundleOutput } from '../bundle.ts';
import { noteVersion2 } from '../change.ts';
import { serverExplanation } from '../explanation.ts';
import { chosenServer } from './choice.ts';
import { postCheck } from './request.ts';
import { type VerifiedCheckResponse, verifyCheckResponse } from './response.ts';
import { withOwnParts, withUnchecked } from './unchecked.ts';

interface ServerCheckOptions {
  /** The application and revision from the flags, which the server writes into the record. */
  readonly stated: ChangeMetadata;
  /** Where the change bundle is written. Undefined without `--bundle`. */
  readonly bundle: ChangeBundleOutput | undefined;
  readonly targets: readonly ReportTarget[];
  readonly failOn: 'fail' | 'warn';
  readonly exitOf: (decision: Decision, failOn: 'fail' | 'warn') => ExitCode;
}

/**
 * Sends the manifests that the command line names to a server, and reports its decision.
 * @throws {UsageError}
 * @throws {EngineError} INPUT_* | RENDER_* | PROJECT_*
 * @throws {AttestError} SERVER_* | TOKEN_UNREADABLE | TRUST_* | RECORD_UNWRITABLE
 */
export async function checkOnServer(args: Args, io: Io, options: ServerCheckOptions): Promise<ExitCode> {
  refuseIdleBesideServer(args);
  const installation = findInstallation();
  const reader = openYamlReader(installation.toolchain);
  const found = findProject(args.text('project'), reader);
  const fetching = openFetching({ args, io, found, isSigned: true });
  const renderer = rendererFor({ installation, reader, find: fetching.find }, io);
  try {
    return await checkWith(args, io, { ...options, installation, reader, renderer, fetching, found });
  } finally {
    await renderer.close();
  }
}

type Tools = Pick<SetReadOptions, 'installation' | 'reader' | 'renderer' | 'fetching'> & {
  readonly found: LoadedProject | undefined;
};

/** Reads the set, sends it, and verifies the response against that set. Then writes record, change bundle and reports. */
async function checkWith(
  args: Args,
  io: Io,
  { targets, failOn, exitOf, stated, bundle, found, ...tools }: ServerCheckOptions & Tools,
): Promise<ExitCode> {
  const { installation } = tools;
  const { environment, open } = chosenServer(args, found, io);
  const trust = trustFor(args, found?.project, environment);
  const readOptions = {
    ...{ ...tools, environment },
    project: found?.project,
    isExcluded: isExcludedBy(args, found, io),
  };
  const read = await readSet(args, io, readOptions);
  const { inputs, documents, set, skipped } = read;
  if (bundle !== undefined) refuseUnbundled(read.placed); // refuses files whose secret values a change bundle would reveal
  const request = { ...requestOf(args, read), ...stated };
  const token = tokenOf(args, io);
  // The server records its decision before it responds, so disk space for the reports is reserved before the request is sent.
  const room = reserveReportSpace(targets);
  const asking = withRecordFiles(args, io, set, async () => {
    const server = await open();
    const since = io.now();
    const bytes = await withProgress(io, 'asking the server', () =>
      postCheck(server, environment, ...withUnchecked(request, read)).finally(server.close),
    );
    return verifyCheckResponse(bytes, {
      host: server.host,
      environment,
      set,
      stated,
      since,
      until: io.now(),
      trust,
      ...tokenSent(token),
    });
  });
  const response = await asking.finally(room.drop);
  if (trust === undefined) io.err("note: the record's signature was not verified (--unverified)\n");
  for (const warning of response.warnings) io.err(`warning: ${warning}\n`);
  noteVersion2(response.set, set, io);
  reportBreakGlass(response.decision, io);
  noteOtherProject(response.decision, found?.project, io);
  bundle?.put(bundleOf(response, read));
  const explanation = serverExplanation(response, args, installation);
  const layout = layoutOf(args, nextSteps(args, undefined, explanation));
  const record = args.text('record');
  const report = {
    version: installation.version,
    titles: response.titles,
    ...{ skipped, layout, explanation, sources: inputs.sources, paths: args.positionals },
    ...(record === undefined ? {} : { record }),
  };
  const decision = await withPlaces(withOwnParts(response.decision, read), {
    sources: inputs.sources,
    documents,
  });
  writeReports(decision, targets, io, report);
  const exit = exitOf(decision, failOn);
  if (exit === 1 && response.decision.verdict === 'allow')
    io.err('note: allowed with warnings; exit code 1, as --fail-on warn says\n');
  return exit;
}

/** A denial may come from a Project that lacks the job's newest settings, people or keys. Only the job can see both. */
function noteOtherProject({ verdict, projectDigest }: Decision, own: Project | undefined, io: Io): void {
  if (verdict === 'allow' || own === undefined || (projectDigest ?? own.digest) === own.digest) return;
  io.err(
    `note: the server decided under another Project (sha256:${projectDigest}) than this job has; if the job's is newer, the server's Project is out of date\nhint: ${RELOAD_PROJECT}\n`,
  );
}

interface SetReadOptions {
  readonly installation: Installation;
  readonly reader: YamlReader;
  readonly renderer: Renderer;
  readonly fetching: Fetching;
  /** The Project of the job. It only renders the charts and decides nothing. */
  readonly project: Project | undefined;
  readonly environment: string;
  readonly isExcluded: (path: string) => boolean;
}

/** The files and objects that are sent to the server. */
export interface ReadSet {
  readonly inputs: ReadSources;
  /** The objects as they were read. */
  readonly documents: readonly Document[];
  /** The same objects, each in its namespace. */
  readonly placed: readonly Document[];
  readonly deletes: readonly Document[] | undefined;
  /** The namespace of objects that name none. */
  readonly namespace: string | undefined;
  readonly set: ObjectSet;
  readonly skipped: SkippedCounts;
  /** The types of the files that stay in the job, such as Dockerfiles. */
  readonly unsent: readonly FileType[];
}

/** Reads and renders here, so that findings point to files of the job. Also lists the objects that the server must have read. */
export async function readSet(
  args: Args,
  io: Io,
  { installation, reader, renderer, fetching, project, environment, isExcluded }: SetReadOptions,
): Promise<ReadSet> {
  const own = project?.environments.find(({ name }) => name === environment);
  const inputOptions = {
    ...{ installation, reader, renderer, fetching, isExcluded },
    environment: own,
    // A server signs whatever it decides, so a chart that cannot be rendered is an error and is not left out.
    mayLack: false,
    namesObjects: true,
    folder: '.',
  } as const;
  const inputs = await withProgress(io, 'reading', () => readInputs(args, io, inputOptions));
  // A server signs whatever it decides, so objects that differ with each rendering are refused.
  await refuseUnstable(inputs);
  for (const warning of inputs.warnings) io.err(`warning: ${oneLine(warning)}\n`);
  const { sources, documents: read } = filesToSend(inputs, reader, args.positionals);
  const namespace = namespaceFor(args, own);
  const documents = inNamespace(read, namespace, scopesOf(read, { stated: project?.customKinds }));
  const { deleted } = inputs;
  const scopes = scopesOf([...read, ...(deleted ?? [])], { stated: project?.customKinds });
  const deletes = deleted && reduceToNames(inNamespace(deleted, namespace, scopes), scopes);
  refuseOtherInstances(args, own, [...documents, ...(deletes ?? [])]);
  noteDeletes(deletes, io);
  const set = listSet(documents, false, { deletes }); // false: `documents` are applied, not deleted
  refuseDuplicates(set, documents);
  const skipped = skippedOf(inputs, read);
  const unsent = typesBeside(inputs, read);
  return {
    inputs: { ...inputs, sources },
    documents: read,
    placed: documents,
    deletes,
    namespace,
    set,
    skipped,
    unsent,
  };
}

/** The files that hold objects. Other files are left out, because the server would evaluate them. */
function filesToSend(
  inputs: ReadSources,
  reader: YamlReader,
  given: readonly string[],
): Pick<ReadSet, 'documents'> & Pick<ReadSources, 'sources'> {
  const { documents, unread } = objectsIn(inputs, reader);
  const [first] = unread;
  if (first !== undefined) throw first;
  if (documents.length === 0 && inputs.deleted === undefined) throw nothingIn(inputs);
  const files = new Set(documents.map(({ file }) => file));
  // The record names a document without a Kubernetes identity by its file, and must not reveal a folder of this machine.
  const bare = new Set(
    documents.flatMap(({ id, file }) => (id === undefined && isAbsolute(file) ? file : [])),
  );
  const sources = inputs.sources
    .filter(({ name }) => files.has(name))
    .map((source) =>
      bare.has(source.name) ? { ...source, name: portablePath(source.name, given) } : source,
    );
  // Rendered files are read again as the server will read them, so that an object that two renderings share is noticed here too.
  const isRendered = sources.some(({ origins }) => origins !== undefined);
  return { sources, documents: isRendered || bare.size > 0 ? readDocuments(sources, reader) : documents };
}

const tokenSent = (token: string | undefined): { readonly token?: string } =>
  token === undefined ? {} : { token: hash('sha256', token, 'hex') };

function tokenOf(args: Args, io: Io): string | undefined {
  const [name, second] = args.list('id-token');
  if (second !== undefined)
    throw new UsageError('--server takes one id token', 'give the token whose audience is the server');
  return name === undefined ? undefined : readToken(name, io);
}

/**
 * The keys and logs that are trusted to sign the record: those of `--trust`, else those of the Project for records of this environment.
 * Undefined only with `--unverified`.
 * @throws {UsageError} if nothing is trusted
 * @throws {AttestError} TRUST_SHAPE | TRUST_UNREADABLE
 * @throws {EngineError} INPUT_UNREADABLE
 */
function trustFor(args: Args, project: Project | undefined, environment: string): Trust | undefined {
  const file = args.text('trust');
  if (file !== undefined) return parseTrust(readSource(file).bytes);
  if (args.has('unverified')) return undefined;
  const trust = project?.trust === undefined ? undefined : trustOf(project);
  const isNamed = trust?.keys.some(
    ({ uses, environments }) =>
      uses.includes('record') && (environments.includes('*') || environments.includes(environment)),
  );
  if (trust !== undefined && isNamed === true && trust.logs.length > 0) return trust;
  throw new UsageError(
    isNamed === true
      ? `the Project names a key for records of ${JSON.stringify(environment)}, but no log under trust.logs`
      : 'no key is trusted to sign records of the server',
    'use --trust FILE with trust.json of the server, or add its keys and logs to trust in the Project; --unverified checks no signature',
  );
}

/** The request: files as they were read or rendered, under the names that findings refer to. */
export function requestOf(
  args: Args,
  { inputs: { sources }, documents, namespace, deletes, set: { digest } }: ReadSet,
): object {
  const placed = new Set(
    documents.flatMap(({ file, destination }) => (destination === undefined ? [] : file)),
  );
  const requester = args.text('requester');
  const failOn = severityIn(args);
  return {
    apiVersion: 'countersign.dev/v1alpha1',
    kind: 'CheckRequest',
    setDigest: digest,
    ...(namespace === undefined ? {} : { namespace }),
    ...(requester === undefined ? {} : { requester }),
    ...(args.has('author') ? { authors: args.list('author') } : {}),
    ...(failOn === undefined ? {} : { failOn }),
    ...(deletes === undefined ? {} : { deletes: deletes.map(({ id }) => id) }),
    files: sources.map(({ name, bytes, destination = namespace }) => ({
      name,
      content: Buffer.from(bytes).toString('base64'),
      // An older server refuses this field, so it is sent only where it matters.
      ...(destination !== namespace && placed.has(name) && { namespace: destination }),
    })),
  };
}

function bundleOf(
  { decision, record, statements, set }: VerifiedCheckResponse,
  { placed }: ReadSet,
): ChangeFiles | undefined {
  if (decision.verdict !== 'allow') return undefined;
  const bytes = Buffer.from(`${JSON.stringify(record)}\n`);
  return changeFilesOf({ listing: set.listing, documents: placed, record: bytes, statements });
}

/** Room for a statement of 256 KiB in base64, with its proof. */
const RECORD_BYTES = 384 * 1024;

/**
 * Sends the request with `ask`, and writes the record and its list of objects if `--record` is given. Both files are created and their disk
 * space is reserved first. Otherwise the server could record a decision that the job cannot store.
 */
async function withRecordFiles(
  args: Args,
  io: Io,
  set: ObjectSet,
  ask: () => Promise<VerifiedCheckResponse>,
): Promise<VerifiedCheckResponse> {
  const file = args.text('record');
  if (file === undefined) return ask();
  // `isBundle` and `isListing` recognise the output of an earlier run. Any other existing file is not overwritten.
  const record = reserve(file, isBundle);
  try {
    const listing = reserve(`${file}.set.txt`, isListing);
    try {
      record.hold(RECORD_BYTES);
      listing.hold(Buffer.byteLength(set.listing));
      const response = await ask();
      record.write(`${JSON.stringify(response.record)}\n`);
      listing.write(response.set.listing);
      io.err(`note: recorded ${response.decision.verdict} in ${oneLine(file)}\n`);
      return response;
    } finally {
      listing.drop();
    }
  } finally {
    record.drop();
  }
}

/** Warns if a break-glass statement, an emergency override, let denials through at the server. */
function reportBreakGlass({ basis, findings }: Decision, io: Io): void {
  if (basis !== 'break-glass') return;
  const count = findings.filter(({ waiver, result }) => waiver !== undefined && result === 'warn').length;
  io.err(
    `warning: break-glass at the server: ${count} ${count === 1 ? 'denial goes' : 'denials go'} through\n`,
  );
}
