// SPDX-License-Identifier: Apache-2.0
// Reads the address and the secret of a receiver from the server's variables. No fault quotes their values.
import { readPublishUrl } from '../../../attest/ledger/publish/post.ts';
import { base64Bytes } from '../../../base/json/shape.ts';
import type { Host } from '../../../project/host.ts';
import type { Receiver } from '../receivers.ts';
import type { Send } from './attempt.ts';
import { slackBody, teamsBody, webhookBody } from './formats.ts';
import { httpSender } from './http.ts';
import { mailSender, mailSettingsOf } from './mail.ts';

/** The shortest secret that Standard Webhooks allows. */
const LEAST_KEY_BYTES = 24;

/** The function that sends to a receiver, or what is wrong with its variables. */
export function senderOf(
  { to, url, secret }: Pick<Receiver, 'to' | 'url' | 'secret'>,
  env: Host['env'],
): Send | string {
  const valueIn = (name = ''): string => env[name]?.trim() ?? '';
  const unset = [url, ...(to === 'webhook' ? [secret] : [])].find((name) => valueIn(name) === '');
  if (unset !== undefined) return `the variable ${unset} is not set`;
  if (to === 'email') {
    const settings = mailSettingsOf(valueIn(url));
    return settings === undefined
      ? `${url} must be smtp://USER:PASSWORD@HOST:PORT?from=ADDRESS&to=ADDRESS,ADDRESS`
      : mailSender(settings);
  }
  const address = readPublishUrl(valueIn(url));
  if (address === undefined) return `${url} must be an https address without a user name`;
  if (to !== 'webhook') return httpSender(address, to === 'slack' ? slackBody : teamsBody);
  const key = base64Bytes(valueIn(secret).replace(/^whsec_/, ''));
  return key === undefined || key.length < LEAST_KEY_BYTES
    ? `${secret} must be whsec_ and at least ${LEAST_KEY_BYTES} bytes in base64`
    : httpSender(address, webhookBody, key);
}
