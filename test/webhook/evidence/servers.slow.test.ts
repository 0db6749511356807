// SPDX-License-Identifier: Apache-2.0
// Production's side of the evidence asks a real server for staging, whose ledger already has the statements.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { openLedger, readSigner } from '../../../attest/index.ts';
import { parseCommand } from '../../../cli/args.ts';
import { check } from '../../../cli/check/check.ts';
import { commandEvidence } from '../../../cli/server/evidence.ts';
import { environmentNamed } from '../../../engine/config/project.ts';
import { type ServerSettings, serversOf } from '../../../engine/config/server.ts';
import { catalogueOf } from '../../../engine/delivery/catalogue.ts';
import { emptyTimeline } from '../../../engine/delivery/timeline/timeline.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { openServerAt } from '../../../library/server.ts';
import { findInstallation } from '../../../project/installation.ts';
import { askServer } from '../../../project/process/exchange.ts';
import { findProject, type LoadedProject } from '../../../project/project.ts';
import { openConnection } from '../../../project/server/connection.ts';
import { openEvidence } from '../../../webhook/delivery/evidence/index.ts';
import { openPeer } from '../../../webhook/delivery/evidence/peer.ts';
import { openGauges } from '../../../webhook/observability/gauges.ts';
import type { LogEvent } from '../../../webhook/observability/log.ts';
import { AUDIENCE, GITLAB_JOB, ISSUER, jwksOf, providerKey, sign } from '../../attest/tokens/provider.ts';
import { worldOf } from '../../cli/world.ts';
import { pairOf } from '../../engine/delivery/bundle/approved.ts';
import { append, IMAGE, ran, recordOf, revocation, setOf } from './statements.ts';

const folder = mkdtempSync(join(tmpdir(), 'countersign-servers-'));
const [file, testState, liveState] = [
  join(folder, 'countersign.yaml'),
  join(folder, 'test'),
  join(folder, 'live'),
];
const now = (): Date => new Date();
const signerOf = (name: string) => readSigner(pairOf(name).privateKeyPem);
const QUESTION = [{ name: 'staging', images: [IMAGE] }];

let issuerKey: Awaited<ReturnType<typeof providerKey>>;
let staging: Awaited<ReturnType<typeof openServerAt>>;
let found: LoadedProject;
let settings: ServerSettings;

function writeProject(server?: readonly object[]): void {
  const environment = (name: string, cluster: string) => ({
    ...{ name, cluster, tier: 'production', namespaces: [name], require: ['policy', 'record'] },
    deployers: [{ issuer: 'jobs', project: `shop/${name}` }],
  });
  const project = {
    ...{ apiVersion: 'countersign.dev/v1alpha1', kind: 'Project', policies: [{ path: 'main.rego' }], server },
    issuers: [
      { name: 'jobs', issuer: ISSUER, audience: AUDIENCE, kind: 'gitlab', jwks: { file: 'jwks.json' } },
    ],
    environments: [
      environment('staging', 'test'),
      { ...environment('production', 'live'), promotion: { from: ['staging'], soak: '2h' } },
      environment('other', 'far'),
    ],
  };
  writeFileSync(file, JSON.stringify(project));
}

/** The entry of a server whose key has this name, with a new ledger that has these statements. */
async function serverOf(cluster: string, ...statements: readonly string[]) {
  const ledger = openLedger({ directory: join(folder, cluster), now: () => new Date(0), create: true });
  for (const statement of statements) await append(ledger, pairOf(cluster).privateKeyPem, statement);
  const log = ledger.trustedRoot();
  await ledger.close();
  return { cluster, url: `https://${cluster}.example`, key: pairOf(cluster).publicKeyPem, log };
}

/** The id token of a job that deploys to an environment. */
function tokenOf(name: string): Promise<string> {
  const seconds = Math.floor(Date.now() / 1000);
  const claims = { iss: ISSUER, sub: 'job', aud: AUDIENCE, iat: seconds - 5, exp: seconds + 300 };
  return sign(issuerKey, { ...GITLAB_JOB, ...claims, project_path: `shop/${name}` });
}

beforeAll(async () => {
  issuerKey = await providerKey('one', 'ES256');
  writeFileSync(join(folder, 'jwks.json'), jwksOf(issuerKey.jwk));
  writeFileSync(join(folder, 'main.rego'), 'package main\n\ndeny contains "no" if input.no\n');
  const test = await serverOf(
    'test',
    ran('staging', 1, 0, 2),
    ran('staging', 2, 3, 5),
    revocation('staging', 2),
  );
  const others = [await serverOf('live'), await serverOf('far')];
  writeProject([test, ...others]);
  writeFileSync(join(folder, 'key.pem'), pairOf('test').privateKeyPem, { mode: 0o600 });
  staging = await openServerAt({
    project: file,
    state: testState,
    environment: 'staging',
    key: join(folder, 'key.pem'),
  });
  writeProject([{ ...test, url: staging.url, ca: staging.ca }, ...others]);
  const loaded = findProject(file, openYamlReader(findInstallation().toolchain));
  const [first] = serversOf(loaded?.project ?? {});
  if (loaded === undefined || first === undefined) throw new Error('the Project is incomplete');
  [found, settings] = [loaded, first];
}, 120_000);

