// SPDX-License-Identifier: Apache-2.0
// Writes a message in the format of each kind of receiver. Names and reasons come from users, so each format keeps them as plain text.
import { shownInLine } from '../../../base/escape/log.ts';
import { firstFew } from '../../../base/text.ts';
import { ID_DIGITS } from '../../../engine/delivery/request/view.ts';
import { requesterText } from '../../changes/names.ts';
import type { Message, Missing } from '../message.ts';

/** A message with the address of its page, if the server has a web UI. */
export interface LinkedMessage extends Omit<Message, 'path'> {
  readonly url: string | undefined;
}

const OPEN = 'Open in Countersign';
/** Slack takes 3,000 characters in a block, and escaping makes a character up to five. */
const MOST_IN_LINE = 500;
const MOST_LINES = 20;

function lineOf(text: string): string {
  const line = shownInLine(text);
  return (line.length > MOST_IN_LINE ? `${line.slice(0, MOST_IN_LINE)}…` : line).toWellFormed();
}

function missingText({ kind, text, who, notBefore }: Missing): string {
  const until = notBefore === undefined ? '' : `, not before ${notBefore.slice(0, 16).replace('T', ' ')} UTC`;
  const verb = kind === 'approval' ? 'give' : 'lift';
  return `Missing: ${text}${until}.${who.length === 0 ? '' : ` Who can ${verb} it: ${firstFew(who, 10)}.`}`;
}

/** The title and the further sentences, each on one line. */
export function textOf(message: LinkedMessage): {
  readonly title: string;
  readonly lines: readonly string[];
} {
  const { title, requester, rules = [], missing = [], details = [], set } = message;
  const lines = [
    ...(requester === undefined ? [] : [`Requested by ${requesterText(requester)}.`]),
    ...(rules.length === 0 ? [] : [`Denied by ${firstFew(rules, 10)}.`]),
    ...missing.map(missingText),
    ...details,
    ...(set === undefined ? [] : [`Change ${set.slice(0, ID_DIGITS)}.`]),
  ];
  return { title: lineOf(title), lines: lines.slice(0, MOST_LINES).map(lineOf) };
}

/** Slack's mentions and links begin with `<`. */
const forSlack = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

export function slackBody(message: LinkedMessage): unknown {
  const { title, lines } = textOf(message);
  const plain = (text: string) => ({ type: 'plain_text', text: forSlack(text), emoji: false });
  const link = message.url && { type: 'mrkdwn', text: `<${forSlack(message.url)}|${OPEN}>`, verbatim: true };
  return {
    ...{ text: forSlack(title), mrkdwn: false, parse: 'none', unfurl_links: false, unfurl_media: false },
    blocks: [...[title, ...lines].map(plain), ...(link ? [link] : [])].map((text) => ({
      type: 'section',
      text,
    })),
  };
}

/** A `TextRun` has no Markdown, unlike a `TextBlock`. It does evaluate `{{DATE(…)}}`. */
export function teamsBody(message: LinkedMessage): unknown {
  const { title, lines } = textOf(message);
  const block = (text: string, index: number) => ({
    type: 'RichTextBlock',
    inlines: [
      { type: 'TextRun', text: text.replace(/\{(?=\{)/g, '{ '), ...(index === 0 && { weight: 'Bolder' }) },
    ],
  });
  const content = {
    type: 'AdaptiveCard',
    version: '1.4',
    body: [title, ...lines].map(block),
    actions: message.url === undefined ? [] : [{ type: 'Action.OpenUrl', title: OPEN, url: message.url }],
  };
  return {
    type: 'message',
    attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', content }],
  };
}

/** The payload that Standard Webhooks recommends. */
export function webhookBody({ id, event, time, ...data }: LinkedMessage): unknown {
  const type = event === 'drift' || event === 'attention' ? event : `change.${event}`;
  return { type, timestamp: time, data: { id, ...data } };
}
