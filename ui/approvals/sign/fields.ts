// SPDX-License-Identifier: Apache-2.0
// Reads and validates the fields of the forms with which people approve, reject and waive in the web UI.
import type { Severity } from '../../../engine/index.ts';
import { madeFrom } from '../../../project/people/made.ts';
import { textIn, UiError } from '../../site/index.ts';

/** The limits of the published schemas. */
const LONGEST = { comment: 4096, reason: 4096, ticket: 256, incident: 256, users: 4096 } as const;
type TextField = keyof typeof LONGEST;

/** A page cannot show these characters as they are, and a signer must see every byte. */
const INVISIBLE = /[^\P{Cc}\n\t]|\p{Cf}|[\u2028\u2029]/gu;

/** The text that a person typed, without invisible characters; undefined if it is blank. @throws {UiError} UI_REQUEST */
export function optionalTextIn(form: URLSearchParams, name: TextField): string | undefined {
  const text = (textIn(form, name) ?? '').toWellFormed().replace(INVISIBLE, '').trim();
  if (text.length > LONGEST[name])
    throw new UiError(
      'UI_REQUEST',
      `the ${name} must have at most ${LONGEST[name]} characters`,
      'go back, and shorten it',
    );
  return text === '' ? undefined : text;
}

/**
 * Like `optionalTextIn`, but a blank field is refused with `message`.
 * @throws {UiError} UI_REQUEST
 */
export function requiredTextIn(form: URLSearchParams, name: TextField, message: string): string {
  const text = optionalTextIn(form, name);
  if (text !== undefined) return text;
  throw new UiError('UI_REQUEST', message, 'go back, and fill in the field');
}

/** The length of a break-glass in hours. @throws {UiError} UI_REQUEST */
export function hoursIn(form: URLSearchParams, most: number): number {
  const text = textIn(form, 'hours') ?? '';
  if (/^[1-9]\d{0,3}$/.test(text) && Number(text) <= most) return Number(text);
  throw new UiError(
    'UI_REQUEST',
    `a break-glass must last 1 to ${most} whole hours`,
    'go back, and choose another length',
  );
}

/** The length of a waiver in days. @throws {UiError} UI_REQUEST */
export function daysIn(form: URLSearchParams, most: number, severity: Severity): number {
  const text = textIn(form, 'days') ?? '';
  if (/^[1-9]\d{0,4}$/.test(text) && Number(text) <= most) return Number(text);
  throw new UiError(
    'UI_REQUEST',
    `a waiver of a ${severity} finding must last 1 to ${most} whole days`,
    'go back, and choose another length',
  );
}

/** The scopes that a waiver of a finding may have: its object, every object of that kind, and the objects that Kubernetes makes from it. */
export const waiverScopesOf = (object: string): readonly string[] => [
  object,
  `${object.split('/').slice(0, 3).join('/')}/*`,
  ...madeFrom(object),
];

/** How long the preview of a statement is valid. Verifiers require the login within 15 minutes, which leaves five for the provider. */
export const PREVIEW_MINUTES = 10;
/** The allowed clock skew, because another replica may have rendered the preview. */
const SKEW_MS = 30_000;

/** The time at which the preview was rendered. @throws {UiError} UI_CONFLICT if it has expired or is malformed */
export function previewTimeIn(form: URLSearchParams, now: Date): Date {
  const time = new Date(textIn(form, 'time') ?? Number.NaN);
  const ageMs = now.getTime() - time.getTime();
  if (ageMs >= -SKEW_MS && ageMs <= PREVIEW_MINUTES * 60_000) return time;
  throw new UiError(
    'UI_CONFLICT',
    `the page with the statement has expired: it is valid for ${PREVIEW_MINUTES} minutes`,
    'nothing was signed: go back to the form, and send it again',
  );
}
