// SPDX-License-Identifier: Apache-2.0
// Fetches and reads the server's `/metrics`, from which `countersign doctor` learns what only the running server knows.
import { agentFor } from '../../attest/oci/proxy.ts';
import { textAt } from '../../base/json/fields.ts';
import { ClusterError } from '../../kube/error.ts';
import { send } from '../../kube/request.ts';
import type { GaugeName } from '../observability/gauges.ts';
import type { StoredConfiguration } from '../registration/stored.ts';

/** How to reach `/metrics`. Without a URL, the URL of the webhook is used if it has one. */
export interface MetricsAccess {
  readonly url?: string;
  readonly token?: string;
}

/** The metrics in Prometheus' text format, or why they could not be read. */
export type FetchedMetrics = { readonly text: string } | { readonly why: string; readonly hint: string };

const WITHIN_MS = 10_000;

/** Fetches the metrics. The server must present a certificate that the API server would accept. */
export async function fetchMetrics(
  { webhooks: [webhook], caBundle }: StoredConfiguration,
  { url, token }: MetricsAccess,
): Promise<FetchedMetrics> {
  const [namespace, name] = ['namespace', 'name'].map((field) =>
    textAt(webhook, 'clientConfig', 'service', field),
  );
  const address = URL.parse('/metrics', url ?? textAt(webhook, 'clientConfig', 'url'));
  if (address === null)
    return {
      why: 'the metrics of the server cannot be reached from here',
      hint: `run kubectl port-forward --namespace ${namespace} service/${name} 8443:443, and add --metrics https://127.0.0.1:8443`,
    };
  const options = {
    ca: caBundle,
    ...(name === undefined ? {} : { servername: `${name}.${namespace}.svc` }),
    headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
  };
  try {
    const { status, body } = await send(
      address,
      { ...options, agent: agentFor(address, WITHIN_MS) },
      WITHIN_MS,
    );
    if (status === 200) return { text: body.toString('utf8') };
    return {
      why: `${address.href} answered HTTP ${status}`,
      hint: 'give the token of the server with --metrics-token-file FILE',
    };
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    return {
      why: `${address.href} does not answer`,
      hint: 'name an address of the server with --metrics URL',
    };
  }
}

/** The series of one gauge. The values of their labels keep their escapes. */
export function seriesIn(
  metrics: string,
  gauge: GaugeName,
): readonly { readonly labels: Readonly<Record<string, string>>; readonly value: number }[] {
  const lines = metrics.matchAll(new RegExp(`^countersign_${gauge}(?:\\{(.*)\\})? (\\S+)$`, 'gm'));
  return [...lines].map(([, labels = '', value]) => ({
    labels: Object.fromEntries(
      [...labels.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)].map(([, key = '', text = '']) => [key, text]),
    ),
    value: Number(value),
  }));
}
