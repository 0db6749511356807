// SPDX-License-Identifier: Apache-2.0
// Ranges of versions, and the layouts of a repository's index.
import { expect, it } from '@jest/globals';
import { stringify } from 'yaml';
import { findInIndex } from '../../project/remote/download/chart_index.ts';
import { chooseVersion } from '../../project/remote/download/versions.ts';

const VERSIONS = [
  '0.0.3',
  '0.0.4',
  '0.2.1',
  '0.3.0',
  '1.2.3',
  'v1.2.9',
  '1.10.0+up',
  '2.0.0',
  '2.1.0-rc.2',
  '2.1.0-rc.10',
  'main',
];

it.each(
  Object.entries({
    ...{ '': '2.0.0', '*': '2.0.0', '1.x': '1.10.0+up', '1.2': 'v1.2.9', '1.2.9': 'v1.2.9', main: 'main' },
    ...{ '~1.2.3': 'v1.2.9', '~> 1': '1.10.0+up', '^1.2': '1.10.0+up', '^0.2.0': '0.2.1', '^0.0.3': '0.0.3' },
    ...{ '>=1, <2, !=1.10.x': 'v1.2.9', '<= 1.2': 'v1.2.9', '0.1 - 1.2.3': '1.2.3', '^0 || 9': '0.3.0' },
    ...{ '>=0.0.0-0': '2.1.0-rc.10', '>1.2 <2': '1.10.0+up' },
  }),
)('the range "%s" resolves to %s', (range, version) => expect(chooseVersion(VERSIONS, range)).toBe(version));

it('a malformed range, and one without a version, are errors', () => {
  expect(() => chooseVersion(VERSIONS, 'newest')).toThrow('must be a version or a range of versions');
  expect(() => chooseVersion(VERSIONS, '>2')).toThrow('none of its 11 versions matches');
});

const entry = (version: string) => ({
  annotations: { changes: 'a\n- version: 9.0.0\nversion: 9.0.0\n' },
  dependencies: [{ name: 'web', version: '9.0.0' }],
  ...{ digest: 'AB', urls: [`web-${version}.tgz`], version },
});
const INDEX = {
  entries: { a: [entry('5.0.0')], web: ['1.9', '1.10'].map(entry), z: [entry('6.0.0')] },
  generated: 'x',
};

it.each([
  ["Helm's layout", stringify(INDEX, { indentSeq: false })],
  ['indented lists', stringify(INDEX, { indent: 4 })],
  ['CRLF', stringify(INDEX).replaceAll('\n', '\r\n')],
  ['flow style', stringify(INDEX, { collectionStyle: 'flow' })],
  ['JSON', JSON.stringify(INDEX)],
])('an index with %s is read', (_, text) => {
  expect(findInIndex(text, 'web', '1.x')).toEqual({ version: '1.10', url: 'web-1.10.tgz', digest: 'ab' });
  expect(() => findInIndex(text, 'we', '')).toThrow('the repository has no chart "we"');
});

it('only the chosen entry of an index is parsed', () => {
  const text = stringify(INDEX, { indentSeq: false }).replace('version: 5.0.0', 'version: [');
  expect(findInIndex(text, 'web', '1.9').url).toBe('web-1.9.tgz');
});
