// SPDX-License-Identifier: Apache-2.0
// The sections on the page of a change that list its objects and its images.
import { isLarge } from '../../engine/record/listing.ts';
import {
  emptyPart,
  html,
  mark,
  olderPart,
  type Part,
  plural,
  section,
  shortDigest,
  tableOf,
  tablePart,
} from '../../reports/html/parts/index.ts';
import { inReviewOrder } from '../../reports/html/report/kinds.ts';
import { objectText } from '../changes/index.ts';
import { ADDRESSES, type Change, type ChangeDetail, numberIn, type Visit, withQuery } from '../site/index.ts';

const PAGE = 50;
const MOST_IMAGES = 100;

interface ObjectRow {
  readonly id: string;
  readonly digest: string | undefined;
  readonly note: Part;
}

/**
 * Objects that the webhook reports as missing, left over (`extra`), unready or unconfirmed come first, then deletions, then the rest: access rights, workloads,
 * others. `inReviewOrder` requires a state from a diff; `new` for all makes it sort by kind alone.
 */
function rowsOf({
  objects,
  deletes,
  missing,
  extra,
  unreadable,
  unconfirmed,
  unready,
}: ChangeDetail): readonly ObjectRow[] {
  const row = (note: Part) => (id: string) => ({ id, digest: objects?.get(id), note });
  const reported = new Set([...missing, ...extra, ...unready, ...unconfirmed]);
  const isOther = (id: string): boolean => !reported.has(id);
  const others = [...(objects?.keys() ?? [])].filter(isOther);
  return [
    ...missing.map((id) =>
      row(
        unreadable.includes(id)
          ? mark('error', 'the server may not read it: run countersign doctor')
          : mark('warn', 'did not arrive as approved'),
      )(id),
    ),
    ...extra.map(row(mark('warn', 'should be gone'))),
    ...unready.map(row(mark('waits', 'not ready'))),
    ...unconfirmed.map(row('unconfirmed: not read back')),
    ...deletes.filter(isOther).map(row('to be deleted')),
    ...inReviewOrder(others.map((id) => ({ id, state: 'new' }) as const)).map(({ id }) => row(undefined)(id)),
  ];
}

/** @throws {UiError} UI_REQUEST if the parameter `objects` is malformed */
export function contentSections(change: Change, detail: ChangeDetail, { query }: Visit): Part {
  const [rows, from] = [rowsOf(detail), numberIn(query, 'objects') ?? 0];
  const hasNotes = rows.some(({ note }) => note !== undefined);
  const table = tableOf<ObjectRow>(
    'Objects',
    [
      { name: 'Object', cell: ({ id }) => objectText(id) },
      {
        name: 'Digest',
        cell: ({ digest }) => digest && { text: digest, shown: html`<code>${shortDigest(digest)}</code>` },
      },
      ...(hasNotes ? [{ name: 'Note', cell: ({ note }: ObjectRow) => ({ text: '', shown: note }) }] : []),
    ],
    rows.slice(from, from + PAGE),
  );
  const more =
    from + PAGE < rows.length
      ? withQuery(ADDRESSES.change(change.environment, change.set), { objects: from + PAGE })
      : undefined;
  const { set, omittedImages } = detail.decision;
  const deletes = isLarge(set) ? set.counts.deletes : detail.deletes.length;
  const unlisted = emptyPart(
    'The record of a large set only counts its objects, and this server lacks their list. The file set.txt of the change bundle has it.',
  );
  const images = change.images.slice(0, MOST_IMAGES).map((image) => html`<li><code>${image}</code></li>`);
  const count = change.images.length + (omittedImages?.count ?? 0);
  return [
    section(
      `${plural(change.objects, 'object')}${deletes === 0 ? '' : `, ${deletes} to be deleted`}`,
      html`The digest of the set is <code>sha256:${change.set}</code>`,
      [
        detail.objects === undefined ? unlisted : undefined,
        rows.length === 0 ? undefined : tablePart(table),
        olderPart(more, 'Further objects'),
      ],
    ),
    count === 0
      ? undefined
      : section(
          plural(count, 'image'),
          count > images.length
            ? `The first ${images.length} are shown.`
            : 'The record lists each image of the objects.',
          html`<ul class="deploy-list">${images}</ul>`,
        ),
  ];
}
