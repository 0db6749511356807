// SPDX-License-Identifier: Apache-2.0
// Extracts the fields that the web UI's index stores from the statement of a ledger record. The statement is not verified here, so any
// shape is accepted.
import type { LedgerRow } from '../../attest/ledger/reading/rows.ts';
import { at, listAt, textAt } from '../../base/json/fields.ts';
import { tryParseJsonBytes } from '../../base/json/parse.ts';
import { teamOf as teamOfEnvironment } from '../../engine/config/environments.ts';
import { onlyWaits } from '../../engine/process/waiting.ts';
import { DELIVERY_TYPES, environmentsIn, isAboutDelivery, setsIn } from '../../engine/record/delivery.ts';
import { isDecisionType } from '../../engine/record/predicate.ts';
import { digestOfStatement } from '../../engine/record/revocation.ts';
import type { IndexedRecord, Milestone, Sources } from '../site/index.ts';
import { milestonesOf } from './milestones.ts';
import { type FindTeam, firstNamespaceOf, type Groups, groupsOf, jobRepositoryOf } from './owners.ts';

/** A record as the index stores it. `group` comes only from a repository; that of a requester can change, so `withGroup` adds it later. */
export interface RecordColumns {
  readonly record: IndexedRecord;
  /** The webhook's statements about applied sets ("delivery") can name several. `record.set` is the first, and these are the others. */
  readonly otherSets: readonly string[];
  /** The keys of the waivers and exemptions that a decision used. */
  readonly exceptions: readonly string[];
}

const VERDICTS = ['allow', 'deny', 'error'] as const;
const NO_FINDINGS = { failed: [], warned: [], waived: [], isPending: false } as const;

/** An object with one field, or an empty one if the value is missing. */
export function field<Name extends string, Value>(
  name: Name,
  value: Value | undefined,
): Partial<Record<Name, Value>> {
  const fields: Partial<Record<Name, Value>> = {};
  if (value !== undefined) fields[name] = value;
  return fields;
}

export const parseVerdict = (text: unknown): IndexedRecord['verdict'] => VERDICTS.find((one) => one === text);

/**
 * A decision fills all columns. The webhook's statements about delivery fill set, environment and approval; others only the common ones.
 */
export function recordColumnsOf(
  { number, payload }: Pick<LedgerRow, 'number' | 'payload'>,
  teamOf: FindTeam,
): RecordColumns & { readonly milestones: readonly Milestone[] } {
  const statement = tryParseJsonBytes(payload);
  const predicate = at(statement, 'predicate');
  const predicateType = textAt(statement, 'predicateType') ?? '';
  const common = {
    entry: number,
    digest: digestOfStatement(payload),
    predicateType,
    ...field('id', textAt(predicate, 'id')),
    ...field('time', textAt(predicate, 'time')),
  };
  if (isDecisionType(predicateType)) {
    const record: IndexedRecord = { ...common, kind: 'decision', ...ofDecision(predicate, teamOf) };
    return {
      record,
      otherSets: [],
      exceptions: exceptionsIn(predicate),
      milestones: milestonesOf(record, predicate),
    };
  }
  const isDelivery = isAboutDelivery(predicateType);
  const [set, ...otherSets] = new Set(isDelivery ? setsIn(statement) : []);
  const [environment, ...others] = new Set(isDelivery ? environmentsIn(statement) : []);
  const record: IndexedRecord = {
    ...common,
    kind:
      (['applied', 'delivery-event', 'drift', 'comparison'] as const).find(
        (kind) => DELIVERY_TYPES[kind] === predicateType,
      ) ?? 'other',
    // A record about several environments is only for visitors who see all of them.
    ...field('environment', others.length === 0 ? environment : undefined),
    ...field('set', set),
    ...field('approval', isDelivery ? textAt(predicate, 'record', 'sha256') : undefined),
    ...NO_FINDINGS,
  };
  return { record, otherSets, exceptions: [], milestones: milestonesOf(record, predicate) };
}

