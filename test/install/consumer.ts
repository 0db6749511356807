// SPDX-License-Identifier: Apache-2.0
// A program of somebody who installed the package. run.ts copies it into an empty folder, checks its types and runs it.
import { get } from 'node:https';
import { CountersignError, check, compare, type Decision, openServer, verifyRecord } from 'countersign';

const expect = (what: string, isTrue: boolean): void => {
  if (!isTrue) throw new Error(`expected: ${what}`);
};

const decision: Decision = await check({ manifests: ['pod.yaml'], policies: ['policy'] });
expect('a denial', decision.verdict === 'deny' && decision.findings[0]?.location?.file === 'pod.yaml');

const code = await check({ manifests: ['gone.yaml'] }).catch((error: unknown) =>
  error instanceof CountersignError ? error.code : error,
);
expect('an error code', code === 'INPUT_UNREADABLE');

const asked = { record: 'record.json', trust: '.countersign/trust.json', environment: 'shop' };
const { verified, checks, decided } = await verifyRecord({ ...asked, manifests: ['map.yaml'] });
expect(`a record that holds: ${JSON.stringify(checks)}`, verified && decided?.verdict === 'allow');
expect('a record of other objects', !(await verifyRecord({ ...asked, manifests: ['pod.yaml'] })).verified);

const compared = await compare({ approved: ['pod.yaml', 'map.yaml'], given: ['pod.yaml'] });
expect('a comparison', compared.objects.map(({ result }) => result).join() === 'missing,same');

const server = await openServer({ state: 'state' });
const status = await new Promise((resolve, reject) => {
  get(`${server.url}/healthz`, { ca: server.ca }, (response) => resolve(response.resume().statusCode)).on(
    'error',
    reject,
  );
});
expect('a healthy server', status === 200);
await server.close();
console.log('the library works');
