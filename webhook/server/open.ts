// SPDX-License-Identifier: Apache-2.0
// Starts a whole webhook server, for `serve` and the library. It opens the parts in this order: evaluation threads, policies, signing key
// and ledger, delivery check, certificate, port, and the background tasks. It also collects the steps that close them again.

import type { MessagePort } from 'node:worker_threads';
import { openInputWriter } from '../../attest/inputs/index.ts';
import type { PackedEvaluator } from '../../engine/evaluate/packed.ts';
import { vouchForLogin } from '../../project/people/login.ts';
import type { LoadedProject } from '../../project/project.ts';
import { uuidv7 } from '../../project/uuid.ts';
import { type ChangesService, openChanges } from '../api/changes/index.ts';
import { recordAndRead } from '../api/check/service.ts';
import type { ProtectionSettings } from '../delivery/protection.ts';
import { openGauges } from '../observability/gauges.ts';
import { publishLags } from '../observability/lags.ts';
import { failureEvent } from '../observability/log.ts';
import { followPolicies } from '../observability/policies.ts';
import { publishReceivers } from '../observability/receivers.ts';
import { storeInputAndRecord } from '../recording/inputs.ts';
import { startPublishing } from '../recording/publishing.ts';
import { openRecording } from '../recording/recording.ts';
import { openCoverage } from '../registration/gaps/index.ts';
import { openRegistration } from '../registration/index.ts';
import type { TlsIdentity } from './connections/https.ts';
import { openEvaluators } from './evaluators.ts';
import type { ServerChange, ServerInternals } from './internals.ts';
import { policyLoader } from './policies/load.ts';
import { startRootRefresh } from './policies/roots.ts';
import { openPolicies, type ServingPolicies } from './policies/serving.ts';
import { startStatementRereading } from './policies/statements.ts';
import { followProject } from './project/changes.ts';
import { followRevision } from './project/revision.ts';
import { startServer } from './server.ts';
import type { WebhookSettings } from './settings.ts';
import { startWarming } from './warming.ts';

/** A running server with everything that it uses. */
export interface OpenWebhook {
  /** The address `https://host:port`. */
  readonly url: string;
  /** The certificate (PEM) of the CA that proves the address. */
  readonly ca: string;
  /** Reads statements and record sources now, and records what is due. The server also does this by itself every few seconds. */
  catchUp(): Promise<void>;
  /** The state and the functions that the web UI uses. */
  readonly inside: ServerInternals;
  /** Finishes open requests, and closes the ledger and the threads. */
  close(): Promise<void>;
}

/** Functions that close what was opened, in the order in which to call them. */
type CloseFunctions = (() => Promise<unknown>)[];

