// SPDX-License-Identifier: Apache-2.0
import { globSync, readFileSync } from 'node:fs';
import { field } from './api.ts';

/** One finished write, as the API server's audit log tells it. */
export interface AuditEvent {
  /** When the request arrived. */
  readonly time: string;
  readonly user: string;
  /** The user that `user` acted as. Admission sees only this one. */
  readonly impersonated: string | undefined;
  readonly verb: string;
  /** With the subresource, such as `pods/status`. */
  readonly resource: string;
  readonly namespace: string;
  readonly name: string;
  readonly status: number;
  /** Why the write failed; empty if it succeeded. */
  readonly message: string;
  readonly isDryRun: boolean;
  /** The id and the verdict of the webhook's decision; undefined if the API server got none. */
  readonly decision: string | undefined;
  readonly verdict: string | undefined;
}

/** Reads the audit log, with the files that the API server has rotated away. */
export function readAuditLog(file: string): AuditEvent[] {
  return globSync(file.replace(/\.log$/, '*.log'))
    .sort()
    .flatMap((one) => readFileSync(one, 'utf8').split('\n').slice(0, -1))
    .map((line) => eventOf(JSON.parse(line)));
}

function eventOf(event: unknown): AuditEvent {
  const text = (...path: string[]): string | undefined => field(event, ...path)?.toString();
  return {
    time: text('requestReceivedTimestamp') ?? '',
    user: text('user', 'username') ?? '',
    impersonated: text('impersonatedUser', 'username'),
    verb: text('verb') ?? '',
    resource: [text('objectRef', 'resource'), text('objectRef', 'subresource')].filter(Boolean).join('/'),
    namespace: text('objectRef', 'namespace') ?? '',
    name: text('objectRef', 'name') ?? '',
    status: Number(text('responseStatus', 'code')),
    message: text('responseStatus', 'message') ?? '',
    isDryRun: text('requestURI')?.includes('dryRun=All') ?? false,
    decision: text('annotations', 'admit.countersign.dev/decision'),
    verdict: text('annotations', 'admit.countersign.dev/verdict'),
  };
}
