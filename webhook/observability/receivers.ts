// SPDX-License-Identifier: Apache-2.0
// The state of the receivers of notifications, which the web UI's thread reports, and their gauges.
import type { GaugeName, Gauges } from './gauges.ts';

/** It names the variable of a receiver, and never its address. */
export interface ReceiverStatus {
  readonly name: string;
  readonly to: string;
  /** Why messages do not arrive. Absent if the last one did. */
  readonly failure?: string | undefined;
  readonly queued: number;
  readonly dropped: number;
}

/** Returns the function that takes each new state. */
export function publishReceivers(gauges: Gauges): (statuses: readonly ReceiverStatus[]) => void {
  let current: readonly ReceiverStatus[] = [];
  const publish = (gauge: GaugeName, read: (status: ReceiverStatus) => number): void =>
    gauges.publish(gauge, () => current.map((one) => [one.name, one.to, read(one)]));
  publish('notify_up', ({ failure }) => Number(failure === undefined));
  publish('notify_queued_messages', ({ queued }) => queued);
  publish('notify_dropped_messages', ({ dropped }) => dropped);
  return (statuses) => {
    current = statuses;
  };
}
