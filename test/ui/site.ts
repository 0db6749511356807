// SPDX-License-Identifier: Apache-2.0
// A `Site` over a temporary ledger with given decisions, for tests that call routes directly.
import { hash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openFileRows, openLedger, type RowReader, signStatement } from '../../attest/index.ts';
import { writeListing } from '../../engine/record/listing.ts';
import type { DecisionPredicate, RecordedFinding } from '../../engine/record/predicate.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject } from '../../project/project.ts';
import { html } from '../../reports/html/html.ts';
import { tableCsv } from '../../reports/html/parts/index.ts';
import { type OpenSite, openSite } from '../../ui/open.ts';
import { openUpdates, type Reply, type Section, type Sources, type Visitor } from '../../ui/site/index.ts';
import { newSigner } from '../attest/fixture.ts';
import { hex, statementWith } from '../engine/record/fixture.ts';

/** The time of every test site: a Thursday. */
export const NOW = new Date('2026-12-17T14:30:00.000Z');

/** A decision in short. Its verdict is `deny` if `failed` names a rule, else `allow`. */
export interface Decided {
  readonly environment?: string;
  readonly application?: string;
  /** The repository in the job's id token, such as `shop/web`. */
  readonly repository?: string;
  readonly requester?: string;
  /** The id of its only object. Default: `apps/Deployment/shop/web`. */
  readonly object?: string;
  /** Decisions with the same object and revision have the same set. */
  readonly revision?: string;
  readonly daysAgo?: number;
  readonly failed?: readonly string[];
  readonly warned?: readonly string[];
  readonly waived?: readonly string[];
  /** Replaces fields of the predicate. */
  readonly with?: Partial<DecisionPredicate>;
}

let made = 0;

/** The statement of a decision. Each has an id of its own. */
export function decided(given: Decided = {}): Buffer {
  const { environment, application, repository, requester, failed = [], warned = [], waived = [] } = given;
  const { object = 'apps/Deployment/shop/web', revision = '1', daysAgo = 0 } = given;
  const time = new Date(NOW.getTime() - daysAgo * 86_400_000).toISOString();
  const objects = [{ id: object, apiVersion: 'apps/v1', digest: { sha256: hash('sha256', revision) } }];
  const finding = (rule: string, result: RecordedFinding['result']) => ({
    rule,
    result,
    severity: 'high',
    object,
    controls: [],
  });
  const token = {
    issuer: 'https://gitlab.example.com',
    subject: `project_path:${repository}:ref_type:branch:ref:main`,
    audience: ['countersign'],
    kid: 'one',
    issuedAt: time,
    expiresAt: time,
  };
  return statementWith({
    id: `019ab500-0000-7000-8000-${String(++made).padStart(12, '0')}`,
    time,
    verdict: failed.length > 0 ? 'deny' : 'allow',
    basis: waived.length > 0 ? 'waiver' : 'policy',
    scope: { application, environment, operations: ['CREATE', 'UPDATE'] },
    set: { digest: { sha256: hash('sha256', writeListing({ objects })) }, objects },
    findings: [
      ...failed.map((rule) => finding(rule, 'fail')),
      ...warned.map((rule) => finding(rule, 'warn')),
      ...waived.map((rule) => ({ ...finding(rule, 'skip'), waiver: 'W-1' })),
    ],
    requester: requester && { id: requester, how: 'key', trust: 'verified' },
    evidence: repository && [{ token, digest: { sha256: hex('9') } }],
    ...given.with,
  });
}

/** The content of a test site. */
export interface Given {
  /** The text of `countersign.yaml`; `apiVersion` and `kind` may be left out. Absent: no Project. */
  readonly project?: string;
  /** Decisions, or any statements. Absent: no ledger. */
  readonly records?: readonly (Decided | Uint8Array)[];
  /** Replaces sources, such as `server` or `cluster`. */
  readonly sources?: Partial<Sources>;
}

/** The key that signs the records of every test site. */
export const SIGNER = newSigner();

