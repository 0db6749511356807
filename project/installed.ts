// SPDX-License-Identifier: Apache-2.0
// What `install` and a running server tell each other. `install` puts a revision beside the Project, and each replica reports the revision
// that it has in force, with its public keys.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { orUndefined } from '../base/error.ts';
import { at, listAt, textAt } from '../base/json/fields.ts';
import { parseJson } from '../base/json/parse.ts';
import type { Project } from '../engine/config/project.ts';
import { type ServerSettings, serverFor } from '../engine/config/server.ts';

/** The file beside the Project that holds the digest of the Project and of the files that it names. */
export const REVISION_FILE = 'countersign.revision';
/** The report of a server without a Secret, in its state folder. */
export const REPORT_FILE = 'report.txt';
/** The field of the shared Secret with the report of a replica. */
export const reportField = (replica: string): string => `report-${replica}`;

export interface ReplicaReport extends Pick<ServerSettings, 'key' | 'log'> {
  /** The uid of the pod, which tells the report of an earlier pod of the same name. */
  readonly pod?: string | undefined;
  /** Absent until a load has succeeded. */
  readonly revision?: string | undefined;
  /** The latest revision that could not be loaded, with the cause. */
  readonly refused?: { readonly revision: string; readonly message: string } | undefined;
  readonly notReady: readonly string[];
}

/** Reads a report. Undefined if there is none, or if it is damaged. */
export function readReport(text: string | undefined): ReplicaReport | undefined {
  const report: ReplicaReport | undefined = orUndefined(() => parseJson(text ?? ''));
  const isWhole =
    textAt(report, 'key') && logKeyOf(at(report, 'log')) && Array.isArray(at(report, 'notReady'));
  return isWhole ? report : undefined;
}

/** The ledger of a state folder, as an entry of `trust.logs`. The ledger must have been opened once. */
export const ownLog = (state: string): ServerSettings['log'] =>
  parseJson(readFileSync(join(state, 'trusted_root.json'), 'utf8'));

/** The entry of the server that has this Project. Undefined if its environments belong to several servers. */
export function ownServer(project: Project): ServerSettings | undefined {
  const [only, second] = new Set(project.environments.map((one) => serverFor(project, one)));
  return second === undefined ? only : undefined;
}

/** The public key (base64) of the ledger in an entry of `trust.logs`. */
export const logKeyOf = (log: unknown): string | undefined =>
  textAt(listAt(log, 'tlogs')[0], 'publicKey', 'rawBytes');

/** Names the keys in which two descriptions of a server differ. */
export const differingKeys = (
  one: Pick<ServerSettings, 'key' | 'log'>,
  other: Pick<ServerSettings, 'key' | 'log'>,
): readonly string[] => [
  ...(one.key.replace(/\s/g, '') === other.key.replace(/\s/g, '') ? [] : ['server.key']),
  ...(logKeyOf(one.log) === logKeyOf(other.log) ? [] : ['server.log']),
];
