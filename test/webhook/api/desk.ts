// SPDX-License-Identifier: Apache-2.0
// Real servers that take requests for changes, and the jobs and approvers who call them.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseTrust } from '../../../attest/index.ts';
import { generateKeyPair, readSigner } from '../../../attest/sign/key.ts';
import { readContent, requestChange, sendStatement } from '../../../cli/server/changes.ts';
import { verifiedContent } from '../../../cli/server/content.ts';
import type { Server } from '../../../cli/server/server.ts';
import { signEnvelope } from '../../../cli/sign/key.ts';
import { outlineOf } from '../../../engine/approvals/outline.ts';
import { environmentNamed } from '../../../engine/config/project.ts';
import type { ChangeSummary } from '../../../engine/delivery/request/view.ts';
import { readDocuments } from '../../../engine/manifest/index.ts';
import { readListing } from '../../../engine/record/listing.ts';
import { listSet } from '../../../engine/record/set.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { openServerAt } from '../../../library/server.ts';
import { findInstallation } from '../../../project/installation.ts';
import { draftBytes } from '../../../project/people/draft.ts';
import { approvalDraft, rejectionDraft } from '../../../project/people/drafts.ts';
import { findProject } from '../../../project/project.ts';
import { openConnection } from '../../../project/server/connection.ts';
import { AUDIENCE, GITLAB_JOB, ISSUER, jwksOf, providerKey, sign } from '../../attest/tokens/provider.ts';
import { reviewOf } from '../harness.ts';

const PEOPLE = ['alice', 'bob', 'carol'] as const;
type Name = (typeof PEOPLE)[number];

const RULES = `package main

deny contains "forbidden" if input.data.text == "forbidden"

deny contains "the password is admin" if input.stringData.password == "admin"

warn contains "weak password" if input.stringData.password == "1234"
`;

export const configMap = (name: string, text = '1') => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace: 'shop' },
  data: { text },
});
export const secret = (name: string, password: string) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name, namespace: 'shop' },
  stringData: { password },
});

export type Desk = Awaited<ReturnType<typeof openDesk>>;

