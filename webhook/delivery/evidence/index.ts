// SPDX-License-Identifier: Apache-2.0
// Supplies a server with the evidence for promotions. It asks afresh for each check, and polls in between.
// - own.ts answers for the server's own environments, and peer.ts asks the server of another cluster.
// - view.ts keeps the last answers. thread.ts searches the ledger (applied_worker.ts), also for `wait`.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Signer } from '../../../attest/sign/key.ts';
import { sharedRuns } from '../../../base/async.ts';
import { environmentAnywhere } from '../../../engine/config/environments.ts';
import { addressOfServer, serverFor } from '../../../engine/config/server.ts';
import { joinEvidence, joinProved, serverKeysOf } from '../../../engine/process/evidence.ts';
import { takesPart } from '../../../engine/process/stages.ts';
import type { LedgerLocation } from '../../../project/ledger/location.ts';
import type { EvidenceReader } from '../../../project/process/exchange.ts';
import { ledgerReader } from '../../../project/process/local.ts';
import { type ServerEvidence, stagesOf } from '../../../project/process/source.ts';
import { WebhookError } from '../../error.ts';
import type { Gauges, Series } from '../../observability/gauges.ts';
import type { Log } from '../../observability/log.ts';
import { evaluatedEnvironments, type ProtectionSettings, protectedEnvironments } from '../protection.ts';
import { type OwnEvidenceOptions, ownReader } from './own.ts';
import { openPeer, type Peer } from './peer.ts';
import { openAppliedThread } from './thread.ts';
import { openEvidenceView } from './view.ts';

export interface EvidenceOptions extends Omit<OwnEvidenceOptions, 'found' | 'search'> {
  readonly protection: () => ProtectionSettings | undefined;
  readonly place: LedgerLocation;
  readonly gauges: Gauges;
  readonly log: Log;
}

/** The server's record key, and the wait until its records can be read. */
interface Recorder {
  readonly signer: Pick<Signer, 'sign' | 'publicKeyDer'>;
  settle(): Promise<void>;
}

export interface EvidenceService extends ServerEvidence {
  /** Answers for the environments that this server protects. */
  readonly own: EvidenceReader;
  /** Starts to poll. */
  start(recorder: Recorder): void;
  /** Polls everything now. Never rejects. */
  poll(): Promise<void>;
  close(): Promise<void>;
}

/** A place that answers for some environments. Another server has an `address`. */
interface Origin {
  readonly read: EvidenceReader;
  readonly address?: string;
  readonly poll: () => Promise<void>;
  names: readonly string[];
  answeredMs: number;
  failure?: string | undefined;
}

const POLL_MS = 2_000;
/** The first answer about this many environments stays below the size limit of a response. */
const AT_ONCE = 25;

