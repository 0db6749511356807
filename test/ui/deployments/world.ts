// SPDX-License-Identifier: Apache-2.0
// A site with checks, bundles and the statements of a webhook.
import { createPublicKey, hash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openLedger, openLedgerReader, signStatement } from '../../../attest/index.ts';
import type { ApprovedSet } from '../../../engine/delivery/bundle/set.ts';
import type { ChangeSummary } from '../../../engine/delivery/request/view.ts';
import type { AppliedPredicate } from '../../../engine/delivery/timeline/applied.ts';
import type { DeliveryEvent, Start } from '../../../engine/delivery/timeline/events.ts';
import { appliedStatement, eventStatements } from '../../../engine/delivery/timeline/statements.ts';
import { readDecision } from '../../../engine/record/predicate.ts';
import { writeTrust } from '../../../project/ledger/state.ts';
import { openChanges } from '../../../ui/changes/index.ts';
import type { LogReader } from '../../../ui/cluster/index.ts';
import { decisionsSection } from '../../../ui/decisions/index.ts';
import { deploymentsSection } from '../../../ui/deployments/index.ts';
import { openPeople } from '../../../ui/people/index.ts';
import { openRecordIndex } from '../../../ui/records/index.ts';
import { searchSection } from '../../../ui/search/index.ts';
import type {
  ApprovalState,
  RequestContent,
  ServerLink,
  Site,
  Sources,
  Visitor,
} from '../../../ui/site/index.ts';
import type { newSigner } from '../../attest/fixture.ts';
import { identityOf, JWKS, LOGIN } from '../approvals/world.ts';
import { reviewOf } from '../decisions/world.ts';
import { type Decided, decided, follow, NOW, record, SIGNER, testSources } from '../site.ts';

export const PROJECT = `environments:
  - {name: dev, tier: development, namespaces: [dev]}
  - {name: production, tier: production, namespaces: [shop], require: [policy, record], approvals: [{role: security, count: 2, from: [security]}]}
statements: {directory: signed}
waivers: {from: [security]}
people:
${['alice', 'bob', 'carol'].map((name) => `  - {name: ${name}, groups: [security], ${identityOf(name)}}`).join('\n')}
${LOGIN}`;

export const WEB = 'apps/Deployment/shop/web';
export const PENDING = { failed: ['approval.missing'] };
export const ago = (days: number): string => new Date(NOW.getTime() - days * 86_400_000).toISOString();

/** The check of one version of the application `web`. Its name is `web VERSION`. */
export function check(version: string, daysAgo: number, more: Decided = {}) {
  const time = ago(daysAgo);
  const statement = decided({
    ...{ environment: 'production', application: 'web', requester: 'alice', revision: version, daysAgo },
    ...more,
    with: { images: [{ ref: `registry.example/web:${version}` }], startBy: ago(daysAgo - 1), ...more.with },
  });
  const { id, set, scope } = readDecision(statement);
  const [environment, object] = [scope.environment ?? '', more.object ?? WEB];
  return {
    statement,
    id,
    time,
    environment,
    object,
    set: set.digest.sha256,
    record: hash('sha256', statement),
    digest: hash('sha256', version),
  };
}

export type Checked = ReturnType<typeof check>;

/** The record of an admission of the workload with the image of a version. */
export const admission = (version: string, daysAgo: number, more: Decided = {}): Buffer =>
  check(version, daysAgo, { environment: 'dev', ...more, with: { phase: 'admission', ...more.with } })
    .statement;

const PLACE = { environment: 'production', cluster: {} };

export const events = (list: readonly DeliveryEvent[], cluster: AppliedPredicate['cluster'] = {}): Buffer =>
  Buffer.from(eventStatements(list, { ...PLACE, cluster, time: list[0]?.time ?? '' }).join(''));

export function startOf(
  { set, record, time: approvedAt, object, digest }: Checked,
  daysAgo: number,
  ended?: Checked,
  how: Start = 'applied',
): readonly DeliveryEvent[] {
  const about = { time: ago(daysAgo), approvedAt };
  return [
    { kind: 'claimed', set, objects: [[object, digest]], ...about },
    ...(ended === undefined ? [] : [{ kind: 'replaced', set: ended.set, by: set, ...about } as const]),
    { kind: 'started', set, record, how, ...about },
  ];
}

export const started = (...given: Parameters<typeof startOf>): Buffer => events(startOf(...given));

export function applied(
  { set, record }: Checked,
  daysAgo: number,
  missing: readonly string[] = [],
  more?: Partial<AppliedPredicate>,
): Buffer {
  const counts = { objects: 1, missing: missing.length, extra: 0, unseen: 0 };
  const status = missing.length === 0 ? 'complete' : 'partial';
  return Buffer.from(
    appliedStatement(set, {
      ...PLACE,
      time: ago(daysAgo),
      record: { sha256: record },
      status,
      counts,
      missing,
      extra: [],
      unseen: [],
      ...(more ?? (status === 'complete' ? { completeAt: ago(daysAgo) } : {})),
    }),
  );
}