/** Adds records to the ledger of a state folder. */
export async function record(state: string, records: readonly (Decided | Uint8Array)[]): Promise<void> {
  const ledger = openLedger({ directory: state, now: () => NOW, create: true });
  const statements = records.map((one) => (one instanceof Uint8Array ? one : decided(one)));
  const envelopes = await Promise.all(statements.map((statement) => signStatement(statement, SIGNER)));
  await Promise.all(envelopes.map((envelope) => ledger.append(envelope, SIGNER)));
  await ledger.close();
}

/** Sources in a temporary folder, which `close` removes. */
export async function testSources({
  project,
  records,
  sources,
}: Given = {}): Promise<Sources & { close(): Promise<void> }> {
  const folder = mkdtempSync(join(tmpdir(), 'countersign-site-'));
  const [state, file] = [join(folder, '.countersign'), join(folder, 'countersign.yaml')];
  const installation = findInstallation();
  if (project !== undefined)
    writeFileSync(
      file,
      project.includes('apiVersion:')
        ? project
        : `apiVersion: countersign.dev/v1alpha1\nkind: Project\n${project}`,
    );
  const found = project === undefined ? undefined : findProject(file, openYamlReader(installation.toolchain));
  if (records !== undefined) await record(state, records);
  let rows: RowReader | undefined;
  return {
    found: () => found,
    place: { state },
    rows: async () => {
      rows ??= openFileRows(state);
      return rows;
    },
    host: { now: () => NOW, env: {}, homeDirectory: folder, userId: undefined },
    installation,
    log: () => undefined,
    updates: openUpdates(),
    ...sources,
    close: async () => {
      await rows?.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

/** A site that has read its whole ledger. `close` also removes its folder. */
export async function testSite(given: Given = {}): Promise<OpenSite> {
  const sources = await testSources(given);
  const site = await openSite(sources);
  await site.records.catchUp();
  return { ...site, close: () => site.close().then(sources.close) };
}

/** An administrator who came by the one-time address, unless `changes` say otherwise. */
export const visitorWith = (changes: Partial<Visitor> = {}): Visitor => ({
  how: 'local',
  name: 'local viewer',
  scope: 'all',
  approves: [],
  isAdministrator: true,
  formToken: 'token',
  ...changes,
});

/** Calls the route of a section for an address. With `form` it is a POST. */
export function visit(
  { routes }: Section,
  address: string,
  visitor = visitorWith(),
  form?: Readonly<Record<string, string>>,
): Promise<Reply> {
  const { pathname, searchParams: query } = new URL(address, 'http://localhost');
  for (const route of routes.filter(({ method }) => method === (form === undefined ? 'GET' : 'POST'))) {
    const match = new RegExp(`^${route.path.replace(/:(\w+)/g, '(?<$1>[^/]+)')}$`).exec(pathname);
    if (match === null) continue;
    const params = Object.entries(match.groups ?? {}).map(([name, value]) => [
      name,
      decodeURIComponent(value),
    ]);
    return route.handle({
      visitor,
      params: Object.fromEntries(params),
      query,
      form: new URLSearchParams(form),
      wantsCsv: query.get('format') === 'csv',
      signal: new AbortController().signal,
    });
  }
  throw new Error(`no route has the address ${address}`);
}

/** Calls the route for an address, and follows its redirects. */
export async function follow(section: Section, address: string, visitor?: Visitor): Promise<Reply> {
  const reply = await visit(section, address, visitor);
  return reply.kind === 'redirect' ? follow(section, reply.to, visitor) : reply;
}

/** The HTML of a page, the text of a CSV file, or JSON. */
export function bodyOf(reply: Reply): string {
  if (reply.kind === 'page') return html`${reply.main}`.text;
  if (reply.kind === 'csv') return tableCsv(reply.table);
  if (reply.kind === 'json') return JSON.stringify(reply.value);
  throw new Error(`a reply of the kind ${reply.kind} has no body`);
}

/** The words of a page without its tags. */
export const wordsOf = (reply: Reply): string =>
  bodyOf(reply)
    .replace(/<\/?(?:a|b|code|time)\b[^>]*>/g, '')
    .replace(/<[^>]*>/g, ' ')
    .replace(/\s+/g, ' ')
    .trim();
