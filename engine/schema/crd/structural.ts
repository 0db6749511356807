// SPDX-License-Identifier: Apache-2.0
// Checks objects against the structural schema of their CustomResourceDefinition. This file finds wrong types, unknown fields and repeated
// items, because it can suggest similar field names. Ajv checks limits, patterns, formats, enums and combinations. Only the API server
// evaluates CEL rules.
import { isRecord } from '../../../base/json/fields.ts';
import { parsePointer, pointerOf } from '../../../base/json/pointer.ts';
import { compileSchema } from '../../config/schema.ts';
import { readTyped } from '../read.ts';
import { type DecodeFault, isNumber, isVariable, VARIABLE_HINT } from '../state.ts';
import { kindOf, structOf } from '../table.ts';
import { formatOf } from './format.ts';
import { repeatedItems } from './lists.ts';
import { compilePattern, type Pattern, STEPS_MAX } from './pattern.ts';

type Schema = Readonly<Record<string, unknown>>;
type Path = readonly (string | number)[];

/**
 * Compiles a schema into a function that checks objects like the strict field validation of the API server. The function takes the object twice:
 * with exact integers, and with doubles, which are used to compare limits.
 * @throws Error if the API server would refuse the schema or one of its patterns
 */
export function compileStructural(
  schema: Schema,
): (exact: unknown, value: unknown) => readonly DecodeFault[] {
  const budget = { steps: 0 };
  const patternOf = (pattern: string): Pattern => compilePattern(pattern, budget);
  const validate = compileSchema(asJsonSchema(schema), { formatOf, patternOf });
  return (exact, value) => {
    // The root is checked like an embedded resource: it has apiVersion, kind and metadata even if the schema omits them.
    const faults = faultsOf({ ...schema, [EMBEDDED]: true }, exact, []);
    if (faults.some(({ is }) => is === 'type')) return faults.map(withHint(value));
    // Each object gets a new budget for matching patterns, which limits the time that it can take.
    budget.steps = STEPS_MAX;
    return [
      ...faults,
      ...validate(value).map(({ pointer, message }): DecodeFault => ({ is: 'value', pointer, message })),
    ].map(withHint(value));
  };
}

/** Explains a fault whose value is or contains a variable that is not replaced yet. */
const withHint =
  (object: unknown) =>
  (fault: DecodeFault): DecodeFault => {
    const value = parsePointer(fault.pointer).reduce((one, key) => Reflect.get(Object(one), key), object);
    const hasVariable = isVariable(value) || (typeof value === 'string' && /\$\{\w+\}/.test(value));
    return fault.is !== 'field' && hasVariable ? { ...fault, hint: VARIABLE_HINT } : fault;
  };

const EMBEDDED = 'x-kubernetes-embedded-resource';
const PRESERVING = 'x-kubernetes-preserve-unknown-fields';
const INT_OR_STRING = 'x-kubernetes-int-or-string';

function faultsOf(schema: Schema, value: unknown, path: Path): readonly DecodeFault[] {
  if (value === null && (schema['nullable'] === true || path.length > 0)) return [];
  const expected = expectedOf(schema);
  if (expected !== undefined && !expected.accepts(value))
    return [{ is: 'type', pointer: pointerOf(path), message: `expected ${expected.words}` }];
  if (Array.isArray(value)) {
    const { items } = schema;
    const below = isRecord(items)
      ? value.flatMap((item: unknown, index) => faultsOf(items, item, [...path, index]))
      : [];
    return [...below, ...repeatedItems(schema, value, path)];
  }
  return isRecord(value) ? fieldFaults(schema, value, path) : [];
}

/**
 * Whether a null makes a required field missing. The API server removes a null that is not allowed before it checks required fields. If the
 * field has a default, the default replaces the null.
 */
function isPruned(schema: Schema, own: unknown, key: string): boolean {
  const { required } = schema;
  if (!Array.isArray(required) || !required.includes(key) || !isRecord(own)) return false;
  return own['nullable'] !== true && !Object.hasOwn(own, 'default');
}

const missing = (path: Path, key: string): DecodeFault => ({
  is: 'value',
  pointer: pointerOf(path),
  message: `must have required property '${key}'`,
});

/** Checks the fields of a mapping, and reports unknown ones. An embedded resource must also have a non-empty apiVersion and kind. */
function fieldFaults(schema: Schema, value: Schema, path: Path): readonly DecodeFault[] {
  const properties = isRecord(schema['properties']) ? schema['properties'] : {};
  const { additionalProperties } = schema;
  const isOpen = schema[PRESERVING] === true || additionalProperties === true;
  const implied = schema[EMBEDDED] === true ? ['apiVersion', 'kind', 'metadata'] : [];
  const unnamed = implied.slice(0, 2).filter((key) => (value[key] ?? '') === '');
  const faults = Object.entries(value).flatMap(([key, item]) => {
    const at = [...path, key];
    if (item === null && isPruned(schema, properties[key], key)) return [missing(path, key)];
    if (key === 'metadata' && implied.length > 0) return metadataFaults(item, at);
    const own = Object.hasOwn(properties, key) ? properties[key] : additionalProperties;
    if (isRecord(own)) return faultsOf(own, item, at);
    if (isOpen || implied.includes(key)) return [];
    const known = [...Object.keys(properties), ...implied];
    return [
      {
        is: 'field',
        pointer: pointerOf(at),
        message: `unknown field ${JSON.stringify(key)}`,
        known,
      } as const,
    ];
  });
  return [...unnamed.map((key) => missing(path, key)), ...faults];
}

