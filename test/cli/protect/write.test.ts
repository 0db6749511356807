// SPDX-License-Identifier: Apache-2.0
// The difference that `protect` and `install` print.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { showAndWrite } from '../../../cli/protect/write.ts';

const folder = mkdtempSync(join(tmpdir(), 'countersign-write-'));
afterAll(() => rmSync(folder, { recursive: true }));
const pem = (body: string): string =>
  `ca: |\n  -----BEGIN CERTIFICATE-----\n  ${body}\n  -----END CERTIFICATE-----\n`;

it.each([
  ['shortens a new certificate', '', ['+ca: |', '+  (CERTIFICATE, not shown)']],
  ['shows a replaced certificate', pem('old='), ['-  old=', '+  new=']],
])('%s, and writes it whole', (_, before, lines) => {
  const [file, after] = [join(folder, 'countersign.yaml'), pem('new=')];
  writeFileSync(file, before);
  const out: string[] = [];
  showAndWrite(file, { before, after }, { out: (text) => void out.push(text) });
  expect([out.join('').match(/^[+-](?![+-]).*/gm), readFileSync(file, 'utf8')]).toEqual([lines, after]);
});