/** Opens a server. Rejects if policies, key, ledger or address cannot be used, after closing what was opened. */
export async function openWebhook(settings: WebhookSettings): Promise<OpenWebhook> {
  const closing: CloseFunctions = [];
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

/** Opens the components one by one, and adds the function that closes each to `closing`. */
async function open(settings: WebhookSettings, closing: CloseFunctions): Promise<Omit<OpenWebhook, 'close'>> {
  const { host, ledger, system, reports, threads: count, project, connection } = settings;
  const { state } = ledger;
  const { log } = reports;
  const { now } = system;
  const keeper = openInputWriter(state);
  const gauges = openGauges();
  const inUse = followPolicies(gauges, now);
  // Supplies the signing key and the TLS certificate, and maintains the ValidatingWebhookConfiguration if the server registers itself.
  const registration = openRegistration(settings);
  /** The latest state, for the web UI. */
  const latest: {
    found?: LoadedProject | undefined;
    tls?: TlsIdentity;
    pageOf?: (id: string) => string;
    changePageOf?: (environment: string, set: string) => string;
  } = {};
  let openUiChannel: (() => MessagePort) | undefined;
  let notify: (subject: ServerChange) => void = () => undefined;
  // Called after each load. `parts` are the compiled policies, and `protection.found` is the loaded Project.
  const onUse = (parts: PackedEvaluator, protection: ProtectionSettings | undefined): void => {
    inUse.use(parts);
    registration.use(parts);
    const isNew = protection?.found !== latest.found;
    latest.found = protection?.found;
    notify(isNew ? 'project' : 'statements');
  };
  const { use, checks, readers, audit, deliveries, ...evaluators } = openEvaluators(settings, {
    keeper,
    gauges,
    registration,
    onUse,
    onPublished: () => notify('statements'),
  });
  closing.push(evaluators.close, () => keeper.close());
  // `load` compiles the policies, and `use` hands them to every evaluator. `settings.loading` only shows the first load's progress.
  const revision = followRevision(settings);
  const loading = {
    load: revision.around(policyLoader(settings.policies, system, deliveries.published)),
    use,
    useChecks: checks.use,
  };
  const load = (): Promise<ServingPolicies> => openPolicies(settings.refreshMs, state, loading, reports);
  const policies = await (settings.loading ?? ((work) => work()))(load);
  const { recording, publicKey, signer } = await registration.withKeys(async (key) => ({
    recording: await openRecording(ledger, { ...key, now, log }),
    publicKey: key.signer.publicKeyDer,
    signer: key.signer,
  }));
  // `recording` signs records and appends them to the ledger. `coverage` records the periods in which changes could pass unchecked, and
  // queues the records that are stored after their response.
  const coverage = openCoverage({
    state,
    recording,
    keeper,
    scope: registration.scope,
    onEnded: deliveries.compareAfter,
    gauges,
    log,
    now,
  });
  // Index 1 closes the ledger after the evaluators, which write to it, and before `keeper`, the writer of the stored inputs.
  closing.splice(1, 0, coverage.close, () => recording.close());
  const reread = (): Promise<void> =>
    policies.reread().catch((error: unknown) => log(failureEvent(error, { about: 'statements' })));
  await deliveries.start(
    { record: recording.record, settle: recording.settle, publicKey },
    () => void reread(),
  );
  deliveries.evidence.start({ signer, settle: recording.settle });
  // The policies were loaded before the record sources were read, so they still lack the statements that were published there.
  if (deliveries.published().length > 0) await policies.reread();
  const certificate = await registration.certify();
  if (certificate.caReplaced) system.note('the CA is new: apply serve --print-manifest again');
  if (certificate.clockBehind) system.note('the certificate is not valid yet: check the clock');
  settings.starting?.();
  const isOpen = (): boolean => evaluators.notReady().length === 0;
  // Runs sample admissions until the code is fast ("warm"). The server is not ready before that.
  const warming = startWarming({ evaluate: evaluators.warm, threads: count, isOpen, project, now });
  closing.unshift(async () => warming.stop());
  const service = checks.service({
    ...{ place: ledger, recording, keeper, serverKey: publicKey },
    heldSets: deliveries.heldSets,
    published: deliveries.published,
    promotion: { source: deliveries.evidence.source, env: system.env, log },
    askedBefore: (environment) => changes.askedBefore(environment),
  });
  const changes: ChangesService = openChanges({
    ...{ place: ledger, signer, checks: service, settings: checks.settings, deliveries, log, now },
    useStatements: policies.reread,
    pageOf: (environment, set) => latest.changePageOf?.(environment, set),
    onChange: () => notify('statements'),
    newId: () => uuidv7(now()),
  });
  closing.unshift(changes.close);
  const { limits, metricsToken, memory = 0 } = settings;
  const server = await startServer({
    host,
    port: settings.port,
    renew: registration.certify,
    clients: settings.clients,
    staleSource: deliveries.staleSource,
    unreadable: deliveries.unreadable,
    tls: { key: certificate.key, cert: certificate.cert, caCert: certificate.caCert },
    onCertificate: (tls) => {
      latest.tls = tls;
      notify('certificate');
    },
    ...evaluators.admission,
    gauges,
    monitoring: {
      recording,
      keepsInputs: inUse.keepsInputs,
      connection,
      env: system.env,
      version: settings.policies.installation.version,
    },
    notReady: () => [
      ...(policies.notReady().length > 0 ? policies.notReady() : evaluators.notReady()),
      ...recording.trouble(),
    ],
    ...(policies.refresh === undefined ? {} : { refresh: policies.refresh }),
    record: (statement, storedInput) => storeInputAndRecord(statement, storedInput, { recording, keeper }),
    recordLater: (statement, storedInput) => void coverage.recordLater(statement, storedInput),
    checks: service,
    changes,
    applied: { place: ledger, api: connection?.api, evidence: deliveries.evidence.own },
    signer,
    ui: () => openUiChannel,
    readers,
    isWarm: warming.isWarm,
    growth: recording.growth,
    ...(limits === undefined ? {} : { limits }),
    ...(metricsToken === undefined ? {} : { metricsToken }),
    memory,
    log,
    now,
    newId: () => uuidv7(now()),
    pageOf: (id) => latest.pageOf?.(id),
  });
  const projects = followProject(settings, {
    project: () => latest.found?.project,
    signer,
    record: recording.record,
  });
  const stops = [
    projects.stop,
    startRootRefresh(policies.refreshRoots, system),
    startStatementRereading(policies.reread, log),
    revision.start({
      key: signer.publicKeyPem,
      found: () => latest.found,
      notReady: () => [...server.vitals().notReady, ...projects.unrecorded()],
      refresh: server.refresh,
    }),
  ];
  audit?.start();
  const isReady = (): boolean => warming.isWarm() && isOpen() && recording.trouble().length === 0;
  const stopRegistration = registration.start({
    useCertificate: server.useCertificate,
    isReady,
    gauges,
    coverage,
  });
  closing.unshift(async () => {
    for (const stop of stops) stop();
    warming.stop();
    // All at once, so that a silent API server cannot delay the draining.
    await Promise.all([stopRegistration(), audit?.stop(), server.stop()]);
  });
  // Publishes signed checkpoints of the ledger at intervals.
  if (settings.publishing !== undefined) {
    const published = startPublishing(ledger, settings.publishing, log);
    publishLags(gauges, () => ({ publishing: published.lag() }));
    closing.push(() => published.stop());
  }
  const catchUp = async (): Promise<void> => {
    await policies.reread();
    await deliveries.catchUp();
    await changes.statementsChanged();
  };
  const inside: ServerInternals = {
    found: () => latest.found,
    certificate: () => latest.tls ?? { key: certificate.key, cert: certificate.cert },
    vitals: server.vitals,
    published: deliveries.published,
    sets: deliveries.sets,
    requests: changes,
    evidence: deliveries.evidence,
    recordKey: publicKey,
    vouchForLogin: async (text, now) =>
      latest.found ? vouchForLogin(text, { project: latest.found.project, signer, now }) : text,
    record: (statement) => recordAndRead({ statement, lists: [] }, { place: ledger, recording, keeper }),
    reread: () => catchUp().catch((error: unknown) => log(failureEvent(error, { about: 'statements' }))),
    follow: (listener) => {
      notify = listener;
    },
    reportReceivers: publishReceivers(gauges),
    forwardTo: (openChannel) => {
      openUiChannel = openChannel;
    },
    linkTo: (pageOf, changePageOf) => {
      latest.pageOf = pageOf;
      latest.changePageOf = changePageOf;
    },
  };
  return { url: server.url, ca: certificate.caCert, catchUp, inside };
}
