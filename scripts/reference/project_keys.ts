// SPDX-License-Identifier: Apache-2.0
// Turns the JSON Schema of the Project into table rows, one for each key that has a description.
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { code } from './markdown.ts';

/** The keywords of JSON Schema that the page shows. */
interface Schema {
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Schema>>;
  readonly description?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly oneOf?: readonly Schema[];
  /** The single form of a value that may also be a list. */
  readonly else?: Schema;
  readonly type?: string;
  readonly const?: string;
  readonly enum?: readonly string[];
  readonly minimum?: number;
  readonly maximum?: number;
}

/** One key of `countersign.yaml`. */
export interface Key {
  readonly name: string;
  readonly isRequired: boolean;
  readonly schema: Schema;
}

const SCHEMA_FILE = resolve(import.meta.dirname, '../..', 'engine/config/project.schema.json');
const ROOT: Schema = JSON.parse(readFileSync(SCHEMA_FILE, 'utf8'));

export const topLevelKeys = (): readonly Key[] => childKeys(ROOT);

/** The keys of an object, of the entries of a list, or of all alternatives. */
export function childKeys(parent: Schema): readonly Key[] {
  const { properties = {}, required = [], oneOf = [] } = valueSchema(parent);
  return [
    ...Object.entries(properties).map(([name, schema]) => ({
      name,
      isRequired: required.includes(name),
      schema,
    })),
    ...oneOf.flatMap(childKeys).map((key) => ({ ...key, isRequired: false })),
  ];
}

/** The rows of a key and of all keys below it. A key without a description is only named, in its parent's row. */
export function keyRows(key: Key, prefix = ''): readonly (readonly [string, string])[] {
  const path = `${prefix}${key.name}${resolved(key.schema).type === 'array' ? '[]' : ''}`;
  const children = childKeys(key.schema);
  const named = children.filter((child) => keyRows(child).length === 0);
  const rows = children.flatMap((child) => keyRows(child, `${path}.`));
  const { description } = resolved(key.schema);
  if (description === undefined) return rows;
  const parts = [description, allowedValues(key.schema)];
  const heading = rows.length === 0 ? 'Keys' : 'Other keys';
  if (named.length > 0)
    parts.push(`${heading}: ${named.map((child) => label(child, child.name)).join(', ')}`);
  return [[label(key, path), parts.filter((part) => part !== '').join('. ')], ...rows];
}

const label = ({ isRequired }: Key, text: string): string => (isRequired ? `**${code(text)}**` : code(text));

function allowedValues(schema: Schema): string {
  const { const: only, enum: values, minimum, maximum } = valueSchema(schema);
  if (only !== undefined) return `Always ${code(only)}`;
  if (values !== undefined) return `Values: ${values.map(code).join(', ')}`;
  return minimum === undefined || maximum === undefined ? '' : `Range: ${minimum}–${maximum}`;
}

/** The schema of the value itself, or of each entry if the value is a list. */
function valueSchema(schema: Schema): Schema {
  const whole = resolved(schema.else ?? schema);
  if (whole.items === undefined) return whole;
  const isEntry = whole.items.else?.$ref !== undefined;
  return resolved((isEntry && whole.items.else) || whole.items);
}

/** Merges a schema with the definition that it refers to. Its own description wins. */
function resolved(schema: Schema): Schema {
  if (schema.$ref === undefined) return schema;
  // A minimum repeats keys of an environment. Without a description they are only named.
  if (schema.$ref.includes('/properties/')) return {};
  const definition = ROOT.$defs?.[schema.$ref.replace('#/$defs/', '')];
  if (definition === undefined) throw new Error(`the schema of the Project does not define ${schema.$ref}`);
  return { ...resolved(definition), ...schema };
}
