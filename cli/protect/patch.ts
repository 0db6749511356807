// SPDX-License-Identifier: Apache-2.0
// Carries the difference between two values into a YAML document. Nodes whose values stay keep their comments and their style.
import { isDeepStrictEqual } from 'node:util';
import { at, isRecord } from '../../base/json/fields.ts';
import { type Document, npmYaml } from '../../engine/manifest/npm_yaml.ts';

type Path = readonly string[];

/** Changes the document, which has the values of `before`, so that it has the values of `after`. Other keys stay. */
export function patchDocument(document: Document, before: object, after: object): void {
  patched(document, document.contents, [], { before, after });
}

interface Values {
  readonly before: unknown;
  readonly after: unknown;
}

/** The node for the new value: the same node after an edit, or a new one. */
function patched(document: Document, node: unknown, path: Path, { before, after }: Values): unknown {
  const { isMap, isSeq, isScalar } = npmYaml();
  if (isDeepStrictEqual(before, after)) return node;
  if (isMap(node) && isRecord(before) && isRecord(after)) {
    for (const key of Object.keys(before)) if (!Object.hasOwn(after, key)) node.delete(key);
    for (const [key, value] of Object.entries(after)) {
      const values = { before: at(before, key), after: value };
      if (!isDeepStrictEqual(values.before, value))
        node.set(key, patched(document, node.get(key, true), [...path, key], values));
    }
    return node;
  }
  if (isSeq(node) && Array.isArray(before) && Array.isArray(after)) {
    const { items } = node;
    if (items.length === 0) return created(document, path, after);
    node.items = after.map((item) => {
      const index = before.findIndex((one) => isSameItem(one, item));
      return patched(document, items[index], [...path, '-'], { before: before[index], after: item });
    });
    return node;
  }
  if (!isScalar(node) || typeof after === 'object') return created(document, path, after);
  node.value = after;
  return node;
}

const labelOf = (item: unknown): unknown => at(item, 'name') ?? at(item, 'role');

const isSameItem = (a: unknown, b: unknown): boolean =>
  isDeepStrictEqual(a, b) || (labelOf(a) !== undefined && labelOf(a) === labelOf(b));

/** The collections that are written with one item on each line. All others are written on one line. */
const BLOCK =
  /^(?:login|(?:environments|people|issuers|trust\/keys)(?:\/-)?|trust|people\/-\/(?:ssh|identities)|environments\/-\/approvals)$/;

function created(document: Document, path: Path, value: unknown): unknown {
  const node = document.createNode(value, { aliasDuplicateObjects: false });
  setStyle(node, path);
  return node;
}

function setStyle(node: unknown, path: Path): void {
  const { isCollection, isMap } = npmYaml();
  if (!isCollection(node)) return;
  node.flow = !BLOCK.test(path.join('/'));
  if (isMap(node)) for (const { key, value } of node.items) setStyle(value, [...path, String(key)]);
  else for (const item of node.items) setStyle(item, [...path, '-']);
}
