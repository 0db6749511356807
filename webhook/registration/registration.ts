// SPDX-License-Identifier: Apache-2.0
// Sets up the keys, the certificate and the webhook configuration of one server. A server on its own takes keys and certificate from its
// state folder. With `--secret`, replicas share them through a Secret. With `--register`, a loop keeps the ValidatingWebhookConfiguration
// current.

import { failureOf } from '../../base/error.ts';
import { isProtected } from '../../engine/config/delivery.ts';
import type { Project } from '../../engine/config/project.ts';
import { type Connection, openWatch } from '../../kube/index.ts';
import type { Host, Notifier } from '../../project/host.ts';
import type { OpenedKey } from '../../project/keys.ts';
import type { LedgerLocation } from '../../project/ledger/location.ts';
import { UsageError } from '../../project/usage.ts';
import { failureEvent, type Log } from '../observability/log.ts';
import { CONFIGURATIONS, type ConfigurationSettings } from './configuration/model.ts';
import { openSharedKeys } from './keys.ts';
import { type ReconcileLoop, startLoop, waitBriefly } from './loop.ts';
import { openPass, type RegisteredServer } from './pass.ts';
import { logOnChange, type ReconcileResult } from './reconciler.ts';
import { openScopeTracker, type ScopeTracker } from './scope_tracker.ts';
import { openSecret } from './secret.ts';
import {
  CA_FILES,
  ensureCertificate,
  hostsIn,
  readAuthorities,
  type ServingCertificate,
} from './tls/certificate.ts';
import { type CertificateRenewal, openCertificateRenewal } from './tls/renewal.ts';
import { secretStore } from './tls/secret_store.ts';
import { folderStore } from './tls/store.ts';

/** The objects that a server manages in its cluster. */
export interface RegistrationSettings {
  /** Undefined if somebody else manages the configuration. */
  readonly configuration: ConfigurationSettings | undefined;
  /** The name of the Secret that replicas share. Undefined if the state folder holds the keys. */
  readonly secret: string | undefined;
  /** Whether the operator named the record key. It then stays out of the Secret. */
  readonly hasOwnKey: boolean;
  /** The time that API servers get for noticing a new CA. */
  readonly overlapMs: number;
}

export interface RegistrationOptions {
  readonly registration?: RegistrationSettings | undefined;
  readonly connection?: Connection | undefined;
  readonly project: Project | undefined;
  readonly ledger: LedgerLocation;
  /** The names for the certificate are `host` and `names`. */
  readonly host: string;
  readonly names: readonly string[];
  /** Opens the record key that the operator named, or the key of the state folder. */
  readonly key: () => Promise<OpenedKey>;
  readonly system: Host & Notifier;
  readonly reports: { readonly log: Log };
}

/** The steps of a server's start, in their order. The inherited methods track which requests the API server must send to the webhook. */
export interface Registration
  extends Pick<ScopeTracker, 'use' | 'useNames' | 'environmentNaming' | 'isSent' | 'scope'> {
  /** Chooses the record key, shared or local, and passes it to `open`, which opens the ledger. */
  withKeys<T>(open: (key: OpenedKey) => Promise<T>): Promise<T>;
  /** The current certificate. Rejects with {WebhookError} STATE_UNUSABLE | HOST_NAME | CLUSTER_* */
  certify(): Promise<ServingCertificate>;
  /** Keeps certificate and configuration current, until the returned function is called. */
  start(server: RegisteredServer): () => Promise<void>;
}

/**
 * Returns the steps that give a server its keys, certificate and registration. Without settings or a connection to a cluster, keys and
 * certificate come from the state folder, and `start` does nothing.
 */
export function openRegistration(options: RegistrationOptions): Registration {
  const { registration, connection, ledger, system } = options;
  if (registration !== undefined && connection !== undefined)
    return inCluster(options, registration, connection);
  return {
    ...openScopeTracker({ project: options.project, exempt: connection ? [connection.namespace] : [] }),
    withKeys: async (open) => open(await options.key()),
    certify: () =>
      ensureCertificate({
        directory: ledger.state,
        names: [options.host, ...options.names],
        now: system.now(),
      }),
    start: () => async () => undefined,
  };
}

