// SPDX-License-Identifier: Apache-2.0
// Logs through a real API server, with its own RBAC.
import { must } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { waitFor } from '../process.ts';
import type { Kubelet } from './kubelet.ts';
import { POD } from './objects.ts';
import { PATIENCE, RBAC, type Stage, wordsIn } from './stage.ts';

const LOG = `/ui/deployments/production/logs/shop/${POD}`;
const BINDINGS = `${RBAC}/clusterrolebindings`;

const bind = ({ access }: Stage, name: string, subject: object): Promise<unknown> =>
  must(access, 'POST', BINDINGS, {
    metadata: { name },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'countersign-logs' },
    subjects: [subject],
  });

/** Opens the stream of a page as its script does. `text` is everything that has arrived. */
async function follow({ url, alice }: Stage, page: string) {
  const address = /data-follow="([^"]+)"/.exec(page)?.[1]?.replaceAll('&amp;', '&') ?? '';
  const cookie = [...alice.cookies].map((pair) => pair.join('=')).join('; ');
  const { body } = await fetch(new URL(address, url), { headers: { cookie } });
  let text = '';
  void (async () => {
    for await (const chunk of body ?? []) text += Buffer.from(chunk).toString();
  })().catch(() => undefined);
  return (part: string) =>
    waitFor(`the stream has ${part}`, () => (text.includes(part) ? text : undefined), PATIENCE);
}

/** Returns the last checks, which wait until an open stream has noticed that its right has ended. */
export async function logs(stage: Stage, kubelet: Kubelet): Promise<() => Promise<void>> {
  const { access, alice, logIn, shows, check } = stage;
  kubelet.write('listening on <port> 8080');
  await check(
    'a log is refused to an administrator of the pages whom the cluster does not allow',
    async () => {
      for (const address of [LOG, `${LOG}/events`])
        expectSame(address, (await alice.get(address)).status, 403);
    },
  );
  await check(
    'a role of the cluster allows the log, of each container and from before a restart',
    async () => {
      await bind(stage, 'shop-reads-logs', { kind: 'Group', name: 'oidc:shop' });
      await shows(LOG, 'The pod is CrashLoopBackOff', 'listening on &lt;port&gt; 8080');
      await shows(`${LOG}?container=proxy&previous=true`, `the end of /containerLogs/shop/${POD}/proxy`);
      expectSame('a person outside the group', (await (await logIn('bob')).get(LOG)).status, 403);
    },
  );
  await check('that role opens no pod outside the environments of the visitor', async () => {
    const dave = await logIn('dave');
    const asked = [
      [alice, LOG.replace('shop', 'other')],
      [dave, LOG],
      [dave, LOG.replace('production', 'preview')],
    ] as const;
    expectSame(
      'statuses',
      await Promise.all(asked.map(async ([client, address]) => (await client.get(address)).status)),
      [404, 404, 404],
    );
  });
  const arrived = await follow(stage, (await alice.get(LOG)).text);
  await check('a followed log gets each new line once', async () => {
    await waitFor('the API server follows the log', () => kubelet.followers() > 0 || undefined, PATIENCE);
    kubelet.write('the first request');
    expectSame('lines', (await arrived('the first request')).match(/^data: .*/gm), [
      'data: the first request',
    ]);
  });
  await must(access, 'DELETE', `${BINDINGS}/shop-reads-logs`);
  return async () => {
    await check('a followed log ends when the role is taken away', async () => {
      expectParts('stream', await arrived('does not allow'), ['event: end', '"oidc:alice"']);
      await waitFor(
        'the request to the kubelet has ended',
        () => kubelet.followers() === 0 || undefined,
        PATIENCE,
      );
    });
    await check('a log is refused if the server may not ask about the visitor', async () => {
      await must(access, 'DELETE', `${BINDINGS}/countersign-reviews`);
      await bind(stage, 'alice-reads-logs', { kind: 'User', name: 'oidc:alice' });
      await shows(LOG, 'has not said whether you may read this log');
      const { status, text } = await alice.get(LOG);
      expectSame(
        'status, and whether the log is shown',
        [status, wordsIn(text).includes('8080')],
        [503, false],
      );
    });
  };
}
