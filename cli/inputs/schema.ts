// SPDX-License-Identifier: Apache-2.0
// Prepares the objects of a check: puts them into their namespace, and opens the Kubernetes and CRD schemas that they are validated
// against.

import { oneLine } from '../../base/escape/log.ts';
import { quotedList } from '../../base/text.ts';
import type { Environment, Project } from '../../engine/config/project.ts';
import { EngineError } from '../../engine/index.ts';
import { type Document, readDocuments } from '../../engine/manifest/index.ts';
import { refuseUnrecordable, scopesOf } from '../../engine/record/listable.ts';
import {
  type CustomKinds,
  isDefinition,
  type ObjectSchema,
  readCustomKinds,
} from '../../engine/schema/index.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { placed } from '../../project/discover/namespace.ts';
import { schemaOf } from '../../project/discover/schema.ts';
import { onlyNamespace } from '../../project/discover/settings.ts';
import { readManifests } from '../../project/files/manifests.ts';
import type { Args, Flag } from '../args.ts';
import { UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import { reduceToNames } from './deletes.ts';
import { refuseOtherInstances } from './instance.ts';

export const SCHEMA_FLAGS = {
  schema: {
    value: 'on|off',
    help: "check objects against Kubernetes' own types and versions (default on; off only without --env)",
  },
  crds: {
    value: 'PATH',
    multiple: true,
    help: 'file or folder of CustomResourceDefinitions, to check custom kinds against',
  },
} as const satisfies Readonly<Record<string, Flag>>;

interface SchemaInputs {
  readonly reader: YamlReader;
  /** The objects to check. CustomResourceDefinitions among them are used too. */
  readonly documents: readonly Document[];
  readonly deleted?: readonly Document[] | undefined;
  readonly environment: Environment | undefined;
  readonly project: Project | undefined;
  /** Whether the objects are recorded or approved. Each of them then needs its final name and namespace. */
  readonly isSigned: boolean;
}

/** The objects that `check` evaluates, and the schema that they are checked against. */
export interface CheckedObjects {
  readonly documents: readonly Document[];
  /** The names of the objects that are to be deleted. Absent if there are none. */
  readonly deletes?: readonly Document[];
  /** Empty if the schema check is switched off. */
  readonly rules: { readonly schema?: ObjectSchema };
  /** Puts other objects into the same namespace. */
  readonly placed: (documents: readonly Document[]) => readonly Document[];
}

/**
 * Puts the objects into the namespace from `--namespace` and opens the schema that they are checked against.
 * @throws {UsageError} for `--schema off` with an environment: a job must not be able to switch off a check
 * @throws {EngineError} INPUT_EMPTY if --crds holds no definition; INPUT_SHAPE if a record is asked for and an object has no name
 * or namespace; and as `readDocuments`
 */
export async function prepareObjects(args: Args, io: Io, inputs: SchemaInputs): Promise<CheckedObjects> {
  const customKinds = await customKindsOf(args, io, inputs);
  const stated = inputs.project?.customKinds;
  const { environment, isSigned } = inputs;
  const scopes = { customKinds, stated };
  const placing = { namespace: namespaceOf(args), environment, isSigned, scopes };
  const documents = placed(inputs.documents, placing);
  if (isSigned) refuseUnrecordable(documents, scopesOf(inputs.documents, scopes));
  if (customKinds !== undefined) noteUncheckedCel(documents, customKinds, io);
  const { deleted } = inputs;
  const deletes =
    deleted && reduceToNames(placed(deleted, placing), scopesOf([...inputs.documents, ...deleted], scopes));
  refuseOtherInstances(args, environment, [...documents, ...(deletes ?? [])]);
  return {
    documents,
    ...(deletes && { deletes }),
    placed: (others) => placed(others, placing),
    rules: schemaRules(args, io, environment, customKinds),
  };
}

/** Notes once that rules in CEL are not checked, if there are objects that have such rules. */
function noteUncheckedCel(documents: readonly Document[], customKinds: CustomKinds, io: Io): void {
  const kinds = documents.flatMap(({ id }) =>
    id !== undefined && customKinds.hasRules(id.apiVersion, id.kind)
      ? [`${id.kind} of ${id.apiVersion}`]
      : [],
  );
  if (kinds.length === 0) return;
  const named = quotedList([...new Set(kinds)]);
  io.err(`note: only the API server checks the CEL rules (x-kubernetes-validations) of: ${oneLine(named)}\n`);
}

/** The value of `--namespace`; undefined if it is not given. @throws {UsageError} for an invalid name */
function namespaceOf(args: Args): string | undefined {
  const given = args.text('namespace');
  if (given === undefined) return undefined;
  if (/^[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?$/.test(given)) return given;
  throw new UsageError(
    `--namespace ${JSON.stringify(given)} is not a valid namespace`,
    'use lower-case letters, digits and dashes, at most 63 characters',
  );
}

/** The namespace of objects that name none: that of `--namespace`, else the only one of the environment. */
export function namespaceFor(args: Args, environment: Environment | undefined): string | undefined {
  return namespaceOf(args) ?? onlyNamespace(environment);
}

/** Opens the schema for the environment's Kubernetes version. With `--crds`, a custom kind that has no definition gives a warning. */
function schemaRules(
  args: Args,
  io: Io,
  environment: Environment | undefined,
  customKinds: CustomKinds | undefined,
): CheckedObjects['rules'] {
  const wanted = args.text('schema') ?? 'on';
  if (wanted !== 'on' && wanted !== 'off')
    throw new UsageError(
      `--schema ${JSON.stringify(wanted)} is not known`,
      'use --schema on or --schema off',
    );
  if (wanted === 'off') {
    refuseWeakened(args, environment);
    return {};
  }
  const defined = customKinds === undefined ? {} : { customKinds, areAllDefined: args.has('crds') };
  const { schema, stated, known } = schemaOf(environment, defined);
  if (stated !== known)
    io.err(
      `note: fields are checked against Kubernetes 1.${known}: there is no schema for 1.${stated}, the version of the environment\n`,
    );
  return { schema };
}

function refuseWeakened(args: Args, environment: Environment | undefined): void {
  if (args.has('crds')) throw new UsageError('--crds needs --schema on', 'leave out --crds or --schema off');
  if (environment === undefined) return;
  throw new UsageError(
    `--schema off is not allowed for environment ${JSON.stringify(environment.name)}`,
    'to relax the check, set rules of the environment in the Project: {schema.unknown-field: warn}',
  );
}

/** The schemas of custom kinds, from `--crds` and from CRDs among the objects. Undefined if there are none. */
async function customKindsOf(
  args: Args,
  io: Io,
  { reader, documents }: Pick<SchemaInputs, 'reader' | 'documents'>,
): Promise<CustomKinds | undefined> {
  // Definitions may be applied together with their objects.
  if (!args.has('crds')) return documents.some(isDefinition) ? readCustomKinds(documents) : undefined;
  const definitions = readDocuments(await readManifests(args.list('crds'), io.stdin), reader).filter(
    isDefinition,
  );
  if (definitions.length > 0) return readCustomKinds([...definitions, ...documents]);
  throw new EngineError(
    'INPUT_EMPTY',
    `there are no CustomResourceDefinitions in ${args
      .list('crds')
      .map((path) => JSON.stringify(path))
      .join(', ')}`,
    {
      hint: 'name files of apiVersion apiextensions.k8s.io/v1; kubectl get crds -o yaml prints them',
    },
  );
}