export const bundleOf = (
  one: Checked,
  more: Partial<ApprovedSet> = {},
  manifest: object = {},
): ApprovedSet => ({
  ...{
    digest: one.set,
    record: one.record,
    id: one.id,
    environment: one.environment,
    time: one.time,
    statement: one.statement,
  },
  application: readDecision(one.statement).scope.application ?? '',
  objects: new Map([[one.object, { digest: one.digest, json: Buffer.from(JSON.stringify(manifest)) }]]),
  ...{ deletes: new Set(), images: new Set(), approvers: [] },
  ...more,
});

export interface Given {
  readonly project?: string | undefined;
  readonly records?: readonly (Checked | Uint8Array)[];
  readonly bundles?: readonly ApprovedSet[];
  /** The changes that `deploy` has requested, and the content of each. */
  readonly requests?: readonly ChangeSummary[];
  readonly content?: RequestContent;
  /** The approvals of some sets. The others have none. */
  readonly approvals?: ReadonlyMap<string, ApprovalState>;
  readonly sources?: Partial<Sources>;
  readonly logs?: LogReader;
}

const bytesOf = (one: Checked | Uint8Array): Uint8Array => (one instanceof Uint8Array ? one : one.statement);

function serverWith({ bundles = [], requests = [], content }: Given): ServerLink {
  return {
    health: async () => [],
    published: async () => [],
    sets: async () => [...bundles],
    approvedSet: async (digest) => bundles.find((one) => one.record === digest),
    recordKeys: async () => [createPublicKey(SIGNER.publicKeyPem).export({ format: 'der', type: 'spki' })],
    requests: async () => requests,
    requestContent: async () => content,
    signReport: () => Promise.reject(new Error('deployments sign nothing')),
    reread: async () => undefined,
    vouchForLogin: async (text) => text,
  };
}

const opened: (() => Promise<void>)[] = [];

export async function closeWorlds(): Promise<void> {
  for (const close of opened.splice(0)) await close();
}

export async function openWorld(given: Given = {}) {
  const { project, records = [], approvals } = { project: PROJECT, ...given };
  const sources = await testSources({
    ...(project !== undefined && { project }),
    sources: { server: serverWith(given), ...given.sources },
  });
  // A record verifies only if its ledger is older.
  await openLedger({
    directory: sources.place.state,
    now: () => new Date('2026-01-01'),
    create: true,
  }).close();
  await record(sources.place.state, records.map(bytesOf));
  writeTrust(sources.place.state, SIGNER, (await openLedgerReader(await sources.rows())).trustedRoot());
  const folder = sources.host.homeDirectory;
  mkdirSync(join(folder, 'signed'));
  writeFileSync(join(folder, 'jwks.json'), JWKS);
  const [index, real] = [await openRecordIndex(sources), openPeople(sources)];
  const people: Site['people'] = {
    ...real,
    approvalsOf: async (one) => approvals?.get(one.set.digest.sha256) ?? real.approvalsOf(one),
  };
  const views = { ...sources, records: index, people };
  const site: Site = { ...views, changes: openChanges(views) };
  await index.catchUp();
  const section = deploymentsSection(site, given.logs);
  const others = [reviewOf(site), decisionsSection(site), searchSection(site)];
  const all = { routes: [section, ...others].flatMap(({ routes }) => routes) };
  opened.push(async () => {
    await section.close?.();
    for (const one of [site.changes, real, index, sources]) await one.close();
  });
  return {
    site,
    get: (address: string, visitor?: Visitor) => follow(all, address, visitor),
    /** Each change as `name: stage (way)`, the newest first. */
    async stages(): Promise<readonly string[]> {
      const { changes } = await site.changes.list({ scope: 'all', limit: 50 });
      return changes.map(
        ({ name, stage, way }) => `${name}: ${stage} (${way.map(({ text }) => text).join(', ')})`,
      );
    },
    async add(...more: readonly (Checked | Uint8Array)[]): Promise<void> {
      await record(sources.place.state, more.map(bytesOf));
      await index.catchUp();
    },
    /** Adds records with a key that is not the server's. */
    async addBy(
      signer: ReturnType<typeof newSigner>,
      ...more: readonly (Checked | Uint8Array)[]
    ): Promise<void> {
      const ledger = openLedger({ directory: sources.place.state, now: () => NOW, create: false });
      for (const one of more) await ledger.append(await signStatement(bytesOf(one), signer), signer);
      await ledger.close();
      await index.catchUp();
    },
  };
}
