// SPDX-License-Identifier: Apache-2.0
// The HTTPS server of the webhook. It routes requests to `/v1/admit`, `/v1/check`, `/v1/applied` and the health and metrics endpoints. It
// also renews the certificate and reloads the policies at intervals, and stops gracefully. open.ts supplies the evaluator and the ledger.

import type { LedgerGrowth } from '../../attest/index.ts';
import { waitAtMost } from '../../base/async.ts';
import { failureOf, messageOf } from '../../base/error.ts';
import type { Refusal } from '../../engine/delivery/bundle/set.ts';
import { openAdmissionEndpoint } from '../admission/endpoint.ts';
import { isAdmission } from '../admission/exchange.ts';
import type { AdmissionSteps } from '../admission/handler.ts';
import { type AppliedSettings, openAppliedEndpoint } from '../api/applied/endpoint.ts';
import { type ChangesService, isChangesPath, openChangesEndpoint } from '../api/changes/index.ts';
import { type CheckService, openCheckEndpoint } from '../api/check/index.ts';
import { jobWarnings } from '../api/warnings.ts';
import { checkBounds, DEFAULT_LIMITS, type Limits } from '../http/limits.ts';
import { handleClientErrors } from '../http/reply.ts';
import { invalidityOf } from '../observability/certificates.ts';
import { type Gauges, openGauges } from '../observability/gauges.ts';
import { failureEvent, type Log, policiesEvent } from '../observability/log.ts';
import { type Metrics, openMetrics } from '../observability/metrics.ts';
import { openRecent } from '../observability/recent.ts';
import { readGauges, type Vitals } from '../observability/vitals.ts';
import { type ClientTrust, openClientGuard } from './connections/clients.ts';
import { httpsServer, listen, replaceCertificate, type TlsIdentity } from './connections/https.ts';
import type { Readers } from './connections/readers.ts';
import { trackTraffic } from './connections/traffic.ts';
import { type MonitoringSettings, type ServerMonitor, startMonitoring } from './monitoring/monitoring.ts';
import type { ProofSettings } from './proof.ts';
import { createRoutes, type RoutesOptions } from './routes.ts';

/** A certificate with its key. `caCert` (PEM, one or more CAs) is for readiness, and for the metric about its expiry. */
type ServedIdentity = TlsIdentity & { readonly caCert?: string };

/** The settings of a webhook server. The caller also provides the evaluator, the clock and the ids. */
export interface ServerOptions extends AdmissionSteps {
  /** Address to listen on, such as `127.0.0.1`, `::` or `localhost`. */
  readonly host: string;
  /** 0 selects a free port. */
  readonly port: number;
  readonly tls: ServedIdentity;
  /** Returns the current certificate. Called at intervals while the server runs. */
  readonly renew?: () => Promise<ServedIdentity>;
  /** Reads which client certificates `/v1/admit` requires. Called at intervals. Absent: it requires none. */
  readonly clients?: (() => ClientTrust) | undefined;
  /** Why no new set may start, for the answers to jobs. */
  readonly staleSource?: () => Refusal | undefined;
  /** The resources of an environment that cannot be read back, for the answers to callers who wait. */
  readonly unreadable?: Parameters<typeof jobWarnings>[2];
  /** Reloads the policies at intervals. If a reload fails, the previous policies remain in use. */
  readonly refresh?: {
    readonly intervalMs: number;
    readonly run: () => Promise<void>;
    /** Whether an earlier load succeeded. */
    readonly hasGood: () => boolean;
    /** Set if the server starts with an earlier Project: why the newest one could not be loaded. */
    readonly firstFailure?: string | undefined;
  };
  /** Whether the server has reached its normal speed. Until then /readyz fails, but requests are answered. */
  readonly isWarm?: () => boolean;
  /** Checks sets of objects for CI jobs. Absent if the server does not offer this. */
  readonly checks?: CheckService;
  /** Keeps the changes that `deploy` asks for. Absent if the server does not offer this. */
  readonly changes?: ChangesService;
  /** Tells jobs how far their sets have been applied. Absent if the server does not offer this. */
  readonly applied?: AppliedSettings;
  /** The record key, with which the server proves itself to commands. */
  readonly signer?: ProofSettings['signer'];
  readonly ui?: RoutesOptions['ui'];
  /** Threads that share the port. Absent if this thread serves all connections. */
  readonly readers?: Readers | undefined;
  readonly log: Log;
  /** The reasons why nothing can be evaluated now, such as an unavailable ledger; empty if the server is ready. */
  readonly notReady?: () => readonly string[];
  /** The size of the ledger, for metrics. */
  readonly growth?: () => LedgerGrowth | undefined;
  /** The gauges that other parts of the server publish. */
  readonly gauges?: Gauges;
  /** Switches on the probes of the storage, Kubernetes events and traces. */
  readonly monitoring?: MonitoringSettings;
  /** Called after the certificate was replaced. */
  readonly onCertificate?: (tls: TlsIdentity) => void;
  readonly metricsToken?: string;
  readonly limits?: Partial<Limits>;
  /** The memory limit of the process in bytes; 0 or absent if there is none. */
  readonly memory?: number;
}

