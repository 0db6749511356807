// SPDX-License-Identifier: Apache-2.0
// The statement with which a server discloses that it has another Project in force, and what that changes about people and keys.
import { hash } from 'node:crypto';
import { textAt, textsAt } from '../../base/json/fields.ts';
import { parseJson } from '../../base/json/parse.ts';
import { firstFew } from '../../base/text.ts';
import { authorityChanges, authorityOf } from '../config/authority.ts';
import type { Project } from '../config/project.ts';
import { canonicalText } from './canonical.ts';
import { DELIVERY_TYPES } from './delivery.ts';

const SHOWN = { digits: 12, changes: 8 } as const;

/** The shares of the 256 KiB that a statement may have. */
const MOST_BYTES = { authority: 128 * 1024, changes: 48 * 1024, environments: 64 * 1024 } as const;

/** The first texts that fit into so many bytes of JSON. */
function fitting(texts: readonly string[], bytes: number): readonly string[] {
  let used = 0;
  return texts.filter((text) => {
    used += Buffer.byteLength(JSON.stringify(text)) + 1;
    return used <= bytes;
  });
}

/** The facts, if they fit. Otherwise a digest for each team, so that a change still names its team, or else one digest for all. */
function condensed(facts: readonly string[]): readonly string[] {
  const fits = (texts: readonly string[]): boolean =>
    fitting(texts, MOST_BYTES.authority).length === texts.length;
  if (fits(facts)) return facts;
  const digests = (subjectOf: (fact: string) => string): readonly string[] =>
    [...Map.groupBy(facts, subjectOf)].map(
      ([subject, own]) => `authority ${hash('sha256', own.join('\n')).slice(0, 32)} ${subject}`,
    );
  const byTeam = digests((fact) => / (in [^\s/]+)(?:\/\S*)?$/.exec(fact)?.[1] ?? 'of people and keys');
  return fits(byTeam) ? byTeam : digests(() => 'of the Project');
}

function changesOf(before: readonly string[], after: readonly string[]): readonly string[] {
  const all = authorityChanges(before, after);
  const listed = fitting(all, MOST_BYTES.changes);
  return listed.length === all.length ? all : [...listed, `and ${all.length - listed.length} more`];
}

/** The name of the cluster of a server's Project, if its environments name one. */
export const clusterOfProject = ({ environments }: Project): string | undefined =>
  environments.find(({ cluster }) => cluster !== undefined)?.cluster;

/** Writes the in-toto Statement of `project/v1`. `earlier` is the predicate of the previous one, if there is one. */
export function projectStatement(project: Project, earlier: unknown, now: Date): string {
  const [authority, cluster] = [condensed(authorityOf(project)), clusterOfProject(project)];
  const previous = textAt(earlier, 'digest');
  const statement = {
    _type: 'https://in-toto.io/Statement/v1',
    subject: [{ name: 'countersign.yaml', digest: { sha256: project.digest } }],
    predicateType: DELIVERY_TYPES.project,
    predicate: {
      time: now.toISOString(),
      environments: fitting(
        project.environments.map(({ name }) => name),
        MOST_BYTES.environments,
      ),
      cluster: cluster && { name: cluster },
      digest: project.digest,
      previous,
      changes: previous && changesOf(textsAt(earlier, 'authority'), authority),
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
