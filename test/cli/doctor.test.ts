// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { examineFreezes } from '../../cli/doctor/freezes.ts';
import { examineProject } from '../../cli/doctor/project.ts';
import { examineProtection } from '../../cli/doctor/protection.ts';
import type { Project } from '../../engine/config/project.ts';
import { countersign } from './world.ts';

const folder = mkdtempSync(join(tmpdir(), 'countersign-doctor-'));
afterAll(() => rmSync(folder, { recursive: true }));

function doctor(project: object, ...flags: string[]): ReturnType<typeof countersign> {
  const file = join(folder, 'countersign.yaml');
  writeFileSync(
    file,
    JSON.stringify({ apiVersion: 'countersign.dev/v1alpha1', kind: 'Project', ...project }),
  );
  return countersign(['doctor', '--no-cluster', '--project', file, ...flags]);
}

describe('doctor without a cluster', () => {
  it('prints each result with its hint, and fails for a warning only on request', async () => {
    expect(await doctor({})).toEqual({
      exit: 0,
      err: '',
      out: `warn    project: no environment evaluates objects without a namespace, so the webhook denies every PersistentVolume and ClusterRole
        hint: set "clusterScoped: true" in one environment, or "unmapped: warn"
ok      policies: the policies of all environments load
0 failures, 1 warning, 1 ok
`,
    });
    expect((await doctor({}, '--fail-on', 'warn')).exit).toBe(1);
  });

  it('reports a broken Project as JSON, with exit code 3', async () => {
    const { exit, out, err } = await doctor({ unmaped: 'warn' }, '--format', 'json');
    expect([exit, err.includes('[PROJECT_SCHEMA]')]).toEqual([3, true]);
    expect(JSON.parse(out)).toEqual({
      apiVersion: 'countersign.dev/v1alpha1',
      kind: 'Diagnosis',
      time: '2026-11-24T12:00:00.000Z',
      counts: { ok: 0, warn: 0, fail: 1, unknown: 0 },
      results: [
        {
          subject: 'project',
          result: 'fail',
          message: `${JSON.stringify(join(folder, 'countersign.yaml'))} is not a Project`,
          hint: 'standard error has the places and says what to do',
        },
      ],
    });
  });

  it('does not succeed if there is nothing to examine', async () => {
    const { exit, out } = await countersign(['doctor', '--no-cluster']);
    expect({ exit, out }).toEqual({ exit: 3, out: '' });
  });

  it.each([
    [{}, []],
    [{ approvals: [], require: ['policy'] }, []],
    [{ approvals: [] }, ['warn: has approvals, but the webhook admits changes that nobody approved']],
    [
      { require: ['record'] },
      [
        'fail: can accept no record, because the Project has no recordSources',
        'fail: can accept no record, because no key is trusted to sign its records',
        'fail: can accept no record, because the Project trusts no ledger',
      ],
    ],
  ] as const)('examines the requirements of the environment %j', (stated, results) => {
    const project: Project = {
      unmapped: 'warn',
      policies: [],
      digest: '',
      environments: [{ name: 'live', tier: 'production', ...stated }],
    };
    expect(
      examineProtection(project).map(
        ({ result, message }) => `${result}:${message.replace('environment "live"', '')}`,
      ),
    ).toEqual(results);
  });

  it('shows the state of freezes once for equal environments, and warns of those that surprise', () => {
    const sale = { reason: 'sale', start: '2026-12-20T00:00', duration: '14d' };
    const guarded = { tier: 'production', require: ['record'], breakGlass: { from: ['sre'] } } as const;
    const environments: Project['environments'] = [
      ...['a', 'b', 'c', 'd'].map((name) => ({ ...guarded, name, freezes: [sale] })),
      { ...guarded, name: 'past', freezes: [{ ...sale, start: '2025-12-20T00:00' }] },
      { name: 'open', tier: 'staging', freezes: [{ reason: 'incident', start: '2026-11-01T00:00' }] },
    ];
    const found = examineFreezes(
      { environments, unmapped: 'warn', policies: [], digest: '' },
      new Date('2026-11-24'),
    );
    expect(found.map(({ result, message }) => `${result} ${message}`)).toEqual([
      'ok "a", "b", "c" and 1 more: the next freeze is "sale", from 2026-12-20T00:00Z',
      'warn "past": all freezes are over',
      'warn "open": frozen for "incident", without an end',
      'warn "open": nobody can lift a freeze for an urgent fix',
      'warn "open": a freeze also stops operators, such as one that renews certificates, because none is declared',
    ]);
  });

  it('names the dates that are near or have passed', () => {
    const exemption = (until: string) => ({ reason: 'legacy', until, names: ['a'] });
    const project: Project = {
      unmapped: 'warn',
      policies: [],
      digest: '',
      exemptions: ['2027-01-09', '2027-01-10', '2027-01-23', '2027-01-24'].map(exemption),
      environments: [
        {
          name: 'live',
          tier: 'production',
          enforce: { mode: 'audit', warnFrom: '2027-01-24', denyFrom: '2027-01-25' },
          rules: { a: { mode: 'audit', warnFrom: '2026-01-01', denyFrom: '2027-01-10' }, b: 'warn' },
        },
      ],
    };
    const results = examineProject(project, { now: new Date('2027-01-10'), days: 14 });
    expect(results.map(({ result, message }) => `${result}: ${message}`)).toEqual([
      'ok: the Project is valid; environments: live; unmapped: warn',
      'warn: the exemption "legacy" ended on 2027-01-09',
      'warn: the exemption "legacy" ends on 2027-01-10',
      'warn: the exemption "legacy" ends on 2027-01-23',
      'warn: environment "live" switches to warn on 2027-01-24',
      'ok: environment "live" switches to deny on 2027-01-25',
      'warn: rule "a" in environment "live" switched to deny on 2027-01-10',
    ]);
  });
});