export interface WebhookServer {
  /** The address `https://host:port`. */
  readonly url: string;
  readonly port: number;
  /** Replaces the certificate for new connections. Open connections continue. */
  useCertificate(tls: ServedIdentity): void;
  vitals(): Vitals;
  /** Reloads the policies now. A failure is logged. */
  refresh(): Promise<void>;
  /**
   * Stops the server: `/readyz` fails, new connections are refused, open requests are finished and the remaining connections are
   * closed. Resolves at the end. Further calls return the same promise.
   */
  stop(): Promise<void>;
}

const CLOCK_CHECK_MS = 5_000;
const CHECK_PATH = /^\/v1\/check(?:\?|$)/;
const APPLIED_PATH = /^\/v1\/applied(?:\?|$)/;

/**
 * Starts the webhook on https and resolves when it accepts connections.
 * @throws {WebhookError} CERTIFICATE_UNUSABLE | LISTEN_FAILED
 */
export async function startServer(options: ServerOptions): Promise<WebhookServer> {
  const o = { ...options, log: ignoringLogErrors(options.log) };
  const check = { ...DEFAULT_LIMITS.check, ...checkBounds(o.memory ?? 0) };
  const limits: Limits = { ...DEFAULT_LIMITS, check, ...o.limits };
  const { gauges = openGauges() } = o;
  const metrics = openMetrics(o.growth, gauges);
  // `draining`: the server is stopping. `withdrawn`: it cannot store records, and has left the Service to other replicas.
  const state: { draining: boolean; withdrawn: boolean; refresh: Promise<void> | undefined } = {
    draining: false,
    withdrawn: false,
    refresh: undefined,
  };
  const recent = openRecent();
  let refreshFailure = o.refresh?.firstFailure;
  // Only a server that has loaded a Project has rules for callers.
  const projectFailure = (): string | undefined => o.checks?.callerRules() && refreshFailure;
  const warnings = jobWarnings(
    projectFailure,
    () => o.staleSource?.(),
    (name) => o.unreadable?.(name) ?? [],
  );
  gauges.publish(
    'project_load_failed',
    () => o.checks?.callerRules() && Number(refreshFailure !== undefined),
  );
  let monitoring: ServerMonitor | undefined;
  // The reasons why `/readyz` fails, apart from the probes of the storage (`troubles`). Those count only while the replica is withdrawn.
  const notStarted = (): readonly string[] => [
    ...(state.draining ? ['draining'] : []),
    ...(o.isWarm?.() === false || o.readers?.isWarm() === false ? ['warming up'] : []),
    ...(o.notReady?.() ?? []),
    ...invalidity(o.now()),
  ];
  const troubles = (): readonly string[] => monitoring?.readiness.reasons() ?? [];
  const notReady = (): readonly string[] => [
    ...notStarted(),
    ...(monitoring?.readiness.status() === 'withdrawn' ? troubles() : []),
  ];
  const endpoint = openAdmissionEndpoint({
    admission: withAppendMetrics(o, metrics, () => monitoring?.health),
    onAnswered: (answered) => {
      const { arrivedMs, answeredMs, outcome } = answered;
      recent.add(answeredMs, answeredMs - arrivedMs, outcome.verdict === 'error');
      monitoring?.answered(answered);
    },
    limits,
    metrics,
    log: o.log,
    // Draining and warming up fail only `/readyz`. Admissions that arrive meanwhile are still answered.
    notReady: () => o.notReady?.() ?? [],
    isDraining: () => state.draining || state.withdrawn,
  });
  const checks = openCheckEndpoint({
    service: o.checks,
    limits,
    metrics,
    log: o.log,
    notReady: () => o.notReady?.() ?? [],
    isDraining: () => state.draining,
    now: o.now,
    newId: o.newId,
    pageOf: o.pageOf,
    warnings,
  });
  const changes =
    o.changes && openChangesEndpoint(o.changes, { limits, warnings, notReady: () => o.notReady?.() ?? [] });
  const applied =
    o.applied &&
    openAppliedEndpoint({
      ...o.applied,
      checks: o.checks,
      warnings,
      limits,
      log: o.log,
      now: o.now,
    });
  const { metricsToken } = o;
  let current = o.tls;
  const routes = createRoutes({
    metrics,
    log: o.log,
    notReady,
    troubles,
    proof: o.signer && { signer: o.signer, authorities: () => current.caCert ?? current.cert },
    ui: o.ui,
    ...(metricsToken ? { metricsToken } : {}),
  });
  let clients = o.clients?.();
  let clientsFailure: string | undefined;
  const server = httpsServer({ ...o.tls, clients }, limits);
  const mayAdmit = openClientGuard(clients, endpoint.refused);
  // For a given time, the reasons why callers would refuse the certificate. Empty while it is valid.
  let invalidity = invalidityOf(o.tls);
  handleClientErrors(server, o.log);
  const traffic = trackTraffic(server);
  server.on('request', (request, response) => {
    if (isAdmission(request)) {
      if (mayAdmit(request, response)) endpoint.handle(request, response);
    } else if (CHECK_PATH.test(request.url ?? '')) checks.handle(request, response);
    else if (changes && isChangesPath(request)) changes.handle(request, response);
    else if (applied && APPLIED_PATH.test(request.url ?? '')) applied.handle(request, response);
    else routes(request, response);
  });
  const port = await listen(server, o.host, o.port);
  o.readers?.share({ server, endpoint, tls: { ...o.tls, clients }, limits, log: o.log });
  // For example, no file descriptor is left for a connection. That caller is refused, and the server continues.
  server.on('error', (error) => o.log(failureEvent(error, {})));
  const url = `https://${o.host.includes(':') ? `[${o.host}]` : o.host}:${port}`;
  o.log({ level: 'info', event: 'listening', url });
  if (o.monitoring !== undefined) {
    const isStarted = (): boolean => notStarted().length === 0;
    monitoring = await startMonitoring(o.monitoring, {
      metrics,
      gauges,
      log: o.log,
      now: o.now,
      isStarted,
      onRound: shed,
    });
    monitoring.useCertificate(o.tls);
    if (o.refresh?.hasGood() !== false) monitoring.policiesLoaded();
  }
  const useCertificate = (tls: ServedIdentity): void => {
    const { key, cert } = tls;
    replaceCertificate(server, { key, cert, clients });
    current = tls;
    invalidity = invalidityOf(tls);
    o.readers?.useCertificate({ key, cert, clients });
    monitoring?.useCertificate(tls);
    o.onCertificate?.({ key, cert });
    o.log({ level: 'info', event: 'certificate' });
  };
  const renewal = setInterval(() => void renew(), limits.renewIntervalMs).unref();
  // If the system clock jumps, the certificate may be invalid long before its renewal is due. It is then renewed at once.
  const watching = setInterval(() => {
    if (invalidity(o.now()).length > 0) void renew();
    rereadClients();
  }, CLOCK_CHECK_MS).unref();
  const refreshing = setInterval(
    () => void refresh(),
    o.refresh?.intervalMs ?? limits.renewIntervalMs,
  ).unref();
  let stopped: Promise<void> | undefined;
  return {
    url,
    port,
    useCertificate,
    refresh,
    vitals: () => ({
      notReady: notReady(),
      troubles: troubles(),
      admissions: recent.read(performance.now()),
      growth: o.growth?.(),
      refreshFailure,
      gauges: readGauges(gauges),
    }),
    stop: () => {
      stopped ??= drain();
      return stopped;
    },
  };

  /** Closes connections while this replica is out of the Service. An API server would otherwise go on using those that it has. */
  function shed(isWithdrawn: boolean): void {
    state.withdrawn = isWithdrawn;
    o.readers?.shed(isWithdrawn);
    if (isWithdrawn) server.closeIdleConnections();
  }

  /** Renews the certificate. If that fails, the old one remains in use. It is valid for 30 more days, in which the cause can be fixed. */
  async function renew(): Promise<void> {
    try {
      const tls = await o.renew?.();
      if (tls !== undefined && (tls.cert !== current.cert || tls.caCert !== current.caCert))
        useCertificate(tls);
    } catch (error) {
      o.log(failureEvent(error, {}));
    }
  }

  /** Puts a changed file of `--client-ca` into use. If the file is missing or damaged, the previous CAs stay in use. */
  function rereadClients(): void {
    try {
      const next = o.clients?.();
      clientsFailure = undefined;
      if (next?.ca === clients?.ca) return;
      clients = next;
      useCertificate(current);
    } catch (error) {
      const message = `the previous client CAs stay in use: ${messageOf(error)}`;
      if (message !== clientsFailure) o.log({ level: 'warn', event: 'certificate', message });
      clientsFailure = message;
    }
  }

  /** Reloads the policies, one reload at a time, so that a hanging registry does not accumulate reloads. */
  function refresh(): Promise<void> {
    state.refresh ??= load().finally(() => {
      state.refresh = undefined;
    });
    return state.refresh;
  }

  async function load(): Promise<void> {
    if (o.refresh === undefined || state.draining) return;
    try {
      await o.refresh.run();
      monitoring?.policiesLoaded();
      refreshFailure = undefined;
      metrics.refresh('loaded');
      o.log({ level: 'info', event: 'policies', result: 'loaded' });
    } catch (error) {
      refreshFailure = failureOf(error).message;
      metrics.refresh('failed');
      o.log(policiesEvent(error, o.refresh.hasGood()));
    }
  }

  /** Fails `/readyz` and waits until callers have moved to other replicas (`dwindle`). Then closes the port and finishes open requests. */
  async function drain(): Promise<void> {
    state.draining = true;
    void monitoring?.readiness.stop();
    clearInterval(renewal);
    clearInterval(watching);
    clearInterval(refreshing);
    o.log({ level: 'info', event: 'stopping' });
    await Promise.all([
      traffic.dwindled(limits.drainDelayMs, limits.drainIdleMs),
      o.readers?.stop('dwindle'),
    ]);
    const closed = new Promise<void>((resolve) => server.close(() => resolve()));
    server.closeIdleConnections();
    const answered = changes?.settled();
    await Promise.all([traffic.quiet(limits.drainTimeoutMs), o.readers?.stop('finish')]);
    traffic.destroy();
    await closed;
    await Promise.all([endpoint.settled(), checks.settled(), answered, applied?.close()]);
    // A running reload may still use resources that the caller closes next. The wait is limited in case a registry hangs.
    await waitAtMost(state.refresh, limits.drainTimeoutMs);
    await monitoring?.close();
    o.log({ level: 'info', event: 'stopped' });
  }
}

// Ignores errors of the log. A log that cannot be written must not stop the webhook and with it the cluster.
function ignoringLogErrors(log: Log): Log {
  return (event) => {
    try {
      log(event);
    } catch {
      // There is no other place to report this.
    }
  };
}

/** Counts the records that an admission appends, and reports them to the health check. */
function withAppendMetrics(
  admission: AdmissionSteps,
  metrics: Metrics,
  health: () => ServerMonitor['health'] | undefined,
): AdmissionSteps {
  const record: AdmissionSteps['record'] = async (statement, storedInput) => {
    try {
      const recorded = await admission.record(statement, storedInput);
      metrics.append('appended');
      health()?.succeeded();
      return recorded;
    } catch (error) {
      metrics.append('failed');
      health()?.failed(error);
      throw error;
    }
  };
  return { ...admission, record };
}
