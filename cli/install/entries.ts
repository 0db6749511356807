// SPDX-License-Identifier: Apache-2.0
// The edits that `install` makes to the Project: the `server`, deliverers and operators, and a period of warnings.
import { at } from '../../base/json/fields.ts';
import type { Deliverer, DerivedWrites } from '../../engine/config/delivery.ts';
import type { Project } from '../../engine/config/project.ts';
import { type ServerSettings, serversOf } from '../../engine/config/server.ts';
import type { Document } from '../../engine/manifest/npm_yaml.ts';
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
  const log = { mediaType: at(wanted.log, 'mediaType'), tlogs: at(wanted.log, 'tlogs') };
  const fields = { ...wanted, log: document.createNode(log, { flow: true }) };
  if (earlier !== undefined) {
    const path = Array.isArray(project.server) ? ['server', index] : ['server'];
    const isSame = (key: string): boolean =>
      key === 'log'
        ? !differingKeys(earlier, wanted).includes('server.log')
        : at(earlier, key) === at(wanted, key);
    for (const key of Object.keys({ ...earlier, ...wanted }).filter((one) => !isSame(one)))
      if (at(fields, key) === undefined) document.deleteIn([...path, key]);
      else document.setIn([...path, key], at(fields, key));
  } else if (all.length === 0) {
    const key = document.createNode('server');
    key.commentBefore = ' Written by countersign install. Commands find and verify the server with it.';
    document.set(key, document.createNode(fields));
  } else {
    if (!Array.isArray(project.server)) document.set('server', document.createNode([document.get('server')]));
    document.addIn(['server'], document.createNode(fields));
  }
}
