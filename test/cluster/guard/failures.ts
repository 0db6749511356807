// SPDX-License-Identifier: Apache-2.0
// A record source that fails for too long, and a Project that cannot be loaded.
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { call, must } from '../api.ts';
import { until } from '../chart/scene.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { CONFIG_MAPS, configMap } from '../wait/stage.ts';
import { metricsOf } from './rights.ts';
import type { Stage } from './stage.ts';

const SERVER = '--env production --server "$SERVER" --server-ca "$STATE/ca.pem" --trust "$STATE/trust.json"';
const OPEN = 'so a namespace that only the newest protects is open';

const untilGauge = (stage: Stage, series: string): Promise<undefined> =>
  until(series, async () => (await metricsOf(stage)).includes(`\ncountersign_${series}\n`));

/** The output of `check --server`, which has no client certificate. */
async function checked({ scene, shell }: Stage, more = ''): Promise<string> {
  writeFileSync(join(scene.office.folder, 'map.json'), JSON.stringify(configMap('job', '1')));
  return (await shell(`countersign check map.json ${SERVER} ${more}`)).output;
}

/** The output of `status --server` for a job, on one line. */
const statusOf = async ({ shell }: Stage): Promise<string> =>
  (await shell('countersign status --server "$PAGES" --id-token TOKEN')).output.replace(/\s+/g, ' ');

export async function failingSource(stage: Stage): Promise<void> {
  const { admin, scene, check } = stage;
  const [folder, away] = [join(scene.office.folder, 'changes'), join(scene.office.folder, 'away')];
  const first = await scene.release([configMap('one', '1'), configMap('two', '1')], {
    checkFlags: ['--application', 'first'],
  });
  await must(admin, 'POST', CONFIG_MAPS, configMap('one', '1'));
  await scene.logged('"event":"delivery"', `"set":"${first.set}"`, '"status":"started"');
  await scene.release([configMap('new', '1')], { checkFlags: ['--application', 'second'] });
  const create = (name: string) => call(admin, 'POST', CONFIG_MAPS, configMap(name, '1'));
  await check(
    'while a source has failed for too long no new set starts, and the set in force goes on',
    async () => {
      renameSync(folder, away);
      await untilGauge(stage, 'record_source_blocking{source="changes"} 1');
      const why = ['no new set starts', 'record source "changes" was last read', 'only 3s ("mayFailFor"'];
      expectParts('denial', (await create('new')).message, why);
      expectParts('check --server', await checked(stage), why);
      expectParts('status', await statusOf(stage), ['Protection: No new set starts']);
      expectSame('an object of the set in force', (await create('two')).status, 201);
    },
  );
  await check('the new set starts when the source is back', async () => {
    renameSync(away, folder);
    await untilGauge(stage, 'record_source_blocking{source="changes"} 0');
    expectSame('status', (await create('new')).status, 201);
  });
}

export async function failingProject(stage: Stage): Promise<void> {
  const { scene, check, shell } = stage;
  const { projectFile, folder } = scene.office;
  const good = readFileSync(projectFile, 'utf8');
  writeFileSync(join(folder, 'good.yaml'), good);
  const { bundle } = await scene.office.approve([configMap('awaited', '1')]);
  const outputs = async (): Promise<readonly string[]> =>
    Promise.all([
      checked(stage, '--project good.yaml'),
      shell(`countersign wait '${bundle}' ${SERVER} --project good.yaml --timeout 0s`).then(
        ({ output }) => output,
      ),
    ]);
  await check('answers to jobs have no warning while the Project loads', async () => {
    expectSame(
      'warnings',
      (await outputs()).filter((text) => /warning:|error:/.test(text)),
      [],
    );
  });
  await check(
    'a Project that fails to load shows in the metric, in status and in each answer to a job',
    async () => {
      writeFileSync(
        projectFile,
        good.replace('"later"', '"later", "open"').replace('"unmapped"', '"unmaped"'),
      );
      await untilGauge(stage, 'project_load_failed 1');
      for (const output of await outputs())
        expectParts('output', output, ['warning: the server cannot load', OPEN]);
      expectParts('status', await statusOf(stage), ['Protection: The newest Project cannot be loaded']);
      const refused = await call(stage.webhook, 'POST', '/v1/check?environment=production', {});
      expectParts('a refusal', JSON.stringify(refused.body), ['CALLER_REFUSED', OPEN]);
    },
  );
  writeFileSync(projectFile, good);
}
