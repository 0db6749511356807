// SPDX-License-Identifier: Apache-2.0
// Says what a promotion between two clusters still needs after an installation. The later server must reach the earlier one, and both
// must know each other's key.
import { allEnvironments, environmentAnywhere } from '../../engine/config/environments.ts';
import type { Project } from '../../engine/config/project.ts';
import { serverFor } from '../../engine/config/server.ts';

/** @param isNew whether this run has changed the entry of its cluster in `server` */
export function promotionNotes(
  project: Project,
  cluster: string | undefined,
  isNew: boolean,
): readonly string[] {
  const pairs = allEnvironments(project).flatMap((later) =>
    (later.promotion?.from ?? []).flatMap((name) => {
      const earlier = environmentAnywhere(project, name);
      const clusters = [earlier?.cluster, later.cluster];
      return earlier && earlier.cluster !== later.cluster && clusters.includes(cluster)
        ? [{ earlier, later }]
        : [];
    }),
  );
  const notes = pairs.flatMap(({ earlier, later }) => {
    const [source, other] = [serverFor(project, earlier), earlier.cluster === cluster ? later : earlier];
    if (source !== undefined && source === serverFor(project, later)) return [];
    const install = (name: string | undefined): string =>
      `countersign install${name ? ` --cluster ${name}` : ''}`;
    return [
      ...(source !== undefined && source.url === undefined
        ? [
            `promotion: other clusters cannot reach a server without a url; run ${install(earlier.cluster)} --url URL`,
          ]
        : []),
      ...(isNew || serverFor(project, other) === undefined
        ? [
            `promotion: the other server must get this Project too; run ${install(other.cluster)} in its context`,
          ]
        : []),
    ];
  });
  return [...new Set(notes)];
}
