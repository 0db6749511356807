// SPDX-License-Identifier: Apache-2.0
import type { Finding } from '../../engine/index.ts';
import { type Html, html, type Part } from '../html.ts';
import { severityMark } from '../marks.ts';
import { section } from '../page.ts';
import { type Arranged, placeText, type Spot } from './arranged.ts';
import { rankOf } from './places.ts';
import { capitalised, isBlocking, plural } from './words.ts';

const MOST_STEPS = 5;

/** Places that break the same rules, such as the same container in many files. */
type Alike = readonly [Spot, ...Spot[]];

const rulesIn = ({ group }: Spot): string => [...new Set(group.map(({ rule }) => rule))].sort().join(' ');

/** The places where mending removes the most. Places that are alike are one step. */
export function stepsPart(found: Arranged): Part {
  const { steps, left } = fixSteps(found);
  if (steps.length === 0) return undefined;
  return section(
    'What to fix first',
    left === 0 ? 'Mend these and check again.' : 'The worst first, and what removes the most.',
    html`<ol class="steps">${steps}</ol>`,
  );
}

/**
 * The items of that list, and the number of findings that are left after them.
 * @param unlisted the number of blocking findings that are not among the objects
 */
export function fixSteps(
  { objects, served }: Arranged,
  unlisted = 0,
): {
  readonly steps: readonly Html[];
  readonly left: number;
} {
  const spots = objects.flat().filter(({ group }) => group.some(isBlocking));
  const all = findingsIn(spots) + unlisted;
  const alike = [...Map.groupBy(spots, rulesIn).values()].flatMap(([first, ...others]): Alike[] =>
    first === undefined ? [] : [[first, ...others]],
  );
  const first = alike.sort(byGain).slice(0, MOST_STEPS);
  let left = all;
  const named = new Set<string>();
  const steps = first.map((one) => {
    left -= findingsIn(one);
    // A place may break several rules. Each step is named after another one, so that no two steps look the same.
    const { group } = one[0];
    const title =
      group.find((finding) => isBlocking(finding) && !named.has(finding.rule)) ??
      group.find(isBlocking) ??
      group[0];
    named.add(title.rule);
    return step(one, title, left, served?.placeOf ?? placeText);
  });
  return { steps, left };
}

const findingsIn = (spots: readonly Spot[]): number =>
  spots.reduce((sum, { group }) => sum + group.filter(isBlocking).length, 0);

const byGain = (a: Alike, b: Alike): number =>
  rankOf(a[0].group[0]) - rankOf(b[0].group[0]) || findingsIn(b) - findingsIn(a);

function step(alike: Alike, worst: Finding, left: number, placeOf: typeof placeText): Html {
  const [{ id }, ...others] = alike;
  const fix = worst.remedy === undefined ? '' : html`<p>${capitalised(worst.remedy)}</p>`;
  const more = others.length === 0 ? '' : ` and ${plural(others.length, 'place')} like it`;
  const rest =
    left === 0 ? 'none are left' : `${left.toLocaleString('en-US')} ${left === 1 ? 'is' : 'are'} left`;
  return html`
<li><h3>${capitalised(worst.message)}</h3>${fix}
<p class="row">${severityMark(worst.severity)}<span><a href="#${id}">${placeOf(worst)}</a>${more}</span><span>clears ${findingsIn(alike).toLocaleString('en-US')}, then ${rest}</span></p></li>`;
}
