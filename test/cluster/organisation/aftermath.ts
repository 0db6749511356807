// SPDX-License-Identifier: Apache-2.0
// What is left of the weekend: the messages that were sent, and a bundle that an auditor verifies.
import { cpSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expectParts, expectSame } from '../checks/tally.ts';
import { until } from '../registration/scene.ts';
import type { Message } from './receiver.ts';
import type { Stage } from './stage.ts';
import type { Delivered } from './weekend.ts';

export async function aftermath(stage: Stage, delivered: Delivered): Promise<void> {
  await stage.check('the receivers have got their messages, and those of the webhook are signed', () =>
    notified(stage, delivered),
  );
  await stage.removeServers();
  await stage.prometheus.running.stop('SIGKILL');
  await stage.check("an auditor verifies the version's way with one command, offline", () =>
    audit(stage, delivered),
  );
  await stage.check('every block of the guide has run', async () =>
    expectSame('unused blocks', stage.guide.unused(), []),
  );
}

async function notified({ receiver: { messages } }: Stage, { id }: Delivered): Promise<void> {
  const sentTo = (name: string) => messages.filter(({ path }) => path === `/${name}`);
  for (const [name, ...parts] of [
    ['LOG', id, 'waiting', 'alice'],
    ['LOG', id, 'applied'],
    ['LOG', 'denied', 'process.freeze'],
    ['OPS', 'denied'],
    ['PAY_CHAT', id, 'AdaptiveCard'],
  ] as const)
    await until(`${name} has a message with ${parts.join(', ')}`, () =>
      sentTo(name).some(({ body }) => parts.every((part) => body.includes(part))),
    );
  const isApplied = ({ body }: Message): boolean => /"change\.applied".*"application":"pay"/.test(body);
  await until('the first version, the second and the rollback are told', () => {
    return (
      new Set(
        sentTo('LOG')
          .filter(isApplied)
          .map(({ body }) => body),
      ).size === 3
    );
  });
  expectSame(
    'unsigned messages',
    sentTo('LOG').filter(({ isSigned }) => !isSigned),
    [],
  );
  expectSame('messages to the other team', sentTo('SHOP_CHAT'), []);
}

/** The auditor has the real clock, an empty home, and only the two folders that `deploy` has left. */
async function audit(stage: Stage, { id, output }: Delivered): Promise<void> {
  const [cwd, HOME] = [join(stage.work, '../audit'), join(stage.work, '../auditor')];
  mkdirSync(HOME);
  for (const path of [`.countersign/deployed/${id}`, `.countersign/deployed/${id}.project`])
    cpSync(join(stage.work, path), join(cwd, path), { recursive: true });
  const TIME = /^verify: .* --at (\S+)/m.exec(output)?.[1] ?? 'missing';
  const PATH = stage.terminal('alice').env['PATH'] ?? '';
  const env = { PATH, HOME, TIME, ID: id, KUBECONFIG: '/dev/null', XDG_CACHE_HOME: '', SSH_AUTH_SOCK: '' };
  const [verified = ''] = await stage.guide.run('verify', { cwd, env });
  expectParts('the result', verified, [
    'soak: ',
    'ran in "pay/staging"',
    'metric: "errors"',
    'freeze: none',
    'bob',
  ]);
}
