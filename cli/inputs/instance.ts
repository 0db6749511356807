// SPDX-License-Identifier: Apache-2.0
// Keeps `--env review/42` out of the namespaces of other instances. The server cannot, because it knows only `review/*`.
import { fitsAny } from '../../engine/config/names.ts';
import type { Environment } from '../../engine/config/project.ts';
import { objectId } from '../../engine/index.ts';
import type { Document } from '../../engine/manifest/index.ts';
import { objectOf } from '../../engine/record/set.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';

/** @throws {UsageError} for an object that is another instance's namespace, or is in one */
export function refuseOtherInstances(
  { instance }: Args,
  environment: Environment | undefined,
  documents: readonly Document[],
): void {
  if (instance === undefined || environment?.namespaces === undefined) return;
  const own = environment.namespaces.map((pattern) => pattern.replace('*', instance));
  for (const object of documents.map(objectOf)) {
    const namespace =
      object.apiVersion === 'v1' && object.kind === 'Namespace' ? object.name : object.namespace;
    if (namespace !== undefined && !own.includes(namespace) && fitsAny(environment.namespaces, namespace))
      throw new UsageError(
        `${JSON.stringify(objectId(object))} belongs to another instance of ${JSON.stringify(environment.name)}`,
        `instance ${instance} has the namespaces: ${own.join(', ')}`,
      );
  }
}
