// SPDX-License-Identifier: Apache-2.0
// `status` without `--server`: builds the web UI's overview on this machine, from the Project and the ledger. Each function rejects with
// {AttestError} LEDGER_* | TRUST_*, or {EngineError} PROJECT_* | ENVIRONMENT_UNKNOWN
import { environmentNamed } from '../../engine/config/project.ts';
import { RECORD_FILE } from '../../engine/delivery/bundle/files.ts';
import { claimedStatement } from '../../engine/delivery/bundle/record.ts';
import { digestOfStatement } from '../../engine/record/revocation.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../project/installation.ts';
import { hasLedgerFiles, type LedgerLocation, openRows } from '../../project/ledger/location.ts';
import { findProject, type LoadedProject } from '../../project/project.ts';
import { readTrustFile } from '../../project/trust_file.ts';
import type { History } from '../../reports/summary/history.ts';
import type { EnvironmentState, OverviewWithOrganisation } from '../../reports/summary/summary.ts';
import type { LocalSources } from '../../ui/index.ts';
import type { Args } from '../args.ts';
import type { Io } from '../io.ts';
import { ledgerFromFlags } from '../ledger/locate.ts';
import { publishedChanges } from '../ledger/published.ts';
import { withProgress } from '../output/progress.ts';

const ui = () => import('../../ui/index.ts');

/** Makes the summary from the Project and the ledger that the flags name. @param known the Project, if it is loaded already */
export const localSummary = (args: Args, io: Io, known?: LoadedProject): Promise<OverviewWithOrganisation> =>
  withSources(args, io, async (sources) => (await ui()).readSummary(sources, args.text('env')), known);

/** The same for a time in the past. */
export const localHistory = (args: Args, io: Io, at: Date): Promise<History> =>
  withSources(args, io, async (sources) => (await ui()).readHistory(sources, args.text('env'), at));

/** The drift of one environment, for `audit`. */
export const localDrift = (args: Args, io: Io, environment: string): Promise<EnvironmentState['drift']> =>
  withSources(args, io, async (sources) => (await ui()).readDrift(sources, environment));

/** Whether there should be a ledger. A folder that a flag names must have one, or a misspelt name would look like a quiet day. */
export const expectsLedger = (args: Args, place: LedgerLocation): boolean =>
  args.has('state') || place.url !== undefined || hasLedgerFiles(place);

async function withSources<T>(
  args: Args,
  io: Io,
  read: (sources: LocalSources) => Promise<T>,
  known?: LoadedProject,
): Promise<T> {
  const installation = findInstallation();
  const found = known ?? findProject(args.text('project'), openYamlReader(installation.toolchain));
  const [place, environment] = [ledgerFromFlags(args, found), args.text('env')];
  if (environment !== undefined && found !== undefined) environmentNamed(found.project, environment);
  const trust = args.text('trust');
  const keys =
    trust === undefined ? undefined : readTrustFile(trust).keys.filter(({ uses }) => uses.includes('record'));
  const rows = expectsLedger(args, place) ? await openRows(place) : undefined;
  let published: Promise<ReadonlyMap<string, Uint8Array>> | undefined;
  const sources: LocalSources = {
    found: () => found,
    place,
    installation,
    host: io,
    ...(keys && { webhookKeys: keys.map(({ der }) => der) }),
    rows: async () => rows ?? openRows(place),
    publishedRecord: async (digest) => {
      published ??= publishedRecords(args, found, io);
      return (await published).get(digest);
    },
  };
  try {
    return await withProgress(io, 'reading the ledger', () => read(sources));
  } finally {
    await rows?.close();
  }
}

/** The statement of each published record, by its digest. */
async function publishedRecords(
  args: Args,
  found: LoadedProject | undefined,
  io: Io,
): Promise<ReadonlyMap<string, Uint8Array>> {
  const statements = new Map<string, Uint8Array>();
  for await (const files of publishedChanges(args, found, io)) {
    const statement = claimedStatement(files.get(RECORD_FILE) ?? new Uint8Array());
    if (statement !== undefined) statements.set(digestOfStatement(statement), statement);
  }
  return statements;
}
