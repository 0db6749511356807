// SPDX-License-Identifier: Apache-2.0
// What a check adds for `POST /v1/changes`: the request without the values of Secrets, so that the server can check it again by itself.
import type { ChangeOrigin } from '../../../engine/approvals/index.ts';
import { REJECTED_RULE } from '../../../engine/approvals/rejection.ts';
import { checkedProcessOf } from '../../../engine/delivery/request/process.ts';
import type { RequestContent, RequestedChange } from '../../../engine/delivery/request/request.ts';
import type { Decision, Evaluation } from '../../../engine/index.ts';
import type { Document } from '../../../engine/manifest/index.ts';
import { onlyWaits } from '../../../engine/process/waiting.ts';
import { maskSecret } from '../../../engine/replay/mask.ts';
import { unsignedChange } from '../../../project/changes/unsigned.ts';
import { WebhookError } from '../../error.ts';
import type { CheckRequest } from './request.ts';

/** For the server's second check: what its first one has added to the request. Empty for the first. */
export interface FirstCheck {
  readonly removals?: readonly string[];
  readonly asked?: ChangeOrigin;
}

export interface RequestedSet
  extends Pick<
      RequestedChange,
      'application' | 'revision' | 'sent' | 'asked' | 'purpose' | 'needsSecrets' | 'counted' | 'process'
    >,
    Pick<RequestContent, 'body' | 'removals' | 'listing' | 'objects'> {
  /** Whether the requester has named the revision. Otherwise it is the commit of their job or checkout. */
  readonly isRevisionStated: boolean;
  /** Whether only approvals, time or a lift are missing. */
  readonly onlyWaits: boolean;
}

interface CheckedRequest {
  readonly request: CheckRequest;
  readonly documents: readonly Document[];
  readonly evaluation: Evaluation;
  readonly asked: ChangeOrigin;
}

/**
 * @param checkMasked reads the stored form of the request, and decides on it with the same rules
 * @throws {WebhookError} REQUEST_SHAPE | CHANGE_REFUSED @throws {EngineError} INPUT_SHAPE | INPUT_TOO_LARGE
 */
export function requestedSetOf(
  { request, documents, evaluation, asked }: CheckedRequest,
  checkMasked: (body: string) => Decision,
): RequestedSet {
  const { application, purpose } = request;
  const { decision, set, approvalRule } = evaluation;
  if (application === undefined)
    throw new WebhookError('REQUEST_SHAPE', 'a change must name its "application"');
  // Only a rejection of the bare objects makes a check fall back to a set of version 1.
  const rejected = decision.findings.find(({ rule }) => rule === REJECTED_RULE);
  if (set.heading === undefined)
    throw new WebhookError('CHANGE_REFUSED', rejected?.message ?? 'it is rejected', {
      hint: rejected?.remedy ?? 'change the objects',
    });
  const body = maskedBody(request, documents);
  const { listing, objects } = unsignedChange(evaluation, documents);
  const { revision } = set.heading;
  const process = checkedProcessOf(evaluation);
  return {
    ...{
      application,
      asked,
      body,
      listing,
      sent: request.setDigest,
      objects: Buffer.from(objects).toString(),
    },
    ...(revision !== undefined && { revision }),
    ...(purpose && { purpose }),
    ...(process && { process }),
    ...(!haveSameResults(decision, checkMasked(body)) && { needsSecrets: true }),
    isRevisionStated: request.revision !== undefined,
    onlyWaits: onlyWaits({ ...decision, approvalRule, process: evaluation.process }),
    counted: approvalRule?.got ?? [],
    removals: set.entries.flatMap(({ id, digest }) => (digest === undefined ? [id] : [])),
  };
}

/** The request with its objects as JSON, and each value of a Secret replaced by a mask. Comments are gone too, as they may hold such values. */
function maskedBody({ purpose, ...request }: CheckRequest, documents: readonly Document[]): string {
  const files = [...Map.groupBy(documents, ({ file }) => file)].map(([name, own]) => ({
    name,
    content: Buffer.concat(own.flatMap((one) => [maskSecret(one), NEWLINE])).toString('base64'),
  }));
  return JSON.stringify({
    apiVersion: 'countersign.dev/v1alpha1',
    kind: 'CheckRequest',
    ...request,
    ...purpose,
    files,
  });
}

const NEWLINE = Buffer.from('\n');

/** Whether two decisions have the same results for the same rules and objects. */
function haveSameResults(one: Decision, other: Decision): boolean {
  const results = ({ findings }: Decision): string =>
    findings
      .map(({ rule, result, object, waiver }) => JSON.stringify([rule, result, object, waiver]))
      .sort()
      .join();
  return results(one) === results(other);
}