afterAll(async () => {
  await staging.close();
  rmSync(folder, { recursive: true, force: true });
});

describe("staging's server", () => {
  it.each([
    ['a stranger', 'stranger', now, /no server of the Project has signed/],
    ['an old signature', 'live', () => new Date(Date.now() - 11 * 60_000), /in the last 10 minutes/],
    ['a server that promotes nothing from it', 'far', now, /has no role in/],
  ])('refuses %s', async (_who, key, clock, message) => {
    const peer = openPeer(settings, signerOf(key), clock);
    await expect(peer.read(QUESTION).finally(peer.close)).rejects.toMatchObject({
      code: 'SERVER_REFUSED',
      message: expect.stringMatching(message),
    });
  });

  it("answers a job of the later environment, and no other environment's", async () => {
    const ask = async (name: string) => {
      const token = await tokenOf(name);
      const connection = openConnection({ url: new URL(staging.url), ca: staging.ca, hint: '' });
      return askServer(QUESTION, (request) => connection.send(request, `Bearer ${token}`)).finally(
        connection.close,
      );
    };
    expect((await ask('production')).map(({ records, revoked }) => [records?.length, revoked])).toEqual([
      [2, [recordOf(2)]],
    ]);
    await expect(ask('other')).rejects.toMatchObject({ code: 'SERVER_REFUSED' });
  }, 60_000);

  it('sends no statements again while nothing has changed', async () => {
    const peer = openPeer(settings, signerOf('live'), now);
    const poll = (version: string) => peer.read([{ name: 'staging', images: [IMAGE], version }]);
    const [{ version = '' } = {}] = await poll('');
    expect(await poll(version).finally(peer.close)).toEqual([{ name: 'staging', version }]);
  });
});

describe('a command that signs its own record', () => {
  it("gets the evidence from the Project's server with its id token", async () => {
    writeFileSync(join(folder, 'token'), await tokenOf('production'));
    const args = parseCommand(check, [`--id-token=${join(folder, 'token')}`, '--record=record.json']);
    const source = commandEvidence({ found, args, io: worldOf({ now }) }, { state: liveState });
    const { evidence } = await source('staging', [IMAGE]);
    expect(evidence.applied.map(({ set }) => set)).toEqual([setOf(2), setOf(1)]);
  });
});

describe("production's server", () => {
  it('asks nobody who has another key, or no url', async () => {
    const { url: _url, ...forwarded } = settings;
    const ask = (server: ServerSettings) => openPeer(server, signerOf('live'), now).read(QUESTION);
    await expect(ask({ ...settings, key: pairOf('far').publicKeyPem })).rejects.toMatchObject({
      code: 'SERVER_ANSWER',
    });
    await expect(ask(forwarded)).rejects.toMatchObject({
      message: 'the server of cluster "test" has no url in the Project, so other servers cannot reach it',
    });
  });

  it("has staging's soaks and revocations, and shows when its server stops", async () => {
    const environment = environmentNamed(found.project, 'production');
    const [gauges, logged] = [openGauges(), [] as LogEvent[]];
    const protection = { found, only: 'production', policies: new Map() };
    const evidence = openEvidence({
      ...{ protection: () => protection, place: { state: liveState }, gauges, now, published: () => [] },
      ...{ log: (event) => void logged.push(event), advance: async () => undefined },
      situationOf: () => ({
        environment,
        catalogue: catalogueOf([], [], new Map()),
        timeline: emptyTimeline(),
        now: now(),
      }),
    });
    try {
      evidence.start({ signer: signerOf('live'), settle: async () => undefined });
      const fresh = await evidence.source('staging', [IMAGE]);
      await evidence.poll();
      const revoked = [{ environment: 'staging', digest: recordOf(2) }];
      expect([fresh.evidence.applied.map(({ set }) => set), fresh.evidence.revoked, fresh.refused]).toEqual([
        [setOf(2), setOf(1)],
        revoked,
        [],
      ]);
      expect([evidence.known(environment), evidence.stale(environment)]).toEqual([fresh.evidence, undefined]);
      await staging.close();
      await evidence.poll();
      await expect(evidence.source('staging', [IMAGE])).rejects.toMatchObject({
        code: 'SERVER_UNAVAILABLE',
      });
      const source = `server ${staging.url}`;
      expect([gauges.read('record_source_up'), logged.at(-1), evidence.known(environment)]).toMatchObject([
        [[source, 0]],
        { level: 'warn', event: 'sources', source },
        fresh.evidence,
      ]);
    } finally {
      await evidence.close();
    }
  }, 60_000);
});
