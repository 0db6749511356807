// SPDX-License-Identifier: Apache-2.0
// The check of `doctor` on the server's rights. The cluster part `guard` runs the access reviews and the printed commands.
import { describe, expect, it } from '@jest/globals';
import { ClusterError } from '../../kube/error.ts';
import { checkReading, type ReadingExamination } from '../../webhook/doctor/reading.ts';

const SUBJECT = '--serviceaccount=countersign:countersign';
const UNREAD = { why: 'the metrics are private', hint: 'add a token' };
const pod = (...args: string[]) => ({
  metadata: { namespace: 'countersign' },
  spec: { serviceAccountName: 'countersign', containers: [{ args }] },
});
const unreadable = (group: string, resource: string, namespace: string, why = 'forbidden'): string =>
  `countersign_unreadable_resources{environment="a",group="${group}",resource="${resource}",namespace="${namespace}",why="${why}"} 1`;

async function linesOf(changes: Partial<ReadingExamination>): Promise<readonly string[]> {
  const results = await checkReading({
    api: { ask: () => Promise.reject(new ClusterError('CLUSTER_REFUSED', 'HTTP 403')) },
    ...{ namespaces: ['shop'], pods: [], metrics: UNREAD },
    usualAccount: { namespace: 'countersign', name: 'countersign' },
    ...changes,
  });
  return results.flatMap(({ result, message, details = [] }) => [
    `${result}: ${message.split(', so')[0]}`,
    ...details,
  ]);
}

describe('doctor on reading back', () => {
  it('prints each right that the server misses, with the commands that grant it', async () => {
    const text = [
      unreadable('', 'pods', 'shop'),
      unreadable('shop.example', 'machines', 'bank'),
      unreadable('shop.example', 'fleets', ''),
      unreadable('metrics.example', 'samples', 'shop', 'unavailable'),
      unreadable('', '$(id)', 'shop'),
    ].join('\n');
    const role = 'countersign-reader-fleets.shop.example';
    expect(await linesOf({ metrics: { text } })).toEqual([
      'fail: the server may not list and watch pods in namespace "shop"',
      `kubectl create rolebinding countersign-reader-added --namespace=shop --clusterrole=countersign-reader ${SUBJECT}`,
      'fail: the server may not list and watch machines.shop.example in namespace "bank"',
      `kubectl patch clusterrole countersign-reader --type=json --patch='[{"op":"add","path":"/rules/-","value":{"apiGroups":["shop.example"],"resources":["machines"],"verbs":["list","watch"]}}]'`,
      'fail: the server may not list and watch fleets.shop.example in the whole cluster',
      `kubectl create clusterrole ${role} --verb=list,watch --resource=fleets.shop.example`,
      `kubectl create clusterrolebinding ${role} --clusterrole=${role} ${SUBJECT}`,
      'warn: the API server fails to list samples.metrics.example in namespace "shop"',
    ]);
  });

  it.each<[string, Partial<ReadingExamination>]>([
    [
      'ok: the server reports no resource that it cannot read',
      { metrics: { text: 'countersign_cluster_connection 1' } },
    ],
    [
      'warn: the server has no connection to the cluster',
      { metrics: { text: 'countersign_cluster_connection 0' } },
    ],
    ['warn: the server has no connection to the cluster', { pods: [pod('serve')] }],
    [
      'warn: the rights of the server are not known: the metrics are private',
      { pods: [pod('serve', '--in-cluster')] },
    ],
  ])('says %s', async (line, changes) => {
    expect(await linesOf(changes)).toEqual([line]);
  });
});
