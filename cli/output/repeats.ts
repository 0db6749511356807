// SPDX-License-Identifier: Apache-2.0
import { type Finding, objectId } from '../../engine/index.ts';

/**
 * Drops the findings that would be printed like an earlier one. YAML's aliases cause them: one line of a file is then at several paths of
 * the document. JSON, CSV and records keep each path.
 */
export function withoutRepeats<T extends { readonly findings: readonly Finding[] }>(decision: T): T {
  const seen = new Set<string>();
  const findings = decision.findings.filter(({ object, rule, result, message, location }) => {
    if (location === undefined) return true;
    const key = [objectId(object), rule, result, message, location.file, location.line, location.column].join(
      '\n',
    );
    return !seen.has(key) && seen.add(key);
  });
  return findings.length === decision.findings.length ? decision : { ...decision, findings };
}
