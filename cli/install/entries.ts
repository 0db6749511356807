// SPDX-License-Identifier: Apache-2.0
// The edits that `install` makes to the Project: the `server`, deliverers and operators, and a period of warnings.
import { isDeepStrictEqual } from 'node:util';
import { at } from '../../base/json/fields.ts';
import type { Deliverer, DerivedWrites } from '../../engine/config/delivery.ts';
import type { Project } from '../../engine/config/project.ts';
import { type ServerSettings, serversOf } from '../../engine/config/server.ts';
import { type Document, npmYaml } from '../../engine/manifest/npm_yaml.ts';
import { differingKeys } from '../../project/installed.ts';

export interface Entries {
  readonly deliverers: readonly Deliverer[];
  readonly derived: readonly DerivedWrites[];
  /** The settings of environments that only warn until a day. */
  readonly warnings: readonly {
    readonly environment: string;
    readonly key: 'enforce' | 'enforceRecord';
    readonly denyFrom: string;
  }[];
}

export const NO_ENTRIES: Entries = { deliverers: [], derived: [], warnings: [] };

/** Adds the entries, one a line. `project` is the whole Project of the document. */
export function addEntries(document: Document, project: Project, entries: Entries): void {
  for (const key of ['deliverers', 'derived'] as const)
    for (const entry of entries[key]) {
      if (!document.has(key)) document.set(key, document.createNode([]));
      document.addIn([key], document.createNode(entry, { flow: true }));
    }
  for (const { environment, key, denyFrom } of entries.warnings) {
    const index = project.environments.findIndex(({ name }) => name === environment);
    document.setIn(
      ['environments', index, key],
      document.createNode({ mode: 'warn', denyFrom }, { flow: true }),
    );
  }
}

/** Sets the server of one cluster, and leaves those of other clusters. The log takes one line. */
export function setServer(document: Document, project: Project, wanted: ServerSettings): void {
  const all = serversOf(project);
  const index = all.findIndex(({ cluster }) => cluster === wanted.cluster);
  const earlier = all[index];
  const isSameLog = earlier !== undefined && !differingKeys(earlier, wanted).includes('server.log');
  const log = isSameLog
    ? earlier.log
    : { mediaType: at(wanted.log, 'mediaType'), tlogs: at(wanted.log, 'tlogs') };
  if (isDeepStrictEqual(earlier, { ...wanted, log })) return;
  const node = document.createNode({ ...wanted, log: document.createNode(log, { flow: true }) });
  if (all.length === 0 || (index === 0 && !Array.isArray(project.server))) {
    const key = document.createNode('server');
    key.commentBefore = ' Written by countersign install. Commands find and verify the server with it.';
    document.set(document.has('server') ? 'server' : key, node);
    return;
  }
  const stated: unknown = document.get('server');
  if (!npmYaml().isSeq(stated)) document.set('server', document.createNode([stated]));
  document.setIn(['server', index < 0 ? all.length : index], node);
}
