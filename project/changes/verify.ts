// SPDX-License-Identifier: Apache-2.0
// Verifies offline that a change bundle holds an approved set of objects: its record is signed by a trusted key, matches the objects, and
// still has its approvals. A server repeats this at each poll, so results are cached in WeakMaps keyed by the files and the Project.
import type { Trust } from '../../attest/trust/index.ts';
import { gather, type StatementFile, verifiedAt } from '../../engine/approvals/index.ts';
import { environmentAnywhere } from '../../engine/config/environments.ts';
import type { Environment, Project } from '../../engine/config/project.ts';
import { behindRecord } from '../../engine/delivery/bundle/behind.ts';
import { notAChangeBundle, RECORD_FILE, readChangeContent } from '../../engine/delivery/bundle/files.ts';
import { withStaleAdvice } from '../../engine/delivery/bundle/in_force.ts';
import {
  type ApprovedSet,
  type ChangeFiles,
  claimedRecord,
  type Refusal,
} from '../../engine/delivery/bundle/index.ts';
import {
  decisionRefusal,
  earlyRefusal,
  isRefusal,
  provedDecision,
} from '../../engine/delivery/bundle/record.ts';
import { type KnownRevocations, undeliveredIn } from '../../engine/delivery/bundle/revoked.ts';
import type { Load } from '../../engine/delivery/bundle/stale.ts';
import {
  approvedSet,
  type ClaimedChange,
  environmentOfChange,
  refusedSet,
} from '../../engine/delivery/bundle/verify.ts';
import type { PolicyInForce } from '../../engine/evaluate/binding.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { provedFile, trustOf } from '../people/standing.ts';
import type { LoadedProject } from '../project.ts';

export interface VerifyChangeOptions {
  readonly found: LoadedProject;
  /** The environments that the caller accepts bundles for. */
  readonly environments: readonly Environment[];
  /** The name of the caller's cluster, which the record must be valid for. */
  readonly cluster?: string | undefined;
  /** The policies in force, by environment. */
  readonly policies: ReadonlyMap<string, readonly PolicyInForce[]>;
  /** On a server: the versions that it has loaded, by environment. They tell whether the server or a record is out of date. */
  readonly loads?: ReadonlyMap<string, readonly Load[]> | undefined;
  /** All known statements and revoking records. Bundles that get the same list and time share the work of verifying it. */
  readonly statements: readonly StatementFile[];
  readonly now: Date;
  /** When verifying for a past time: revocations that were signed after this time are ignored. */
  readonly knownUntil?: Date | undefined;
}

/**
 * Verifies a change bundle and returns its set. Undefined if the change bundle is for another environment. The caller must check three
 * fields of the set: `refusal` (the record never counts), `startRefusal` (the set may not be applied for the first time) and `revoked`.
 * @throws {EngineError} CHANGE_SHAPE if the files are not a change bundle
 * @throws {AttestError} TRUST_SHAPE | TOKEN_KEYS for faults of the Project
 */