/** The steps for a server that shares a Secret, maintains its configuration, or does both. */
function inCluster(
  options: RegistrationOptions,
  settings: RegistrationSettings,
  connection: Connection,
): Registration {
  const { ledger, system } = options;
  const { api, replica } = connection;
  const { configuration, overlapMs } = settings;
  const directory = ledger.state;
  const runtime = { now: system.now, elapsedMs: () => performance.now(), log: options.reports.log };
  const secret = settings.secret === undefined ? undefined : openSecret(connection, settings.secret);
  const keys = secret && openSharedKeys(secret, ledger, system);
  const store = secret
    ? secretStore({ secret, replica, directory, ...runtime })
    : folderStore(directory, runtime.now);
  let signer: OpenedKey['signer'] | undefined;
  let certificates: CertificateRenewal | undefined;
  let loop: ReconcileLoop | undefined;
  const tracker = openScopeTracker({
    project: options.project,
    exempt: configuration?.exempt ?? [connection.namespace],
    kinds: configuration?.kinds,
    watching: configuration && { api, log: runtime.log, onChange: () => loop?.wake() },
  });

  /** Issues the first certificate, and warns if the CA of the Secret displaces another one in the state folder. */
  async function firstCertificates(): Promise<CertificateRenewal> {
    const hosts = await hostsIn(directory, [options.host, ...options.names]);
    const opened = await openCertificateRenewal({ store, hosts, directory, overlapMs, ...runtime });
    const own = secret && (await readAuthorities(directory));
    if (secret && own && !opened.current().caCert.includes(own.current.certificatePem))
      system.warn(
        `${secret.title} has another CA than the state folder: the CA of the Secret is used`,
        `remove ${CA_FILES.current} from ${JSON.stringify(directory)} if no client trusts it any more`,
      );
    return opened;
  }

  /** Starts the reconcile loop, and watches that wake it when the configuration or the Secret changes. */
  function start(server: RegisteredServer): () => Promise<void> {
    if (certificates === undefined || signer === undefined)
      throw new Error('withKeys and certify must be called before start');
    const recordKey = signer.publicKeyPem;
    const loaded = () => {
      const scope = tracker.scope();
      return scope && { scope, recordKey };
    };
    let isCurrent = false;
    const onCompared = (result: boolean): void => {
      isCurrent = result;
    };
    if (configuration !== undefined) server.gauges.publish('registration_ok', () => Number(isCurrent));
    const pass = openPass({
      onCompared,
      coverage: configuration && server.coverage?.watch(configuration.name, signer),
      api,
      settings: configuration,
      secret: secret?.title,
      server,
      certificates,
      loaded,
      ...runtime,
    });
    const started = startLoop(
      ...loopCallbacks(pass, keys?.restore, (event) => {
        onCompared(false);
        runtime.log(event);
      }),
    );
    const paths = [
      configuration && `${CONFIGURATIONS}?fieldSelector=metadata.name%3D${configuration.name}`,
      secret?.watchPath,
    ];
    const watches = paths.flatMap((path) =>
      path === undefined
        ? []
        : openWatch(api, {
            path,
            onlyMetadata: true,
            reduce: () => true,
            onChange: started.wake,
            log: runtime.log,
          }),
    );
    loop = started;
    return async () => {
      await Promise.all([started.stop(), tracker.stop(), ...watches.map((watch) => watch.stop())]);
      // Signs this replica off in the Secret, so that a rotation of the CA does not wait for it.
      await waitBriefly(store.leave());
    };
  }

  return {
    ...tracker,
    withKeys: async (open) => {
      // With a protected environment, several replicas need one ledger in PostgreSQL (`ledger.url`).
      if (tracker.scope()?.protection?.environments.some(isProtected) && ledger.url === undefined)
        refuseSecondReplica(replica, configuration);
      const key = keys === undefined || settings.hasOwnKey ? await options.key() : await keys.recordKey();
      signer = key.signer;
      if (keys === undefined) return open(key);
      const opened = await keys.withLedgerKey(() => open(key));
      // Other replicas wait for the ledger's key. If it cannot be shared now, each pass tries again.
      await keys.restore().catch(() => undefined);
      return opened;
    },
    certify: async () => {
      certificates ??= await firstCertificates();
      return certificates.current();
    },
    start,
  };
}

/**
 * Refuses a second pod of a StatefulSet (`<name>-1` and higher) that has its own ledger. The chart refuses such values, but somebody may
 * scale the StatefulSet by hand.
 * @throws {UsageError}
 */
function refuseSecondReplica(replica: string, configuration: ConfigurationSettings | undefined): void {
  if (configuration === undefined || /^(.+)-[1-9]\d?$/.exec(replica)?.[1] !== configuration.name) return;
  throw new UsageError(
    `${JSON.stringify(replica)} is a further replica with a ledger of its own, so the replicas would disagree about the approved sets in force`,
    'scale the StatefulSet to 1, or give all replicas one ledger with --ledger postgres://…',
  );
}

/** Returns the arguments of `startLoop`: a pass that also restores the shared keys, and a handler that logs a lasting failure only once. */
function loopCallbacks(
  pass: () => Promise<ReconcileResult>,
  keepKeys: (() => Promise<void>) | undefined,
  log: Log,
): Parameters<typeof startLoop> {
  const logFailure = logOnChange(log);
  const passWithKeys = async (): Promise<ReconcileResult> => {
    const progress = await pass();
    // A `stale` pass is repeated at once, so the keys can wait for that one.
    if (progress !== 'stale') await keepKeys?.();
    logFailure(undefined);
    return progress;
  };
  const onError = (error: unknown): void => {
    const { hint } = failureOf(error);
    logFailure(failureEvent(error, { about: 'registration', ...(hint === undefined ? {} : { hint }) }));
  };
  return [passWithKeys, onError];
}
