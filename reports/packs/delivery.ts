// SPDX-License-Identifier: Apache-2.0
// Adds the webhook's signed statements to samples and evidence packs: whether approved objects were applied, drift, and coverage gaps,
// which are times when changes could bypass the webhook.

import type { SigstoreBundle } from '../../attest/index.ts';
import { markdownCode as code } from '../../base/escape/markdown.ts';
import { at, textAt } from '../../base/json/fields.ts';
import { parseJsonBytes } from '../../base/json/parse.ts';
import { parseStrict, withoutMark } from '../../base/json/strict.ts';
import {
  appliedText,
  type DeliveryLedgerEntry,
  deliveryFault,
  gapLine,
  type ShownGap,
  UNVERIFIED,
} from '../ledger/delivered.ts';
import type { ShownDrift } from '../ledger/drifted.ts';
import type { TrustAtTime } from '../ledger/ended.ts';
import type { OutFile } from './proofs.ts';

const FOLDER = 'delivery';

export const deliveryPath = ({ index }: DeliveryLedgerEntry): string => `${FOLDER}/${index}.json`;
export const isDeliveryPath = (path: string): boolean => path.startsWith(`${FOLDER}/`);

/** One file for each statement, named after its index in the ledger. */
export const deliveryFiles = (all: readonly DeliveryLedgerEntry[]): readonly OutFile[] =>
  [...new Set(all)].map((one) => ({ path: deliveryPath(one), text: `${JSON.stringify(one.bundle)}\n` }));

/** Why a statement's file is invalid; undefined if it is valid. A tampered file may have any content. */
export function deliveryFileFault(bytes: Uint8Array, believed: TrustAtTime): string | undefined {
  const payload = textAt(parseStrict(withoutMark(bytes))?.value, 'dsseEnvelope', 'payload');
  const statement = payload === undefined ? undefined : parseStrict(Buffer.from(payload, 'base64'))?.value;
  if (at(statement, 'predicate') === undefined) return 'it is not a signed statement';
  const bundle: SigstoreBundle = parseJsonBytes(withoutMark(bytes));
  return deliveryFault({ statement, bundle }, believed);
}

/** One line about an `applied/v1` statement, with a remark if it fails verification. */
export const provedText = (one: DeliveryLedgerEntry, believed: TrustAtTime): string =>
  `${appliedText(one)}${deliveryFault(one, believed) === undefined ? '' : UNVERIFIED}`;

/** The Markdown section about gaps. Empty if there are none. */
export const gapLines = (gaps: readonly ShownGap[]): readonly string[] =>
  gaps.length === 0
    ? []
    : [
        '',
        '## Coverage gaps',
        '',
        'In these times, changes could reach a protected environment without a decision or without a record.',
        '',
        ...gaps.map(
          (gap) =>
            `- ${gap.environments.map(code).join(', ')}: ${code(gapLine(gap))}; see ${gap.statements.map(deliveryPath).join(', ')}`,
        ),
      ];

/** The Markdown section about drift. Empty if the server has stated none, which does not prove that there was none. */
export const driftLines = (drift: readonly ShownDrift[]): readonly string[] =>
  drift.length === 0
    ? []
    : [
        '',
        '## Drift',
        '',
        'These objects differed from the approved sets in force.',
        '',
        ...drift.map(
          ({ environment, text, statements }) =>
            `- ${code(environment)}: ${code(text)}; see ${statements.map(deliveryPath).join(', ')}`,
        ),
      ];
