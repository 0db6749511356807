// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import type { Approvals } from '../../../../engine/delivery/bundle/set.ts';
import { changeItem } from '../../../../project/changes/items.ts';
import { folderStore } from '../../../../project/changes/stores/folder.ts';
import { openRecordSources } from '../../../../webhook/delivery/sources/index.ts';
import type { PollResult } from '../../../../webhook/delivery/sources/messages.ts';
import { openSourcesStatus } from '../../../../webhook/delivery/sources/status.ts';
import { openGauges } from '../../../../webhook/observability/gauges.ts';
import type { LogEvent } from '../../../../webhook/observability/log.ts';
import { later, NOW, openApprover } from '../../../engine/delivery/bundle/approved.ts';
import { configMap, scratch, settingsIn, useOf } from './world.ts';

describe('the record sources of a server', () => {
  const approver = openApprover({ recordSources: [{ folder: 'changes' }, { folder: 'missing' }] });
  const { directory, remove } = scratch();
  afterAll(() => {
    approver.close();
    remove();
  });

  it('are known when `use` resolves, even if one of them fails', async () => {
    const made = await approver.bundle([configMap('1')]);
    await folderStore(join(directory, 'changes')).put(changeItem(made.files));
    const told: Approvals[] = [];
    const sources = openRecordSources({
      ...{ state: join(directory, 'state'), bundles: () => settingsIn(directory) },
      ...{ log: () => undefined, gauges: openGauges(), now: () => NOW },
      onChange: async (approvals) => void told.push(approvals),
    });
    try {
      await sources.use(useOf(approver.project, directory));
      expect(told.at(-1)?.sets.map(({ record, approvers }) => [record, approvers])).toEqual([
        [made.recordDigest, ['bob', 'carol']],
      ]);
      expect(sources.ages()).toEqual([
        { source: 'changes', ageMs: 0 },
        { source: 'missing', ageMs: undefined, failure: expect.stringContaining('cannot read') },
      ]);
    } finally {
      await sources.close();
    }
  });

  it('have loaded only after their sets were handed over, and stay loaded when the Project changes', async () => {
    const made = await approver.bundle([configMap('1')]);
    await folderStore(join(directory, 'changes')).put(changeItem(made.files));
    const whileTold: boolean[] = [];
    const sources = openRecordSources({
      ...{ state: join(directory, 'loading'), bundles: () => settingsIn(directory) },
      ...{ log: () => undefined, gauges: openGauges(), now: () => NOW },
      onChange: async () => void whileTold.push(sources.hasLoaded()),
    });
    try {
      const before = sources.hasLoaded();
      await sources.use(useOf(approver.project, directory));
      expect([before, whileTold.at(-1), sources.hasLoaded()]).toEqual([false, false, true]);
      const changed = sources.use(useOf(approver.project, join(directory, 'elsewhere')));
      expect(sources.hasLoaded()).toBe(true);
      await changed;
    } finally {
      await sources.close();
    }
  });
});

describe('the status of a source', () => {
  const counts = { changes: 1, statements: 0, ignored: 0 };
  const read: PollResult = { readMs: NOW.getTime(), failure: undefined, hasMore: false, counts, ignored: [] };

  it('stops new sets if the last complete read is too old, also after a restart and while a poll hangs', () => {
    let time = NOW;
    const status = openSourcesStatus({ gauges: openGauges(), log: () => undefined, now: () => time });
    const staleAfter = (seconds: number): string | undefined => {
      time = new Date(NOW.getTime() + seconds * 1000);
      return status.stale()?.message.split(': ')[1];
    };
    status.list([{ name: 'a', everyMs: 3000 }]);
    expect(staleAfter(0)).toBe('record source "a" has never been read');
    status.restore('a', read);
    expect([staleAfter(303), staleAfter(304)]).toEqual([
      undefined,
      'record source "a" was last read 304 s ago and may fail for only 5m ("mayFailFor" under "recordSources")',
    ]);
    status.list([{ name: 'a', everyMs: 3000, mayFailFor: '1h' }]);
    expect(staleAfter(3600)).toBeUndefined();
  });

  it('is logged when it changes, and its age grows while the source fails', () => {
    const [gauges, lines]: [ReturnType<typeof openGauges>, LogEvent[]] = [openGauges(), []];
    let time = NOW;
    const status = openSourcesStatus({ gauges, log: (line) => lines.push(line), now: () => time });
    status.list(['a', 'b'].map((name) => ({ name, everyMs: 3000 })));
    const [grown, failed] = [
      { ...read, counts: { ...counts, changes: 2 } },
      { ...read, failure: 'no answer' },
    ];
    for (const polled of [read, read, grown, failed, failed]) status.report('a', polled);
    time = later(1);
    expect(gauges.read('record_source_age_seconds')).toEqual([
      ['a', 3600],
      ['b', 3600],
    ]);
    expect(gauges.read('record_source_up')).toEqual([
      ['a', 0],
      ['b', 0],
    ]);
    status.report('a', { ...read, readMs: time.getTime(), ignored: [{ name: 'x.json', why: 'it is junk' }] });
    expect(gauges.read('record_source_up')).toEqual([
      ['a', 1],
      ['b', 0],
    ]);
    expect(status.ages()).toEqual([
      { source: 'a', ageMs: 0 },
      { source: 'b', ageMs: undefined },
    ]);
    expect(lines.map(({ level, message }) => `${level}: ${message}`)).toEqual([
      'info: the source was read',
      'info: the source has changed',
      'warn: the source cannot be read: no answer; its content of 2026-11-24T12:00:00.000Z stays in use',
      'warn: "x.json" does not count: it is junk',
      'info: the source can be read again',
    ]);
  });
});
