// SPDX-License-Identifier: Apache-2.0
// The audits find the environment of a namespace as the webhook does, and apply its settings.
import { join } from 'node:path';
import { field, run } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { LAUNCHER } from '../serve.ts';
import { OPEN_REPORTS, resultsAt } from './reports.ts';
import type { AuditScene } from './scene.ts';

/** Runs after a scan that has written reports. */
export async function environments({ admin, directory, tally }: AuditScene): Promise<void> {
  const podsIn = async (namespace: string): Promise<readonly unknown[]> =>
    (await resultsAt(admin, `${OPEN_REPORTS}/namespaces/${namespace}/reports`)).filter(
      (result) => field(result, 'resources', 0, 'kind') === 'Pod',
    );
  await tally.check(
    'namespaces by pattern, label and list show what their environment would deny',
    async () => {
      for (const namespace of ['preview-1', 'labelled', 'listed']) {
        const shown = (await podsIn(namespace)).map((one) => [
          field(one, 'result'),
          field(one, 'properties', 'wouldDeny'),
        ]);
        expectSame(namespace, shown, [['warn', 'true']]);
      }
      return undefined;
    },
  );
  await tally.check('an exempt object is skipped, with the reason and the last day', async () => {
    const [result, ...more] = await podsIn('agents');
    expectSame(
      'results',
      [field(result, 'result'), field(result, 'properties', 'exemptionUntil'), more],
      ['skip', '2999-01-01', []],
    );
    expectParts('message', String(field(result, 'message')), [
      '(exempt until 2999-01-01: the agent watches processes)',
    ]);
    return undefined;
  });
  await tally.check(
    'countersign audit takes the namespaces of a pattern, a label and a list, and no others',
    async () => {
      const flags = [
        '--project',
        join(directory, 'countersign.yaml'),
        '--env',
        'preview',
        '--kubeconfig',
        admin.kubeconfig,
      ];
      const { code, stdout, stderr } = await run(
        process.execPath,
        [LAUNCHER, 'audit', ...flags],
        '',
        120_000,
      );
      expectSame(`exit code (${stderr})`, code, 0);
      expectSame('titles', stdout.match(/^namespace \S+/gm), [
        'namespace labelled:',
        'namespace listed:',
        'namespace preview-1:',
      ]);
      return undefined;
    },
  );
}
