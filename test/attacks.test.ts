// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';

const [, , ...rows] = readFileSync(join(import.meta.dirname, 'attacks.md'), 'utf8')
  .split('\n')
  .filter((line) => line.startsWith('|'))
  .map((line) => line.split('|').map((cell) => cell.trim()));

it('every published attack on signatures has a test with the title that attacks.md lists', () => {
  const numbers = rows.flatMap(([, number = '']) => (number === '' ? [] : [number]));
  const upTo32 = Array.from({ length: 32 }, (_, index) => String(index + 1));
  expect(numbers).toEqual([
    ...upTo32,
    '37',
    '41',
    '42',
    '43',
    '50',
    '64',
    '66',
    '67',
    ...'ABCDEFGHIJKLMNOPQRSTUVWXYZ',
  ]);
  const missing = rows.flatMap(([, , , test = '']) => {
    const [, file = '', title = ''] = /^`([^`]+)`: (.+)$/.exec(test) ?? [];
    const isThere = title !== '' && readFileSync(join(import.meta.dirname, file), 'utf8').includes(title);
    return isThere ? [] : [test];
  });
  expect(missing).toEqual([]);
});
