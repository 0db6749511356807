// SPDX-License-Identifier: Apache-2.0
// A Finding is one result of one rule for one object. This file has the type, the id of an object, and the order of findings in reports.

import { bytewise } from '../../../base/text.ts';
import type { Location } from '../../error.ts';
import type { FixOperation } from '../../fix/operation.ts';

/** The severities, worst first. */
export const SEVERITIES = ['critical', 'high', 'medium', 'low'] as const;
export type Severity = (typeof SEVERITIES)[number];
export type FindingResult = 'fail' | 'warn' | 'error' | 'skip';

/** The object that a finding is about. For a document that is not a Kubernetes object, `apiVersion` and `kind` are empty. */
export interface FindingObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace?: string;
  readonly name: string;
}

/** The reason and the last day (`YYYY-MM-DD`, UTC) of an exemption. */
export interface ExemptionUsed {
  readonly reason: string;
  readonly until: string;
}

/** One result of a rule for one Document, like a result in a PolicyReport. */
export interface Finding {
  readonly rule: string;
  readonly result: FindingResult;
  readonly message: string;
  readonly severity: Severity;
  readonly controls: readonly string[];
  readonly remedy?: string;
  readonly object: FindingObject;
  /** RFC 6901 pointer into the object. */
  readonly path?: string;
  readonly location?: Location;
  /** The id of the signed waiver or break-glass that lifted this denial. */
  readonly waiver?: string;
  /** For a finding about the process: the earliest time at which the change can pass. RFC 3339 in UTC. Absent if that is unknown. */
  readonly notBefore?: string;
  /** Set if the object had this fault before the change, and the change did not touch it. Such a finding warns instead of failing. */
  readonly inherited?: true;
  /** Set at admission and in an audit if the finding would deny, but `enforce`, `rules` or the rule's date make it milder. */
  readonly wouldDeny?: true;
  /** The exemption of the Project that turned this denial into a skip. */
  readonly exemption?: ExemptionUsed;
  /** How `check --fix` would fix the object. Only in findings of a check, and never in a record. */
  readonly fix?: readonly FixOperation[];
  /** Why the fix that the rule offers cannot be used. */
  readonly fixFault?: string;
  /** The day (`YYYY-MM-DD`) on which the finding was accepted. Set only in a check that reads the file of accepted findings. */
  readonly accepted?: string;
}

/** Whether a finding denies, or would deny if its rule were enforced fully. */
export const denies = ({ result, wouldDeny }: Pick<Finding, 'result' | 'wouldDeny'>): boolean =>
  result === 'fail' || wouldDeny === true;

/** The id of an object in listings and records: `<group>/<Kind>/<namespace>/<name>`. The core group and a missing namespace are empty. */
export function objectId(object: FindingObject): string {
  const group = object.apiVersion.includes('/')
    ? object.apiVersion.slice(0, object.apiVersion.indexOf('/'))
    : '';
  // `join` makes one flat string. A concatenation would keep its parts in memory, and a set has very many ids.
  return [group, object.kind, object.namespace ?? '', object.name].join('/');
}

/** Orders findings by object, rule, path and message, so that the same Decision prints the same text on every machine. */
export function compareFindings(a: Finding, b: Finding): number {
  return (
    (a.object === b.object ? 0 : bytewise(objectId(a.object), objectId(b.object))) ||
    bytewise(a.rule, b.rule) ||
    bytewise(a.path ?? '', b.path ?? '') ||
    bytewise(a.message, b.message) ||
    bytewise(sortableLocation(a), sortableLocation(b))
  );
}

const sortableLocation = (finding: Finding): string => {
  if (finding.location === undefined) return '';
  const { file, line, column } = finding.location;
  return `${file}:${String(line).padStart(9, '0')}:${String(column).padStart(9, '0')}`;
};
