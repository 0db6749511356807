// SPDX-License-Identifier: Apache-2.0
// Formats times for the web UI. The server writes UTC, and the script in the browser converts it to the visitor's time zone.

import { MINUTE_MS } from '../../../base/units.ts';
import { type Html, html } from '../html.ts';

/** A moment: RFC 3339, milliseconds of Unix time, or a date. */
export type Moment = string | number | Date;

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** Day and month in UTC, such as `17 Dec`. */
export const dayText = (date: Date): string => `${date.getUTCDate()} ${MONTHS[date.getUTCMonth()]}`;

/** A time, such as `17 Dec 2026, 14:30 UTC`. Text that is not a time is shown as it is. */
export function timePart(moment: Moment): Html {
  const date = new Date(moment);
  if (Number.isNaN(date.getTime())) return html`${String(moment)}`;
  return html`<time datetime="${date.toISOString()}" data-local>${momentText(date)}</time>`;
}

/** Such as `17 Dec 2026, 16:00 UTC`. */
export const momentText = (date: Date): string =>
  `${dayText(date)} ${date.getUTCFullYear()}, ${date.toISOString().slice(-13, -8)} UTC`;

/** A length of time in whole units, rounded down: `5 min`, `26 h`, `3 days`. */
export function durationText(ms: number): string {
  const minutes = Math.floor(Math.max(0, ms) / MINUTE_MS);
  if (minutes < 1) return 'under a minute';
  if (minutes < 60) return `${minutes} min`;
  return minutes < 48 * 60 ? `${Math.floor(minutes / 60)} h` : `${Math.floor(minutes / 1440)} days`;
}
