// SPDX-License-Identifier: Apache-2.0
// For commands that sign a statement for the webhook, such as a rollback or a revocation: tells the signer when it takes effect. That is
// only in a protected environment, and only after the file is published to a record source.

import { oneLine } from '../../../base/escape/log.ts';
import { isProtected } from '../../../engine/config/delivery.ts';
import { UsageError } from '../../exit.ts';
import { hasServer } from '../../server/find.ts';
import type { SigningContext } from '../context.ts';
import type { StoredStatement } from '../signing.ts';

/** @throws {UsageError} if the environment requires no record, because nothing reads the statement there */
export function refuseUnprotected({ environment }: SigningContext, what: string): void {
  if (isProtected(environment)) return;
  throw new UsageError(
    `environment ${JSON.stringify(environment.name)} requires no record, so ${what} has no effect there`,
    'apply the objects as usual, or set "require: [policy, record]" for the environment',
  );
}

/** Says how a signed file reaches the webhook. A file on the signer's machine changes nothing in a cluster. */
export function hintToPublish(
  { name: file, isSent }: StoredStatement,
  { found, environment, io }: SigningContext,
): void {
  const [source] = found.project.recordSources ?? [];
  if (isSent || !isProtected(environment) || source === undefined) return;
  const when = hasServer(found.project, environment)
    ? 'it takes effect when the server has it'
    : 'the webhook must read it';
  io.err(`hint: ${when}: countersign publish ${oneLine(file)}\n`);
}
