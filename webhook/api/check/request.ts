// SPDX-License-Identifier: Apache-2.0
// Parses and validates the JSON body of `POST /v1/check`: the manifests of a CI job, and what the job says about its change.

import { type Fields, isRecord } from '../../../base/json/fields.ts';
import { parseStrict } from '../../../base/json/strict.ts';
import { SEVERITIES } from '../../../engine/evaluate/decide/finding.ts';
import { UNSENT_PART } from '../../../engine/evaluate/decide/parts.ts';
import { APPLICATION, type ChangeMetadata, COMMIT, REVISION } from '../../../engine/evaluate/metadata.ts';
import type { Severity, Source } from '../../../engine/index.ts';
import type { ObjectId } from '../../../engine/manifest/index.ts';
import { LINK_NAMES } from '../../../engine/record/purpose.ts';
import { WebhookError } from '../../error.ts';

/** The body of a request for a check. The caller states all of it, and none of it is verified. */
export interface CheckRequest extends ChangeMetadata {
  /** The files as the caller read or rendered them, under the caller's names. */
  readonly files: readonly Source[];
  /** The objects that are to be deleted. With them, there may be no files. */
  readonly deletes?: readonly ObjectId[];
  /** The names of the parts that the caller could not render, which the record then names. */
  readonly unchecked?: readonly string[];
  /** SHA-256 (hex) of the caller's listing of the objects. The server signs nothing if it reads a different set. */
  readonly setDigest: string;
  /** The namespace for namespaced objects that name none. */
  readonly namespace?: string;
  /** The stated requester and authors. Their names prove nothing, but these people cannot approve the change. */
  readonly requester?: string;
  readonly authors: readonly string[];
  /** The severity from which denials block for this caller. It can only block more than the environment does. */
  readonly failOn?: Severity;
}

