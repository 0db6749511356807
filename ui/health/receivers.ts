// SPDX-License-Identifier: Apache-2.0
// The health checks of the receivers of notifications. A failing one is a warning, because decisions go on.
import { plural } from '../../base/text.ts';
import type { ReceiverStatus } from '../../webhook/observability/receivers.ts';
import type { HealthCheck } from '../site/index.ts';
import { checkBuilder } from './input.ts';

const NEXT =
  'Check the receiver, and that no NetworkPolicy or proxy blocks it. After a change of its variable, or HTTP 410, restart the server.';

export const receiverPart = (variable: string): string => `Notifications (${variable})`;

/** One check for each failing receiver, or one for all if none fails. */
export function receiverChecks(statuses: readonly ReceiverStatus[]): readonly HealthCheck[] {
  const failing = statuses.filter(({ failure }) => failure !== undefined);
  if (statuses.length > 0 && failing.length === 0)
    return [
      checkBuilder('Notifications')('good', `No failure is known of ${plural(statuses.length, 'receiver')}.`),
    ];
  return failing.map(({ name, failure, queued }) =>
    checkBuilder(receiverPart(name))(
      'warning',
      `Messages do not arrive: ${failure}. ${plural(queued, 'message')} ${queued === 1 ? 'waits' : 'wait'}.`,
      NEXT,
    ),
  );
}
