// SPDX-License-Identifier: Apache-2.0
// Implements the library's `compare`: reports how objects differ from approved ones, as the webhook does in a protected environment.
// Defaults of Kubernetes and allowed mutations, such as the labels of Helm, are not differences.

import { bytewise } from '../base/text.ts';
import {
  asAdmitted,
  compareContent,
  type Definitions,
  definitionOf,
  expectObjects,
  marksOf,
} from '../engine/delivery/compare/index.ts';
import { EngineError } from '../engine/error.ts';
import { objectId } from '../engine/evaluate/decide/finding.ts';
import type { Document } from '../engine/manifest/index.ts';
import { inNamespace, scopesOf } from '../engine/record/listable.ts';
import { normalFormOf } from '../engine/record/normal.ts';
import { objectOf } from '../engine/record/set.ts';
import { isUnnamedTest } from '../engine/record/unpinned.ts';
import { isDefinition } from '../engine/schema/index.ts';
import { objectsIn } from '../project/discover/documents.ts';
import { readAll } from '../project/discover/paths.ts';
import { withReading } from '../project/discover/reading.ts';
import { findInstallation } from '../project/installation.ts';
import { UsageError } from '../project/usage.ts';
import type { ComparedObject, CompareOptions, Comparison } from './comparison.ts';
import { libraryHost } from './host.ts';
import { manifestReadOptions, manifestSources } from './manifests.ts';
import type { Manifest } from './options.ts';

const TOOLS: readonly unknown[] = ['flux', 'argo-cd', 'helm', 'kubectl'];

/** Refuses malformed options, which could otherwise hide a difference. */
function refuseUnusable({ tools = [], kubernetes, mutations }: CompareOptions): void {
  const tool = tools.find((one) => !TOOLS.includes(one));
  if (tool !== undefined)
    throw new UsageError(`unknown tool ${JSON.stringify(tool)}`, `use one of ${TOOLS.join(', ')}`);
  if (kubernetes !== undefined && !/^v?1\.\d+/.test(kubernetes))
    throw new UsageError(
      `${JSON.stringify(kubernetes)} must be a version of Kubernetes`,
      'write it like "1.34"',
    );
  const path = mutations?.paths?.find((one) => !one.startsWith('/'));
  if (path !== undefined)
    throw new UsageError(
      `the path ${JSON.stringify(path)} must start with "/"`,
      'write it like "/spec/replicas"',
    );
}

function read(manifests: readonly Manifest[], options: CompareOptions): Promise<readonly Document[]> {
  const settings = manifestReadOptions(options, {
    host: libraryHost({}),
    found: undefined,
    environment: undefined,
    mayLack: false,
  });
  return withReading(settings, async ({ looking, reading }) => {
    const { documents, unread } = objectsIn(
      await readAll(manifestSources(manifests), looking, reading),
      reading.reader,
    );
    const [fault] = unread;
    if (fault !== undefined) throw fault;
    return documents;
  });
}

/** Indexes objects by their id. A document that is not a Kubernetes object, or a duplicate, is an error. */
function byId(documents: readonly Document[]): ReadonlyMap<string, Document> {
  const found = new Map<string, Document>();
  for (const document of documents) {
    const id = objectId(objectOf(document));
    const location = { file: document.file, line: document.line, column: 1 };
    if (document.id === undefined)
      throw new EngineError('INPUT_SHAPE', 'only Kubernetes objects can be compared', {
        hint: 'give the object an apiVersion, a kind and a name',
        location,
      });
    if (found.has(id))
      throw new EngineError(
        'INPUT_DUPLICATE_OBJECT',
        `object ${JSON.stringify(id)} is in the set more than once`,
        {
          hint: 'remove one of them',
          location,
        },
      );
    found.set(id, document);
  }
  return found;
}

function definitionsIn(documents: readonly Document[]): Definitions {
  const all = documents.filter(isDefinition).flatMap(({ value }) => definitionOf(value) ?? []);
  return { of: (group, kind) => all.find((one) => one.group === group && one.kind === kind) };
}

/** Pairs the given objects with the approved ones by id, and compares each pair. Two empty sides do not count as the same. */
export async function compareManifests(options: CompareOptions): Promise<Comparison> {
  refuseUnusable(options);
  const { namespace = 'default', kubernetes, tools = [], mutations = {} } = options;
  const { toolchain } = findInstallation();
  const optional = (manifests: readonly Manifest[] = []) =>
    manifests.length === 0 ? [] : read(manifests, options);
  const documents = await read(options.approved, options);
  const defining = [...documents, ...(await optional(options.definitions))];
  const [scopes, definitions] = [scopesOf(defining), definitionsIn(defining)];
  // Fills in missing namespaces. A custom kind whose scope is unknown counts as namespaced (`?? true`).
  const placed = (list: readonly Document[]) =>
    byId(inNamespace(list, namespace, (id) => scopes(id) ?? true));
  const approved = placed(documents.filter((one) => !isUnnamedTest(one)));
  const given = placed((await read(options.given, options)).filter((one) => !isUnnamedTest(one)));
  const stored = placed(await optional(options.stored));
  // Both sides get the defaults that the API server would add (`expectObjects`, `asAdmitted`), so that a default is no difference.
  const prepared = await expectObjects([...approved.values()].map(normalFormOf), { toolchain, kubernetes });
  const expected = new Map([...approved.keys()].map((id, index) => [id, prepared[index]]));
  const admitted = (document: Document | undefined) =>
    document && asAdmitted(document.json, toolchain, definitions);

  async function compareOne(id: string): Promise<ComparedObject> {
    const [one, object] = [expected.get(id), await admitted(given.get(id))];
    if (one === undefined || object === undefined)
      return { id, result: one === undefined ? 'unapproved' : 'missing', differences: [], kept: [] };
    const request = { given: object, old: await admitted(stored.get(id)), definitions };
    // `old` is the object in the cluster: a value that it has already is no difference. `marksOf` allows the tools' labels and annotations.
    const compared = compareContent(one, { ...request, mutations: [mutations, marksOf(tools)] });
    return { id, result: compared.differences.length === 0 ? 'same' : 'different', ...compared };
  }

  const objects = await Promise.all(
    [...new Set([...approved.keys(), ...given.keys()])].sort(bytewise).map(compareOne),
  );
  return { same: objects.length > 0 && objects.every(({ result }) => result === 'same'), objects };
}
