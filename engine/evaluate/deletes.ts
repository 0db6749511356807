// SPDX-License-Identifier: Apache-2.0
// Evaluates the objects that `check --delete` lists for deletion. Only their names are known, so the rules for a DELETE run later, at
// admission, on the real object.

import { prepareStatements, type StatementContext } from '../approvals/apply.ts';
import { splitObjectId } from '../delivery/ids.ts';
import type { Document, ObjectId } from '../manifest/index.ts';
import { objectOf } from '../record/set.ts';
import { manifestFindings } from './decide/builtin.ts';
import { objectId } from './decide/finding.ts';
import type { ReviewedObject } from './object.ts';
import type { EnvironmentRules } from './rules.ts';

const DELETE_RULE = 'set.delete';

/** An object that has nothing but its name. The content of a deleted object is neither signed nor stored. */
export function nameOnly({ apiVersion, kind, name, namespace }: ObjectId): Document {
  const metadata = { name, ...(namespace !== undefined && { namespace }) };
  const value = { apiVersion, kind, metadata };
  const json = Buffer.from(JSON.stringify(value));
  return {
    json,
    value,
    id: { apiVersion, kind, ...metadata },
    file: '--delete',
    line: 1,
    index: 0,
    pointer: '',
  };
}

/** Adds deletes by their ids. An id has no version of the API, and neither has a listing, so any version stands in. */
export function withRemovals(
  deletes: readonly Document[] | undefined,
  ids: readonly string[],
): readonly Document[] | undefined {
  const known = new Set(deletes?.map((one) => objectId(objectOf(one))));
  const added = ids
    .filter((id) => !known.has(id))
    .map(splitObjectId)
    .map(({ group, kind, namespace, name }) =>
      nameOnly({
        apiVersion: group === '' ? 'v1' : `${group}/v1`,
        kind,
        name,
        ...(namespace !== '' && { namespace }),
      }),
    );
  return added.length === 0 ? deletes : [...(deletes ?? []), ...added];
}

/**
 * Returns one result for each object to delete. No policy runs. A delete is denied only in a namespace of another environment
 * (`manifestFindings`), or if a release lock among the signed statements in force (`standing`) pins the object (`ofDocument`).
 */
export function reviewDeletes(rules: EnvironmentRules, context: StatementContext): readonly ReviewedObject[] {
  const { deletes, phase } = context.change;
  if (deletes === undefined) return [];
  const statements = prepareStatements(rules.standing, {
    ...context,
    change: { ...context.change, operation: 'DELETE' },
  });
  // `ran` lists the rules that were evaluated. A decision without any is an error, so these two checks count as one rule.
  const ran = [DELETE_RULE];
  return deletes.map((document) => ({
    // A delete has no YAML values to remark on (`undefined`), and never counts as an update without changes (`false`). `inputs` and
    // `proofs` are empty, because no policy saw an input and no finding was inherited from an older object.
    findings: [
      ...manifestFindings(undefined, { phase, environment: rules.environment }, objectOf(document)),
      ...statements.ofDocument(document, () => false),
    ],
    ...{ ran, inputs: [], proofs: [] },
  }));
}
