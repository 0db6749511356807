// SPDX-License-Identifier: Apache-2.0
// One pass over the ledger for one receiver. It works on a copy of the receiver's position, which is stored with the new messages.
import { DAY_MS, HOUR_MS } from '../../../base/units.ts';
import type { ReadCheck } from '../../changes/checks.ts';
import type { TrustedRecordKeys } from '../../changes/keys.ts';
import type { Site, Stage } from '../../site/index.ts';
import { digestOf, type Message } from '../message.ts';
import type { KnownChange, Position } from '../progress.ts';
import type { Receiver } from '../receivers.ts';

/** Nothing but a new record moves a change out of these stages. */
export const ENDED: readonly Stage[] = ['denied', 'expired', 'superseded', 'rolled-back', 'revoked'];
export const IN_FORCE: readonly Stage[] = ['applying', 'admitted', 'applied'];

export interface PassSources {
  readonly site: Site;
  readonly receiver: Receiver;
  readonly keys: TrustedRecordKeys;
  readonly check: ReadCheck;
}

export interface Pass extends PassSources {
  readonly now: Date;
  readonly messages: readonly Message[];
  known(environment: string, set: string): KnownChange | undefined;
  remember(change: Omit<KnownChange, 'atMs'>): void;
  wants(environment: string, word: string): boolean;
  /** The id of this receiver's message about something. */
  idOf(...parts: readonly unknown[]): string;
  /** Queues a message. Of those with an equal `repeat`, one an hour is queued. */
  add(message: Message, repeat?: readonly unknown[]): void;
  result(): Pick<Position, 'changes' | 'recent'>;
}

export function beginPass(sources: PassSources, position: Pick<Position, 'changes' | 'recent'>): Pass {
  const { receiver, site } = sources;
  const now = site.host.now();
  const changes = new Map(position.changes.map((one) => [`${one.set} ${one.environment}`, one]));
  const recent = new Map(position.recent);
  const messages: Message[] = [];
  const isKept = ({ environment, stage, atMs }: KnownChange): boolean =>
    receiver.wants.has(environment) &&
    (IN_FORCE.includes(stage) || now.getTime() - atMs < (ENDED.includes(stage) ? 1 : 30) * DAY_MS);
  return {
    ...sources,
    now,
    messages,
    known: (environment, set) => changes.get(`${set} ${environment}`),
    remember: (one) => void changes.set(`${one.set} ${one.environment}`, { ...one, atMs: now.getTime() }),
    wants: (environment, word) => receiver.wants.get(environment)?.has(word) === true,
    idOf: (...parts) => `msg_${digestOf(receiver.key, ...parts)}`,
    add(message, repeat) {
      if (repeat !== undefined) {
        const [digest, atMs] = [digestOf(...repeat), Date.parse(message.time)];
        if (Math.abs(atMs - (recent.get(digest) ?? -Infinity)) < HOUR_MS) return;
        recent.set(digest, atMs);
      }
      messages.push(message);
    },
    result() {
      // Records are read in their order, so the newest message says how far the time has come, also while a backlog is read.
      const newestMs = [...recent.values()].reduce((a, b) => Math.max(a, b), 0);
      return {
        changes: [...changes.values()].filter(isKept),
        recent: [...recent].filter(([, atMs]) => Math.min(newestMs, now.getTime()) - atMs < HOUR_MS),
      };
    },
  };
}
