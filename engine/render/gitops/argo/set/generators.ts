// SPDX-License-Identifier: Apache-2.0
// Runs the generators of an ApplicationSet. Each gives a list of parameters, one entry for each Application.
import { fieldOf, type JsonObject } from '../../../../manifest/index.ts';
import type { SpecNode } from '../../spec.ts';
import { allOf, settled } from '../each.ts';
import { askedParameters, clusterParameters } from './asked.ts';
import { type Expansion, readYaml, refuseTooMany } from './expansion.ts';
import { gitParameters } from './git.ts';
import { flattened, mapOf, merged, selectorOf } from './parameters.ts';

type Items = readonly JsonObject[];

/** Where a generator stands: below how many others, and after which parameters of a matrix. */
interface Position {
  readonly depth: number;
  readonly outer?: JsonObject;
}

const ASKING = ['clusterDecisionResource', 'scmProvider', 'pullRequest', 'plugin'];
const KINDS = ['list', 'git', 'clusters', 'matrix', 'merge', ...ASKING];

/** The generators in one entry of `generators`. Argo CD runs each of them, although one is usual. */
export function kindsIn(entry: SpecNode): readonly string[] {
  entry.allowOnly([...KINDS, 'selector']);
  const kinds = KINDS.filter((kind) => entry.at(kind).isPresent);
  return kinds.length > 0 ? kinds : entry.refuse(`must have one of ${KINDS.join(', ')}`);
}

/**
 * Runs the generator `kind` of an entry, adds its `values`, and applies the entry's `selector`.
 * @throws {EngineError} RENDER_* | INPUT_*
 */
export async function parametersOf(
  entry: SpecNode,
  kind: string,
  expansion: Expansion,
  position: Position = { depth: 0 },
): Promise<Items> {
  const written = entry.at(kind);
  const isCombining = kind === 'matrix' || kind === 'merge';
  const { outer } = position;
  const filled = async (field: SpecNode, value = field.value): Promise<SpecNode> =>
    outer === undefined ? field : field.standingFor(await expansion.fill(value ?? null, outer, field));
  // `values` may also use the generator's own parameters, so they are filled in later.
  const { values: _later, template: _unused, ...own } = mapOf(written);
  const generator = isCombining ? written : await filled(written, own);
  const items = await run(kind, generator, expansion, position);
  refuseTooMany(items.length, written);
  const whole = await Promise.all(
    items.map((item) => withValues(item, written.at('values'), expansion, outer)),
  );
  const listed = generator.at('flatList').flag() ? [{ clusters: whole }] : whole;
  return listed.filter(selectorOf(await filled(entry.at('selector'))));
}

function run(
  kind: string,
  generator: SpecNode,
  expansion: Expansion,
  position: Position,
): Items | Promise<Items> {
  if (kind === 'list') return listParameters(generator, expansion);
  if (kind === 'git') return gitParameters(generator, expansion);
  if (kind === 'clusters') return clusterParameters(generator, expansion);
  if (ASKING.includes(kind)) return askedParameters(kind, generator, expansion);
  if (position.depth > 1)
    return generator.refuse('is nested too deeply', 'Argo CD allows one matrix or merge inside another');
  const below = { ...position, depth: position.depth + 1 };
  return kind === 'matrix' ? matrix(generator, expansion, below) : merge(generator, expansion, below);
}

async function withValues(
  item: JsonObject,
  field: SpecNode,
  { fill, isGo }: Expansion,
  outer: JsonObject = {},
): Promise<JsonObject> {
  if (field.keys().length === 0) return item;
  const values = { values: await fill(field.map() ?? {}, merged(outer, item), field) };
  return { ...item, ...(isGo ? values : flattened(values)) };
}

function listParameters(list: SpecNode, { isGo, context }: Expansion): Items {
  list.allowOnly(['elements', 'elementsYaml', 'template']);
  const field = list.at('elementsYaml');
  const more = field.standingFor(readYaml(Buffer.from(field.text() ?? ''), 'a text', field, context));
  const elements = list.at('elements').list().map(mapOf);
  return [...(isGo ? elements : elements.map(flattened)), ...more.list().map(mapOf)];
}

function childParameters(child: SpecNode, expansion: Expansion, position: Position): Promise<Items> {
  const [kind = '', second] = kindsIn(child);
  if (second !== undefined) return child.refuse('must have only one generator', 'make an entry for each');
  return parametersOf(child, kind, expansion, position);
}

/** Combines each item of the first generator with each of the second, which may use the parameters of the first. */
async function matrix(generator: SpecNode, expansion: Expansion, position: Position): Promise<Items> {
  generator.allowOnly(['generators', 'template']);
  const [first, second, third] = generator.at('generators').list();
  if (first === undefined || second === undefined || third !== undefined)
    return generator.at('generators').refuse('must have exactly two entries', 'nest a matrix for a third');
  const all: JsonObject[] = [];
  for (const one of await childParameters(first, expansion, position)) {
    const outer = merged(one, position.outer ?? {});
    const { results, refusals } = await settled([childParameters(second, expansion, { ...position, outer })]);
    refusals.forEach(expansion.note);
    all.push(...results.map((other) => combined(one, other, generator, expansion)));
    refuseTooMany(all.length, generator);
  }
  return all;
}

/** With Go templates, a parameter of the first generator overrides that of the second. Without them, both must agree. */
function combined(
  first: JsonObject,
  second: JsonObject,
  generator: SpecNode,
  { isGo }: Expansion,
): JsonObject {
  if (isGo) return merged(second, first);
  const twice = Object.keys(first).find((key) => (fieldOf(second, key) ?? first[key]) !== first[key]);
  if (twice === undefined) return { ...first, ...second };
  return generator.refuse(
    `has two values for the parameter ${JSON.stringify(twice)}`,
    'rename one of them, or set "pathParamPrefix" in a git generator',
  );
}

/** Overrides the items of the first generator with those of later ones that have the same values in `mergeKeys`. */
async function merge(generator: SpecNode, expansion: Expansion, position: Position): Promise<Items> {
  generator.allowOnly(['generators', 'mergeKeys', 'template']);
  const keys = generator.at('mergeKeys').texts();
  const children = generator.at('generators').list();
  if (keys.length === 0 || children.length < 2)
    return generator.refuse('must have "mergeKeys" and at least two generators', 'add what is missing');
  const byKey = async (child: SpecNode): Promise<readonly ReadonlyMap<string, JsonObject>[]> => {
    const items = await childParameters(child, expansion, position);
    const keyed = new Map(items.map((item) => [JSON.stringify(keys.map((key) => fieldOf(item, key))), item]));
    if (keyed.size === items.length) return [keyed];
    return child.refuse(
      'has two items with the same values in "mergeKeys"',
      'add a key that tells them apart',
    );
  };
  const [base = [], ...later] = allOf(await settled(children.map(byKey)));
  return [...base].map(([key, item]) => later.reduce((sum, over) => merged(sum, over.get(key) ?? {}), item));
}
