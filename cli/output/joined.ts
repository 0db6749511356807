// SPDX-License-Identifier: Apache-2.0
// Joins the reports of several environments, for the formats that hold one Decision each.
import { jsonText } from '../../base/escape/json.ts';
import { xml } from '../../base/escape/xml.ts';
import { listAt } from '../../base/json/fields.ts';
import { parseJson } from '../../base/json/parse.ts';

/** One SARIF log with a run for each environment. */
export function joinedSarif(logs: readonly string[]): string {
  const parsed = logs.map((log): unknown => parseJson(log));
  return `${jsonText({ ...Object(parsed[0]), runs: parsed.flatMap((log) => listAt(log, 'runs')) }, 2)}\n`;
}

/** One JUnit report. The names of suites and classes begin with their environment, because CI services show only one of equal cases. */
export function joinedJunit(reports: readonly { readonly name: string; readonly text: string }[]): string {
  const sum = (count: string): number =>
    reports.reduce((all, { text }) => all + Number(new RegExp(` ${count}="(\\d+)"`).exec(text)?.[1] ?? 0), 0);
  // Texts are escaped, so each "<" begins a tag. The first two lines and the last one enclose the suites.
  const suites = reports.flatMap(({ name, text }) =>
    text
      .replaceAll(/<(?:testsuite name|testcase classname)="/g, (tag) => `${tag}${xml(name)}: `)
      .split('\n')
      .slice(2, -2),
  );
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="countersign" tests="${sum('tests')}" failures="${sum('failures')}" errors="${sum('errors')}">`,
    ...suites,
    '</testsuites>',
    '',
  ].join('\n');
}
