// SPDX-License-Identifier: Apache-2.0
// The question about the images of an environment, and its answer. A ledger and a server answer alike, and the asker verifies both.
import { AttestError } from '../../attest/error.ts';
import { at, listAt, textAt, textsAt } from '../../base/json/fields.ts';
import { parseStrict } from '../../base/json/strict.ts';
import type { Project } from '../../engine/config/project.ts';
import { type ProvedEvidence, readEvidence, serverKeysOf } from '../../engine/process/evidence.ts';
import { wantedSoaksMs } from '../../engine/process/stages.ts';
import type { EvidenceQuery } from '../ledger/evidence.ts';
import type { ServerRequest } from '../server/connection.ts';

const EVIDENCE_PATH = '/v1/applied?about=images';

export interface EvidenceQuestion {
  readonly name: string;
  readonly images: readonly string[];
  /**
   * Set in a poll, which also asks about the images of the sets in force. It is the `version` of the last answer, or empty. The answer
   * has neither `revoked` nor `records` if its version is the same.
   */
  readonly version?: string;
}

export interface EvidenceAnswer {
  readonly name: string;
  readonly version: string;
  /** The digests of all revoked sets and records. They can only deny, so no signature covers them. */
  readonly revoked?: readonly string[];
  /** Signed `applied/v1` statements with their proofs. */
  readonly records?: readonly unknown[];
}

/** Answers each question, in their order. Rejects if it cannot answer one of them. */
export type EvidenceReader = (questions: readonly EvidenceQuestion[]) => Promise<readonly EvidenceAnswer[]>;

const TIMEOUT_MS = 30_000;

/** Asks a server that has proved its key. Rejects with {AttestError} SERVER_* */
export async function askServer(
  questions: readonly EvidenceQuestion[],
  send: (request: ServerRequest) => Promise<Uint8Array>,
): Promise<readonly EvidenceAnswer[]> {
  const request = {
    apiVersion: 'countersign.dev/v1alpha1',
    kind: 'EvidenceRequest',
    environments: questions,
  };
  const resultName = `statements about ${JSON.stringify(questions[0]?.name)}`;
  const body = await send({
    ...{ path: EVIDENCE_PATH, body: Buffer.from(JSON.stringify(request)), resultName, timeoutMs: TIMEOUT_MS },
  });
  const answers = listAt(parseStrict(body)?.value, 'environments');
  return questions.map((question, index) => {
    const [answer, { name }] = [answers[index], question];
    const [version, records] = [textAt(answer, 'version'), at(answer, 'records')];
    if (textAt(answer, 'name') === name && version !== undefined) {
      if (Array.isArray(records) && Array.isArray(at(answer, 'revoked')))
        return { name, version, records, revoked: textsAt(answer, 'revoked') };
      if (version === question.version) return { name, version };
    }
    throw new AttestError('SERVER_ANSWER', `the server's answer about ${JSON.stringify(name)} is malformed`, {
      hint: 'use the same version of countersign in all clusters',
    });
  });
}

/** The search for the images of an environment. @throws {AttestError} TRUST_SHAPE if the Project names no key of its server */
export function queryOf(
  project: Project,
  { name, images }: EvidenceQuestion,
  revoked: readonly string[],
): EvidenceQuery {
  const [keys, soaksMs] = [serverKeysOf(name, project), wantedSoaksMs(project, name)];
  if (keys.length === 0)
    throw new AttestError(
      'TRUST_SHAPE',
      `the Project names no key of the server of ${JSON.stringify(name)}`,
      {
        hint: 'run countersign install in its cluster, or list the key under trust.keys and webhookKeys',
      },
    );
  return {
    environment: name,
    images,
    keys,
    revoked,
    soakMs: soaksMs.length === 0 ? undefined : Math.max(...soaksMs),
  };
}

/** Verifies the statements of an answer. */
export function provedAnswer(
  { name, records = [], revoked = [] }: EvidenceAnswer,
  project: Project,
  now: Date,
): ProvedEvidence {
  const files = records.map((record) => Buffer.from(JSON.stringify(record)));
  const proved = readEvidence(files, { project, at: now });
  const applied = proved.evidence.applied.filter(({ environment }) => environment === name);
  return {
    ...proved,
    evidence: { applied, revoked: revoked.map((digest) => ({ environment: name, digest })) },
  };
}
