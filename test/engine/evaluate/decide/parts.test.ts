// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import { namedPart, uncheckedFindings } from '../../../../engine/evaluate/decide/parts.ts';

const WARNING = { rule: 'manifest.unchecked', result: 'warn', severity: 'high', controls: [] };

describe('a part that was not checked', () => {
  it('is one warning with each of its reasons once, at its first place', () => {
    const location = { file: 'web.yaml', line: 3, column: 1 };
    const first = { part: 'web', reason: 'it is remote', remedy: 'add --fetch', location };
    expect(uncheckedFindings([first, { part: 'web', reason: 'it runs a program' }, first])).toStrictEqual([
      {
        ...WARNING,
        message: 'not checked: it is remote; it runs a program',
        object: { apiVersion: '', kind: '', name: 'web' },
        remedy: 'add --fetch',
        location,
      },
    ]);
  });

  it('is a warning too if only its name is known', () => {
    expect(uncheckedFindings([namedPart('db')])).toStrictEqual([
      {
        ...WARNING,
        message: 'not checked: the job could not render it, and its report says why',
        object: { apiVersion: '', kind: '', name: 'db' },
      },
    ]);
  });
});