const MAX_FILES = 10_000;
const MAX_NAME = 4_096;
const MAX_AUTHORS = 100;
const NAMESPACE = /^[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?$/;
const FIELDS: ReadonlySet<string> = new Set([
  'apiVersion',
  'kind',
  'files',
  'deletes',
  'unchecked',
  'setDigest',
  'namespace',
  'requester',
  'authors',
  'failOn',
  'application',
  'revision',
  'checkout',
  'bundle',
  'reason',
  'ticket',
  'links',
]);

/**
 * Reads the body of `POST /v1/check`. Unknown fields are refused, because they may have been meant to make the check stricter.
 * @throws {WebhookError} REQUEST_EMPTY | REQUEST_SYNTAX | REQUEST_SHAPE
 */
export function parseCheckRequest(body: Uint8Array): CheckRequest {
  if (body.length === 0) throw new WebhookError('REQUEST_EMPTY', 'the body is empty');
  const parsed = parseStrict(body);
  if (parsed === undefined)
    throw new WebhookError('REQUEST_SYNTAX', 'the body must be JSON without duplicate keys');
  const request = fieldsOf(parsed.value);
  const unknownField = Object.keys(request).find((name) => !FIELDS.has(name));
  if (unknownField !== undefined)
    throw malformed(`the field ${JSON.stringify(unknownField.slice(0, 100))} is unknown`);
  if (request['apiVersion'] !== 'countersign.dev/v1alpha1' || request['kind'] !== 'CheckRequest')
    throw malformed('it must be a CheckRequest of countersign.dev/v1alpha1');
  const { setDigest } = request;
  if (typeof setDigest !== 'string' || !/^[0-9a-f]{64}$/.test(setDigest))
    throw malformed('"setDigest" must be a SHA-256 in lower-case hex');
  const namespace = optional(request, 'namespace', NAMESPACE);
  const requester = optional(request, 'requester', NAME);
  const failOn = SEVERITIES.find((severity) => severity === request['failOn']);
  if (failOn === undefined && request['failOn'] !== undefined) throw malformed('"failOn" is not a severity');
  const deletes = request['deletes'] === undefined ? undefined : deletesOf(request['deletes']);
  return {
    // At least one file is required, unless the change deletes objects.
    files: filesOf(request['files'], deletes === undefined ? 1 : 0),
    ...(deletes && { deletes }),
    setDigest,
    ...(namespace === undefined ? {} : { namespace }),
    ...(requester === undefined ? {} : { requester }),
    authors: namesOf(request, 'authors', MAX_AUTHORS),
    ...(request['unchecked'] !== undefined && { unchecked: namesOf(request, 'unchecked', MAX_FILES) }),
    ...(failOn === undefined ? {} : { failOn }),
    ...changeDetailsOf(request),
  };
}

/** Adds the parts that the caller names in the parameter `unsent`. @throws {WebhookError} REQUEST_SHAPE */
export function withUnsentParts(request: CheckRequest, unsent: readonly string[]): CheckRequest {
  const names = unsent
    .filter((one) => one.startsWith(UNSENT_PART))
    .map((one) => one.slice(UNSENT_PART.length));
  if (names.length === 0) return request;
  const unchecked = [...(request.unchecked ?? []), ...names];
  return { ...request, unchecked: namesOf({ unchecked }, 'unchecked', MAX_FILES) };
}

/** Reads the application, revision and commit (`checkout`) that the job states, and whether it wants a change bundle. */
function changeDetailsOf(request: Fields): ChangeMetadata {
  const application = optional(request, 'application', APPLICATION);
  const revision = optional(request, 'revision', REVISION);
  const checkout = optional(request, 'checkout', COMMIT);
  const { bundle } = request;
  if (bundle !== undefined && bundle !== true) throw malformed('"bundle" must be true or absent');
  return {
    ...(application !== undefined && { application }),
    ...(revision !== undefined && { revision }),
    ...(checkout !== undefined && { checkout }),
    ...(bundle && { bundle }),
    ...purposeOf(request),
  };
}

const REASON = /^(?:[^\p{Cc}]|\n){1,2000}$/u;
const LINK = /^https:\/\/[!-~]{1,1000}$/;

/** Reads what the requester tells the approvers. */
function purposeOf(request: Fields): Pick<ChangeMetadata, 'purpose'> {
  const [reason, ticket] = [optional(request, 'reason', REASON), optional(request, 'ticket', NAME)];
  const stated = fieldsOf(request['links'] ?? {});
  if (!Object.keys(stated).every((name) => LINK_NAMES.some((known) => known === name)))
    throw malformed(`"links" may have only ${LINK_NAMES.join(', ')}`);
  const links = LINK_NAMES.flatMap((name) => {
    const link = optional(stated, name, LINK);
    return link === undefined ? [] : [[name, link] as const];
  });
  const purpose = {
    ...(reason !== undefined && { reason }),
    ...(ticket !== undefined && { ticket }),
    ...(links.length > 0 && { links: Object.fromEntries(links) }),
  };
  return Object.keys(purpose).length === 0 ? {} : { purpose };
}

/** One line of printable text. */
const NAME = /^[^\p{Cc}]{1,256}$/u;

function optional(request: Fields, name: string, form: RegExp): string | undefined {
  const value = request[name];
  if (value === undefined || (typeof value === 'string' && form.test(value))) return value;
  throw malformed(`${JSON.stringify(name)} is not valid`);
}

function namesOf(request: Fields, field: string, most: number): readonly string[] {
  const value = request[field] ?? [];
  if (!Array.isArray(value) || value.length > most)
    throw malformed(`"${field}" must be a list of at most ${most} names`);
  return value.map((one: unknown) => {
    if (typeof one === 'string' && NAME.test(one)) return one;
    throw malformed(`"${field}" must contain only names`);
  });
}

function deletesOf(value: unknown): readonly ObjectId[] {
  if (!Array.isArray(value) || value.length === 0)
    throw malformed('"deletes" must be a list that is not empty');
  return value.map((one: unknown) => {
    const fields = fieldsOf(one);
    const [apiVersion, kind, name, namespace] = DELETE_FIELDS.map((key) => optional(fields, key, NAME));
    const isKnown = Object.keys(fields).every((key) => DELETE_FIELDS.includes(key));
    if (apiVersion === undefined || kind === undefined || name === undefined || !isKnown)
      throw malformed('a delete must have apiVersion, kind and name, and may have a namespace');
    return { apiVersion, kind, name, ...(namespace !== undefined && { namespace }) };
  });
}

const DELETE_FIELDS: readonly string[] = ['apiVersion', 'kind', 'name', 'namespace'];

function filesOf(value: unknown, fewest: number): readonly Source[] {
  if (!Array.isArray(value) || value.length < fewest || value.length > MAX_FILES)
    throw malformed(`"files" must be a list of ${fewest} to ${MAX_FILES} files`);
  const files = value.map(fileOf);
  // Findings refer to files by their names.
  if (new Set(files.map(({ name }) => name)).size < files.length)
    throw malformed('two files have the same name');
  return files;
}

function fileOf(value: unknown): Source {
  const { name, content, namespace, ...others } = fieldsOf(value);
  if (typeof name !== 'string' || name === '' || name.length > MAX_NAME || Object.keys(others).length > 0)
    throw malformed('a file must be {"name": …, "content": …} with a name that is not empty');
  const bytes = typeof content === 'string' ? Buffer.from(content, 'base64') : undefined;
  // Only canonical base64 is accepted, so that another reader cannot decode different bytes.
  if (bytes === undefined || bytes.toString('base64') !== content)
    throw malformed('the content of a file must be canonical base64');
  const destination = optional({ namespace }, 'namespace', NAMESPACE);
  return { name, bytes, ...(destination === undefined ? {} : { destination }) };
}

function fieldsOf(value: unknown): Fields {
  if (!isRecord(value)) throw malformed('it must be an object');
  return value;
}

const malformed = (why: string): WebhookError =>
  new WebhookError('REQUEST_SHAPE', `the body is not a valid check request: ${why}`);
