// SPDX-License-Identifier: Apache-2.0
// The exceptions of a period that concern some controls.
import {
  type Column,
  capitalised,
  emptyPart,
  html,
  listed,
  type Mark,
  mark,
  type Part,
  plural,
  section,
  shortDigest,
  type Table,
  tableOf,
  timePart,
} from '../../pages/parts/index.ts';
import type { MappedControl } from '../../reports/controls/mapping.ts';
import { isAboutAllRules } from '../../reports/controls/share.ts';
import { ADDRESSES } from '../site/index.ts';
import { environmentText, pagedPart, projectText } from './frame.ts';
import type { UsedException } from './result.ts';
import type { View } from './view.ts';

/** A coverage gap concerns every control. Break-glass also concerns every process, because it can replace approvals. */
export function exceptionsFor(
  { exceptions }: View,
  controls: readonly MappedControl[],
): readonly UsedException[] {
  if (controls.some(isAboutAllRules)) return exceptions;
  const codes = new Set(controls.flatMap((control) => control.codes));
  const hasProcess = controls.some(({ processes }) => processes.length > 0);
  return exceptions.filter(
    ({ kind, rule }) => rule === undefined || codes.has(rule) || (hasProcess && kind === 'break-glass'),
  );
}

const KINDS: Readonly<Record<UsedException['kind'], readonly [Mark, noun: string]>> = {
  'coverage gap': ['deny', 'coverage gap'],
  'break-glass': ['warn', 'break-glass statement'],
  exemption: ['warn', 'exemption'],
  'not enforced': ['warn', 'unenforced rule'],
  waiver: ['waived', 'waiver'],
};

function namePart({ kind, name, environment }: UsedException): Part {
  if (kind === 'waiver')
    return html`<a href="${ADDRESSES.waiver(environment, name)}"><code>${shortDigest(name)}</code></a>`;
  return kind === 'break-glass' ? html`<code>${shortDigest(name)}</code>` : capitalised(name);
}

const COLUMNS: readonly Column<UsedException>[] = [
  {
    name: 'Exception',
    cell: (one) => ({
      text: one.kind,
      shown: html`${mark(KINDS[one.kind][0], capitalised(one.kind))}<small>${namePart(one)}</small>`,
    }),
  },
  { name: 'Name', only: 'csv', cell: ({ name }) => name },
  {
    name: 'Rule',
    cell: ({ rule }) =>
      rule && { text: rule, shown: html`<a href="${ADDRESSES.rule(rule)}"><code>${rule}</code></a>` },
  },
  {
    name: 'Environment',
    cell: ({ environment, project }) => ({
      text: environment,
      shown: html`${environmentText(environment)}${project && html`<small>${projectText(project)}</small>`}`,
    }),
  },
  { name: 'Project', only: 'csv', cell: ({ project }) => project },
  { name: 'Findings', isNumber: true, cell: ({ last, findings }) => last && findings },
  {
    name: 'Last used',
    cell: ({ last }) =>
      last && {
        text: last.time,
        shown: html`<a href="${ADDRESSES.decision(last.id)}">${timePart(last.time)}</a>`,
      },
  },
  { name: 'Last decision', only: 'csv', cell: ({ last }) => last?.id },
];

export const exceptionsTable = (all: readonly UsedException[]): Table => tableOf('Exceptions', COLUMNS, all);

/** `1 coverage gap and 2 waivers`. One statement counts once, however many rules and projects used it. */
export function exceptionsText(all: readonly UsedException[]): Part {
  const kinds = [...Map.groupBy(all, ({ kind }) => kind)];
  return listed(
    kinds.map(([kind, same]) =>
      plural(
        new Set(same.map(({ name, rule }) => (kind === 'not enforced' ? rule : name))).size,
        KINDS[kind][1],
      ),
    ),
  );
}

export function exceptionsSection(view: View, path: string, all: readonly UsedException[]): Part {
  const open = html`<a href="${ADDRESSES.exceptions()}">the exceptions that are open now</a>`;
  if (all.length > 0)
    return section(
      exceptionsText(all),
      html`Only signed waivers keep a control from being a gap. See also ${open}.`,
      pagedPart(view, path, 'exceptions', exceptionsTable(all)),
    );
  const isKnown = view.assessed.limits.length === 0 && view.cells.every(({ invalid }) => invalid === 0);
  return section(
    isKnown ? 'No exception was used' : 'No exception was found',
    isKnown
      ? 'This covers waivers, exemptions, break-glass and coverage gaps.'
      : 'The assessment is incomplete, so there may be some.',
    emptyPart(
      html`An exception appears here when a verified decision of the period has used it. See also ${open}.`,
    ),
  );
}
