// SPDX-License-Identifier: Apache-2.0
// An organisation with 200 teams in three tiers and twelve weeks of changes, behind a real `serve` process: its ways, freezes and figures.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { generateKeyPair, readSigner, signStatement } from '../../../attest/index.ts';
import { at } from '../../../base/json/fields.ts';
import { parseJson } from '../../../base/json/parse.ts';
import { HOUR_MS } from '../../../base/units.ts';
import { openState } from '../../../project/ledger/state.ts';
import { expectParts, expectSame, type Tally } from '../../cluster/checks/tally.ts';
import { type Checked, PENDING } from '../../ui/deployments/world.ts';
import { approvedBy, checkIn, driftIn, ranIn, startIn } from '../../ui/overview/process.ts';
import { NOW } from '../../ui/site.ts';
import { countersign, startServe } from './command.ts';
import { asReader } from './reader.ts';

const TEAMS = [
  'pay',
  'cart',
  'search',
  'mobile',
  ...Array.from({ length: 196 }, (_, index) => `team-${index + 5}`),
];
const HOURS = 12 * 7 * 24;
const PROTECTED =
  'require: [policy, record], packs: [{name: baseline, parameters: {images.registry: {registries: [registry.example]}}}]';
const YEAR_END = '{reason: year end, start: "0 0 20 12 *", duration: 14d}';
const WEEKEND = '{reason: weekend, start: "0 16 * * 5", end: "0 8 * * 1", timeZone: Europe/Berlin}';
const INCIDENT = '{reason: card payments fail, start: "2026-12-01T09:00"}';

const PROJECT = `apiVersion: countersign.dev/v1alpha1
kind: Project
ledger: {directory: .countersign}
recordSources: [{ledger: own}]
environments:${TEAMS.map(
  (team) => `
  - {name: ${team}/production, tier: production, namespaces: [${team}], ${PROTECTED}, promotion: {from: [${team}/staging], soak: 2h}, freezes: [${team === 'pay' ? INCIDENT : team === 'cart' ? YEAR_END : WEEKEND}]}
  - {name: ${team}/staging, tier: staging, namespaces: [${team}-staging], ${PROTECTED}}
  - {name: ${team}/development, tier: development, namespaces: [${team}-dev], ${PROTECTED}}`,
).join('')}
`;

/** The statements of one team, the oldest first. The first teams deploy most often, and each has a version that is still in staging. */
function historyOf(team: string, rank: number): readonly Uint8Array[] {
  // The helpers count hours back from their fixed time, and the server has the real one.
  const shift = (NOW.getTime() - Date.now()) / HOUR_MS;
  const versions = Math.max(1, Math.round(40 / (rank + 1)));
  const statements: Uint8Array[] = [];
  const running = new Map<string, Checked>();
  function deploy(
    tier: string,
    version: string,
    hours: number,
    more: Parameters<typeof checkIn>[3] = {},
  ): Checked {
    const one = checkIn(`${team}/${tier}`, version, hours + shift, more);
    statements.push(one.statement, startIn(one, hours + shift, { ends: running.get(tier) }));
    running.set(tier, one);
    return one;
  }
  for (let index = 0; index < versions; index++) {
    const [version, spread] = [`1.${index}.0`, (index * 7 + rank * 13) % 17];
    const begun = 60 + ((HOURS - 60) * (versions - index - spread / 17)) / versions;
    const [before, released] = [running.get('production'), begun - 5 - spread * (begun / HOURS + 0.3)];
    deploy('staging', version, begun);
    statements.push(
      checkIn(`${team}/production`, version, released + 0.3 + spread / 8 + shift, PENDING).statement,
    );
    const waived = spread === 3 ? ['images.registry'] : [];
    const one = deploy('production', version, released, { waived, with: approvedBy() });
    if (spread === 5 && before !== undefined && index < versions - 1) {
      statements.push(startIn(before, released - 1 + shift, { how: 'rolled-back', ends: one }));
      running.set('production', before);
    }
    if (spread === 11 && rank < 6 && index === versions - 2)
      statements.push(driftIn(`${team}/production`, released - 2 + shift));
    if (index === versions - 1) statements.push(ranIn(one, version, released + shift, released + shift));
  }
  const [next, since] = [`1.${versions}.0`, 0.5 + (rank % 3) + shift];
  statements.push(ranIn(deploy('development', next, 4), next, 4 + shift, 4 + shift));
  statements.push(
    ranIn(
      deploy('staging', next, since - shift),
      next,
      since,
      0.2 + shift,
      rank === 1 ? 'unready' : undefined,
    ),
  );
  return statements;
}

/** Writes the Project, and a ledger that the key of its server has signed. */
async function writeOrganisation(folder: string): Promise<void> {
  const [state, pem] = [join(folder, '.countersign'), generateKeyPair().privateKeyPem];
  const signer = readSigner(pem);
  const ledger = openState(state, signer, { now: () => new Date() });
  writeFileSync(join(state, 'key.pem'), pem, { mode: 0o600 });
  const trust: unknown = parseJson(readFileSync(join(state, 'trust.json'), 'utf8'));
  const named = JSON.stringify({ keys: at(trust, 'keys'), logs: at(trust, 'logs') });
  writeFileSync(join(folder, 'countersign.yaml'), `${PROJECT}trust: ${named}\nwebhookKeys: [local]\n`);
  const envelopes = await Promise.all(TEAMS.flatMap(historyOf).map((one) => signStatement(one, signer)));
  await Promise.all(envelopes.map((envelope) => ledger.append(envelope, signer)));
  await ledger.close();
}

export async function checkOrganisation(browser: Browser, { check }: Tally, folder: string): Promise<void> {
  await writeOrganisation(folder);
  await check('status has the ways and the freezes of 600 environments on a few screens', async () => {
    const text = await countersign(folder, 0, 'status');
    expectParts('its output', text, [
      'pay/web: development 1.40.0 > staging 1.40.0 > production 1.39.0',
      'soaks in staging for another 1 h',
      'without an end',
    ]);
    expectSame('whether it is short', text.split('\n').length < 200, true);
    return undefined;
  });
  const server = await startServe(folder);
  try {
    await check(
      'a leader sees the ways and freezes of 200 teams, then the figures of one, and gets a CSV file',
      () =>
        asReader(browser, {}, async (reader) => {
          const { page, main } = reader;
          await page.goto(server.oneTimeAddress);
          await reader.reloadUntil('200 applications');
          await reader.sees([
            '"card payments fail" has no end',
            'had its soak in staging interrupted',
            'has soaked',
            'year end',
          ]);
          await reader.keep('organisation-ways');
          await reader.follow('Figures');
          await reader.sees([/\d+ changes in 12 weeks/]);
          expectSame('the charts', await main.locator('svg.chart').count(), 6);
          await reader.keep('organisation-figures');
          await main.getByLabel('Team', { exact: false }).first().selectOption('pay');
          await main.getByLabel('Period').selectOption('26');
          await reader.press(main.getByRole('button', { name: 'Show' }));
          await reader.sees([/\d+ changes of pay in 26 weeks/]);
          await reader.keep('organisation-team');
          const file = await reader.download(
            main.getByRole('link', { name: 'Download as CSV: Time to production' }),
          );
          expectSame('the lines of the file', readFileSync(file, 'utf8').trimEnd().split('\r\n').length, 27);
        }),
    );
  } finally {
    await server.stop();
  }
}
