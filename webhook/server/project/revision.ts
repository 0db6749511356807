// SPDX-License-Identifier: Apache-2.0
// For `serve --revision-file`: reloads the policies as soon as `install` has replaced them, and reports the revision in force. Replicas
// report in their Secret, so `install` learns it from the API server and needs no connection to them.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repeat } from '../../../base/async.ts';
import { failureOf, orUndefined } from '../../../base/error.ts';
import { writeAtomically } from '../../../base/files/atomic.ts';
import { ownLog, REPORT_FILE, type ReplicaReport, reportField } from '../../../project/installed.ts';
import type { LoadedProject } from '../../../project/project.ts';
import { failureEvent } from '../../observability/log.ts';
import { logOnChange } from '../../registration/reconciler.ts';
import { openSecret } from '../../registration/secret.ts';
import type { PolicyLoading } from '../policies/serving.ts';
import type { WebhookSettings } from '../settings.ts';

interface ReportingServer extends Pick<ReplicaReport, 'key'> {
  readonly found: () => LoadedProject | undefined;
  readonly notReady: () => readonly string[];
  readonly refresh: () => Promise<void>;
}

interface RevisionFollower {
  /** The same loader, which also notes the revision of each load. */
  around(load: PolicyLoading['load']): PolicyLoading['load'];
  /** Starts to follow the file and to report. Returns the function that stops both. */
  start(server: ReportingServer): () => void;
}

const EVERY_MS = 250;
const RETRY_MS = 2_000;

export function followRevision(settings: WebhookSettings): RevisionFollower {
  const { revisionFile: file, system } = settings;
  if (file === undefined) return { around: (load) => load, start: () => () => undefined };
  const read = (): string => orUndefined(() => readFileSync(file, 'utf8').trim()) ?? '';
  const revisions = new WeakMap<LoadedProject, string>();
  let tried: string | undefined;
  let refused: ReplicaReport['refused'];
  return {
    around: (load) => async (memory) => {
      // The revision is read first, so the files that follow are at least as new.
      const revision = read();
      tried = revision;
      try {
        const loaded = await load(memory);
        if (loaded.protection !== undefined) revisions.set(loaded.protection.found, revision);
        refused = undefined;
        return loaded;
      } catch (error) {
        refused = { revision, message: failureOf(error).message };
        throw error;
      }
    },
    start: ({ key, found, notReady, refresh }) => {
      const log = ownLog(settings.ledger.state);
      const send = reportSender(settings);
      const logFailure = logOnChange(settings.reports.log);
      let sent: string | undefined;
      return repeat(0, async () => {
        try {
          if (read() !== tried) await refresh();
          const inUse = found();
          const revision = inUse && revisions.get(inUse);
          const report: ReplicaReport = {
            pod: system.env['POD_UID'],
            revision,
            refused,
            notReady: notReady(),
            key,
            log,
          };
          const text = JSON.stringify(report);
          if (text !== sent && (await send(text))) sent = text;
          logFailure(undefined);
          return EVERY_MS;
        } catch (error) {
          logFailure(failureEvent(error, { about: 'report' }));
          return RETRY_MS;
        }
      });
    },
  };
}

/** The returned function resolves with false if another replica has written first. */
function reportSender({
  connection,
  registration,
  ledger,
}: WebhookSettings): (text: string) => Promise<boolean> {
  if (connection === undefined || registration?.secret === undefined)
    return (text) => writeAtomically(join(ledger.state, REPORT_FILE), text).then(() => true);
  const secret = openSecret(connection, registration.secret);
  return async (text) => (await secret.read()).write({ [reportField(connection.replica)]: text });
}
