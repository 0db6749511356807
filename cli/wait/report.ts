// SPDX-License-Identifier: Apache-2.0
// The result of `wait` as text, JSON and JUnit XML.
import { jsonText } from '../../base/escape/json.ts';
import { oneLine } from '../../base/escape/log.ts';
import { xml } from '../../base/escape/xml.ts';
import type { FollowedChange } from './change.ts';
import type { SourceProgress, WaitOutcome } from './follow.ts';

const WORDS: Readonly<Record<WaitOutcome['result'], string>> = {
  applied: 'is applied in',
  admitted: 'was admitted, not confirmed, in',
  denied: 'was denied in',
  partial: 'is only partly applied in',
  failed: 'could not be applied in',
  'timed-out': 'was not applied in time in',
};

function text({ result, sources }: WaitOutcome, { set, environment }: FollowedChange): string {
  const lines = sources.flatMap(({ source, message, details = [] }) => [
    `  ${source}: ${message}`,
    ...details.map((detail) => `    ${detail}`),
  ]);
  const head = `${result}: set sha256:${set} ${WORDS[result]} ${JSON.stringify(environment)}`;
  return [head, ...lines].map((line) => `${oneLine(line)}\n`).join('');
}

function json(
  { result, seconds, sources }: WaitOutcome,
  { environment, set, id, revision }: FollowedChange,
): string {
  const about = { environment, set: `sha256:${set}`, record: id, revision };
  const head = { apiVersion: 'countersign.dev/v1alpha1', kind: 'WaitResult' };
  return `${jsonText({ ...head, result, ...about, seconds, sources })}\n`;
}

/** One test case for each source. A source that was still waiting has failed too, with the type `waiting`. */
function junit({ seconds, sources }: WaitOutcome, { environment, set }: FollowedChange): string {
  const failures = sources.filter(({ state }) => state !== 'applied').length;
  const counts = `tests="${sources.length}" failures="${failures}" errors="0" time="${seconds}"`;
  const caseOf = ({ source, state, message, details = [] }: SourceProgress): readonly string[] => [
    `    <testcase classname="${xml(environment)}" name="${xml(source)}" time="${seconds}">`,
    state === 'applied'
      ? `      <system-out>${xml(message)}</system-out>`
      : `      <failure type="${state}" message="${xml(message)}">${xml(details.join('\n'))}</failure>`,
    '    </testcase>',
  ];
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="countersign wait" ${counts}>`,
    `  <testsuite name="sha256:${set}" ${counts}>`,
    ...sources.flatMap(caseOf),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

export const REPORTS = { text, json, junit } as const;

export const isReport = (name: string): name is keyof typeof REPORTS => Object.hasOwn(REPORTS, name);
