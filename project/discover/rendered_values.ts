// SPDX-License-Identifier: Apache-2.0
// The values of a release are only a guess at its pods. Once its chart is rendered, the findings about the real pods replace those about
// the values.
import { pointerOf } from '../../base/json/pointer.ts';
import { decide } from '../../engine/evaluate/decide/decision.ts';
import type { Decision, Finding, Source } from '../../engine/index.ts';
import { positionToEdit } from '../../engine/location.ts';
import { type Document, releaseValuesOf } from '../../engine/manifest/index.ts';

/** The shipped rules that search values. Other rules may be about the values themselves. */
const ABOUT_PODS = /^(?:pod\.|images\.|secrets\.environment$|rbac\.cluster-admin$)/;

/**
 * Drops the findings in the values of each release that was rendered. If the rendering lacks something, a finding is only dropped if its
 * rule reports that rendering too. A record must keep them all, because a replay has no renderings.
 */
export function withoutRenderedValues(
  decision: Decision,
  { sources, documents }: { readonly sources: readonly Source[]; readonly documents: readonly Document[] },
  lacking: readonly { readonly part: string }[],
): Decision {
  const reported = new Set(decision.findings.map(({ rule, location }) => `${rule} ${location?.file}`));
  const named = Map.groupBy(documents, ({ id, file }) => `${id?.kind} ${id?.name} ${file}`);
  const isReplaced = ({ rule, result, object, path, location }: Finding): boolean => {
    const name = `${object.kind} ${object.name}`;
    const [release, namesake] = named.get(`${name} ${location?.file}`) ?? [];
    if (release === undefined || namesake !== undefined || result === 'error' || !ABOUT_PODS.test(rule))
      return false;
    if (!releaseValuesOf(release).some(({ at }) => `${path}/`.startsWith(`${pointerOf(at)}/`))) return false;
    const renderings = sources.filter(({ rendering }) =>
      rendering?.deliveredBy?.some((by) => by.object === name && by.stream.name === release.file),
    );
    const isLacking = lacking.some(
      ({ part }) => part.startsWith(object.kind) && part.split(/[ /,]/).includes(object.name),
    );
    const isWhole = renderings.length > 0 && !isLacking && !renderings.some(({ isPartial }) => isPartial);
    return isWhole || renderings.some((one) => reported.has(`${rule} ${one.name}`));
  };
  const values = new Set(sources.flatMap(({ name, isValues }) => (isValues ? [name] : [])));
  const isInValues = ({ location }: Finding): boolean => values.has(location?.file ?? '');
  const keyOf = ({ rule, location }: Finding): string =>
    `${rule} ${JSON.stringify(location && positionToEdit(location))}`;
  // A value that is written in the template of an ApplicationSet is reported there.
  const others = new Set(decision.findings.filter((one) => !isInValues(one)).map(keyOf));
  const findings = decision.findings.filter((one) =>
    isInValues(one) ? ABOUT_PODS.test(one.rule) && !others.has(keyOf(one)) : !isReplaced(one),
  );
  return findings.length === decision.findings.length ? decision : decide({ ...decision, findings });
}
