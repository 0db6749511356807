// SPDX-License-Identifier: Apache-2.0
// Opens a whole server: policies, threads, ledger, certificate and the listening socket. `serve` and the library call it.

import { openKeeper } from '../attest/inputs/index.ts';
import type { Project } from '../engine/context/project.ts';
import type { Host, Teller } from '../project/host.ts';
import type { OpenedKey } from '../project/keys.ts';
import type { Publishing } from '../project/ledger/destinations.ts';
import type { LedgerPlace } from '../project/ledger/place.ts';
import { uuidv7 } from '../project/uuid.ts';
import { openDirectJudge } from './admission/direct.ts';
import { openThreads } from './admission/threads.ts';
import { type AuditSettings, openAudit } from './audit/index.ts';
import { openChecking } from './checking/index.ts';
import { openChecks } from './checking/service.ts';
import { openClaims } from './claims/claims.ts';
import { openPrepared } from './claims/prepared.ts';
import { openProving } from './claims/proving.ts';
import type { Connection } from './cluster/index.ts';
import { openReaders } from './connections/readers.ts';
import { openGauges } from './gauges.ts';
import { openServingInventory } from './inventory/index.ts';
import { openLineages } from './lineage/index.ts';
import { publishLags } from './monitoring/lags.ts';
import { followPolicies } from './monitoring/policies.ts';
import { openPlacing } from './placing/index.ts';
import { type JudgeSettings, judgeLoader } from './policies/judge.ts';
import { keepFresh } from './policies/roots.ts';
import { type Loading, type LoadingReports, openPolicies, type ServingPolicies } from './policies/serving.ts';
import { keepReading } from './policies/signed.ts';
import { keepPolicies, recordKept } from './recording/kept.ts';
import { startPublishing } from './recording/publishing.ts';
import { openRecording } from './recording/recording.ts';
import { openRegistration, type RegistrationSettings } from './registration/index.ts';
import { type ServerOptions, startServer } from './server.ts';
import { startWarming } from './warming.ts';

/** The settings of a whole server. */
export interface WebhookSettings extends Pick<ServerOptions, 'host' | 'port' | 'limits' | 'memory'> {
  readonly metricsToken?: string;
  readonly judge: JudgeSettings;
  readonly project: Project | undefined;
  readonly ledger: LedgerPlace;
  /** Opens the key that signs the records. Called after the policies are loaded. */
  readonly key: () => Promise<OpenedKey>;
  /** Names in the certificate, besides the address that the server listens on. */
  readonly names: readonly string[];
  readonly threads: number;
  /** The number of threads that share the port. They use the system's clock. With 0 or none, this thread serves all connections. */
  readonly readers?: number;
  /** How often policies are loaded again, in milliseconds. Undefined: they are loaded only once. */
  readonly refreshMs: number | undefined;
  readonly publishing: Publishing | undefined;
  /** The cluster of the server. Absent if the server never calls the API server. */
  readonly connection?: Connection | undefined;
  /** The audits in the background. They require a connection. */
  readonly audit?: AuditSettings | undefined;
  /** What the server keeps in its cluster. It requires a connection. */
  readonly registration?: RegistrationSettings | undefined;
  readonly system: Host & Teller;
  readonly reports: LoadingReports;
  /** Runs the first load of the policies, so that the caller can show its progress. */
  readonly loading?: (load: () => Promise<ServingPolicies>) => Promise<ServingPolicies>;
  /** Called just before the server listens. */
  readonly starting?: () => void;
}

/** A running server with everything that it uses. */
export interface OpenWebhook {
  /** The address `https://host:port`. */
  readonly url: string;
  /** The certificate (PEM) of the CA that proves the address. */
  readonly ca: string;
  /** Finishes open requests, and closes the ledger and the threads. */
  close(): Promise<void>;
}

/** Functions that close what was opened, in the order in which to call them. */
type Closing = (() => Promise<unknown>)[];

/** Opens a server. Rejects if policies, key, ledger or address cannot be used, after closing what was opened. */
export async function openWebhook(settings: WebhookSettings): Promise<OpenWebhook> {
  const closing: Closing = [];
  const close = async (): Promise<void> => {
    for (const one of closing.splice(0)) await one();
    settings.connection?.api.close();
  };
  try {
    return { ...(await open(settings, closing)), close };
  } catch (error) {
    await close();
    throw error;
  }
}

