// SPDX-License-Identifier: Apache-2.0
// The statement with which a server discloses that it has another Project in force, and what that changes about people and keys.
import { textAt, textsAt } from '../../base/json/fields.ts';
import { parseJson } from '../../base/json/parse.ts';
import { firstFew } from '../../base/text.ts';
import { authorityChanges, authorityOf } from '../config/authority.ts';
import type { Project } from '../config/project.ts';
import { canonicalText } from './canonical.ts';
import { DELIVERY_TYPES } from './delivery.ts';

const SHOWN = { digits: 12, changes: 8 } as const;

/** The name of the cluster of a server's Project, if its environments name one. */
export const clusterOfProject = ({ environments }: Project): string | undefined =>
  environments.find(({ cluster }) => cluster !== undefined)?.cluster;

/** Writes the in-toto Statement of `project/v1`. `earlier` is the predicate of the previous one, if there is one. */
export function projectStatement(project: Project, earlier: unknown, now: Date): string {
  const [authority, cluster] = [authorityOf(project), clusterOfProject(project)];
  const previous = textAt(earlier, 'digest');
  const statement = {
    _type: 'https://in-toto.io/Statement/v1',
    subject: [{ name: 'countersign.yaml', digest: { sha256: project.digest } }],
    predicateType: DELIVERY_TYPES.project,
    predicate: {
      time: now.toISOString(),
      environments: project.environments.map(({ name }) => name),
      cluster: cluster && { name: cluster },
      digest: project.digest,
      previous,
      changes: previous && authorityChanges(textsAt(earlier, 'authority'), authority),
      authority,
    },
  };
  return canonicalText(parseJson(JSON.stringify(statement)));
}

/** One sentence about a predicate; undefined if it is malformed. */
export function projectChangeText(predicate: unknown): string | undefined {
  const [digest, previous] = ['digest', 'previous'].map((name) =>
    textAt(predicate, name)?.slice(0, SHOWN.digits),
  );
  if (digest === undefined) return undefined;
  if (previous === undefined) return `the first Project ${digest} came into force`;
  const changes = firstFew(textsAt(predicate, 'changes'), SHOWN.changes);
  return `the Project ${digest} replaced ${previous}: ${changes || 'the same people and keys'}`;
}
