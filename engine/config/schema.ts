// SPDX-License-Identifier: Apache-2.0
// Compiles JSON Schemas into functions that return readable faults. Only this file of the engine uses ajv. It loads ajv when the first
// schema is compiled, because most runs need none.
import { createRequire } from 'node:module';
import type { Ajv2020, ErrorObject, Options, ValidateFunction } from 'ajv/dist/2020.js';
import { escapeStep } from '../../base/json/pointer.ts';

const load = createRequire(import.meta.url);

/** One fault in a validated value. `pointer` is an RFC 6901 pointer into the value. */
export interface SchemaFault {
  readonly pointer: string;
  readonly message: string;
}

/** How patterns and formats of foreign schemas are checked. Our own schemas use JavaScript patterns, and their formats are not checked. */
export interface PatternChecks {
  /** Throws if the pattern is invalid. */
  readonly patternOf: (pattern: string) => { test(text: string): boolean; toString(): string };
  readonly formatOf: (name: string) => ((text: string) => boolean) | undefined;
}

/** Compiles a JSON Schema (draft 2020-12) into a function that returns the faults of a value. A valid value has none. */
export function compileSchema(
  schema: object,
  matching?: PatternChecks,
): (value: unknown) => readonly SchemaFault[] {
  metaValidator ??= ajvOf({ validateFormats: false });
  if (metaValidator.validateSchema(schema) !== true)
    throw new Error(`schema is invalid: ${metaValidator.errorsText()}`);
  return faultsBy(
    compile(schema, {
      validateFormats: matching !== undefined,
      ...(matching === undefined
        ? {}
        : { code: { regExp: engineOf(matching) }, formats: formatsOf(matching, schema) }),
    }),
  );
}

/** The ajv instance that checks whether a schema is valid. All calls share it, because it takes long to compile the schema of schemas. */
let metaValidator: Ajv2020 | undefined;

/** Compiles one of our own schemas without checking that it is valid. That check is slow, so a test does it (test/schemas.test.ts). */
export const compileOwnSchema = (schema: object): ((value: unknown) => readonly SchemaFault[]) =>
  faultsBy(compile(schema, { validateFormats: false }));

/** Compiles each schema with a separate ajv instance, so that no schema can refer to the definitions of another. */
const compile = (schema: object, options: Options): ValidateFunction =>
  ajvOf({ ...options, validateSchema: false }).compile(schema);

function ajvOf(options: Options): Ajv2020 {
  const { Ajv2020 }: typeof import('ajv/dist/2020.js') = load('ajv/dist/2020.js');
  return new Ajv2020({ allErrors: true, strict: false, logger: false, ...options });
}

/** Turns an ajv validator into a function that returns faults. The validator may be generated code (`scripts/predicates.ts`). */
export function faultsBy(validate: {
  (value: unknown): boolean;
  readonly errors?: readonly ErrorObject[] | null;
}): (value: unknown) => readonly SchemaFault[] {
  return (value) => (validate(value) ? [] : (validate.errors ?? []).map(fault));
}

/** Wraps `patternOf` as ajv's engine for regular expressions. Ajv requires `code`, but only reads it to generate standalone modules. */
const engineOf = ({ patternOf }: PatternChecks) =>
  Object.assign((pattern: string) => patternOf(pattern), { code: 'none' });

/** Collects the formats that occur in the schema. Ajv looks them up by exact name, and a name can be written in several ways. */
function formatsOf(
  { formatOf }: Pick<PatternChecks, 'formatOf'>,
  schema: object,
): Record<string, (text: string) => boolean> {
  const found: Record<string, (text: string) => boolean> = {};
  for (const [key, value] of Object.entries(schema)) {
    const format = key === 'format' && typeof value === 'string' ? formatOf(value) : undefined;
    if (format !== undefined) found[value] = format;
    if (typeof value === 'object' && value !== null) Object.assign(found, formatsOf({ formatOf }, value));
  }
  return found;
}

const DAY = '^[0-9]{4}-[0-9]{2}-[0-9]{2}$';

function fault(error: ErrorObject): SchemaFault {
  const parameters: Record<string, unknown> = error.params;
  const unknown = parameters['additionalProperty'];
  if (typeof unknown === 'string') {
    const key = escapeStep(unknown);
    return { pointer: `${error.instancePath}/${key}`, message: `unknown key ${JSON.stringify(unknown)}` };
  }
  if (parameters['pattern'] === DAY)
    return { pointer: error.instancePath, message: 'must be a date in the form YYYY-MM-DD' };
  const allowed =
    parameters['allowedValues'] ?? (error.keyword === 'const' ? [parameters['allowedValue']] : undefined);
  const detail = allowed === undefined ? '' : `: ${JSON.stringify(allowed)}`;
  return { pointer: error.instancePath, message: `${error.message ?? error.keyword}${detail}` };
}