/** Checks `metadata` as Kubernetes' ObjectMeta, which a definition cannot change. Any built-in kind has that type; ConfigMap lends it. */
function metadataFaults(value: unknown, path: Path): readonly DecodeFault[] {
  const type = structOf(kindOf('v1', 'ConfigMap')?.struct ?? 0).fields.get('metadata')?.type;
  if (type?.is !== 'struct') return [];
  const { faults } = readTyped(type.struct, { value, exact: () => value });
  return faults.map((fault) => ({ ...fault, pointer: `${pointerOf(path)}${fault.pointer}` }));
}

interface ExpectedType {
  readonly words: string;
  readonly accepts: (value: unknown) => boolean;
}

const isInteger = (value: unknown): boolean => typeof value === 'bigint' || Number.isInteger(value);

const TYPES = new Map<unknown, ExpectedType>([
  ['object', { words: 'a mapping', accepts: isRecord }],
  ['array', { words: 'a list', accepts: Array.isArray }],
  ['string', { words: 'text', accepts: (value) => typeof value === 'string' }],
  ['boolean', { words: 'true or false', accepts: (value) => typeof value === 'boolean' }],
  ['integer', { words: 'a whole number', accepts: isInteger }],
  ['number', { words: 'a number', accepts: isNumber }],
]);

const expectedOf = (schema: Schema): ExpectedType | undefined =>
  schema[INT_OR_STRING] === true
    ? { words: 'a whole number or text', accepts: (value) => isInteger(value) || typeof value === 'string' }
    : TYPES.get(schema['type']);

/** The keywords that ajv checks. `faultsOf` has already checked the types. */
const AJV_KEYWORDS = [
  'enum',
  'minimum',
  'maximum',
  'minLength',
  'maxLength',
  'minItems',
  'maxItems',
  'minProperties',
  'maxProperties',
  'multipleOf',
  'uniqueItems',
  'pattern',
];
const COMBINATIONS = ['allOf', 'anyOf', 'oneOf'] as const;

/**
 * Converts OpenAPI 3.0 to JSON Schema (draft 2020-12). Boolean exclusive limits are converted, and a field with a default is not
 * required.
 */
function asJsonSchema(schema: Schema): object {
  const made: Record<string, unknown> = Object.fromEntries(
    Object.entries(schema).filter(([key]) => AJV_KEYWORDS.includes(key)),
  );
  const { properties, items, required, additionalProperties, not, format } = schema;
  if (formatOf(format) !== undefined) made['format'] = format;
  if (schema['exclusiveMinimum'] === true) moveLimit(made, 'minimum', 'exclusiveMinimum');
  if (schema['exclusiveMaximum'] === true) moveLimit(made, 'maximum', 'exclusiveMaximum');
  if (isRecord(properties)) made['properties'] = mapped(properties);
  if (isRecord(items)) made['items'] = asJsonSchema(items);
  if (isRecord(additionalProperties)) made['additionalProperties'] = asJsonSchema(additionalProperties);
  if (isRecord(not)) made['not'] = { ...asJsonSchema(not), ...typeOf(not) };
  if (Array.isArray(required))
    made['required'] = required.filter((name: unknown) => !hasDefault(properties, name));
  for (const key of COMBINATIONS) {
    const parts = schema[key];
    if (Array.isArray(parts))
      made[key] = parts.map((part: unknown) =>
        isRecord(part) ? { ...asJsonSchema(part), ...typeOf(part) } : {},
      );
  }
  return schema['nullable'] === true ? { anyOf: [{ type: 'null' }, made] } : made;
}

const mapped = (schemas: Schema): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(schemas).map(([key, one]) => [key, isRecord(one) ? asJsonSchema(one) : {}]),
  );

/** Keeps the type inside of a combination, where it decides which part applies. */
const typeOf = ({ type }: Schema): object => (typeof type === 'string' ? { type } : {});

const hasDefault = (properties: unknown, name: unknown): boolean => {
  const property = isRecord(properties) && typeof name === 'string' ? properties[name] : undefined;
  return isRecord(property) && Object.hasOwn(property, 'default');
};

function moveLimit(schema: Record<string, unknown>, from: string, to: string): void {
  schema[to] = schema[from];
  delete schema[from];
}
