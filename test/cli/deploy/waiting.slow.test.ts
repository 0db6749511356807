// SPDX-License-Identifier: Apache-2.0
// `deploy`, `approve` and a real server while a change waits for its soak, a metric or a freeze. The tests move the clock.
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { openLedger, readSigner, signStatement } from '../../../attest/index.ts';
import { at } from '../../../base/json/fields.ts';
import { parseJson } from '../../../base/json/parse.ts';
import { withServer } from '../../../cli/people/context.ts';
import { listChanges, readChange } from '../../../cli/server/changes.ts';
import type { ChangeView } from '../../../engine/delivery/request/view.ts';
import { appliedStatement } from '../../../engine/delivery/timeline/statements.ts';
import { type Office, openOffice } from '../people/office.ts';

jest.setTimeout(240_000);
const HOUR_MS = 3_600_000;
const closers: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0)) await close();
});

const APPROVER = { role: 'approver', count: 1, from: ['approvers'] };
const RELEASE = { role: 'release', count: 1, from: ['dave', 'carol'], lifts: ['freezes', 'promotion'] };
const place = (name: string, namespace: string) => ({
  ...{ name, tier: name, namespaces: [namespace], require: ['policy', 'record'] },
  ...{ implicitDeletes: 'deny', deployers: ['alice'] },
});

async function openWith(production: object): Promise<Office> {
  const environments = [
    { ...place('production', 'shop'), approvals: [APPROVER, RELEASE], ...production },
    place('staging', 'stage'),
  ];
  const office = await openOffice({ environments });
  closers.push(office.close);
  return office;
}

/** A freeze that begins in so many hours. */
function freezeIn(hours: number, days: number) {
  const start = new Date(Date.now() + hours * HOUR_MS).toISOString().slice(0, 16);
  const end = new Date(Date.parse(`${start}Z`) + days * 24 * HOUR_MS).toISOString();
  return { freezes: [{ reason: 'sale', start, duration: `${days}d` }], end };
}

const configMap = (name: string) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name },
  data: { text: '1' },
});

async function deploy(
  office: Office,
  object: { readonly metadata: { readonly name: string } },
  flags: readonly string[] = ['--no-wait', '--', 'true'],
  onErr: (text: string) => void = () => undefined,
) {
  const file = office.path(`${object.metadata.name}.json`);
  writeFileSync(file, JSON.stringify(object));
  const own = ['--project', office.path('own.yaml'), '--env', 'production', '--format', 'json'];
  let err = '';
  const { exit, out } = await office.as('alice', ['deploy', file, ...own, ...flags], {
    err: (text) => {
      err += text;
      onErr(text);
    },
  });
  const result: { id: string; state: string; notBefore?: string } = parseJson(out || '{}');
  return { exit, err, ...result };
}

const read = (office: Office, id: string) =>
  withServer(office.contextOf('production'), (server) => readChange(server, id));

async function until(office: Office, id: string, is: (view: ChangeView) => boolean): Promise<ChangeView> {
  for (let tries = 0; tries < 100; tries++, await sleep(250)) {
    const view = await read(office, id);
    if (is(view)) return view;
  }
  throw new Error(`the change stays as it is: ${(await read(office, id)).note}`);
}

const isReleased = ({ state }: ChangeView): boolean => state === 'released';

