// SPDX-License-Identifier: Apache-2.0
// A pipeline that delivers one small application after another to the protected namespace `bank`. Every second one has a Service, which
// the webhook allows and a quota then refuses.
import { setTimeout as sleep } from 'node:timers/promises';
import { type Access, call, must } from '../cluster/api.ts';
import type { Office } from '../cluster/delivery/office.ts';
import { waitFor } from '../cluster/process.ts';
import { createNamespace } from '../cluster/workloads.ts';

export const BANK = 'bank';
const PATH = `/api/v1/namespaces/${BANK}`;

/** An approved set whose objects were all sent to the API server. Each object has a name of its own. */
export interface Delivered {
  readonly set: string;
  readonly names: readonly string[];
  readonly isRefused: boolean;
}

/** Nobody approves the quota, so it is drift during the whole run. */
export async function createBank(access: Access): Promise<void> {
  await createNamespace(access, BANK);
  await must(access, 'POST', `${PATH}/resourcequotas`, {
    metadata: { name: 'none' },
    spec: { hard: { services: '0' } },
  });
}

export async function deliver(office: Office, access: Access, turn: number): Promise<Delivered> {
  const named = (kind: string, name: string) => ({
    apiVersion: 'v1',
    kind,
    metadata: { name: `${name}-${turn}`, namespace: BANK },
  });
  const isRefused = turn % 2 === 0;
  const objects = [
    named('ConfigMap', 'first'),
    isRefused
      ? { ...named('Service', 'refused'), spec: { ports: [{ port: 80 }] } }
      : named('ConfigMap', 'second'),
  ];
  const { set, bundle } = await office.approve(objects, { checkFlags: ['--application', `till-${turn}`] });
  await office.must('publish', bundle);
  for (const object of objects) {
    const send = async (): Promise<true | undefined> => {
      await sleep(1000);
      const answer = await call(access, 'POST', `${PATH}/${object.kind.toLowerCase()}s`, object).catch(
        () => undefined,
      );
      return (
        (answer !== undefined && (isStoredBy(answer.status) || answer.message.includes('exceeded quota'))) ||
        undefined
      );
    };
    await waitFor(`${object.metadata.name} is stored or refused`, send, { patienceMs: 300_000 });
  }
  return { set, names: objects.map(({ metadata }) => metadata.name), isRefused };
}

/** A killed API server may store an object without an answer. The next attempt then meets a conflict. */
export const isStoredBy = (status: number): boolean => status === 201 || status === 409;
