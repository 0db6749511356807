// SPDX-License-Identifier: Apache-2.0
// Sends a message as plain e-mail over SMTP. It is the only file that loads the mail library, on first use.
import { createRequire } from 'node:module';
import { errorField } from '../../../base/error.ts';
import { isLoopback } from '../../../base/proxy.ts';
import { ATTEMPT_MS, type Failure, type Send, unreachable } from './attempt.ts';
import { textOf } from './formats.ts';

const load = createRequire(import.meta.url);
const MAILBOX = /^[^\s\p{C}@<>(),;:"\\]+@[\w.-]+$/u;

/** Reads `smtp://USER:PASSWORD@HOST:PORT?from=…&to=…,…`. Undefined if the text has another form. */
export function mailSettingsOf(text: string) {
  const url = URL.parse(text);
  // `isLoopback` expects the normal form of a host, which only the parser of http gives.
  const server = url && URL.parse(`http://${url.host}`);
  if (url === null || server === null || !/^smtps?:$/.test(url.protocol)) return undefined;
  // A query reads `+` as a space, and an address has no spaces.
  const query = new URLSearchParams(url.search.replaceAll('+', '%2B'));
  const [from, to] = [query.get('from') ?? '', query.getAll('to').flatMap((list) => list.split(','))];
  const [user, pass] = [url.username, url.password].map(decoded);
  if (to.length === 0 || ![from, ...to].every((one) => MAILBOX.test(one))) return undefined;
  if (user === undefined || pass === undefined) return undefined;
  const secure = url.protocol === 'smtps:';
  const connection = {
    host: server.hostname.replace(/^\[|\]$/g, ''),
    port: Number(url.port || (secure ? 465 : 587)),
    secure,
    ...(isLoopback(server) ? { ignoreTLS: true } : { requireTLS: true }),
    // Set explicitly, so that NODE_TLS_REJECT_UNAUTHORIZED=0 cannot switch it off.
    tls: { rejectUnauthorized: true },
    ...(user !== '' && { auth: { user, pass } }),
  };
  return { connection, from, to };
}

function decoded(text: string): string | undefined {
  try {
    return decodeURIComponent(text);
  } catch {
    return undefined;
  }
}

export const mailSender =
  ({ connection, from, to }: NonNullable<ReturnType<typeof mailSettingsOf>>): Send =>
  async (message) => {
    const { title, lines } = textOf(message);
    const limits = { connectionTimeout: ATTEMPT_MS, greetingTimeout: ATTEMPT_MS, socketTimeout: ATTEMPT_MS };
    try {
      const { createTransport }: typeof import('nodemailer') = load('nodemailer');
      const { rejected = [] } = await createTransport({
        ...connection,
        ...limits,
        dnsTimeout: ATTEMPT_MS,
      }).sendMail({
        from,
        to,
        subject: `[Countersign] ${title}`,
        text: `${[title, '', ...lines, '', message.url ?? ''].join('\n').trim()}\n`,
        messageId: `<${message.id}@${from.split('@')[1]}>`,
        date: new Date(message.time),
        headers: { 'Auto-Submitted': 'auto-generated' },
      });
      return rejected.length === 0
        ? undefined
        : { why: `the mail server refused ${rejected.length} of ${to.length} recipients`, kind: 'partly' };
    } catch (error) {
      return failureOf(error);
    }
  };

function failureOf(error: unknown): Failure {
  const status = errorField(error, 'responseCode');
  if (typeof status !== 'number') return unreachable(error);
  const isAboutMessage = status >= 500 && errorField(error, 'code') === 'EMESSAGE';
  return { why: `the mail server answered ${status}`, kind: isAboutMessage ? 'message' : undefined };
}
