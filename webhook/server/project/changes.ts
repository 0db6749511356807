// SPDX-License-Identifier: Apache-2.0
// Follows the Project that an installed server has in force. It records each new one in the ledger, once for all replicas and restarts, and
// logs if the Project names another key than the server has.
import { repeat } from '../../../base/async.ts';
import { at, textAt } from '../../../base/json/fields.ts';
import { tryParseJsonBytes } from '../../../base/json/parse.ts';
import type { Project } from '../../../engine/config/project.ts';
import { DELIVERY_TYPES } from '../../../engine/record/delivery.ts';
import { clusterOfProject, projectStatement } from '../../../engine/record/project_change.ts';
import { differingKeys, ownLog, ownServer } from '../../../project/installed.ts';
import type { OpenedKey } from '../../../project/keys.ts';
import { type LedgerLocation, openRows } from '../../../project/ledger/location.ts';
import { openLedgerSearch } from '../../../project/ledger/search.ts';
import { isSignedBy } from '../../../project/ledger/timeline.ts';
import { failureEvent } from '../../observability/log.ts';
import { logOnChange } from '../../registration/reconciler.ts';
import { openSecret } from '../../registration/secret.ts';
import type { WebhookSettings } from '../settings.ts';

type Settings = Pick<WebhookSettings, 'ledger' | 'revisionFile' | 'connection' | 'registration'> & {
  readonly reports: Pick<WebhookSettings['reports'], 'log'>;
  readonly system: Pick<WebhookSettings['system'], 'now'>;
};

interface FollowedServer {
  readonly project: () => Project | undefined;
  readonly signer: OpenedKey['signer'];
  readonly record: (statement: string) => Promise<unknown>;
}

interface ProjectChanges {
  /** Not empty while the ledger lacks the Project in force. */
  unrecorded(): readonly string[];
  stop(): void;
}

const EVERY_MS = 250;
const RETRY_MS = 2_000;
/** The field of the Secret in which a replica says that it records a change. Another one takes over after `CLAIM_MS`. */
const CLAIM = 'recording-project';
const CLAIM_MS = 30_000;

export function followProject(
  settings: Settings,
  { project, signer, record }: FollowedServer,
): ProjectChanges {
  const { ledger, reports, system, revisionFile, connection } = settings;
  const logFailure = logOnChange(reports.log);
  let [compared, recorded]: (string | undefined)[] = [];
  const due = (): Project | undefined => {
    const now = project();
    const isInstalled = revisionFile !== undefined || (now?.server !== undefined && connection !== undefined);
    return isInstalled && now?.digest !== recorded ? now : undefined;
  };

  function compareKeys(now: Project): void {
    compared = now.digest;
    const stated = ownServer(now);
    const names =
      stated === undefined
        ? []
        : differingKeys(stated, { key: signer.publicKeyPem, log: ownLog(ledger.state) });
    if (names.length === 0) return;
    const message = `this server does not have the key of ${names.join(' and ')} in the Project, so commands refuse it and no change can be approved`;
    reports.log({
      level: 'error',
      event: 'policies',
      message,
      hint: 'restore its keys, or run countersign install --new-server',
    });
  }

  /** Resolves with false if another replica records this change just now. */
  async function recordOnce(now: Project): Promise<boolean> {
    const latest = await latestChange(ledger, signer.publicKeyDer, clusterOfProject(now));
    if (textAt(latest?.predicate, 'digest') !== now.digest) {
      if (!(await claim(settings, `${latest?.number}:${now.digest}`))) return false;
      await record(projectStatement(now, latest?.predicate, system.now()));
    }
    recorded = now.digest;
    return true;
  }

  const stop = repeat(0, async () => {
    try {
      const [inForce, unrecorded] = [project(), due()];
      if (inForce !== undefined && inForce.digest !== compared) compareKeys(inForce);
      const isDone = unrecorded === undefined || (await recordOnce(unrecorded));
      logFailure(undefined);
      return isDone ? EVERY_MS : RETRY_MS;
    } catch (error) {
      logFailure(failureEvent(error, { about: 'project' }));
      return RETRY_MS;
    }
  });
  return { unrecorded: () => (due() === undefined ? [] : ['the Project is not recorded yet']), stop };
}

/** The newest statement about a Project that this key has signed in this cluster. */
async function latestChange(
  place: LedgerLocation,
  key: Uint8Array,
  cluster: string | undefined,
): Promise<{ readonly number: number; readonly predicate: unknown } | undefined> {
  const rows = await openRows(place);
  try {
    const search = await openLedgerSearch(rows, place.state);
    try {
      await search.catchUp();
      for await (const found of search.candidates({
        terms: [[{ name: 'type', value: DELIVERY_TYPES.project }]],
      }))
        for (const row of found) {
          const statement = tryParseJsonBytes(row.payload);
          const predicate = at(statement, 'predicate');
          const isOwn =
            at(statement, 'predicateType') === DELIVERY_TYPES.project &&
            textAt(predicate, 'cluster', 'name') === cluster;
          if (isOwn && isSignedBy(row, [key])) return { number: row.number, predicate };
        }
      return undefined;
    } finally {
      search.close();
    }
  } finally {
    await rows.close();
  }
}

/** Whether this replica is the one to record a change. The first write to the Secret wins. */
async function claim(
  { connection, registration, ledger, system }: Settings,
  change: string,
): Promise<boolean> {
  if (connection === undefined || registration?.secret === undefined || ledger.url === undefined) return true;
  const content = await openSecret(connection, registration.secret).read();
  const [claimed, since] = content.field(CLAIM)?.split(' ') ?? [];
  const nowMs = system.now().getTime();
  return claimed === change && Math.abs(nowMs - Number(since)) < CLAIM_MS
    ? false
    : content.write({ [CLAIM]: `${change} ${nowMs}` });
}
