// SPDX-License-Identifier: Apache-2.0
// The state that the generators of one ApplicationSet share, and their limit.
import { parseJsonBytes } from '../../../../../base/json/parse.ts';
import { EngineError } from '../../../../error.ts';
import type { JsonObject, JsonValue } from '../../../../manifest/index.ts';
import { refuseAliasBomb } from '../../../aliases.ts';
import type { GitOpsContext } from '../../context.ts';
import type { SpecNode } from '../../spec.ts';
import { refusalIn } from '../each.ts';

export interface Expansion {
  /** The name of the ApplicationSet. */
  readonly name: string;
  /** Set for `goTemplate: true`. */
  readonly isGo: boolean;
  readonly context: GitOpsContext;
  /** Fills in parameters, in all keys and texts of a value. Errors point to `at`. */
  fill(value: JsonValue, parameters: JsonObject, at: SpecNode): Promise<JsonValue>;
  /** Notes that some Applications are missing, while the others are still generated. */
  note(refusal: EngineError): void;
}

const APPLICATIONS_MAX = 1_000;

/** Stops a generator before it multiplies without bound. @throws {EngineError} RENDER_LIMIT */
export function refuseTooMany(count: number, generator: SpecNode): void {
  if (count <= APPLICATIONS_MAX) return;
  throw new EngineError(
    'RENDER_LIMIT',
    `the ApplicationSet generates more than ${APPLICATIONS_MAX} Applications`,
    {
      location: generator.location(),
      hint: 'split it into several ApplicationSets',
    },
  );
}

/** Reads the first document of YAML or JSON that `field` holds or names. Null if there is none. `what` names the text in an error. */
export function readYaml(
  bytes: Uint8Array,
  what: string,
  field: SpecNode,
  { yaml }: GitOpsContext,
): JsonValue {
  try {
    refuseAliasBomb({ name: what, bytes }, yaml);
    const [first] = yaml.read(bytes, what);
    return first === undefined ? null : parseJsonBytes(first.json);
  } catch (error) {
    const { message, location } = refusalIn(error);
    const line = location === undefined ? '' : ` in line ${location.line}`;
    return field.refuse(`gives ${what}, which is invalid${line}: ${message}`, 'correct its YAML');
  }
}
