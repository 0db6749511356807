// SPDX-License-Identifier: Apache-2.0
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { generateKeyPair, parseTrust, readSigner, verifyRecord } from '../../../attest/index.ts';
import { digestOfStatement } from '../../../engine/record/revocation.ts';
import { SUMMARY_PREDICATE_TYPE } from '../../../engine/record/vsa.ts';
import { appendTo, open, temporaryFolders, trustedKey, trustOf } from '../../attest/fixture.ts';
import { hex, statementWith } from '../../engine/record/fixture.ts';
import { countersign } from '../world.ts';

const folders = temporaryFolders();
const folder = folders.make();
const at = (name: string): string => join(folder, name);
const { privateKeyPem } = generateKeyPair();
const signer = readSigner(privateKeyPem);
const ledger = open(at('state'));
afterAll(async () => {
  await ledger.close();
  folders.removeAll();
});

const SCOPE = { scope: { environment: 'live', operations: ['CREATE'] }, projectDigest: { sha256: hex('5') } };

async function vsa(
  predicate: object,
  ...more: string[]
): Promise<{ exit: number; out: string; err: string }> {
  const bundle = await appendTo(ledger, signer, statementWith({ ...SCOPE, ...predicate }));
  writeFileSync(at('record.json'), JSON.stringify(bundle));
  writeFileSync(at('trust.json'), JSON.stringify(trustOf([trustedKey(signer)], [ledger])));
  writeFileSync(at('key.pem'), privateKeyPem, { mode: 0o600 });
  const flags = [
    '--trust',
    at('trust.json'),
    '--key',
    at('key.pem'),
    '--state',
    at('state'),
    '--out',
    at('vsa.json'),
  ];
  return countersign(['report', 'vsa', at('record.json'), ...flags, ...more]);
}

describe('report vsa', () => {
  it('signs a summary of a valid record, and adds it to the ledger like the record', async () => {
    expect(await vsa({})).toMatchObject({ exit: 0, err: '' });
    const verdict = verifyRecord(readFileSync(at('vsa.json')), parseTrust(readFileSync(at('trust.json'))), {
      use: 'record',
      predicateType: SUMMARY_PREDICATE_TYPE,
      at: new Date('2026-11-24T12:00:00Z'),
    });
    expect(verdict).toMatchObject({ ok: true, value: { subjects: [{ name: 'set.txt' }] } });
  });

  it('signs no summary for a denial, an expired record or another environment', async () => {
    for (const [predicate, argv, why] of [
      [{ verdict: 'deny' }, [], 'decision'],
      [{ startBy: '2026-11-24T11:30:00.000Z' }, [], 'time'],
      [{}, ['--env', 'test'], 'environment'],
    ] as const) {
      writeFileSync(at('vsa.json'), '');
      const { exit, err } = await vsa(predicate, ...argv);
      expect({ exit, says: err.includes(`no  ${why}: `) }).toEqual({ exit: 1, says: true });
      expect(existsSync(at('vsa.json')) && readFileSync(at('vsa.json'), 'utf8')).toBe('');
    }
  });

  it('exports a summary of every allow that was valid when it was signed, one per line', async () => {
    await vsa({
      id: '019ab500-0000-7000-8000-00000000000a',
      scope: { ...SCOPE.scope, environment: 'other' },
    });
    const flags = ['--key', at('key.pem'), '--state', at('state'), '--trust', at('trust.json')];
    const asked = ['records', 'export', '--vsa', '--env', 'other', ...flags];
    const { exit, out, err } = await countersign(asked);
    expect({ exit, err }).toEqual({ exit: 0, err: 'note: exported 1 summary\n' });
    const verdict = verifyRecord(out.trimEnd(), parseTrust(readFileSync(at('trust.json'))), {
      use: 'record',
      predicateType: SUMMARY_PREDICATE_TYPE,
      at: new Date('2026-11-24T12:00:00Z'),
    });
    expect(verdict).toMatchObject({ ok: true });
    const trust = trustOf([{ ...trustedKey(signer), environments: ['live'] }], [ledger]);
    writeFileSync(at('trust.json'), JSON.stringify(trust));
    const refused = await countersign(asked);
    expect(refused).toMatchObject({ exit: 1, out: '' });
    expect(refused.err).toContain('no  019ab500-0000-7000-8000-00000000000a has no summary: environment: ');
  });

  it('leaves a record out of the export only for a revocation that is trusted, and of the same environment', async () => {
    const scopeOf = (environment: string) => ({ ...SCOPE.scope, environment });
    await vsa({ scope: scopeOf('third') });
    const digest = { sha256: digestOfStatement(statementWith({ ...SCOPE, scope: scopeOf('third') })) };
    const flags = ['--key', at('key.pem'), '--state', at('state'), '--trust', at('trust.json')];
    const exportAfter = async (environment: string, by = signer): Promise<string> => {
      const revoking = {
        scope: scopeOf(environment),
        verdict: 'error',
        previous: { digest, relation: 'revokes' },
      };
      await appendTo(ledger, by, statementWith({ ...SCOPE, ...revoking }));
      return (await countersign(['records', 'export', '--vsa', '--env', 'third', ...flags])).err;
    };
    expect(await exportAfter('third', readSigner(generateKeyPair().privateKeyPem))).toBe(
      'note: exported 1 summary\n',
    );
    expect(await exportAfter('live')).toBe('note: exported 1 summary\n');
    expect(await exportAfter('third')).toBe('note: exported 0 summaries\n');
  });

  it('requires a record, a key and an output file', async () => {
    expect(await countersign(['report', 'vsa', at('record.json')])).toMatchObject({ exit: 2, out: '' });
  });
});
