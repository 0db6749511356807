// SPDX-License-Identifier: Apache-2.0
// Renders the diff between a change and the previous allowed one as HTML. A large diff has several pages, and `view` selects one: by kind,
// by list (such as deleted objects) or by object. Everything left out is linked, because an approver signs for all objects of the set.

import type { DiffLine } from '../../reports/html/parts/diff.ts';
import {
  capitalised,
  diffLinesPart,
  fold,
  type Html,
  html,
  olderPart,
  type Part,
  plural,
  shortDigest,
  tableOf,
  tablePart,
  timePart,
} from '../../reports/html/parts/index.ts';
import { type KindCount, type ObjectState, STATES } from '../../reports/html/report/kinds.ts';
import { objectName } from '../../reports/html/report/words.ts';
import { HIDDEN } from '../../reports/html/yaml/index.ts';
import type { Diff, ObjectDiff } from './compare.ts';
import { ANCHOR, type DiffView, type ListName, viewAddress } from './view.ts';

type DiffWithAddress = Extract<Diff, { kind: 'compared' }> & { readonly address: string };

const WORDS = {
  changed: 'changed',
  deleted: 'to be deleted',
  new: 'new',
  gone: 'no longer in the set',
  same: 'unchanged',
} as const satisfies Record<ObjectState, string>;

/** Objects are unfolded until the page shows this many lines. */
const OPEN_LINES = 120;
const FEW_OBJECTS = 5;

/** The id of an object as people say it: `Deployment shop/web`. */
export function objectLabel(id: string): string {
  const [, kind = '', namespace = '', ...name] = id.split('/');
  return objectName({ apiVersion: '', kind, namespace, name: name.join('/') }) || 'The change as a whole';
}

/** The diff in a few words, for a heading: `2 changed, 1 new, 11 unchanged`. */
export function diffSummary(diff: Diff): string {
  if (diff.kind === 'unknown') return 'The differences are unknown';
  const parts = STATES.filter((state) => diff.counts[state] > 0).map(
    (state) => `${diff.counts[state].toLocaleString('en-US')} ${WORDS[state]}`,
  );
  return parts.length === 0 ? 'The set has no objects' : parts.join(', ');
}

/** The content of a section about the differences. @param address the page, which must pass its query to `diffViewIn` */
export function diffPart(diff: Diff, address = ''): Part {
  if (diff.kind === 'unknown')
    return html`<p class="note">The objects of this change cannot be shown: ${diff.why}. Run <code>countersign approve</code> with the manifests to see them.</p>`;
  const shown = { ...diff, address };
  let open = 0;
  const folds = diff.objects
    .filter(({ digest, state }) => digest !== undefined && state !== 'same')
    .map((object) => {
      open += object.lines?.length ?? 1;
      return objectPart(object, open <= OPEN_LINES || diff.view.object !== undefined, shown);
    });
  const removed = [namesPart(shown, 'deleted'), namesPart(shown, 'gone')];
  return html`<div class="stack" id="${ANCHOR}"><p>${basePart(shown)}</p>${kindsPart(shown)}${viewPart(shown)}<div class="folds">${removed}${folds}${namesPart(shown, 'same')}</div>${furtherPart(shown, 'lines', folds.length)}${leftPart(shown)}${unseenPart(shown)}${coverPart(shown)}</div>`;
}

/** Counts all objects by kind, whatever the view shows. A few objects need no table. */
function kindsPart({ kinds, counts, address }: DiffWithAddress): Part {
  if (STATES.reduce((sum, state) => sum + counts[state], 0) <= FEW_OBJECTS) return undefined;
  const nameCell = ({ kind, name, topic }: KindCount) => ({
    text: name,
    shown: html`<a href="${viewAddress(address, { kind })}">${name || 'Other files'}</a>${topic && html` <small>${topic}</small>`}`,
  });
  const numbers = STATES.filter((state) => counts[state] > 0).map((state) => ({
    name: capitalised(WORDS[state]),
    isNumber: true,
    cell: (kind: KindCount) => kind.counts[state],
  }));
  return tablePart(tableOf('Objects by kind', [{ name: 'Kind', cell: nameCell }, ...numbers], kinds));
}

const LIST_WORDS = { ...WORDS, lines: 'new or changed' } as const;

/** Says that the page shows only a part, and leads back to the whole. */
function viewPart({
  view: { kind, list, object, from = 0 },
  kinds,
  objects,
  address,
}: DiffWithAddress): Part {
  const filters = [
    kind && `the kind ${kinds.find((one) => one.kind === kind)?.name ?? 'that the address names'}`,
    list && `objects that are ${LIST_WORDS[list]}`,
    object && 'one object',
    from > 0 && `from ${object === undefined ? 'number' : 'line'} ${(from + 1).toLocaleString('en-US')}`,
  ].filter(Boolean);
  if (filters.length === 0) return undefined;
  return html`<p class="note"><b>Only a part is shown:</b> ${filters.join(', ')}.${objects.length === 0 ? ' No object matches.' : undefined} <a href="${viewAddress(address, {})}">Back to the whole change</a></p>`;
}

/** The link to the next objects of a list. */
function furtherPart({ view, further, address }: DiffWithAddress, list: ListName, shown: number): Part {
  const count = further.get(list) ?? 0;
  const next: DiffView = { kind: view.kind, list, from: (view.from ?? 0) + shown };
  return count === 0
    ? undefined
    : olderPart(viewAddress(address, next), `Further objects (${count.toLocaleString('en-US')})`);
}

