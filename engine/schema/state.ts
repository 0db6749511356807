// SPDX-License-Identifier: Apache-2.0
// The state that read.ts and scalar.ts share while they decode an object by Kubernetes' Go types: the faults so far and the current path.
import { pointerOf } from '../../base/json/pointer.ts';

/** One value that strict decoding refuses. */
export interface DecodeFault {
  readonly is: 'field' | 'type' | 'value';
  /** RFC 6901 pointer to the field or the value. */
  readonly pointer: string;
  readonly message: string;
  readonly hint?: string;
  /** For an unknown field: the known fields, used to suggest a correction. */
  readonly known?: readonly string[];
  /** The minor versions of Kubernetes 1 in which this is not a fault, from `from` to `to`. */
  readonly except?: { readonly from: number; readonly to: number };
}

/** Thrown for an integer that may have lost digits as a double. */
export class Inexact extends Error {}

export interface DecodeState {
  readonly faults: DecodeFault[];
  /** Fields that the types have but earlier versions of Kubernetes do not. */
  readonly recent: DecodeFault[];
  readonly path: (string | number)[];
  /** Whether unknown fields are dropped silently. Kubernetes does so in some parts of a CustomResourceDefinition, such as `items`. */
  isLenient: boolean;
  /**
   * Whether faults will be reported. If so, fields are read in the order of their names, and `path` is kept up to date. Most objects have no
   * faults, so the first pass saves this work.
   */
  readonly tracksPath: boolean;
  /** Writes a quantity. Returns undefined if the text is not one. */
  readonly quantity: (text: string) => string | undefined;
}

/** A whole value that envsubst, a CI service or sed would replace: `${NAME}`, `$NAME`, `$(NAME)`, `#{NAME}#`, `__NAME__`, `{{ NAME }}`. */
const VARIABLE = /^(?:\$\{.+\}\w*|\$[A-Z_][A-Z0-9_]*|\$\(.+\)|#\{.+\}#?|__\w+__|\{\{.+\}\})$/;

export const isVariable = (value: unknown): boolean => typeof value === 'string' && VARIABLE.test(value);
export const VARIABLE_HINT =
  'check the file after its variables are replaced, as in: envsubst < FILE | countersign check -';

/** Adds a fault for a value of the wrong type. Returns a placeholder, because the text of an object with faults is not used. */
export function refuseType(state: DecodeState, expected: string, value: unknown): string {
  if (isVariable(value)) {
    state.faults.push({
      is: 'type',
      pointer: pointerOf(state.path),
      message: `expected ${expected}, found a variable that is not replaced yet`,
      hint: VARIABLE_HINT,
    });
    return 'null';
  }
  const message = `expected ${expected}, found ${kindOfValue(value)}`;
  const isUnquoted = expected === 'text' && (isNumber(value) || typeof value === 'boolean');
  const isQuoted = typeof value === 'string' && /^(?:a whole number|a number|true or false)/.test(expected);
  state.faults.push({
    is: 'type',
    pointer: pointerOf(state.path),
    message,
    ...(isUnquoted ? { hint: 'quote it' } : isQuoted ? { hint: 'write it without quotes' } : {}),
  });
  return 'null';
}

/** Describes the type of a value. The value itself may be secret, so it never appears in a message. */
function kindOfValue(value: unknown): string {
  if (typeof value === 'string') return 'text';
  if (isNumber(value)) return 'a number';
  if (typeof value === 'boolean') return String(value);
  return Array.isArray(value) ? 'a list' : 'a mapping';
}

/** Text that needs no escapes in JSON. */
const PLAIN = /^[ !#-[\]-~]*$/;

/** Writes a string as JSON. */
export const quoted = (text: string): string => (PLAIN.test(text) ? `"${text}"` : JSON.stringify(text));

/** Writes a number as JSON. @throws {Inexact} */
export function numberText(value: number | bigint): string {
  if (typeof value === 'bigint') return value.toString();
  if (Number.isInteger(value) && !Number.isSafeInteger(value)) throw new Inexact();
  return JSON.stringify(value);
}

export const isNumber = (value: unknown): value is number | bigint =>
  typeof value === 'number' || typeof value === 'bigint';