async function open(settings: WebhookSettings, closing: Closing): Promise<Omit<OpenWebhook, 'close'>> {
  const { host, ledger, system, reports, threads: count, project, connection } = settings;
  const { installation } = settings.judge;
  const { state } = ledger;
  const { log } = reports;
  const { now } = system;
  const engine = { version: installation.version, opa: installation.opa };
  const threads = openThreads({ count, toolchain: installation.toolchain, engine });
  const direct = openDirectJudge(engine);
  const readers = settings.readers ? openReaders(settings.readers, engine) : undefined;
  const proving = openProving(now);
  const checks = openChecks(ledger, openChecking({ toolchain: installation.toolchain, engine }));
  const prepared = openPrepared(proving, () => performance.now());
  const claims = openClaims(prepared, now);
  const keeper = openKeeper(state);
  const gauges = openGauges();
  const inUse = followPolicies(gauges, now);
  const placing = openPlacing(connection, log);
  const lineages = connection && openLineages(connection.api, log);
  gauges.publish('watch_age_seconds', () =>
    [...placing.ages(), ...(lineages?.ages() ?? [])].map(([name, ms]) => [name, ms / 1000]),
  );
  const registration = openRegistration(settings);
  const inventory = openServingInventory({ api: connection?.api, gauges, log, now });
  closing.push(
    () =>
      Promise.all([
        inventory.stop(),
        threads.close(),
        proving.close(),
        checks.close(),
        placing.close(),
        lineages?.close(),
      ]),
    () => keeper.close(),
  );
  const audit =
    settings.audit &&
    connection &&
    openAudit(settings.audit, {
      connection,
      toolchain: installation.toolchain,
      prepared,
      placing,
      gauges,
      log,
      now,
    });
  const use: Loading['use'] = (parts, asked, sets) =>
    inventory.use(parts, (whole) => useWhole(whole, asked, sets));
  const useWhole: Loading['use'] = async (parts, asked, sets) => {
    const mapped = 'project' in parts ? parts.project : undefined;
    placing.refuseUnreachable(mapped);
    await keepPolicies(parts, { keeper, time: now().toISOString() });
    await threads.use(parts);
    placing.use(mapped);
    claims.use(asked);
    checks.use(sets);
    audit?.use(parts, asked);
    inUse.use(parts);
    readers?.use(parts);
    // This comes last. If it fails, the threads judge everything, with the trust settings that belong to their policies.
    direct.use(parts);
    registration.use(parts);
  };
  const loading = { load: judgeLoader(settings.judge, system), use, useChecks: checks.use };
  const load = (): Promise<ServingPolicies> => openPolicies(settings.refreshMs, state, loading, reports);
  const policies = await (settings.loading ?? ((work) => work()))(load);
  const recording = await registration.withKeys((key) => openRecording(ledger, { ...key, now, log }));
  closing.splice(1, 0, () => recording.close());
  const certificate = await registration.certify();
  if (certificate.caReplaced) system.note('the CA is new: apply serve --print-manifest again');
  if (certificate.clockBehind) system.note('the certificate is not valid yet: check the clock');
  settings.starting?.();
  const judge: ServerOptions['judge'] = async (body, facts, isWanted) =>
    (await direct.judge(body, facts)) ?? threads.judge(body, facts, isWanted);
  const warm: ServerOptions['judge'] = async (body, facts, isWanted) => {
    await direct.judge(body, facts);
    return threads.judge(body, facts, isWanted);
  };
  const isOpen = (): boolean => threads.notReady().length === 0;
  const warming = startWarming({ judge: warm, threads: count, isOpen, project, now });
  closing.unshift(async () => warming.stop());
  const { limits, metricsToken, memory = 0 } = settings;
  const server = await startServer({
    host,
    port: settings.port,
    renew: registration.certify,
    tls: { key: certificate.key, cert: certificate.cert, caCert: certificate.caCert },
    judge,
    claims: claims.about,
    place: placing.placeBody,
    ...(lineages === undefined ? {} : { lineage: lineages.of }),
    gauges,
    monitoring: {
      recording,
      keepsInputs: inUse.keepsInputs,
      connection,
      env: system.env,
      version: engine.version,
    },
    notReady: () => [
      ...(policies.notReady().length > 0 ? policies.notReady() : threads.notReady()),
      ...recording.trouble(),
    ],
    ...(policies.refresh === undefined ? {} : { refresh: policies.refresh }),
    record: (statement, kept) => recordKept(statement, kept, { recording, keeper }),
    checks: checks.service({ place: ledger, recording, keeper }),
    readers,
    isWarm: warming.isWarm,
    growth: recording.growth,
    ...(limits === undefined ? {} : { limits }),
    ...(metricsToken === undefined ? {} : { metricsToken }),
    memory,
    log,
    now,
    newId: () => uuidv7(now()),
  });
  const stops = [keepFresh(policies.refreshRoots, system), keepReading(policies.reread, log)];
  closing.unshift(async () => {
    for (const stop of stops) stop();
    warming.stop();
    await server.stop();
  });
  audit?.start();
  closing.unshift(async () => audit?.stop());
  const isReady = (): boolean => warming.isWarm() && isOpen() && recording.trouble().length === 0;
  closing.unshift(registration.start({ useCertificate: server.useCertificate, isReady, gauges }));
  if (settings.publishing !== undefined) {
    const published = startPublishing(ledger, settings.publishing, log);
    publishLags(gauges, () => ({ publishing: published.lag() }));
    closing.push(() => published.stop());
  }
  return { url: server.url, ca: certificate.caCert };
}