/** Alice, bob and carol may all approve, and two must. Jobs of `shop/web` may ask. With `url`, three replicas share that database. */
export async function openDesk(url?: string) {
  const folder = mkdtempSync(join(tmpdir(), 'countersign-desk-'));
  const [file, state] = [join(folder, 'countersign.yaml'), join(folder, 'state')];
  const reader = openYamlReader(findInstallation().toolchain);
  const issuerKey = await providerKey('one', 'ES256');
  const keys = new Map(PEOPLE.map((name) => [name, readSigner(generateKeyPair().privateKeyPem)]));
  writeFileSync(join(folder, 'jwks.json'), jwksOf(issuerKey.jwk));
  writeFileSync(join(folder, 'main.rego'), RULES);
  const stated = {
    ...{ apiVersion: 'countersign.dev/v1alpha1', kind: 'Project', policies: [{ path: 'main.rego' }] },
    ...(url && { ledger: { directory: 'state', url } }),
    issuers: [
      { name: 'jobs', issuer: ISSUER, audience: AUDIENCE, kind: 'gitlab', jwks: { file: 'jwks.json' } },
    ],
    environments: [
      {
        ...{
          name: 'production',
          tier: 'production',
          namespaces: ['shop'],
          require: ['policy', 'record'],
          implicitDeletes: 'deny',
        },
        deployers: [{ issuer: 'jobs', project: 'shop/web' }],
        approvals: [{ role: 'approver', count: 2, from: ['all'] }],
      },
    ],
    people: PEOPLE.map((name, at) => ({
      name,
      groups: ['all'],
      keys: [name],
      identities: [{ issuer: ISSUER, subject: String(at + 1) }],
    })),
    trust: {
      keys: [...keys].map(([name, key]) => ({
        name,
        publicKey: key.publicKeyPem,
        uses: ['approval'],
        environments: ['*'],
      })),
    },
  };
  let aheadMs = 0;
  const clock = (): Date => new Date(Date.now() + aheadMs);
  const start = (own = state) => openServerAt({ project: file, state: own, now: clock });
  // The first start creates the keys that `server` names.
  writeFileSync(file, JSON.stringify(stated));
  await (await start()).close();
  const own = JSON.parse(readFileSync(join(state, 'trust.json'), 'utf8'));
  writeFileSync(
    file,
    JSON.stringify({
      ...stated,
      server: { url: 'https://countersign.example', key: own.keys[0].publicKey, log: own.logs[0] },
    }),
  );
  const trust = parseTrust(Buffer.from(JSON.stringify(own)));
  const replicas = [await start()];
  for (const name of url === undefined ? [] : ['b', 'c']) {
    mkdirSync(join(folder, name), { mode: 0o700 });
    for (const key of ['key.pem', 'ledger.key'])
      writeFileSync(join(folder, name, key), readFileSync(join(state, key)), { mode: 0o600 });
    replicas.push(await start(join(folder, name)));
  }

  /** The server as a job of this person sees it. */
  function as(name: Name, { replica = 0, claims = {}, aud = AUDIENCE } = {}): Server {
    const call: Server['call'] = async (request) => {
      const now = Math.floor(clock().getTime() / 1000);
      const job = {
        ...GITLAB_JOB,
        user_id: String(PEOPLE.indexOf(name) + 1),
        user_login: name,
        user_email: undefined,
        ...claims,
      };
      const token = await sign(issuerKey, {
        ...job,
        iss: ISSUER,
        sub: 'job',
        aud,
        iat: now - 5,
        exp: now + 300,
        jti: crypto.randomUUID(),
      });
      return send(replica, request, `Bearer ${token}`);
    };
    return { settings: undefined, trust, call, close: async () => undefined };
  }

  async function send(
    replica: number,
    request: Parameters<Server['call']>[0],
    authorization?: string,
  ): Promise<Uint8Array> {
    const { url: address = '', ca } = replicas[replica] ?? {};
    const connection = openConnection({ url: new URL(address), ca, hint: '' });
    return connection.send(request, authorization).finally(connection.close);
  }

  function bodyOf(application: string, objects: readonly object[], more: object = {}): object {
    const source = {
      name: 'all.yaml',
      bytes: Buffer.from(objects.map((one) => JSON.stringify(one)).join('\n')),
    };
    const { digest: setDigest } = listSet(readDocuments([source], reader), false);
    const files = [{ name: source.name, content: source.bytes.toString('base64') }];
    return {
      apiVersion: 'countersign.dev/v1alpha1',
      kind: 'CheckRequest',
      application,
      setDigest,
      files,
      ...more,
    };
  }

  /** Signs an approval, or with a reason a rejection, and sends it. */
  async function decide(name: Name, change: ChangeSummary, { replica = 0, reason = '' } = {}) {
    const [server, now] = [as(name, { replica }), clock()];
    const content = await readContent(server, change);
    const { set, predicate } = verifiedContent(content, { trust, environment: 'production', now });
    const project = findProject(file, reader)?.project;
    const [listed, key] = [readListing(content.listing), keys.get(name)];
    if (!project || !listed || !key) throw new Error('the desk is incomplete');
    const parts = {
      set,
      role: 'approver',
      outline: outlineOf(listed),
      policiesDigest: predicate.policiesDigest?.sha256,
    };
    const context = { project, environment: environmentNamed(project, 'production'), now };
    const bytes =
      reason === ''
        ? draftBytes(approvalDraft(parts, context))
        : draftBytes(rejectionDraft({ ...parts, reason }, context));
    return (await sendStatement(server, 'production', await signEnvelope(bytes, key))).change;
  }

  return {
    ...{ state, as, send, bodyOf, decide },
    passDays(days: number): void {
      aheadMs += days * 86_400_000;
    },
    ask: (server: Server, ...parts: Parameters<typeof bodyOf>) =>
      requestChange(server, 'production', bodyOf(...parts)),
    /** Whether a replica admits the creation of an object. */
    async admits(object: ReturnType<typeof configMap>, replica = 0): Promise<boolean> {
      const review = reviewOf({
        ...{ object, name: object.metadata.name, namespace: 'shop' },
        kind: { group: '', version: 'v1', kind: 'ConfigMap' },
        resource: { group: '', version: 'v1', resource: 'configmaps' },
      });
      const answer = await send(replica, {
        path: '/v1/admit',
        body: Buffer.from(JSON.stringify(review)),
        resultName: 'answer',
      });
      return JSON.parse(Buffer.from(answer).toString()).response.allowed;
    },
    /** @param edit changes the text of the Project */
    async restart(edit = (project: string) => project): Promise<void> {
      await replicas[0]?.close();
      writeFileSync(file, edit(readFileSync(file, 'utf8')));
      replicas[0] = await start();
    },
    async close(): Promise<void> {
      await Promise.all(replicas.map((one) => one.close()));
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
