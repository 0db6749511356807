// SPDX-License-Identifier: Apache-2.0
// Verifies the `applied/v1` statements that a promotion rests on, without a network. A statement counts only if the server of its own
// environment has signed it. A pipeline's key may sign records for that environment too, but it has not seen the cluster.
import { hash } from 'node:crypto';
import { readTrust, type Trust } from '../../attest/trust/index.ts';
import { verifyRecord } from '../../attest/verify/record.ts';
import { at, listAt, textAt, textsAt } from '../../base/json/fields.ts';
import { parseStrict } from '../../base/json/strict.ts';
import type { Project } from '../config/project.ts';
import { claimedStatement } from '../delivery/bundle/record.ts';
import { APPLIED_TYPE } from '../delivery/timeline/applied.ts';
import type { AppliedImages, ImageRun, PromotionEvidence } from './facts.ts';

/** The keys that statements are verified with. */
export interface EvidenceTrust {
  /** Its `webhookKeys`, which include the keys of `server`, say which keys are those of servers. */
  readonly project: Pick<Project, 'trust' | 'webhookKeys'>;
  /** The keys and logs that verify a statement, such as those of `--trust`. Default: the Project's. */
  readonly trust?: Trust | undefined;
  /** The time at which key and log must be valid. */
  readonly at: Date;
}

/** Evidence with the files that prove it. */
export interface ProvedEvidence {
  readonly evidence: PromotionEvidence;
  /** The file of each statement of `evidence.applied`, by the digest of the statement. */
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** Why each other `applied/v1` statement does not count. */
  readonly refused: readonly string[];
}

/** Whether a file claims to be an `applied/v1` statement. Nothing is verified. */
export const isAppliedFile = (bytes: Uint8Array): boolean =>
  at(claimed(bytes), 'predicateType') === APPLIED_TYPE;

/**
 * Verifies the `applied/v1` statements among these files, and ignores all other files. The caller adds the revocations that it knows.
 * @throws {AttestError} TRUST_SHAPE
 */
export function readEvidence(files: Iterable<Uint8Array>, options: EvidenceTrust): ProvedEvidence {
  const [applied, proved] = [new Map<string, AppliedImages>(), new Map<string, Uint8Array>()];
  const refused: string[] = [];
  for (const bytes of files) {
    const statement = claimed(bytes);
    if (at(statement, 'predicateType') !== APPLIED_TYPE) continue;
    const read = verified(bytes, textAt(statement, 'predicate', 'environment') ?? '', options);
    if (typeof read === 'string') refused.push(read);
    else {
      applied.set(read.statement, read);
      proved.set(read.statement, bytes);
    }
  }
  return { evidence: { applied: [...applied.values()], revoked: [] }, files: proved, refused };
}

/** Joins evidence from several places. A statement that two of them have counts once. */
export const joinEvidence = (all: readonly PromotionEvidence[]): PromotionEvidence => ({
  applied: [...new Map(all.flatMap(({ applied }) => applied).map((one) => [one.statement, one])).values()],
  revoked: all.flatMap(({ revoked }) => revoked),
});

export const joinProved = (all: readonly ProvedEvidence[]): ProvedEvidence => ({
  evidence: joinEvidence(all.map(({ evidence }) => evidence)),
  files: new Map(all.flatMap(({ files }) => [...files])),
  refused: all.flatMap(({ refused }) => refused),
});

function claimed(bytes: Uint8Array): unknown {
  const payload = claimedStatement(bytes);
  return payload && parseStrict(payload)?.value;
}

function verified(bytes: Uint8Array, environment: string, options: EvidenceTrust): AppliedImages | string {
  const trust = options.trust ?? projectTrust(options.project);
  const verdict = verifyRecord(bytes, trust, {
    ...{ use: 'record', predicateType: APPLIED_TYPE, environment, at: options.at },
  });
  const about = `a statement about ${JSON.stringify(environment)}`;
  if (!verdict.ok) return `${about} cannot be verified: ${verdict.reason}`;
  const { keyName, statement } = verdict.value;
  const signer = trust.keys.find(({ name }) => name === keyName)?.der;
  if (!serverKeysOf(environment, options.project).some((key) => signer && Buffer.compare(key, signer) === 0))
    return `${about} is signed by key ${JSON.stringify(keyName)}, which is not the key of that environment's server`;
  return appliedImagesOf(statement) ?? `${about} is malformed`;
}

/** The keys of all servers of a Project. @throws {AttestError} TRUST_SHAPE */
export const serverKeysIn = (project: EvidenceTrust['project']): Trust['keys'] =>
  projectTrust(project).keys.filter(({ name }) => project.webhookKeys?.includes(name));

/** The keys (SPKI DER) of the server of an environment. @throws {AttestError} TRUST_SHAPE */
export const serverKeysOf = (environment: string, project: EvidenceTrust['project']): readonly Uint8Array[] =>
  serverKeysIn(project)
    .filter(({ environments }) => environments.includes('*') || environments.includes(environment))
    .map(({ der }) => der);

/** Loading the keys takes longer than verifying a statement. */
const loaded = new WeakMap<object, Trust>();

function projectTrust({ trust = {} }: EvidenceTrust['project']): Trust {
  const { keys = [], logs = [] } = trust;
  const known =
    loaded.get(trust) ?? readTrust({ apiVersion: 'countersign.dev/v1alpha1', kind: 'Trust', keys, logs });
  loaded.set(trust, known);
  return known;
}

/** Reads the signed bytes of an `applied/v1` statement, whose signer the caller has verified. Undefined if they are malformed. */
export function appliedImagesOf(payload: Uint8Array): AppliedImages | undefined {
  const statement: unknown = parseStrict(payload)?.value;
  const predicate = at(statement, 'predicate');
  const set = textAt(listAt(statement, 'subject')[0], 'digest', 'sha256');
  const [environment, time] = [textAt(predicate, 'environment'), textAt(predicate, 'time')];
  const [record, runs] = [textAt(predicate, 'record', 'sha256'), listAt(predicate, 'runs')];
  if (at(statement, 'predicateType') !== APPLIED_TYPE || !runs.every(isRun)) return undefined;
  if (set === undefined || environment === undefined || record === undefined || !isTime(time))
    return undefined;
  const [images, storedOnly] = [textsAt(predicate, 'images'), textsAt(predicate, 'storedOnly')];
  const [application, revision] = [textAt(predicate, 'application'), textAt(predicate, 'revision')];
  return {
    ...{ statement: hash('sha256', payload), environment, set, record, time, images, runs },
    ...{ ...(application && { application }), ...(revision && { revision }) },
    ...(storedOnly.length > 0 && { storedOnly }),
  };
}

const isTime = (text: string | undefined): text is string => !Number.isNaN(Date.parse(text ?? ''));

const isRun = (run: unknown): run is ImageRun =>
  textAt(run, 'image') !== undefined &&
  ['ready', 'stored'].includes(textAt(run, 'how') ?? '') &&
  ['from', 'until'].every((name) => isTime(textAt(run, name))) &&
  ['workloads', 'sets', 'records'].every((name) => {
    const [all, texts] = [listAt(run, name), textsAt(run, name)];
    return texts.length > 0 && texts.length === all.length;
  });
