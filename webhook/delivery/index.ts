// SPDX-License-Identifier: Apache-2.0
// Lets only approved objects into protected environments (docs/start/protected-environment.md). engine/delivery makes the decisions. This
// folder supplies the approved sets, and each environment's timeline: the history of which sets are in force.
// - deliver.ts and admit.ts check one admission, which request.ts describes. protection.ts finds its environment, and freezes.ts
//   applies freezes, also where no record is required.
// - sources/ fetches and verifies change bundles. catalogues.ts prepares their sets, arrivals.ts logs them, and ages.ts words their age.
// - controller.ts runs the background loop, with the cluster's identity.ts and definitions.ts. scoped.ts applies the latter to ids.
// - timekeeper.ts advances the timelines. journal.ts stores them, and event_reader.ts reads them from the ledger (reading_worker.ts).
// - cluster/ reads the objects back and reports drift, with the help of the notes.ts that admissions leave.
// - runs.ts watches for how long images run, and evidence/ supplies these runs to promotions.
// - adoption/ turns running objects into a first set, for `countersign adopt`.

import { sharedRuns, waitAtMost } from '../../base/async.ts';
import type { StatementFile } from '../../engine/approvals/index.ts';
import type { ChangeFiles } from '../../engine/delivery/bundle/index.ts';
import type { ApprovedSet, Refusal } from '../../engine/delivery/bundle/set.ts';
import type { UnreadableResource } from '../../engine/delivery/drift/predicates.ts';
import type { Connection } from '../../kube/index.ts';
import { besideLedger } from '../../project/changes/stores/index.ts';
import type { Host, Notifier } from '../../project/host.ts';
import type { Installation } from '../../project/installation.ts';
import type { LedgerLocation } from '../../project/ledger/location.ts';
import type { AdmissionSteps } from '../admission/handler.ts';
import type { PlacementResolver } from '../admission/namespaces/placement.ts';
import { unwatchedObjects } from '../admission/owners/index.ts';
import { parseReview } from '../admission/review.ts';
import { WebhookError } from '../error.ts';
import type { Gauges, Series } from '../observability/gauges.ts';
import type { Log } from '../observability/log.ts';
import type { Registration, RegistrationSettings } from '../registration/registration.ts';
import { describeAges } from './ages.ts';
import { logArrivals } from './arrivals.ts';
import { type Catalogues, openCatalogues } from './catalogues.ts';
import { type DeliveryController, type OpenLedger, startDeliveryController } from './controller.ts';
import { checkAdmissionDelivery, checkUnprotected, uncheckedApprovalsWarning } from './deliver.ts';
import { type EvidenceService, openEvidence } from './evidence/index.ts';
import { openFreezeFilter } from './freezes.ts';
import {
  environmentOfRequest,
  evaluatedEnvironments,
  kindAmongDeclared,
  namesWithoutNamespace,
  type ProtectionSettings,
  protectedEnvironments,
} from './protection.ts';
import { openScopedApprovals } from './scoped.ts';
import { openRecordSources } from './sources/index.ts';

/** The delivery check of one server. `deliver` checks one admission, and resolves with undefined if its environment needs no check. */
export interface Deliveries {
  readonly deliver: NonNullable<AdmissionSteps['deliver']>;
  /** Applies a newly loaded Project. Resolves when its record sources have been tried once. */
  use(protection: ProtectionSettings | undefined): Promise<void>;
  /** The signed statements that the record sources hold. */
  published(): readonly StatementFile[];
  /** The change bundles that the record sources hold. */
  sets(): readonly ApprovedSet[];
  /** The files of one of these change bundles. @throws {WebhookError} NOT_READY if it is gone */
  filesOf(set: ApprovedSet): ChangeFiles;
  readonly heldSets: DeliveryController['heldSets'];
  readonly timelineOf: DeliveryController['timelineOf'];
  readonly readTimelines: DeliveryController['readTimelines'];
  /** Reads only the record source beside the ledger, so that a slow registry delays no release. */
  readOwnSource(): Promise<void>;
  /** The evidence for promotions. It has no answers before its own `start`. */
  readonly evidence: EvidenceService;
  readonly anticipate: Catalogues['anticipate'];
  readonly compareAfter: DeliveryController['compareAfter'];
  /** Why no new set may start in a protected environment: a record source has failed for too long. */
  staleSource(): Refusal | undefined;
  /** The resources of an environment that the server may not read back. */
  unreadable(environment: string): readonly UnreadableResource[];
  /**
   * Starts to maintain the timelines, and waits up to 30 seconds for their first read. `onStatements` is called when `published` changes.
   */
  start(ledger: OpenLedger, onStatements: () => void): Promise<void>;
  /** Reads the record sources now, and records what is due. */
  catchUp(): Promise<void>;
  close(): Promise<void>;
}

