// SPDX-License-Identifier: Apache-2.0
// A site whose people sign by login. The tests play the provider: they issue the ID token for the nonce of a statement.
import { generateKeyPairSync } from 'node:crypto';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SignJWT } from 'jose';
import { openLedger, openLedgerReader } from '../../../attest/index.ts';
import { loginEvidence, nonceOf } from '../../../attest/login/index.ts';
import { readDecision } from '../../../engine/record/predicate.ts';
import { writeTrust } from '../../../project/ledger/state.ts';
import { approvalsSection } from '../../../ui/approvals/index.ts';
import { openSite } from '../../../ui/open.ts';
import { ADDRESSES, type Reply, type SignReply, type Sources, type Visitor } from '../../../ui/site/index.ts';
import { reviewOf } from '../decisions/world.ts';
import {
  bodyOf,
  type Decided,
  decided,
  NOW,
  record,
  SIGNER,
  testSources,
  visit,
  visitorWith,
} from '../site.ts';

const ISSUER = 'https://login.shop.example';
const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
export const JWKS = JSON.stringify({
  keys: [{ ...publicKey.export({ format: 'jwk' }), kid: 'one', alg: 'ES256' }],
});

/** The file that a login of this person makes. */
export async function loginFile(statement: Uint8Array, person: string, now = NOW): Promise<string> {
  const iat = Math.floor(now.getTime() / 1000);
  const claims = {
    iss: ISSUER,
    sub: person,
    aud: 'countersign',
    iat,
    exp: iat + 300,
    nonce: nonceOf(statement),
  };
  const token = await new SignJWT(claims)
    .setProtectedHeader({ alg: 'ES256', kid: 'one', typ: 'JWT' })
    .sign(privateKey);
  return loginEvidence(statement, token);
}

export const identityOf = (name: string): string => `identities: [{issuer: '${ISSUER}', subject: ${name}}]`;
export const LOGIN = `issuers: [{name: work, issuer: '${ISSUER}', audience: countersign, kind: generic, jwks: {file: jwks.json}}]
login: {issuer: work, uses: [approval, waiver], environments: [production]}
`;

export const PROJECT = `environments:
  - {name: staging, tier: staging, namespaces: [staging]}
  - {name: production, tier: production, namespaces: [shop], approvals: [{role: security, count: 2, from: [security]}], breakGlass: {from: [bob]}}
statements: {directory: signed}
waivers: {from: [security]}
people:
  - {name: alice, groups: [security], ${identityOf('alice')}}
  - {name: bob, groups: [security], ${identityOf('bob')}}
  - {name: carol, groups: [security], ${identityOf('carol')}}
  - {name: dave, ${identityOf('dave')}}
${LOGIN}`;

export const as = (person: string): Visitor =>
  visitorWith({ how: 'login', name: person, person, scope: ['production'], isAdministrator: false });

export const OBJECT = 'apps/Deployment/shop/web';

/** The hidden fields of a page, as a browser sends them. */
export function fieldsOf(reply: Reply): Record<string, string> {
  const fields = [...bodyOf(reply).matchAll(/<input type="hidden" name="([^"]+)" value="([^"]*)">/g)];
  return Object.fromEntries(
    fields.map(([, name, value = '']) => [name, plain(value).replaceAll('\n', '\r\n')]),
  );
}

const NAMED: Readonly<Record<string, string>> = { quot: '"', lt: '<', gt: '>', amp: '&' };
export const plain = (text: string): string =>
  text.replace(/&(?:#(\d+)|(\w+));/g, (_, code, name) =>
    code ? String.fromCharCode(Number(code)) : (NAMED[name] ?? ''),
  );

/** The section over some sources, and the steps of a signature. */
export async function approvalsOver(sources: Sources) {
  const site = await openSite(sources);
  await site.records.catchUp();
  const section = { routes: [approvalsSection(site), reviewOf(site)].flatMap(({ routes }) => routes) };
  const get = (address: string, visitor?: Visitor): Promise<Reply> => visit(section, address, visitor);
  const post = (address: string, visitor: Visitor, form: Record<string, string>) =>
    visit(section, address, visitor, form);
  const begin = async (address: string, person: string, form: Record<string, string>): Promise<SignReply> => {
    const reply = await post(address, as(person), fieldsOf(await post(address, as(person), form)));
    if (reply.kind !== 'sign') throw new Error(`the reply is a ${reply.kind}`);
    return reply;
  };
  /** Returns the address to which the signer is sent at the end. */
  const finish = async (reply: SignReply, person: string, isKeyNew = false): Promise<string> => {
    const file = await loginFile(reply.statement, person, site.host.now());
    const end = await reply.signed(file, as(person), isKeyNew);
    if (end.kind !== 'redirect') throw new Error(`the reply is a ${end.kind}`);
    return end.to;
  };
  return {
    ...{ site, get, post, begin, finish },
    sign: async (address: string, person: string, form: Record<string, string>) =>
      finish(await begin(address, person, form), person),
    close: () => site.close(),
  };
}

interface Given {
  readonly project?: string;
  readonly decision?: Decided;
  readonly sources?: Partial<Sources>;
  /** The key that is trusted for records. Default: the key that signs them. */
  readonly trusted?: typeof SIGNER;
}

/** A site in which alice's change to production lacks two approvals. */
export async function openWorld({
  project = PROJECT,
  decision,
  sources: more,
  trusted = SIGNER,
}: Given = {}) {
  const clock = { now: NOW };
  const sources = await testSources({ project, ...(more && { sources: more }) });
  const first = sources.found();
  if (first === undefined) throw new Error('there is no Project');
  const current = { found: first };
  const folder = join(first.directory, 'signed');
  mkdirSync(folder);
  writeFileSync(join(first.directory, 'jwks.json'), JWKS);
  const statement = decided({
    ...{
      environment: 'production',
      application: 'shop',
      requester: 'alice',
      daysAgo: 1,
      failed: ['approval.missing'],
    },
    ...decision,
    with: { projectDigest: { sha256: first.project.digest }, ...decision?.with },
  });
  // A record verifies only if its ledger is older.
  await openLedger({
    directory: sources.place.state,
    now: () => new Date('2026-01-01'),
    create: true,
  }).close();
  await record(sources.place.state, [statement]);
  writeTrust(sources.place.state, trusted, (await openLedgerReader(await sources.rows())).trustedRoot());
  const { id, set } = readDecision(statement);
  const world = await approvalsOver({
    ...sources,
    found: () => current.found,
    host: { ...sources.host, now: () => clock.now },
  });
  return {
    ...world,
    ...{ clock, current, folder, id, set: set.digest.sha256, decision: readDecision(statement) },
    change: ADDRESSES.change('production', set.digest.sha256),
    waive: (rule: string) => ADDRESSES.newWaiver('production', { rule, object: OBJECT, decision: id }),
    files: () =>
      readdirSync(folder)
        .map((name) => name.replace(/-\w{12}\.json$/, ''))
        .sort(),
    pass: (minutes: number) => {
      clock.now = new Date(clock.now.getTime() + minutes * 60_000);
    },
    close: async () => {
      await world.close();
      await sources.close();
    },
  };
}

export type World = Awaited<ReturnType<typeof openWorld>>;
