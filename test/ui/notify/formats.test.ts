// SPDX-License-Identifier: Apache-2.0
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { SMTPServer } from 'smtp-server';
import { at } from '../../../base/json/fields.ts';
import { parseJson } from '../../../base/json/parse.ts';
import type { Receiver } from '../../../ui/notify/receivers.ts';
import { senderOf } from '../../../ui/notify/send/address.ts';
import type { LinkedMessage } from '../../../ui/notify/send/formats.ts';
import { mailSettingsOf } from '../../../ui/notify/send/mail.ts';
import { SECRET, startReceiver, verified } from './receiver.ts';

const MESSAGE: LinkedMessage = {
  id: 'msg_1',
  event: 'waiting',
  time: '2026-12-17T14:30:00.000Z',
  title: 'production: <!channel> [a](https://a.example) {{DATE(x)}}\r\nBcc: eve@a.example',
  requester: 'alice',
  missing: [{ kind: 'soak', text: 'a soak', who: ['bob'], notBefore: '2026-12-17T16:30:00.000Z' }],
  url: 'https://pages.example/ui?a=1&b=2',
};
const TITLE = 'production: <!channel> [a](https://a.example) {{DATE(x)}}\\nBcc: eve@a.example';
const LINES = [
  'Requested by alice.',
  'Missing: a soak, not before 2026-12-17 16:30 UTC. Who can lift it: bob.',
];

let receiver: Awaited<ReturnType<typeof startReceiver>>;
beforeAll(async () => {
  receiver = await startReceiver();
});
afterAll(() => receiver.close());

async function send(to: Receiver['to'], URL: string | undefined, KEY = SECRET) {
  const sender = senderOf({ to, url: 'URL', secret: 'KEY' }, { URL, KEY });
  return typeof sender === 'string' ? sender : sender(MESSAGE, new Date(), new AbortController().signal);
}