export interface DeliverySettings {
  readonly policies: {
    readonly installation: Installation;
    readonly bundles: Parameters<typeof openRecordSources>[0]['bundles'];
  };
  readonly ledger: LedgerLocation;
  readonly connection?: Connection | undefined;
  readonly registration?: RegistrationSettings | undefined;
  readonly system: Host & Notifier;
  readonly reports: { readonly log: Log };
}

/** `place` finds the environment of a namespace. `registration` maintains the ValidatingWebhookConfiguration. */
export interface DeliveriesOptions {
  readonly gauges: Gauges;
  readonly place: PlacementResolver['place'];
  readonly registration: Pick<Registration, 'useNames' | 'environmentNaming' | 'isSent'>;
  /** Called when the statements or the change bundles of the record sources have changed. */
  readonly onPublished?: (() => void) | undefined;
}

/**
 * The longest wait for the first read of the timelines. Until that read ends, the server denies deliverers, but lets controllers replace
 * pods.
 */
const FIRST_MS = 30_000;
/** The longest wait for the newest evidence, where older evidence can only delay a change. */
const EVIDENCE_MS = 3_000;

export function openDeliveries(
  settings: DeliverySettings,
  { gauges, place, registration, onPublished }: DeliveriesOptions,
): Deliveries {
  const [{ log }, { now }, api] = [settings.reports, settings.system, settings.connection?.api];
  const catalogues = openCatalogues(settings.policies.installation.toolchain);
  /** The Project and its policies, as last loaded. Undefined without a Project. */
  let protection: ProtectionSettings | undefined;
  /** Whether admissions must be parsed here: an environment is protected, or gets a warning because its approvals are not checked. */
  let needsBody = false;
  /** Whether a body must be parsed because of freezes. */
  let concernsFreezes = openFreezeFilter([]);
  const stored = unwatchedObjects(api, log);
  let started: { readonly ledger: OpenLedger; readonly onStatements: () => void } | undefined;
  let controller: DeliveryController | undefined;
  let sets: readonly ApprovedSet[] = [];
  // The chart gives the service account the name of the webhook configuration.
  const account = settings.connection && {
    namespace: settings.connection.namespace,
    name: settings.registration?.configuration?.name ?? 'countersign',
  };
  const arrived = logArrivals(log);
  const sources = openRecordSources({
    ...{
      state: settings.ledger.state,
      url: settings.ledger.url,
      bundles: settings.policies.bundles,
      log,
      gauges,
      now,
    },
    inForce: () => controller?.recordsInForce(),
    onStatements: () => {
      started?.onStatements();
      onPublished?.();
    },
    onChange: (approvals) => scoped.use(approvals),
  });
  const scoped = openScopedApprovals({
    kinds: () => [...(protection?.found.project.customKinds ?? []), ...(controller?.customKinds() ?? [])],
    onChange: async (approvals) => {
      registration.useNames(namesWithoutNamespace(approvals));
      await catalogues.use(approvals, protection === undefined ? [] : protectedEnvironments(protection));
      arrived(approvals.sets);
      sets = approvals.sets;
      onPublished?.();
    },
  });
  const advance = sharedRuns(async () => controller?.runOnce());
  const evidence = openEvidence({
    ...{
      place: settings.ledger,
      gauges,
      log,
      now,
      protection: () => protection,
      published: sources.statements,
    },
    situationOf: (environment) => (sources.hasLoaded() ? controller?.situationOf(environment) : undefined),
    advance: () => waitAtMost(advance(), EVIDENCE_MS),
  });
  gauges.publish('cluster_connection', () => controller && Number(api !== undefined));
  gauges.publish('drift_objects', () => controller?.drift());
  gauges.publish('unreadable_resources', () =>
    controller
      ?.unreadable()
      .flatMap(([name, all]) =>
        all.map(
          ({ group, resource, namespace = '', why }): Series => [name, group, resource, namespace, why, 1],
        ),
      ),
  );
  gauges.publish('incomplete_sets', () => controller?.incomplete());
  gauges.publish('watch_age_seconds', () => controller?.ages().map(([name, ms]) => [name, ms / 1000]));

  /** Starts the background loop once the ledger is open and an environment is protected, and waits for one run of it. */
  async function runController(): Promise<void> {
    const first = protection;
    if (
      started === undefined ||
      first === undefined ||
      (controller === undefined && protectedEnvironments(first).length === 0)
    )
      return;
    controller ??= startDeliveryController({
      ...{
        connection: settings.connection,
        place,
        location: settings.ledger,
        ledger: started.ledger,
        catalogues,
        log,
        now,
      },
      protection: () => protection ?? first,
      isSent: registration.isSent,
      hasSets: () => sources.hasLoaded() && scoped.isCurrent(),
      onDefinitions: scoped.refresh,
      server: () => ({ staleSource: sources.stale(), account, earlier: evidence }),
    });
    await waitAtMost(controller.runOnce(), FIRST_MS);
  }

  return {
    published: sources.statements,
    sets: () => sets,
    evidence,
    filesOf: (set) => {
      const files = sources.filesOf(set);
      if (files === undefined)
        throw new WebhookError('NOT_READY', 'not ready: the change bundle is not in the state folder');
      return files;
    },
    timelineOf: (environment) => controller?.timelineOf(environment),
    readTimelines: async () => controller?.readTimelines(),
    readOwnSource: () => sources.catchUp(besideLedger(settings.ledger).at),
    heldSets: (environment) => controller?.heldSets(environment),
    anticipate: catalogues.anticipate,
    compareAfter: (gap) => controller?.compareAfter(gap),
    staleSource: () => controller && sources.stale(),
    unreadable: (environment) => new Map(controller?.unreadable()).get(environment) ?? [],
    async deliver(body, placement) {
      const current = protection;
      if (current === undefined || !(needsBody || concernsFreezes(body, now()))) return undefined;
      const review = parseReview(body);
      const own = environmentOfRequest(review.namespace, placement, current);
      const freezing = { project: current.found.project, stored, account, now };
      if (protectedEnvironments(current).length === 0)
        return checkUnprotected(review, own, {
          freezing,
          kindOf: (group, plural) => kindAmongDeclared(current, group, plural),
        });
      if (controller === undefined)
        throw new WebhookError('NOT_READY', 'not ready: the check of approved sets is starting');
      const sourcesAge = (): string =>
        catalogues.isPreparing()
          ? 'a new bundle is being prepared, so try again'
          : describeAges(sources.ages());
      return checkAdmissionDelivery(review, own, {
        ...controller.partsFor(),
        protection: current,
        freezing,
        place,
        sourcesAge,
      });
    },
    async use(next) {
      const isNew = next?.found.project.digest !== protection?.found.project.digest;
      protection = next && { ...next, environmentNaming: registration.environmentNaming };
      if (next === undefined) return;
      const environments = protectedEnvironments(next);
      needsBody =
        environments.length > 0 ||
        evaluatedEnvironments(next).some((one) => uncheckedApprovalsWarning(one) !== undefined);
      concernsFreezes = openFreezeFilter(evaluatedEnvironments(next));
      if (isNew && environments.length > 0 && api === undefined) settings.system.warn(NO_CONNECTION);
      const cluster = next.found.project.environments.find((one) => one.cluster !== undefined)?.cluster;
      await Promise.all([
        isNew && runController(),
        sources.use({ found: next.found, environments, cluster, policies: next.policies, loads: next.loads }),
      ]);
    },
    start(ledger, onStatements) {
      started = { ledger, onStatements };
      return runController();
    },
    async catchUp() {
      await sources.catchUp();
      await controller?.runOnce();
      await waitAtMost(evidence.poll(), EVIDENCE_MS);
    },
    close: async () => void (await Promise.all([evidence.close(), sources.close(), controller?.close()])),
  };
}

const NO_CONNECTION =
  'an environment requires a record, and this server cannot ask the API server who owns a pod, or what is stored: to protect a cluster, add --in-cluster or --kubeconfig FILE';
