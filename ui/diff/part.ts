// SPDX-License-Identifier: Apache-2.0
// Shows a diff. It names everything that it leaves out, because an approver signs for all objects of the set.
import {
  capitalised,
  diffLinesPart,
  fold,
  type Html,
  html,
  type Part,
  plural,
  shortDigest,
  timePart,
} from '../../pages/parts/index.ts';
import { objectName } from '../../pages/report/words.ts';
import { HIDDEN } from '../../pages/yaml/index.ts';
import { type Diff, type ObjectDiff, type ObjectState, STATES } from './compare.ts';

type Compared = Extract<Diff, { kind: 'compared' }>;

const WORDS = {
  changed: 'changed',
  deleted: 'to be deleted',
  new: 'new',
  gone: 'no longer in the set',
  same: 'unchanged',
} as const satisfies Record<ObjectState, string>;

/** Objects are unfolded until the page shows this many lines. */
const OPEN_LINES = 120;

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

/** The content of a section about the differences. */
export function diffPart(diff: Diff): Part {
  if (diff.kind === 'unknown')
    return html`<p class="note">The objects of this change cannot be shown: ${diff.why}. Run <code>countersign approve</code> with the manifests to see them.</p>`;
  let open = 0;
  const folds = diff.objects
    .filter(({ digest, state }) => digest !== undefined && state !== 'same')
    .map((object) => {
      open += object.lines?.length ?? 1;
      return objectPart(object, open <= OPEN_LINES);
    });
  const names = (['deleted', 'gone', 'same'] as const).map((state) => namesPart(diff, state));
  return html`<div class="stack"><p>${basePart(diff)}</p><div class="folds">${folds}${names}</div>${leftPart(diff)}${coverPart(diff)}</div>`;
}

function basePart(diff: Compared): Html {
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
  room: 'The lines are left out, because the diff is too long.',
} as const;

function objectPart(
  { id, state, digest = '', digestBefore, lines, moreLines = 0, lacks }: ObjectDiff,
  isOpen: boolean,
): Html {
  const digests = `sha256:${digestBefore === undefined ? '' : `${shortDigest(digestBefore)} → sha256:`}${shortDigest(digest)}`;
  const gaps = [
    ...(lacks === undefined ? [] : [LACKS[lacks]]),
    ...(moreLines === 0 ? [] : [`Not shown: ${plural(moreLines, 'more line')}.`]),
  ];
  const note = lines === undefined ? ', lines not shown' : moreLines > 0 ? ', shown in part' : '';
  return fold(
    html`<span><b>${objectLabel(id)}</b></span><span class="num">${WORDS[state]}${note}</span>`,
    html`<div class="inside">${gaps.length === 0 ? undefined : html`<p>${gaps.join(' ')}</p>`}${
      lines === undefined ? html`<code>${id}, ${digests}</code>` : diffLinesPart(`${id}, ${digests}`, lines)
    }</div>`,
    isOpen,
  );
}

function namesPart({ counts, objects }: Compared, state: ObjectState): Part {
  if (counts[state] === 0) return undefined;
  const names = objects
    .filter((one) => one.state === state)
    .map(({ id }) => html`<li>${objectLabel(id)}</li>`);
  const more = counts[state] - names.length;
  const gone = html`<p>The earlier set had these objects. This change does not ask to delete them.</p>`;
  return fold(
    html`<span><b>${capitalised(WORDS[state])}</b></span><span class="num">${plural(counts[state], 'object')}</span>`,
    html`<div class="inside">${state === 'gone' ? gone : undefined}<ul>${names}${
      more === 0 ? undefined : html`<li>and ${plural(more, 'more object')}</li>`
    }</ul></div>`,
    state !== 'same',
  );
}

/** Counts the new and changed objects whose lines are missing, outside of any fold. */
function leftPart({ counts, objects }: Compared): Part {
  const all = counts.changed + counts.new;
  const whole = objects.filter(({ lines, moreLines }) => lines !== undefined && moreLines === 0).length;
  if (whole === all) return undefined;
  const unknown = objects.filter(({ lacks }) => lacks === 'content').length;
  const reasons = [
    ...(unknown === 0
      ? []
      : [
          `Only digests are known of ${plural(unknown, 'object')}: this server has neither their inputs nor their bundle.`,
        ]),
    ...(whole + unknown === all
      ? []
      : [`The diff is too long for ${plural(all - whole - unknown, 'object')}.`]),
  ];
  return html`<p class="note"><b>This page shows the lines of ${whole.toLocaleString('en-US')} of ${plural(all, 'new or changed object')} in full.</b> ${reasons.join(' ')} An approval covers all of them, so read the others in the manifests.</p>`;
}

function coverPart({ set, objects, hasSecrets }: Compared): Html {
  const shown = objects.flatMap(({ lines = [] }) => lines);
  return html`<p><small>${[
    shown.length === 0
      ? undefined
      : 'Each object shown matches its digest in the record. It is in the form that the digest covers: sorted, and without comments. ',
    html`The set is <code>sha256:${set}</code>.`,
    hasSecrets ? ' The digest covers the names of a Secret’s keys, but not their values.' : undefined,
    shown.some(({ text }) => text.includes(HIDDEN)) ? ' Values that may be secrets are hidden.' : undefined,
  ]}</small></p>`;
}
