// SPDX-License-Identifier: Apache-2.0
// A check of `countersign doctor`: whether the API server reaches the webhook. It sends a dry run, which takes the path of a real request
// through network, Service and certificate.

import { textAt } from '../../base/json/fields.ts';
import { ClusterError } from '../../kube/error.ts';
import { foreignFiltersOf } from './configuration.ts';
import { type Diagnosis, diagnosesFor } from './diagnosis.ts';
import { type Api, rulesMatch } from './objects.ts';

/** Longer than the 30 seconds that a webhook may take. */
const WITHIN_MS = 40_000;
const { ok, fail, unknown } = diagnosesFor('reachable');

/**
 * Asks the API server to create an empty ConfigMap as a dry run. Success proves nothing if the request could skip the webhook, for example
 * through selectors or conditions that somebody has added (`foreignFiltersOf`).
 * @param namespace a namespace that the webhook evaluates
 */
export async function probeWebhook(
  api: Api,
  webhook: unknown,
  namespace: string | undefined,
): Promise<Diagnosis> {
  if (
    namespace === undefined ||
    foreignFiltersOf(webhook).length > 0 ||
    !rulesMatch(webhook, '', 'configmaps', 'CREATE') ||
    textAt(webhook, 'failurePolicy') !== 'Fail'
  )
    return unknown(
      'a dry run would prove nothing with this configuration',
      'correct the configuration first',
    );
  const path = `/api/v1/namespaces/${namespace}/configmaps?dryRun=All`;
  const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'countersign-doctor-' } };
  try {
    const { status } = await api.ask({ method: 'POST', path, body, withinMs: WITHIN_MS });
    return status < 300 ? answered(namespace) : unknown(`the dry run ended with HTTP ${status}`, 'try again');
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    return classifyRefusal(error.message, `"${textAt(webhook, 'name')}`, namespace);
  }
}

const answered = (namespace: string): Diagnosis =>
  ok(`the webhook answered a dry run in namespace ${JSON.stringify(namespace)}`);

/**
 * Classifies a refused dry run by the API server's message. A denial by a rule proves that the webhook works, whereas an error of the
 * webhook is a failure.
 */
function classifyRefusal(message: string, quotedName: string, namespace: string): Diagnosis {
  const reason = message.replace(/^.*?HTTP \d+: "(.*)"$/, '$1').replaceAll('\\"', '"');
  const wayOut =
    'read the log and /readyz of the server; docs/operate/recovery.md#everything-is-denied says how to switch the webhook off';
  // The API server words HTTP 401 like this, which is the answer of a server with --client-ca.
  const lacksCertificate = reason.includes('provide credentials');
  if (reason.includes(`failed calling webhook ${quotedName}`))
    return fail(
      `every evaluated request is refused: ${reason}`,
      lacksCertificate
        ? `the API server must send a client certificate that --client-ca and --client-name accept; ${wayOut}`
        : wayOut,
    );
  // The client drops a long reason from its error, which leaves only the status. Only a denial with many findings is that long.
  if (message.endsWith('HTTP 403')) return answered(namespace);
  if (!reason.includes(`admission webhook ${quotedName}`))
    return unknown(
      `the dry run did not get as far as the webhook: ${reason}`,
      `run this as a user who may create ConfigMaps in namespace ${namespace}`,
    );
  // The webhook answered: 403 is a denial by a rule, and any other status is an error of the webhook.
  return message.includes('HTTP 403')
    ? answered(namespace)
    : fail(`the webhook answers, but cannot decide: ${reason}`, wayOut);
}
