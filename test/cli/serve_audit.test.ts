// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import { auditOf } from '../../cli/serve/audit.ts';

const asked = (seconds?: string): ReturnType<typeof auditOf> =>
  auditOf({ text: () => seconds, list: () => ['configmaps'] });

describe('--audit-every', () => {
  it('switches audits on, and they are off without it', () => {
    expect([asked('10'), asked()]).toEqual([{ everyMs: 10_000, without: ['configmaps'] }, undefined]);
  });

  it.each(['9', '86401', '5m', '1e3', ''])('refuses %j', (text) => {
    expect(() => asked(text)).toThrow(`--audit-every "${text}" must be a number of seconds from 10 to 86400`);
  });
});
