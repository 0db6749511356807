// SPDX-License-Identifier: Apache-2.0
// Phrases about decisions and findings that the terminal, the reports and the web UI share.
import { objectId } from '../../../engine/evaluate/decide/finding.ts';
import type { Finding, FindingObject } from '../../../engine/index.ts';
import type { ReportedDecision } from './check_report.ts';

export const VERDICTS = { allow: 'allowed', deny: 'denied', error: 'no decision' } as const;

/** A number with its noun: `1 failure`, `1,204 failures`. */
export const plural = (count: number, noun: string): string =>
  `${count.toLocaleString('en-US')} ${noun}${count === 1 ? '' : 's'}`;

/** An object as people name it: `Deployment shop/web`. An object of another kind of document has only its name. */
export function objectName({ kind, namespace, name }: FindingObject): string {
  const path = namespace === undefined || namespace === '' ? name : `${namespace}/${name}`;
  return [kind, path].filter((part) => part !== '').join(' ');
}

/** A finding in one line: its object, if it has one, and its message. */
export const sentenceOf = ({ object, message }: Finding): string =>
  [objectName(object), message].filter((part) => part !== '').join(': ');

/** Whether a finding keeps the change from being deployed. */
export const isBlocking = ({ result }: Pick<Finding, 'result'>): boolean =>
  result === 'fail' || result === 'error';

/** How many objects the findings are about. Several files may have an object with the same id, for example for several clusters. */
export const objectsIn = (findings: readonly Finding[]): number =>
  new Set(findings.map(({ object, location }) => `${objectId(object)}\n${location?.file}`)).size;

/** `41 of 44 parts checked`; undefined if all were. */
export const partsText = ({ parts }: Pick<ReportedDecision, 'parts'>): string | undefined =>
  parts === undefined || parts.checked === parts.total
    ? undefined
    : `${parts.checked.toLocaleString('en-US')} of ${plural(parts.total, 'part')} checked`;

/** Summarises a decision in one line: `27 failures in 7 of 14 objects, 2 warnings`. */
export function summaryOf(decision: ReportedDecision): string {
  const { verdict, findings, evaluated } = decision;
  const { objects, rules } = evaluated;
  const of = (result: Finding['result']): readonly Finding[] =>
    findings.filter((finding) => finding.result === result);
  const [failures, errors, warnings] = [of('fail'), of('error'), of('warn')];
  const waived = findings.filter(({ result, waiver }) => result === 'skip' && waiver !== undefined).length;
  const exempt = findings.filter(({ exemption }) => exemption !== undefined).length;
  const parts = [
    ...[partsText(decision) ?? []].flat(),
    ...(errors.length === 0 ? [] : [plural(errors.length, 'error')]),
    ...(failures.length === 0
      ? []
      : [`${plural(failures.length, 'failure')} in ${objectsIn(failures)} of ${plural(objects, 'object')}`]),
    ...(verdict === 'allow' ? [`${plural(objects, 'object')} checked against ${plural(rules, 'rule')}`] : []),
    ...(warnings.length === 0 ? [] : [plural(warnings.length, 'warning')]),
    ...(waived === 0 ? [] : [`${waived} waived`]),
    ...(exempt === 0 ? [] : [`${exempt} exempt`]),
  ];
  return parts.length === 0 ? 'nothing was checked' : parts.join(', ');
}

const MOST_PATHS = 3;

/** The paths that were checked. If there are many, the last part says how many more. */
export function pathsOf(paths: readonly string[] = []): readonly string[] {
  const shown = paths.slice(0, MOST_PATHS).map((path) => (path === '-' ? 'standard input' : path));
  const more = paths.length - shown.length;
  return more === 0 ? shown : [...shown, plural(more, 'more path')];
}

/** A time of a decision for people: `20 Dec 2026, 14:29 UTC`. */
export const dateOf = (time: string): string =>
  `${new Date(time).toLocaleString('en-GB', {
    timeZone: 'UTC',
    dateStyle: 'medium',
    timeStyle: 'short',
  })} UTC`;

/** A message as a heading. */
export const capitalised = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