export async function verifyChange(
  files: ChangeFiles,
  options: VerifyChangeOptions,
): Promise<ApprovedSet | undefined> {
  const {
    found: { project },
    cluster,
    now,
  } = options;
  // `claimed` is what the record says about itself, before any verification. `provedDecision` verifies its signature and ledger proof.
  const change = cached(changes, files, () => claimedChange(files));
  const environment = environmentOfChange(change, options.environments);
  if (environment === undefined) return undefined;
  const { content, claimed } = change;
  const { trust, decisions } = cached(projects, project, () => ({
    trust: trustOf(project),
    decisions: new WeakMap(),
  }));
  // The key must have been valid at the record's own time. If it has expired or been revoked since, a set in force stays in force, but a
  // set that was never applied is refused.
  const at = new Date(claimed.time ?? now);
  const decided = cached(decisions, change, () =>
    provedDecision(content.record, { trust, environment: environment.name, at }),
  );
  const loads = options.loads?.get(environment.name) ?? [];
  if (isRefusal(decided)) {
    const record = { time: claimed.time ?? '', projectDigest: claimed.projectDigest };
    return refusedSet(change, environment.name, withStaleAdvice(decided, record, { project, loads }));
  }
  // The record must be an allow for this environment, this cluster and exactly these objects, and must not be dated in the future.
  const refusal =
    unscopedRefusal(decided) ?? decisionRefusal(decided, content, cluster) ?? earlyRefusal(decided, now);
  if (refusal !== undefined) return refusedSet(change, environment.name, refusal);
  // `behind` are the approvals and waivers that the record relies on, and `approvedSet` checks them against the `known` revocations.
  // `isOwn: false` marks a file from outside the Project's folder. `provedFile` verifies signatures by OIDC login.
  const bundled = content.statements.map((file) => ({ ...file, isOwn: false }));
  const named = behindRecord(decided, { bundled, known: options.statements });
  const behind = await Promise.all(named.map((file) => provedFile({ ...file, isOwn: false }, project, now)));
  const known = await knownIn(environment, trust, options);
  const policies = options.policies.get(environment.name);
  const signedIn = new Map([[environment.name, known.signed]]);
  for (const earlier of (environment.promotion?.from ?? []).flatMap(
    (name) => environmentAnywhere(project, name) ?? [],
  ))
    signedIn.set(earlier.name, (await knownIn(earlier, trust, options)).signed);
  return approvedSet(change, decided, {
    project,
    environment,
    trust,
    behind,
    known,
    signedIn,
    policies,
    loads,
    now,
  });
}

const unscopedRefusal = ({ scope }: DecisionPredicate): Refusal | undefined =>
  scope.environment === undefined ? { message: 'it names no environment' } : undefined;

function claimedChange(files: ChangeFiles): ClaimedChange {
  const content = readChangeContent(files);
  const claimed = claimedRecord(content.record);
  if (claimed === undefined) throw notAChangeBundle(`${RECORD_FILE} is not a signed record`);
  return { content, claimed };
}

const changes = new WeakMap<ChangeFiles, ClaimedChange>();
const projects = new WeakMap<
  Project,
  { readonly trust: Trust; readonly decisions: WeakMap<ClaimedChange, DecisionPredicate | Refusal> }
>();
const lists = new WeakMap<
  readonly StatementFile[],
  Map<
    Environment,
    { readonly at: number; readonly project: Project; readonly known: Promise<KnownRevocations> }
  >
>();

function cached<Key extends object, Value>(cache: WeakMap<Key, Value>, key: Key, make: () => Value): Value {
  const value = cache.get(key) ?? make();
  cache.set(key, value);
  return value;
}

/** The verified revocations and rejections of an environment, cached for one list of statements, Project and time. */
function knownIn(
  environment: Environment,
  trust: Trust,
  options: VerifyChangeOptions,
): Promise<KnownRevocations> {
  const {
    statements,
    found: { project },
    now,
  } = options;
  const cache = cached(lists, statements, () => new Map());
  const last = cache.get(environment);
  if (last?.project === project && last.at === now.getTime()) return last.known;
  const known = readKnown(environment, trust, options);
  cache.set(environment, { at: now.getTime(), project, known });
  return known;
}

/**
 * Verifies all statements. `gather` returns the valid ones (`signed`), and in `standing` the rejections and the files of the Project's own
 * folder that failed verification. For a past time, `verifiedAt` lets a later revocation be verified as of its own signing.
 */
async function readKnown(
  environment: Environment,
  trust: Trust,
  { statements, found: { project }, now, knownUntil }: VerifyChangeOptions,
): Promise<KnownRevocations> {
  const proved = await Promise.all(
    statements.map((file) => provedFile(file, project, verifiedAt(file, now, knownUntil))),
  );
  const { signed, standing } = gather(proved, {
    project,
    environment,
    trust,
    at: now,
    ...(knownUntil && { knownUntil }),
  });
  // `undelivered` are allows that their own check took back with a revoking record, because it failed afterwards.
  const undelivered = undeliveredIn(statements, { trust, environment: environment.name });
  return {
    signed,
    undelivered,
    rejections: standing.approvals?.rejections ?? [],
    unverified: standing.unverified,
  };
}
