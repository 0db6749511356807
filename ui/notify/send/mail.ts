// SPDX-License-Identifier: Apache-2.0
// Sends a message as plain e-mail over SMTP. It is the only file that loads the mail library, on first use.
import { createRequire } from 'node:module';
import { errorField, messageOf } from '../../../base/error.ts';
import { isLoopback } from '../../../base/proxy.ts';
import { digestOf } from '../message.ts';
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
  // A relay on this machine may demand STARTTLS before a login, and seldom has a certificate that verifies.
  const mayBePlain = !secure && isLoopback(server);
  const connection = {
    host: server.hostname.replace(/^\[|\]$/g, ''),
    port: Number(url.port || (secure ? 465 : 587)),
    secure,
    requireTLS: !mayBePlain,
    // Set explicitly, so that NODE_TLS_REJECT_UNAUTHORIZED=0 cannot switch it off.
    tls: { rejectUnauthorized: !mayBePlain },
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
  async (message, _now, _signal, only) => {
    const recipients = to.filter((one) => only?.includes(keyOf(one)) ?? true);
    if (recipients.length === 0) return undefined;
    const { title, lines } = textOf(message);
    const limits = { connectionTimeout: ATTEMPT_MS, greetingTimeout: ATTEMPT_MS, socketTimeout: ATTEMPT_MS };
    try {
      const { createTransport }: typeof import('nodemailer') = load('nodemailer');
      const { rejectedErrors = [] } = await createTransport({
        ...connection,
        ...limits,
        dnsTimeout: ATTEMPT_MS,
      }).sendMail({
        from,
        to,
        envelope: { from, to: recipients },
        subject: `[Countersign] ${title}`,
        text: `${[title, '', ...lines, '', message.url ?? ''].join('\n').trim()}\n`,
        messageId: `<${message.id}@${from.split('@')[1]}>`,
        date: new Date(message.time),
        headers: { 'Auto-Submitted': 'auto-generated' },
      });
      return rejectedErrors.length === 0 ? undefined : partly(rejectedErrors, to);
    } catch (error) {
      // Recipients who are refused again must not hold up the messages for the others.
      const refusals = errorField(error, 'rejectedErrors');
      return only !== undefined && Array.isArray(refusals) ? partly(refusals, to) : failureOf(error);
    }
  };

/** A status below 500, as for greylisting or a full mailbox, refuses a recipient only for now. */
const partly = (refusals: readonly unknown[], to: readonly string[]): Failure => ({
  why: `the mail server refused ${refusals.length} of ${to.length} recipients`,
  kind: 'partly',
  deferred: refusals
    .filter((one) => Number(errorField(one, 'responseCode')) < 500)
    .map((one) => keyOf(String(errorField(one, 'recipient')))),
});

/** The library writes the domain of an address in lower case. */
const keyOf = (address: string): string => digestOf(address.toLowerCase());

function failureOf(error: unknown): Failure {
  const status = errorField(error, 'responseCode');
  if (errorField(error, 'code') === 'ETLS') return { why: 'the mail server does not start TLS' };
  // The library replaces the code of a certificate's error with ESOCKET.
  if (typeof status !== 'number')
    return /certificate/.test(messageOf(error))
      ? {
          why: 'the certificate of the mail server does not verify (name a private CA in NODE_EXTRA_CA_CERTS)',
        }
      : unreachable(error);
  const isAboutMessage = status >= 500 && errorField(error, 'code') === 'EMESSAGE';
  return { why: `the mail server answered ${status}`, kind: isAboutMessage ? 'message' : undefined };
}