describe('a notification', () => {
  it('reaches a webhook with a signature that the library of Standard Webhooks accepts', async () => {
    expect(await send('webhook', receiver.url)).toBeUndefined();
    const { event, time, ...data } = MESSAGE;
    expect(receiver.received.splice(0).map((one) => [one.headers['webhook-id'], verified(one)])).toEqual([
      ['msg_1', { type: 'change.waiting', timestamp: time, data }],
    ]);
  });

  it("reaches Slack with a user's mentions and links as text", async () => {
    await send('slack', receiver.url);
    const title = TITLE.replace('<!channel>', '&lt;!channel&gt;');
    const link = {
      type: 'mrkdwn',
      text: '<https://pages.example/ui?a=1&amp;b=2|Open in Countersign>',
      verbatim: true,
    };
    expect(parseJson(receiver.received.pop()?.body ?? '')).toEqual({
      ...{ text: title, mrkdwn: false, parse: 'none', unfurl_links: false, unfurl_media: false },
      blocks: [...[title, ...LINES].map((text) => ({ type: 'plain_text', text, emoji: false })), link].map(
        (text) => ({ type: 'section', text }),
      ),
    });
  });

  it('reaches Teams as an Adaptive Card without Markdown and functions', async () => {
    await send('teams', receiver.url);
    const runs = [{ text: TITLE.replace('{{', '{ {'), weight: 'Bolder' }, ...LINES.map((text) => ({ text }))];
    const content = {
      ...{ type: 'AdaptiveCard', version: '1.4' },
      body: runs.map((run) => ({ type: 'RichTextBlock', inlines: [{ type: 'TextRun', ...run }] })),
      actions: [{ type: 'Action.OpenUrl', title: 'Open in Countersign', url: MESSAGE.url }],
    };
    expect(parseJson(receiver.received.pop()?.body ?? '')).toEqual({
      type: 'message',
      attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', content }],
    });
  });

  it('reaches a mail server with STARTTLS and a login, and a line break in it adds no header', async () => {
    const mails: { user: unknown; to: string[]; source: string }[] = [];
    const server = new SMTPServer({
      ...{ disableReverseLookup: true, logger: false },
      onAuth: ({ username, password }, _, done) =>
        password === 'p@ss' ? done(null, { user: username }) : done(new Error(`wrong: ${password}`)),
      onRcptTo: ({ address }, _, done) => done(address.startsWith('gone') ? new Error('unknown') : null),
      onData: async (stream, { user, envelope }, done) => {
        mails.push({ user, to: envelope.rcptTo.map(({ address }) => address), source: await text(stream) });
        done();
      },
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const address = server.server.address();
    const place = `127.0.0.1:${typeof address === 'object' ? address?.port : 0}?from=cs@shop.example&to=a+b@shop.example`;
    const results = await Promise.all([
      send('email', `smtp://me:p%40ss@${place},gone@shop.example`),
      send('email', `smtp://me:other@${place}`),
    ]);
    await new Promise<void>((resolve) => server.close(resolve));
    expect(results).toEqual([
      { why: 'the mail server refused 1 of 2 recipients', kind: 'partly', deferred: [] },
      { why: 'the mail server answered 535' },
    ]);
    expect(mails.map(({ user, to }) => [user, to])).toEqual([['me', ['a+b@shop.example']]]);
    const [head = '', ...body] = mails[0]?.source.split('\r\n\r\n') ?? [];
    expect(head.match(/^[\w-]+(?=:)/gm)?.sort()).toEqual(
      'Auto-Submitted Content-Transfer-Encoding Content-Type Date From MIME-Version Message-ID Subject To'.split(
        ' ',
      ),
    );
    expect(head).toContain('Message-ID: <msg_1@shop.example>');
    expect(body[1]?.replaceAll('=\r\n', '')).toBe(LINES.join('\r\n'));
  });

  it('does not reach a mail server whose certificate does not verify, and says so', async () => {
    const server = new SMTPServer({ secure: true, logger: false }).on('error', () => undefined);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const port = at(server.server.address(), 'port');
    const result = await send('email', `smtps://127.0.0.1:${port}?from=a@a.example&to=b@a.example`);
    await new Promise<void>((resolve) => server.close(resolve));
    expect(result).toEqual({
      why: 'the certificate of the mail server does not verify (name a private CA in NODE_EXTRA_CA_CERTS)',
    });
  });

  it.each([
    ['smtp://mail.example', { host: 'mail.example', port: 587, secure: false, requireTLS: true }],
    ['smtps://mail.example', { host: 'mail.example', port: 465, secure: true, requireTLS: true }],
    ['smtp://[::1]:80', { host: '::1', port: 80, secure: false, requireTLS: false }],
  ])('requires TLS of a mail server unless it is on this machine: %s', (server, connection) => {
    expect(mailSettingsOf(`${server}?from=a@a.example&to=b@a.example&ignoreTLS=true`)?.connection).toEqual({
      ...connection,
      tls: { rejectUnauthorized: connection.requireTLS },
    });
  });

  it.each<[Receiver['to'], string | undefined, string, string]>([
    ['slack', undefined, '', 'the variable URL is not set'],
    ['teams', 'http://teams.example/secret', '', 'URL must be an https address without a user name'],
    ['webhook', 'https://hooks.example', '', 'the variable KEY is not set'],
    [
      'webhook',
      'https://hooks.example',
      'whsec_c2hvcnQ=',
      'KEY must be whsec_ and at least 24 bytes in base64',
    ],
    [
      'email',
      'smtp://mail.example?from=a@a.example',
      '',
      'URL must be smtp://USER:PASSWORD@HOST:PORT?from=ADDRESS&to=ADDRESS,ADDRESS',
    ],
  ])('to %s at %s is not sent, and the fault quotes no value', (to, URL, KEY, fault) => {
    expect(senderOf({ to, url: 'URL', secret: 'KEY' }, { URL, KEY })).toBe(fault);
  });
});
