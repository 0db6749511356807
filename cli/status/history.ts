// SPDX-License-Identifier: Apache-2.0
// The text output of `countersign status --at`: the sets that were in force then, who approved them, and the drift and gaps of that time.
import { plural } from '../../base/text.ts';
import { clusterName } from '../../reports/summary/drift.ts';
import type {
  ApprovingRecord,
  EnvironmentHistory,
  History,
  SetInForce,
} from '../../reports/summary/history.ts';
import { GREEN, type Paint, YELLOW } from '../output/text/paint.ts';
import { type Block, blocksText, type Entry } from './blocks.ts';
import { driftEntries, gapEntries } from './drift.ts';

const STARTS: Readonly<Record<SetInForce['how'], string>> = {
  applied: 'a deployment started it',
  'rolled-back': 'a rollback returned to it',
  adopted: 'it was adopted as it ran',
  reinstated: 'people reinstated it',
};

export function historyText({ at, incomplete, environments }: History, paint: Paint): string {
  const heading = environments.length === 0 ? `No environment is known at ${at}` : `The state at ${at}`;
  const top: Block = [heading, incomplete.map((text) => ['unknown', text, YELLOW])];
  return blocksText([top, ...environments.flatMap(blocksOf)], paint);
}

function blocksOf({ name, unknown, clusters, gaps }: EnvironmentHistory): readonly Block[] {
  if (unknown !== undefined) return [[name, [['ran', `unknown: ${unknown}`, YELLOW], ...gapEntries(gaps)]]];
  return clusters.map(({ cluster, sets, drift }, index) => [
    cluster.name === undefined && clusters.length === 1 ? name : `${name}, in ${clusterName(cluster)}`,
    [
      ...(sets.length === 0 ? [['ran', 'no approved set was in force'] as const] : sets.flatMap(setEntries)),
      ...driftEntries(drift, [drift]),
      ...(index === clusters.length - 1 ? gapEntries(gaps) : []),
    ],
  ]);
}

function setEntries(one: SetInForce): readonly Entry[] {
  const { set, since, how, application, revision, images = [], objects, records } = one;
  const facts = [
    application === undefined ? [] : `application ${application}`,
    revision === undefined ? [] : `revision ${revision}`,
    objects === undefined ? [] : plural(objects, 'object'),
    `set sha256:${set}`,
  ];
  return [
    ['ran', facts.flat().join(', '), GREEN],
    ['  since', `${since}, when ${STARTS[how]}`],
    ['  state', stateText(one)],
    ...images.map((image): Entry => ['  image', image]),
    ...records.map((record): Entry => ['  record', recordText(record)]),
  ];
}

const stateText = ({ status, completeAt, readyAt }: SetInForce): string =>
  ({
    started: 'started, not complete yet',
    admitted: 'admitted, not confirmed',
    partial: 'partly applied',
    extra: 'applied, but objects that should be gone were left',
    complete: `complete since ${completeAt}, not ready yet`,
    ready: `complete since ${completeAt}, ready since ${readyAt}`,
  })[status];

function recordText({ digest, id, time, approvers, revoked }: ApprovingRecord): string {
  const ended = revoked === undefined ? '' : `; it no longer counted: ${revoked}`;
  if (approvers === undefined) return `sha256:${digest}, approvers unknown${ended}`;
  const people = approvers
    .map(({ person, role }) => (role === undefined ? person : `${person} (${role})`))
    .join(', ');
  return `${id === undefined ? `sha256:${digest}` : `${id} of ${time}`}, ${people === '' ? 'allowed by the rules' : `approved by ${people}`}${ended}`;
}
