// SPDX-License-Identifier: Apache-2.0
// Reads ranges of versions, as Helm, Flux and Argo CD do. Their rules differ from npm's: they have `!=` and commas, and a prerelease
// in a range admits the prereleases of every version.
// @see https://github.com/Masterminds/semver#checking-version-constraints
import { compareVersions, type Version } from '../rego/builtins/twins/semver.ts';

const SUFFIX = '(?:-([0-9A-Za-z.-]+))?(?:\\+[0-9A-Za-z.-]+)?';
const VERSION = new RegExp(`^v?(\\d{1,18}(?:\\.\\d{1,18}){0,2})${SUFFIX}$`);
const TERM = new RegExp(
  `\\s*(!=|>=|=>|<=|=<|~>|[=<>~^]?)\\s*v?((?:\\d+|[xX*])(?:\\.(?:\\d+|[xX*])){0,2})${SUFFIX}(?:\\s*,(?!\\s*$)|\\s+|$)`,
  'gy',
);
const MAX_RANGE = 512;

/** One condition of a range. `stated` counts the numbers before the first wildcard. */
interface Term extends Version {
  readonly operator: string;
  readonly stated: number;
}

function versionOf(text: string): Version | undefined {
  const [, numbers, preRelease = ''] = VERSION.exec(text) ?? [];
  return numbers === undefined ? undefined : { numbers: padded(numbers.split('.')), preRelease };
}

const padded = (parts: readonly string[]): readonly bigint[] => [0, 1, 2].map((at) => BigInt(parts[at] ?? 0));

/** The conditions that must all hold; undefined if the text is malformed. */
function termsOf(text: string): readonly Term[] | undefined {
  const plain = text.trim().replace(/([^\s,]+)\s+-\s+([^\s,]+)/g, '>=$1 <=$2');
  const matches = [...plain.matchAll(TERM)];
  if (plain === '' || matches.map(([whole]) => whole).join('') !== plain) return undefined;
  return matches.map(([, operator = '', numbers = '', preRelease = '']) => {
    const parts = numbers.replace(/[xX*].*/, '').match(/\d+/g) ?? [];
    return { operator, numbers: padded(parts), preRelease, stated: parts.length };
  });
}

function holds(version: Version, term: Term): boolean {
  const { operator, stated, numbers } = term;
  const order = compareVersions(version, term);
  const shares = (count: number): boolean =>
    numbers.slice(0, count).every((number, at) => number === version.numbers[at]);
  const isWithin = stated === 3 ? order === 0 : shares(stated);
  const firstNonZero = numbers.findIndex((number) => number > 0n);
  switch (operator) {
    case '!=':
      if (stated === 0) return order !== 0;
      return !isWithin || (stated === 2 && version.preRelease !== term.preRelease);
    case '>':
      return order > 0 && (stated === 0 || !isWithin);
    case '<':
      return order < 0;
    case '>=':
    case '=>':
      return order >= 0;
    case '<=':
    case '=<':
      return order <= 0 || (stated === 0 ? shares(2) : isWithin);
    case '~':
    case '~>':
      return order >= 0 && ((stated === 3 && firstNonZero < 0) || shares(Math.min(stated, 2)));
    case '^':
      return order >= 0 && shares(firstNonZero < 0 ? stated || 3 : firstNonZero + 1);
    default:
      return order >= 0 && isWithin;
  }
}

/** The versions in a range, the newest first; undefined if the range is malformed. An empty range means any release. */
export function versionsIn(range: string, versions: readonly string[]): readonly string[] | undefined {
  const groups = range.length > MAX_RANGE ? [undefined] : (range.trim() || '*').split('||').map(termsOf);
  if (groups.includes(undefined)) return undefined;
  const fits = (version: Version, terms: readonly Term[] = []): boolean =>
    (version.preRelease === '' || terms.some(({ preRelease }) => preRelease !== '')) &&
    terms.every((term) => holds(version, term));
  return versions
    .flatMap((text) => {
      const version = versionOf(text);
      return version && groups.some((terms) => fits(version, terms)) ? [{ text, version }] : [];
    })
    .sort((one, other) => compareVersions(other.version, one.version))
    .map(({ text }) => text);
}