export function openEvidence(options: EvidenceOptions): EvidenceService {
  const { protection, gauges, log, now } = options;
  const thread = openAppliedThread(options.place);
  const listeners: ((environment: string) => void)[] = [];
  const onChange = (name: string): void => {
    for (const listener of listeners) listener(name);
  };
  const view = openEvidenceView({ now, onChange, steadyMs: () => performance.now() });
  const stopping = new AbortController();
  let recorder: Recorder | undefined;
  const search: typeof thread.evidence = async (query) => {
    // The search itself takes in the newest records of a ledger in files.
    if (options.place.url !== undefined) await recorder?.settle();
    return thread.evidence(query);
  };
  const own = ownReader({ ...options, search, found: () => protection()?.found });
  /** By the settings of a server, so that a connection outlasts a new Project. */
  const origins = new Map<string, Origin & Partial<Pick<Peer, 'close'>>>();
  let planned: { readonly found: unknown; readonly byName: ReadonlyMap<string, Origin> } | undefined;

  function originOf(key: string, open: () => Pick<Origin, 'read' | 'address'>): Origin {
    const origin: Origin = origins.get(key) ?? {
      ...{ ...open(), names: [], answeredMs: performance.now() },
      poll: sharedRuns(() => pollOrigin(origin)),
    };
    origins.set(key, origin);
    return origin;
  }

  /** Finds the origin of each environment that this server's promotions need. */
  function plan(): ReadonlyMap<string, Origin> {
    const current = protection();
    if (current === undefined || recorder === undefined || stopping.signal.aborted) return new Map();
    if (planned?.found === current.found) return planned.byName;
    const [{ project }, { signer }] = [current.found, recorder];
    const here = evaluatedEnvironments(current).filter((one) => takesPart(project, one));
    const names = new Set(protectedEnvironments(current).map(({ name }) => name));
    const choose = (name: string): Origin => {
      const server = serverFor(project, environmentAnywhere(project, name) ?? {});
      const isMine = serverKeysOf(name, project).some(
        (key) => Buffer.compare(key, signer.publicKeyDer) === 0,
      );
      if (server !== undefined && !isMine)
        return originOf(JSON.stringify(server), () => ({
          ...openPeer(server, signer, now),
          address: addressOfServer(server),
        }));
      if (names.has(name)) return originOf('own', () => ({ read: own }));
      // A server that was started for another environment shares the ledger.
      return originOf(`ledger ${project.digest}`, () => ({ read: ledgerReader(current.found, search, now) }));
    };
    const byName = new Map([...new Set(here.flatMap(stagesOf))].map((name) => [name, choose(name)]));
    const groups = Map.groupBy(byName, ([, origin]) => origin);
    for (const [key, origin] of origins) {
      origin.names = (groups.get(origin) ?? []).map(([name]) => name);
      if (origin.names.length === 0 && origins.delete(key)) origin.close?.();
    }
    planned = { found: current.found, byName };
    return byName;
  }

  async function pollOrigin(origin: Origin): Promise<void> {
    const [project, { names, read, address }] = [protection()?.found.project, origin];
    if (project === undefined) return;
    const failures: (string | undefined)[] = [];
    for (let first = 0; first < names.length && !stopping.signal.aborted; first += AT_ONCE)
      failures.push(await view.poll(names.slice(first, first + AT_ONCE), read, project));
    const failure = failures.find((one) => one !== undefined);
    const about = { event: 'sources', source: sourceName(address) } as const;
    if (failure !== origin.failure && !stopping.signal.aborted)
      log(
        failure === undefined
          ? { level: 'info', ...about, message: 'the evidence for promotions can be read again' }
          : { level: 'warn', ...about, message: `the evidence for promotions cannot be read: ${failure}` },
      );
    origin.failure = failure;
    if (failure === undefined) origin.answeredMs = performance.now();
  }

  const polls = (): readonly Promise<void>[] =>
    plan().size === 0 ? [] : [...origins.values()].map((one) => one.poll());
  const ofPeers = (value: (origin: Origin) => number) => (): readonly Series[] =>
    [...origins.values()].flatMap((one) =>
      one.address === undefined ? [] : [[sourceName(one.address), value(one)]],
    );
  gauges.publish(
    'record_source_up',
    ofPeers(({ failure }) => Number(failure === undefined)),
  );
  gauges.publish(
    'record_source_age_seconds',
    ofPeers(({ answeredMs }) => (performance.now() - answeredMs) / 1000),
  );

  /** The revocations of an own environment count at once, without a poll. */
  const knownOf = (name: string) => {
    const noted =
      plan().get(name)?.read === own ? options.situationOf(name)?.timeline.revoked.keys() : undefined;
    return [
      view.known(name),
      { applied: [], revoked: [...(noted ?? [])].map((digest) => ({ environment: name, digest })) },
    ];
  };

  return {
    own,
    async source(name, images) {
      const [project, origin] = [protection()?.found.project, plan().get(name)];
      if (project !== undefined && origin !== undefined)
        return joinProved(await view.ask(name, images, origin.read, project));
      const message = `not ready: the server does not follow the promotions of ${JSON.stringify(name)}`;
      throw new WebhookError('NOT_READY', message);
    },
    want(environment, images) {
      for (const name of stagesOf(environment)) view.want(name, images);
    },
    known: (environment) => joinEvidence(stagesOf(environment).flatMap(knownOf)),
    all: () => joinEvidence([...plan().keys()].map(view.known)),
    stale: ({ promotion }) => promotion?.from.map(view.stale).find((one) => one !== undefined),
    onChange: (listener) => void listeners.push(listener),
    poll: async () => void (await Promise.all(polls())),
    start(opened) {
      recorder = opened;
      void (async () => {
        // Nothing waits for a poll, so that a silent server delays no other.
        do polls();
        while (await sleep(POLL_MS, true, { ref: false, signal: stopping.signal }).catch(() => false));
      })();
    },
    close() {
      stopping.abort();
      for (const origin of origins.values()) origin.close?.();
      return thread.close();
    },
  };
}

const sourceName = (address: string | undefined): string =>
  address === undefined ? 'ledger' : `server ${address}`;
