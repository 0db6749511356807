// SPDX-License-Identifier: Apache-2.0
// Calls the server's routes for changes and statements, and checks the shape of each response. content.ts verifies what is signed in them.
import { AttestError } from '../../attest/error.ts';
import { at } from '../../base/json/fields.ts';
import { parseStrict } from '../../base/json/strict.ts';
import {
  type ApplicationView,
  CHANGE_STATES,
  type ChangeSummary,
  type ChangeView,
  type RollbackView,
  type SetContent,
} from '../../engine/delivery/request/view.ts';
import type { Server, ServerRequest } from './server.ts';
import { isDecision } from './shape.ts';

type Query = Readonly<Record<string, string | readonly string[] | undefined>>;

/** Asks for a change. `request` is a CheckRequest, and `unsent` has the types of the files that were found and are not sent. */
export const requestChange = (
  server: Pick<Server, 'call'>,
  environment: string,
  request: object,
  unsent: readonly string[] = [],
): Promise<ChangeView> =>
  call(
    server,
    { path: pathOf('changes', { environment, unsent }), body: json(request), resultName: 'decision' },
    isView,
  );

/** The changes of the last two weeks that the caller may see, the newest first. */
export async function listChanges(server: Server, environment?: string): Promise<readonly ChangeSummary[]> {
  const isList = (value: unknown): value is { changes: readonly ChangeSummary[] } =>
    isListOf(at(value, 'changes'), isSummary);
  return (await call(server, { path: pathOf('changes', { environment }), resultName: 'changes' }, isList))
    .changes;
}

/** Finds a change by the first digits of its digest. With `after`, the server waits some seconds for another version. */
export function readChange(
  server: Server,
  id: string,
  query: { readonly environment?: string | undefined; readonly after?: string | undefined } = {},
): Promise<ChangeView> {
  const isNamed = (value: unknown): value is ChangeView => isView(value) && value.set.startsWith(id);
  return call(
    server,
    { path: pathOf(`changes/${encodeURIComponent(id)}`, query), resultName: 'change' },
    isNamed,
  );
}

export const readContent = (
  server: Server,
  { environment, set }: Pick<ChangeSummary, 'environment' | 'set'>,
): Promise<SetContent> =>
  call(server, { path: pathOf(`changes/${set}/objects`, { environment }), resultName: 'objects' }, isContent);

export function readApplication(
  server: Server,
  environment: string,
  application: string,
): Promise<ApplicationView> {
  const isApplication = (value: unknown): value is ApplicationView =>
    value !== undefined &&
    [at(value, 'current'), at(value, 'previous'), at(value, 'undone')].every(
      (one) => one === undefined || isContent(one),
    );
  const path = pathOf(`applications/${encodeURIComponent(application)}`, { environment });
  return call(server, { path, resultName: 'objects' }, isApplication);
}

/** For the id of each object that a change in force has: its application. Adopted objects belong to none. */
export async function readOwners(server: Server, environment: string): Promise<ReadonlyMap<string, string>> {
  const isList = (
    value: unknown,
  ): value is { applications: readonly { name: string; objects: string[] }[] } =>
    isListOf(
      at(value, 'applications'),
      (one) => hasTexts(one, 'name') && isListOf(at(one, 'objects'), isText),
    );
  const request = { path: pathOf('applications', { environment }), resultName: 'applications' };
  const { applications } = await call(server, request, isList);
  return new Map(applications.flatMap(({ name, objects }) => objects.map((id) => [id, name] as const)));
}

/** Has the server allow the return to the application's previous set. */
export function requestRollback(
  server: Server,
  environment: string,
  rollback: { readonly application: string; readonly set: string; readonly reason?: string | undefined },
): Promise<RollbackView> {
  const isRollback = (value: unknown): value is RollbackView =>
    isContent(value) && isOptional(at(value, 'page')) && isListOf(at(value, 'statements') ?? [], isText);
  return call(
    server,
    { path: pathOf('rollbacks', { environment }), body: json(rollback), resultName: 'rollback' },
    isRollback,
  );
}

