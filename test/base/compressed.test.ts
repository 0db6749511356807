// SPDX-License-Identifier: Apache-2.0
import { expect, it } from '@jest/globals';
import { compress, decompress } from '../../base/compressed.ts';

it('returns each compressed value unchanged, also with more families than dictionaries', () => {
  const values = Array.from({ length: 600 }, (_, index) => `{"größe":${index}}`.repeat(index % 50));
  const compressed = values.map((value, index) => compress(value, `family ${index % 300}`));
  expect(compressed.map((one) => decompress(one).toString())).toEqual(values);
});
