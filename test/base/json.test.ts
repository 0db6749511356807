// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { parseJson } from '../../base/json/parse.ts';
import { parseFile, parseStrict } from '../../base/json/strict.ts';

const parse = (text: string) => parseStrict(Buffer.from(text));

describe('the strict JSON parser', () => {
  it('parses valid JSON (property)', () => {
    fc.assert(
      fc.property(fc.jsonValue(), fc.constantFrom(undefined, 1, '\t'), (value, indent) => {
        const text = JSON.stringify(value, null, indent);
        expect(parse(text)).toEqual({ value: parseJson(text) });
      }),
    );
  });

  it.each([
    '{"a":1,"a":1}',
    '{"a":1,"\\u0061":2}',
    `{"a"${' '.repeat(100)}:1,"a"\t\r\n :2}`,
    '[{"x":{"b":[],"c":{},"b":0}}]',
    '{"":1,"":2}',
    '{"\\"":1,"\\"":2}',
    '{"__proto__":1,"__proto__":2}',
  ])('rejects a duplicate key in one object: %j', (text) => {
    expect(() => JSON.parse(text)).not.toThrow();
    expect(parse(text)).toBeUndefined();
  });

  it.each([
    '{"a":{"a":{"a":1}},"b":[{"a":1},{"a":1}]}',
    '{"a":"a\\":","b":"a"}',
    '{"a":"{\\"b\\":1,\\"b\\":1}"}',
    '["a","a"]',
  ])('accepts the same key in different objects, and repeated strings: %j', (text) => {
    expect(parse(text)).toEqual({ value: JSON.parse(text) });
  });

  it.each(['', ' ', '{', '{"a":1,}', "{'a':1}", 'NaN', '{"a":1}x', '\ufeff{}', '"\n"', '01'])(
    'rejects text that is not valid JSON: %j',
    (text) => {
      expect(parse(text)).toBeUndefined();
    },
  );

  it('requires UTF-8', () => {
    expect(parseStrict(Buffer.from([0x22, 0xff, 0x22]))).toBeUndefined();
    expect(parseStrict(Buffer.from([0x22, 0xc0, 0xaf, 0x22]))).toBeUndefined();
    expect(parse('"ü😀"')).toEqual({ value: 'ü😀' });
  });

  it('accepts at most 64 levels of nesting', () => {
    expect(parse('['.repeat(64) + ']'.repeat(64))).toBeDefined();
    expect(parse('['.repeat(65) + ']'.repeat(65))).toBeUndefined();
    expect(parse('['.repeat(500_000))).toBeUndefined();
    expect(parse('['.repeat(500_000) + ']'.repeat(500_000))).toBeUndefined();
  });

  it('accepts a string of a megabyte', () => {
    const value = 'x\\"'.repeat(300_000);
    expect(parse(JSON.stringify({ value }))).toEqual({ value: { value } });
  });
});

describe('a JSON file', () => {
  const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le');

  it('may have a byte order mark, in UTF-8 and in UTF-16', () => {
    const text = '{"a":"ä€😀"}';
    for (const bytes of [Buffer.from(text), Buffer.from(`\ufeff${text}`), utf16(text)])
      expect(parseFile(bytes)).toEqual({ value: { a: 'ä€😀' } });
  });

  it('is parsed just as strictly after a byte order mark', () => {
    const texts = ['', '{"a":1,"a":1}', '\ufeff{}', '{}x'];
    const cut = utf16('{}').subarray(0, -1);
    const halfCharacter = Buffer.concat([utf16('"'), Buffer.from([0x00, 0xd8, 0x22, 0x00])]);
    for (const bytes of [
      ...texts.flatMap((text) => [Buffer.from(`\ufeff${text}`), utf16(text)]),
      cut,
      halfCharacter,
    ])
      expect(parseFile(bytes)).toBeUndefined();
  });
});