/** Sends a signed statement. The result has the change that it is about, after a new check. */
export function sendStatement(
  server: Server,
  environment: string,
  text: string,
): Promise<{ readonly change?: ChangeSummary }> {
  const isStored = (value: unknown): value is { change?: ChangeSummary } =>
    isText(at(value, 'id')) && (at(value, 'change') === undefined || isSummary(at(value, 'change')));
  return call(
    server,
    { path: pathOf('statements', { environment }), body: Buffer.from(text), resultName: 'receipt' },
    isStored,
  );
}

/** The files of the environment's signed statements. The caller verifies them. */
export async function readStatements(server: Server, environment: string): Promise<readonly Uint8Array[]> {
  const isList = (value: unknown): value is { statements: readonly string[] } =>
    isListOf(at(value, 'statements'), isText);
  const { statements } = await call(
    server,
    { path: pathOf('statements', { environment }), resultName: 'statements' },
    isList,
  );
  return statements.map((file) => Buffer.from(file, 'base64'));
}

async function call<T>(
  server: Pick<Server, 'call'>,
  request: ServerRequest,
  isExpected: (value: unknown) => value is T,
): Promise<T> {
  const value: unknown = parseStrict(await server.call(request))?.value;
  if (isExpected(value)) return value;
  throw new AttestError(
    'SERVER_ANSWER',
    `the server gives no ${request.resultName}: its response is malformed`,
    {
      hint: 'use the same version of countersign here and in the server',
    },
  );
}

function pathOf(route: string, query: Query): string {
  const pairs = Object.entries(query).flatMap(([name, values = []]) =>
    [values].flat().map((value) => [name, value]),
  );
  return `/v1/${route}${pairs.length === 0 ? '' : `?${new URLSearchParams(pairs)}`}`;
}

const json = (value: object): Uint8Array => Buffer.from(JSON.stringify(value));
const isText = (value: unknown): value is string => typeof value === 'string';
const isOptional = (value: unknown): boolean => value === undefined || isText(value);
const isListOf = (value: unknown, isOne: (item: unknown) => boolean): boolean =>
  Array.isArray(value) && value.every(isOne);
const hasTexts = (value: unknown, ...names: readonly string[]): boolean =>
  names.every((name) => isText(at(value, name)));

const isContent = (value: unknown): value is SetContent => hasTexts(value, 'listing', 'objects');

const isRole = (value: unknown): boolean =>
  hasTexts(value, 'role') &&
  Number.isInteger(at(value, 'count')) &&
  isListOf(at(value, 'approvedBy'), isText) &&
  isListOf(at(value, 'missing'), isText) &&
  isListOf(at(value, 'lifts') ?? [], (one) => one === 'freezes' || one === 'promotion');

const isObstacle = (value: unknown): boolean =>
  hasTexts(value, 'rule', 'message') && isOptional(at(value, 'notBefore'));

const isSummary = (value: unknown): value is ChangeSummary =>
  hasTexts(value, 'set', 'environment', 'application', 'requester', 'time', 'note') &&
  /^[0-9a-f]{64}$/.test(String(at(value, 'set'))) &&
  ['revision', 'reason', 'ticket', 'page', 'notBefore', 'trouble'].every((name) =>
    isOptional(at(value, name)),
  ) &&
  CHANGE_STATES.some((state) => state === at(value, 'state')) &&
  typeof at(value, 'isForCaller') === 'boolean' &&
  isListOf(at(value, 'waitsFor') ?? [], isObstacle) &&
  isListOf(at(value, 'approvals'), isRole);

const isView = (value: unknown): value is ChangeView =>
  isSummary(value) &&
  hasTexts(value, 'version', 'listing') &&
  typeof at(value, 'isKnown') === 'boolean' &&
  isDecision(at(value, 'decision')) &&
  isListOf(at(value, 'titles'), (one) => hasTexts(one, 'code', 'title') && isOptional(at(one, 'remedy'))) &&
  isListOf(at(value, 'statements'), isText);