function basePart(diff: DiffWithAddress): Html {
  const { before, beforeFault } = diff;
  if (before === undefined)
    return html`No earlier release is known here, so nothing is compared: ${diffSummary(diff)}.`;
  const link = html`<a href="${before.href}">${before.name}</a> of ${timePart(before.time)}`;
  return beforeFault === undefined
    ? html`Compared with ${link}: ${diffSummary(diff)}.`
    : html`<b>No comparison with ${link} is possible:</b> ${beforeFault}. All objects are shown as new.`;
}

const LACKS = {
  content: 'Only the digest is known, because this server has no copy that matches it.',
  earlier: 'Only the digest of the earlier version is known. This is the whole new version.',
} as const;

function objectPart(
  { id, state, digest = '', digestBefore, lines, moreLines = 0, lacks }: ObjectDiff,
  isOpen: boolean,
  { view, address }: DiffWithAddress,
): Html {
  const digests = `sha256:${digestBefore === undefined ? '' : `${shortDigest(digestBefore)} → sha256:`}${shortDigest(digest)}`;
  const from = (view.object === undefined ? 0 : (view.from ?? 0)) + (lines?.length ?? 0);
  const more = moreLines === 0 ? undefined : viewAddress(address, { object: id, from });
  const note = lines === undefined ? ', lines not shown' : moreLines > 0 ? ', shown in part' : '';
  return fold(
    html`<span><b>${objectLabel(id)}</b></span><span class="num">${WORDS[state]}${note}</span>`,
    html`<div class="inside">${lacks && html`<p>${LACKS[lacks]}</p>`}${
      lines === undefined ? html`<code>${id}, ${digests}</code>` : diffLinesPart(id, lines)
    }${olderPart(more, `Further lines (${moreLines.toLocaleString('en-US')})`)}</div>`,
    isOpen,
  );
}

/** A collapsible list of the objects that are deleted, gone or unchanged. It has only their names. */
function namesPart(diff: DiffWithAddress, state: ObjectState & ListName): Part {
  const names = diff.objects
    .filter((one) => one.state === state)
    .map(({ id }) => html`<li>${objectLabel(id)}</li>`);
  if (names.length === 0) return undefined;
  const all = diff.counts[state];
  const count = `${names.length === all ? '' : `${names.length} of `}${plural(all, 'object')}`;
  const gone = html`<p>The earlier set had these objects. This change does not ask to delete them. ${diff.keepsGone ? 'They stay approved and protected.' : 'In a protected environment, anybody may delete them once the earlier set is replaced.'}</p>`;
  return fold(
    html`<span><b>${capitalised(WORDS[state])}</b></span><span class="num">${count}</span>`,
    html`<div class="inside">${state === 'gone' ? gone : undefined}<ul>${names}</ul>${furtherPart(diff, state, names.length)}</div>`,
    state !== 'same' || diff.view.list === state,
  );
}

/** A warning that is always visible: how many new and changed objects this page does not show in full, and why. */
function leftPart({ counts, objects, view }: DiffWithAddress): Part {
  const all = counts.changed + counts.new;
  const whole = objects.filter(
    ({ lines, moreLines }) => lines !== undefined && moreLines === 0 && !(view.object && view.from),
  ).length;
  if (whole === all) return undefined;
  const unknown = objects.filter(({ lacks }) => lacks === 'content').length;
  const reasons = [
    ...(unknown === 0
      ? []
      : [
          `Only digests are known of ${plural(unknown, 'object')}: this server has neither their stored inputs nor their change bundle, so read them in the manifests.`,
        ]),
    ...(whole + unknown === all
      ? []
      : [`The links above lead to ${plural(all - whole - unknown, 'more object')}.`]),
  ];
  return html`<p class="note"><b>This page shows the lines of ${whole.toLocaleString('en-US')} of ${plural(all, 'new or changed object')} in full.</b> ${reasons.join(' ')} An approval covers all of them.</p>`;
}

const CUT = /… \(\d+ more characters\)/;

/** A warning that is always visible: a requester could put a script into a value that this page hides or cuts. */
function unseenPart({ objects, set }: DiffWithAddress): Part {
  const isUnseen = ({ kind, text }: DiffLine): boolean =>
    kind === 'added' && (text.includes(HIDDEN) || CUT.test(text));
  const names = objects
    .filter(({ id, lines = [] }) => !id.startsWith('/Secret/') && lines.some(isUnseen))
    .map(({ id }) => objectLabel(id));
  if (names.length === 0) return undefined;
  return html`<p class="note"><b>New values of ${names.join(', ')} are hidden or cut on this page.</b> An approval covers them whole: read them in the manifests, or with <code>countersign approve ${set.slice(0, 12)} --all</code>.</p>`;
}

/** The footnote that says what the digest of the set covers, and whether values are hidden. */
function coverPart({ objects, hasSecrets }: DiffWithAddress): Html {
  const shown = objects.flatMap(({ lines = [] }) => lines);
  return html`<p><small>${[
    shown.length === 0
      ? undefined
      : 'Each object shown matches its digest in the record. It is in the form that the digest covers: sorted, and without comments. ',
    hasSecrets ? 'The digest covers the names of a Secret’s keys, but not their values.' : undefined,
    shown.some(({ text }) => text.includes(HIDDEN)) ? ' Values that may be secrets are hidden.' : undefined,
  ]}</small></p>`;
}