describe('a freeze', () => {
  it('of 35 days holds a change without further records, and its approval is asked for again', async () => {
    const { freezes, end } = freezeIn(-1, 35);
    const office = await openWith({ freezes });
    const asked = await deploy(office, configMap('web'));
    expect(asked).toMatchObject({ exit: 7, state: 'waiting', notBefore: end });
    expect(asked.err).toMatch(/waiting: the environment is frozen for "sale" .* \[process\.freeze\]/);
    expect(asked.err).toContain('release: 1 of carol, dave can lift the freeze');
    expect((await office.as('bob', ['approve', asked.id])).err).toContain('your approval expires before');
    const { decision } = await read(office, asked.id);
    office.pass(34 * 24 * HOUR_MS);
    await sleep(4_500);
    const listed = await withServer(office.contextOf('production'), listChanges);
    expect(listed.map(({ state, approvals }) => [state, approvals[0]?.approvedBy])).toEqual([
      ['waiting', []],
    ]);
    expect((await read(office, asked.id)).decision.id).toBe(decision.id);
    office.pass(24 * HOUR_MS);
    const thawed = await until(office, asked.id, (view) => view.decision.id !== decision.id);
    expect([thawed.note, thawed.approvals.length]).toEqual(['it waits for 1 approval', 1]);
    expect((await office.as('dave', ['approve', asked.id])).out).toContain('only makes exceptions');
    expect((await office.as('carol', ['approve', asked.id])).out).toContain('is released');
    expect(await office.admit('web', '1')).toBe(true);
  });

  it('is lifted by a person who is told so, and who chooses between two roles', async () => {
    const office = await openWith({ freezes: freezeIn(-1, 2).freezes });
    const { id } = await deploy(office, configMap('web'));
    expect((await office.as('dave', ['approve'])).out).toMatch(
      /you can lift the freeze as "release".*--role release/s,
    );
    const unsure = await office.as('carol', ['approve', id]);
    expect([unsure.exit, /choose one: .*/.exec(unsure.err)?.[0]]).toEqual([
      2,
      'choose one: --role approver approves it, and --role release lifts the freeze',
    ]);
    const lift = await office.as('carol', ['approve', id, '--role', 'release']);
    expect(lift.err).toContain(`this is an exception: as "release" you lift the freeze for change ${id}`);
    expect(lift.out).toContain(`carol lifts the freeze for change ${id}\nchange ${id} waits for bob\n`);
    expect((await office.as('bob', ['approve', id])).out).toContain('is released');
    expect(await office.admit('web', '1')).toBe(true);
  });

  it('that begins during a break-glass releases no waiting change, until its requester asks again', async () => {
    const office = await openWith({ freezes: freezeIn(1, 2).freezes, breakGlass: { from: ['approvers'] } });
    const { id } = await deploy(office, configMap('web'));
    const glass = ['break-glass', '--env', 'production', '--incident', 'INC-9', '--for', '4h'];
    expect((await office.as('carol', glass)).exit).toBe(0);
    office.pass(2 * HOUR_MS);
    await sleep(6_500);
    expect((await read(office, id)).note).toMatch(/^it waits for 1 approval and the end of a freeze/);
    expect((await deploy(office, configMap('web'), ['--timeout', '0s', '--', 'true'])).state).toBe(
      'released',
    );
  });

  it('that begins between the release and the apply makes deploy wait again, and a rollback passes the next', async () => {
    const [first, second] = [freezeIn(1, 2), freezeIn(60, 2)];
    const office = await openWith({ freezes: [...first.freezes, ...second.freezes], approvals: [RELEASE] });
    const [frozen, applied] = [office.path('frozen'), office.path('applied')];
    // The first run of the command fails as one that the webhook denies.
    const command = ['sh', '-c', 'test -e "$0" && touch "$1"; touch "$0"; exit 1', frozen, applied];
    const ended = await deploy(office, configMap('web'), ['--timeout', '4d', '--', ...command], (text) => {
      if (text.includes('applying it') && !existsSync(frozen)) office.pass(2 * HOUR_MS);
      if (text.includes('waiting: the environment is frozen')) office.pass(48 * HOUR_MS);
    });
    expect(ended.err).toContain('a freeze began before the change was applied, so it waits again');
    expect([ended.state, existsSync(applied), await office.admit('web', '1')]).toEqual([
      'released',
      true,
      true,
    ]);
    await office.ask('web', { web: '2' });
    expect(await office.admit('web', '2')).toBe(true);
    office.pass(12 * HOUR_MS);
    const own = ['--project', office.path('own.yaml'), '--env', 'production', '--application', 'web'];
    const back = await office.as('alice', ['deploy', '--rollback', ...own, '--timeout', '0s', '--', 'true']);
    expect([back.err.includes('applying it'), await office.admit('web', '1')]).toEqual([true, true]);
  });
});