/** The columns of a statement that is not in the ledger. Its `entry` is -1, and its team is a namespace. */
export function indexedRecordOf(sources: Pick<Sources, 'found'>, statement: Uint8Array): IndexedRecord {
  const { record } = recordColumnsOf({ number: -1, payload: statement }, firstNamespaceOf);
  return withGroup(record, groupsOf(sources));
}

/** Gives a record without a repository the first group of its requester. */
export const withGroup = (record: IndexedRecord, groups: Groups): IndexedRecord => ({
  ...field('group', groups.get(record.requester ?? '')),
  ...record,
});

function ofDecision(predicate: unknown, teamOf: FindTeam) {
  const verdict = parseVerdict(at(predicate, 'verdict'));
  const application = textAt(predicate, 'scope', 'application');
  const environment = textAt(predicate, 'scope', 'environment');
  const repository = jobRepositoryOf(predicate);
  const objects = listAt(predicate, 'set', 'objects').flatMap((object) => textAt(object, 'id') ?? []);
  const counted = at(predicate, 'set', 'counts', 'objects');
  const digest = textAt(predicate, 'previous', 'digest', 'sha256');
  const relation = textAt(predicate, 'previous', 'relation');
  const rules = rulesOf(predicate);
  return {
    ...field('phase', textAt(predicate, 'phase')),
    ...field('verdict', verdict),
    ...field('basis', textAt(predicate, 'basis')),
    ...field('environment', environment),
    ...field('application', application),
    ...field('project', repository?.project ?? application),
    ...field('group', repository?.group),
    ...field('team', teamOfEnvironment({ name: environment ?? '' }) ?? teamOf(predicate, objects)),
    ...field('requester', textAt(predicate, 'requester', 'id')),
    ...field('set', textAt(predicate, 'set', 'digest', 'sha256')),
    ...field('approval', textAt(predicate, 'approval', 'sha256')),
    ...field('previous', digest === undefined || relation === undefined ? undefined : { digest, relation }),
    ...field('object', objects[0] ?? textAt(listAt(predicate, 'set', 'deletes')[0])),
    objects: typeof counted === 'number' ? counted : objects.length,
    ...rules,
    isPending: onlyWaits(predicate),
  };
}

function rulesOf(predicate: unknown): Pick<IndexedRecord, 'failed' | 'warned' | 'waived'> {
  const findings = [...listAt(predicate, 'findings'), ...listAt(predicate, 'omittedFindings')];
  const having = (effect: ReturnType<typeof effectOf>): readonly string[] =>
    [
      ...new Set(findings.flatMap((one) => (effectOf(one) === effect ? (textAt(one, 'rule') ?? []) : []))),
    ].sort();
  return { failed: having('failed'), warned: having('warned'), waived: having('waived') };
}

/** The key under which the index finds the uses of a waiver. A renewal has a new id, so the key is the rule and the object. */
export const waiverKey = (rule: string, object: string): string => `waiver ${rule} ${object}`;
export const exemptionKey = (reason: string): string => `exemption ${reason}`;

function exceptionsIn(predicate: unknown): readonly string[] {
  const keys = listAt(predicate, 'findings').flatMap((finding) => {
    const reason = textAt(finding, 'exemption', 'reason');
    if (reason !== undefined) return exemptionKey(reason);
    return at(finding, 'waiver') === undefined
      ? []
      : waiverKey(textAt(finding, 'rule') ?? '', textAt(finding, 'object') ?? '');
  });
  return [...new Set(keys)];
}

/** Break-glass turns a denial into a warning that names it, so such a warning counts as waived. */
function effectOf(finding: unknown): 'failed' | 'warned' | 'waived' | undefined {
  const result = at(finding, 'result');
  if (result === 'fail' || result === 'error') return 'failed';
  if (at(finding, 'waiver') !== undefined || at(finding, 'exemption') !== undefined) return 'waived';
  return result === 'warn' ? 'warned' : undefined;
}
