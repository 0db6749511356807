// SPDX-License-Identifier: Apache-2.0
// Which of two replicas scans.
import { readFileSync } from 'node:fs';
import { call, field, must } from '../api.ts';
import { expectSame } from '../checks/tally.ts';
import { waitFor } from '../process.ts';
import { type Replica, startReplica } from './replica.ts';
import { OPEN_REPORTS } from './reports.ts';
import { type AuditScene, LEASE, PATIENCE } from './scene.ts';

/** @param auditLog the audit log of the API server */
export async function election(scene: AuditScene, first: Replica, auditLog: string): Promise<void> {
  const { admin, tally } = scene;
  const second = await startReplica(scene, 'second', ['--audit-every', '3600']);
  const leaders = (): Promise<unknown[]> =>
    Promise.all([first, second].map((one) => one.metric('audit_leader')));
  const reportWrites = (): number =>
    readFileSync(auditLog, 'utf8')
      .split('\n')
      .filter((line) => /"requestURI":"[^"]*reports/.test(line)).length;
  await tally.check('a second replica does not scan while the first holds the Lease', async () => {
    const renewTime = async (): Promise<unknown> =>
      field(await must(admin, 'GET', LEASE), 'spec', 'renewTime');
    const before = await renewTime();
    await waitFor('a renewal', async () => (await renewTime()) !== before || undefined, PATIENCE);
    expectSame('leaders', await leaders(), [1, 0]);
    expectSame('scans', second.logged('complete'), []);
    return undefined;
  });
  await tally.check('the second replica takes over from one that is paused during a scan', async () => {
    // The first replica starts a scan as soon as it has created the Lease again. The second one must not create it earlier.
    second.running.signal('SIGSTOP');
    await must(admin, 'DELETE', LEASE);
    await waitFor(
      'the Lease',
      async () => (await call(admin, 'GET', LEASE)).status === 200 || undefined,
      PATIENCE,
    );
    first.running.signal('SIGSTOP');
    second.running.signal('SIGCONT');
    await waitFor('a scan of the second replica', () => second.logged('complete')[0], PATIENCE);
    return undefined;
  });
  await tally.check('the paused replica writes no report after it resumes', async () => {
    await must(admin, 'DELETE', `${OPEN_REPORTS}/namespaces/shop/reports/countersign-deployments`);
    const [writes, changes] = [reportWrites(), first.logged('following').length];
    first.running.signal('SIGCONT');
    await waitFor('the end of its term', () => first.logged('following')[changes], PATIENCE);
    expectSame('leaders', await leaders(), [0, 1]);
    expectSame('writes', reportWrites(), writes);
    return undefined;
  });
  await tally.check('a replica that stops releases the Lease, and the other one scans', async () => {
    const scans = first.logged('complete').length;
    expectSame('exit code', await second.running.stop('SIGTERM', 60_000), 0);
    const holder = String(field(await must(admin, 'GET', LEASE), 'spec', 'holderIdentity'));
    expectSame('still held', holder.startsWith('second'), false);
    await waitFor('a scan of the first replica', () => first.logged('complete')[scans], PATIENCE);
    return undefined;
  });
  await second.running.stop('SIGKILL');
}