describe('a promotion', () => {
  const DIGEST = `sha256:${'a'.repeat(64)}`;
  const pod = (image: string) => ({
    ...{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' } },
    spec: { containers: [{ name: 'web', image }] },
  });
  const WEB = pod(`registry.example/web@${DIGEST}`);

  /** An office whose Prometheus gives `answer.value`, or fails without one. */
  async function openPromoting(approvals: readonly object[]) {
    const answer: { value?: string } = {};
    const prometheus = createServer((_request, response) => {
      const data = { resultType: 'vector', result: [{ metric: {}, value: [0, answer.value] }] };
      response.writeHead(answer.value ? 200 : 503).end(JSON.stringify({ status: 'success', data }));
    }).listen(0, '127.0.0.1');
    await once(prometheus, 'listening');
    closers.push(() => prometheus.close().closeAllConnections());
    const url = `http://127.0.0.1:${at(prometheus.address(), 'port')}`;
    const metrics = [{ name: 'errors', prometheus: url, query: 'errors', below: 5 }];
    const office = await openWith({ approvals, promotion: { from: ['staging'], soak: '2h', metrics } });
    const from = office.now().toISOString();
    /** Lets hours pass, and signs as staging's server that the image has run until then. */
    async function run(hours: number): Promise<void> {
      office.pass(hours * HOUR_MS);
      const [time, set, record] = [office.now().toISOString(), '5'.repeat(64), '6'.repeat(64)];
      const runs = [
        {
          image: DIGEST,
          workloads: ['/Pod/stage/web'],
          how: 'ready',
          from,
          until: time,
          sets: [set],
          records: [record],
        },
      ] as const;
      const statement = appliedStatement(set, {
        ...{
          environment: 'staging',
          cluster: {},
          time,
          record: { sha256: record },
          status: 'complete',
          completeAt: from,
        },
        ...{
          counts: { objects: 1, missing: 0, extra: 0, unseen: 0 },
          missing: [],
          extra: [],
          unseen: [],
          images: [DIGEST],
          runs,
        },
      });
      const signer = readSigner(readFileSync(office.path('state', 'key.pem'), 'utf8'));
      const ledger = openLedger({ directory: office.path('state'), now: office.now, create: false });
      await ledger.append(await signStatement(Buffer.from(statement), signer), signer);
      await ledger.close();
      // The server expects no other writer of such statements. A check of another application makes it read them.
      const other = { ...WEB, metadata: { name: 'other' } };
      // After a jump of the clock, the server is ready again when it has polled its sources.
      while ((await deploy(office, other)).err.includes('not ready')) await sleep(250);
    }
    return { office, answer, run, end: new Date(Date.parse(from) + 2 * HOUR_MS).toISOString() };
  }

  it('is released after its soak, once Prometheus answers again', async () => {
    const { office, answer, run, end } = await openPromoting([APPROVER]);
    const asked = await deploy(office, WEB);
    expect([asked.exit, asked.notBefore, asked.err]).toEqual([
      7,
      undefined,
      expect.stringContaining('has not been ready there'),
    ]);
    await run(0.5);
    expect((await until(office, asked.id, (view) => view.notBefore !== undefined)).notBefore).toBe(end);
    expect((await office.as('bob', ['approve', asked.id])).out).toMatch(
      /waits {2}soak .* in staging: 1h2\dm of 2h left/,
    );
    await run(1.5);
    const failing = await until(office, asked.id, ({ trouble = '' }) => trouble.includes('Prometheus'));
    expect([failing.state, failing.note]).toEqual(['waiting', expect.stringMatching(/tried again: .*503/)]);
    answer.value = '2';
    const { statements } = await until(office, asked.id, isReleased);
    expect(statements).toHaveLength(2);
    expect((await office.as('carol', ['approve', asked.id])).out).toContain(
      'passed metric errors of web in staging: 2, must be below 5',
    );
  });

  it('waits for the lift of a failed metric, and denies an image without a digest', async () => {
    const { office, answer, run } = await openPromoting([RELEASE]);
    answer.value = '7';
    await run(2);
    const { id, exit, notBefore } = await deploy(office, WEB);
    expect([exit, notBefore]).toEqual([7, undefined]);
    expect((await office.as('dave', ['approve', id])).out).toMatch(/dave lifts the promotion.*is released/s);
    expect(await deploy(office, pod('registry.example/web:2'))).toMatchObject({ exit: 1, state: 'denied' });
  });

  it('denies a change whose failed metric nobody can lift', async () => {
    const { office, answer, run } = await openPromoting([APPROVER]);
    const { id } = await deploy(office, WEB);
    answer.value = '7';
    await run(2);
    const { note } = await until(office, id, ({ state }) => state === 'denied');
    expect(note).toMatch(/^metric "errors" of .* is 7 at .*, but must be below 5/);
  });
});
