// SPDX-License-Identifier: Apache-2.0
// For `audit --learn`: reconstructs the writes that the webhook has seen, from its records in the ledger and their stored inputs.
import type { InputStore, LedgerSearch } from '../../../attest/index.ts';
import { textAt } from '../../../base/json/fields.ts';
import { parseJsonBytes } from '../../../base/json/parse.ts';
import { componentOf, OWNER_KINDS } from '../../../engine/controllers/index.ts';
import { type AdmittedObject, userInfoOf, type WriteRequest } from '../../../engine/delivery/actor/index.ts';
import { recordedAct } from '../../../engine/delivery/on_call/index.ts';
import { denies } from '../../../engine/evaluate/decide/finding.ts';
import { isObject, type JsonValue } from '../../../engine/manifest/index.ts';
import { DECISION_TYPES, type DecisionPredicate, readDecision } from '../../../engine/record/predicate.ts';
import { readStoredInputs } from '../../../engine/replay/inputs.ts';
import { groupOf } from '../../../engine/schema/table.ts';

export interface SeenWrite {
  readonly environment: string;
  /** Without stored inputs, it has no objects, and its user has no groups. */
  readonly request: WriteRequest;
  readonly hasInputs: boolean;
  /** The name that the client gave itself, such as `helm`. */
  readonly fieldManager: string | undefined;
  /**
   * The result of the webhook's demand for a record: `approved` by one, `passed` without needing one, `warned` or `denied` for lack of one.
   * Undefined if the environment required none.
   */
  readonly delivery: 'approved' | 'passed' | 'warned' | 'denied' | undefined;
}

export interface AdmissionFilter {
  readonly from: Date;
  readonly environments: readonly string[];
  /** The stored inputs of the records. Without them, a write has only what its record says. */
  readonly inputs: InputStore | undefined;
}

/**
 * Calls `see` for each write that is not by Kubernetes itself and that no rule denied. Resolves with the number of all admissions.
 * Rejects with {AttestError} LEDGER_* | INPUTS_CORRUPT, or {EngineError} RECORD_SHAPE
 */
export async function readWrites(
  search: LedgerSearch,
  { from, environments, inputs }: AdmissionFilter,
  see: (write: SeenWrite) => Promise<void>,
): Promise<number> {
  const anyOf = (name: string, values: readonly string[]) => values.map((value) => ({ name, value }));
  const terms = [
    anyOf('type', DECISION_TYPES),
    anyOf('phase', ['admission']),
    anyOf('environment', environments),
  ];
  let count = 0;
  for await (const rows of search.candidates({ terms, from: from.getTime() }))
    for (const { payload } of rows) {
      const decision = readDecision(payload);
      const { phase, time, scope } = decision;
      // The index only suggests records.
      const environment = environments.find((name) => name === scope.environment);
      if (phase !== 'admission' || Date.parse(time) < from.getTime() || environment === undefined) continue;
      count += 1;
      const write = isEvidence(decision) ? writeOf(decision, environment, inputs) : undefined;
      if (write !== undefined) await see(write);
    }
  return count;
}

const isAboutDelivery = ({ rule }: { readonly rule: string }): boolean => rule.startsWith('delivery.');

/**
 * Whether to learn from an admission: its user is not Kubernetes itself, it is neither a CONNECT nor an act of a person on call, and only
 * `delivery.*` rules failed.
 */
function isEvidence({ requester, findings, scope }: DecisionPredicate): boolean {
  const user = requester?.id;
  if (user === undefined || componentOf(user) !== undefined || user.startsWith('system:node:')) return false;
  const isRefused = findings.some(
    (one) => !isAboutDelivery(one) && (one.result === 'fail' || one.result === 'error'),
  );
  return !isRefused && recordedAct(findings) === undefined && !scope.operations.includes('CONNECT');
}

/** Reads the outcome from the findings of the `delivery.*` rules, with which the webhook demands a record. */
function deliveryOf({ findings, approval, verdict }: DecisionPredicate): SeenWrite['delivery'] {
  const own = findings.filter(isAboutDelivery);
  if (own.every(({ rule }) => rule === 'delivery.unchecked' || rule === 'delivery.unprotected'))
    return undefined;
  if (verdict !== 'allow') return 'denied';
  if (own.some((one) => denies(one) || one.waiver !== undefined)) return 'warned';
  return approval === undefined ? 'passed' : 'approved';
}

/** Rebuilds the admission request from a record and its stored inputs. Undefined if the record names no object or operation. */
function writeOf(
  decision: DecisionPredicate,
  environment: string,
  inputs: InputStore | undefined,
): SeenWrite | undefined {
  const { set, scope, requester } = decision;
  const id = 'objects' in set ? (set.objects[0]?.id ?? set.deletes?.[0]) : undefined;
  const [operation] = scope.operations;
  if (id === undefined || operation === undefined) return undefined;
  const [group = '', kind = '', namespace, ...name] = id.split('/'); // an id is group/Kind/namespace/name
  const bytes = decision.inputs && inputs?.get('input', decision.inputs.digest.sha256);
  const change = bytes && readStoredInputs(bytes).change;
  const admissionRequest: unknown = change?.request && parseJsonBytes(change.request());
  // An admission evaluates one object: the new one, or the old one for a DELETE.
  const evaluated = admitted(change?.documents[0]?.json);
  const [object, old] =
    operation === 'DELETE' ? [undefined, evaluated] : [evaluated, admitted(change?.oldObject)];
  const subResource = decision.request?.subResource;
  const request: WriteRequest = {
    operation,
    id,
    ...((subResource === 'scale' ? scaledKindOf(admissionRequest) : undefined) ?? { group, kind }),
    name: name.join('/'),
    user:
      admissionRequest === undefined
        ? { username: requester?.id ?? '', groups: [], extra: {} }
        : userInfoOf(admissionRequest),
    dryRun: false,
    ...(namespace && { namespace }),
    ...(subResource && { subResource }),
    ...(object && { object }),
    ...(old && { old }),
  };
  const fieldManager = textAt(admissionRequest, 'options', 'fieldManager');
  return {
    environment,
    request,
    hasInputs: evaluated !== undefined,
    fieldManager,
    delivery: deliveryOf(decision),
  };
}

function admitted(json: Uint8Array | undefined): AdmittedObject | undefined {
  const value: JsonValue | undefined = json && parseJsonBytes(json);
  return json && isObject(value) ? { json, value } : undefined;
}

const SCALED = [
  ...OWNER_KINDS,
  { apiVersion: 'argoproj.io/v1alpha1', kind: 'Rollout', resource: 'rollouts' },
];

/** The request of a Scale names only the resource of its object. The kind of other custom resources is unknown here. */
function scaledKindOf(request: unknown): Pick<WriteRequest, 'group' | 'kind'> | undefined {
  const [group = '', resource] = ['group', 'resource'].map((key) => textAt(request, 'resource', key));
  const found = SCALED.find((one) => groupOf(one.apiVersion) === group && one.resource === resource);
  return found && { group, kind: found.kind };
}
