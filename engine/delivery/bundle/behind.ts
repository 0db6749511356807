// SPDX-License-Identifier: Apache-2.0
// Selects the signed statements (approvals, waivers, break-glass, soaks) that a decision rests on, to put them into a change bundle or to
// verify its record. The selection verifies nothing: an id is the digest of a statement.
import { hash } from 'node:crypto';
import { at } from '../../../base/json/fields.ts';
import { statementId } from '../../approvals/statement.ts';
import { readUnverifiedStatement } from '../../approvals/unverified.ts';
import type { Evaluation } from '../../evaluate/change.ts';
import { isAppliedFile } from '../../process/evidence.ts';
import { statementsOf } from '../../process/soak.ts';
import type { DecisionPredicate } from '../../record/predicate.ts';
import { claimedStatement } from './record.ts';

/** The ids of the approvals, waivers, break-glass and `applied/v1` statements that a decision names. */
export type RestsOn = ReadonlySet<string>;

/** For an evaluation that has just run. A finding's `waiver` is the id of the waiver or break-glass that let it pass. */
export const restsOnDecision = ({
  decision,
  approvalRule,
  process,
}: Pick<Evaluation, 'decision' | 'approvalRule' | 'process'>): RestsOn =>
  new Set([
    ...(approvalRule?.got ?? []).map(({ digest }) => digest),
    ...decision.findings.flatMap(({ waiver }) => waiver ?? []),
    ...statementsOf(process?.promotion?.images ?? []),
  ]);

/** The ids of the break-glass statements that have lifted a promotion or a freeze. */
export const liftingGlasses = (process: DecisionPredicate['process']): readonly string[] =>
  (process?.lifted ?? []).flatMap(({ breakGlass }) => breakGlass ?? []);

/** The ids of people's statements, read from a signed record. */
export const restsOnRecord = ({ findings, approvalRule, process }: DecisionPredicate): RestsOn =>
  new Set([
    ...(approvalRule?.got ?? []).map(({ digest }) => digest.sha256),
    ...findings.flatMap(({ waiver }) => waiver ?? []),
    ...liftingGlasses(process),
  ]);

/** The facts about a file that the selection needs. */
interface FileFacts {
  readonly id: string;
  /** The waiver that this statement approves. */
  readonly waiver: unknown;
  /** The environment and incident of a break-glass. */
  readonly incident: string | undefined;
  /** Unix time in milliseconds. NaN for a statement without a time, such as a waiver. */
  readonly time: number;
  /** Set for an `applied/v1` statement, which a server has signed. */
  readonly isApplied?: true;
}

/** A server selects from the same files for each of its change bundles. */
const factsByFile = new WeakMap<Uint8Array, FileFacts | undefined>();

function factsOf(bytes: Uint8Array): FileFacts | undefined {
  if (factsByFile.has(bytes)) return factsByFile.get(bytes);
  const claimed = readUnverifiedStatement(bytes);
  const { kind, predicate, environment, subject } = claimed ?? {};
  const facts =
    claimed === undefined
      ? appliedFactsOf(bytes)
      : {
          id: statementId(claimed.payload),
          time: Date.parse(String(at(predicate, 'time'))),
          waiver: kind === 'approval' && at(predicate, 'role') === 'waiver' ? subject : undefined,
          incident:
            kind === 'break-glass' ? JSON.stringify([environment, at(predicate, 'incident')]) : undefined,
        };
  factsByFile.set(bytes, facts);
  return facts;
}

function appliedFactsOf(bytes: Uint8Array): FileFacts | undefined {
  const payload = isAppliedFile(bytes) ? claimedStatement(bytes) : undefined;
  return (
    payload && {
      id: hash('sha256', payload),
      time: Number.NaN,
      waiver: undefined,
      incident: undefined,
      isApplied: true,
    }
  );
}

/** The id of the statement in a file; undefined if it has none. */
export const idOfFile = ({ bytes }: { readonly bytes: Uint8Array }): string | undefined => factsOf(bytes)?.id;

/** The named statements, the approvals of the named waivers, and the other signatures in the quorum of a named break-glass. */
export function statementsBehind<File extends { readonly bytes: Uint8Array }>(
  ids: RestsOn,
  files: readonly File[],
): readonly File[] {
  if (ids.size === 0) return [];
  const claimed = files.flatMap((file) => {
    const facts = factsOf(file.bytes);
    return facts === undefined ? [] : [{ file, ...facts }];
  });
  const incidents = new Set(claimed.flatMap(({ id, incident }) => (ids.has(id) ? (incident ?? []) : [])));
  return claimed
    .filter(
      ({ id, waiver, incident = '' }) => ids.has(id) || ids.has(String(waiver)) || incidents.has(incident),
    )
    .map(({ file }) => file);
}

/** Whether a record may have used a waiver or break-glass that it does not name, because it left out findings to limit its size. */
export const mayOmitExceptions = ({ omittedFindings, basis }: DecisionPredicate): boolean =>
  basis !== 'policy' && omittedFindings !== undefined;

/**
 * People's statements that a record rests on, from its change bundle and from all known files. A statement dated after the record is left out
 * unless the record names it. Otherwise a second approval of a waiver would replace the one that the pipeline's check used.
 */
export function behindRecord<File extends { readonly bytes: Uint8Array }>(
  decided: DecisionPredicate,
  { bundled, known }: { readonly bundled: readonly File[]; readonly known: readonly File[] },
): readonly File[] {
  const named = restsOnRecord(decided);
  const ids = mayOmitExceptions(decided)
    ? new Set([...named, ...bundled.flatMap((file) => idOfFile(file) ?? [])])
    : named;
  return statementsBehind(ids, [...known, ...bundled]).filter(({ bytes }) => {
    const { id = '', time = 0, isApplied = false } = factsOf(bytes) ?? {};
    return !isApplied && (named.has(id) || !(time > Date.parse(decided.time)));
  });
}
