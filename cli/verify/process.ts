// SPDX-License-Identifier: Apache-2.0
// Words a version's way for `verify change`: its soak in each earlier environment, the metrics, the freezes, and who has lifted what.
import { verifyRecord } from '../../attest/verify/record.ts';
import type { Liftable } from '../../engine/config/process.ts';
import type { Environment, Project } from '../../engine/config/project.ts';
import {
  type ApprovedSet,
  type ChangeFiles,
  type Refusal,
  statementsBehind,
} from '../../engine/delivery/bundle/index.ts';
import { shortSetDigest } from '../../engine/delivery/situation.ts';
import { APPLIED_TYPE } from '../../engine/delivery/timeline/applied.ts';
import { isLifted } from '../../engine/delivery/timeline/frozen.ts';
import type { PromotedImage, Promotion, Soak } from '../../engine/process/facts.ts';
import { shortTime, spanText } from '../../engine/process/findings.ts';
import { freezesAt } from '../../engine/process/freeze.ts';
import type { Check } from '../../engine/record/prove.ts';
import { trustOf } from '../../project/people/standing.ts';

export type CheckWithRemedy = Check & Pick<Refusal, 'remedy'>;

/** `now` is the time at which the change is, or was, first applied. */
interface Verified {
  readonly files: ChangeFiles;
  readonly project: Project;
  readonly environment: Environment;
  readonly now: Date;
}

/** One line for each soak, metric, freeze and lift. Empty for an environment without `promotion` and `freezes`. */
export function processChecks(set: ApprovedSet, verified: Verified): readonly CheckWithRemedy[] {
  const { promotion, lifts = [] } = set;
  const excused = (what: Liftable) => (check: Check) =>
    check.holds || !lifts.some((one) => one.what === what) ? check : lifted(check);
  return [
    ...(promotion === undefined ? [] : promotionChecks(promotion, verified).map(excused('promotion'))),
    ...freezeChecks(set, verified),
    ...lifts.map(({ what, role, incident, people }) => ({
      name: 'lift',
      holds: true,
      detail: `${what}, by ${people.join(', ')} ${incident === undefined ? `as ${JSON.stringify(role)}` : `with the break-glass for ${JSON.stringify(incident)}`}`,
    })),
  ];
}

const lifted = (check: Check): Check => ({ ...check, holds: true, detail: `lifted: ${check.detail}` });

function promotionChecks({ images, metrics, soak }: Promotion, verified: Verified): readonly Check[] {
  const limitsOf = (metric: string): string =>
    (verified.environment.promotion?.metrics ?? [])
      .filter(({ name }) => name === metric)
      .flatMap(({ above, below }) =>
        [above === undefined ? [] : `above ${above}`, below === undefined ? [] : `below ${below}`].flat(),
      )
      .join(' and ');
  return [
    ...(images.length === 0 ? [{ name: 'soak', holds: true, detail: 'the set has no image' }] : []),
    ...images.flatMap((image) => soakChecks(image, soak, verified)),
    ...metrics.map(({ name, workload, environment, time, values, passes }) => ({
      name: 'metric',
      holds: passes,
      detail: `${JSON.stringify(name)} of ${workload} in ${JSON.stringify(environment)} ${values.length === 0 ? 'had no value' : `was ${values.join(', ')}`} at ${shortTime(time)}, and must be ${limitsOf(name)}`,
    })),
  ];
}

function soakChecks(
  { ref, digest, known, soaks }: PromotedImage,
  wanted: string,
  verified: Verified,
): readonly Check[] {
  const line = (holds: boolean, text: string): Check => ({ name: 'soak', holds, detail: `${ref} ${text}` });
  const source = (one: { readonly set: string; readonly statement: string }, environment: string): string =>
    `(set ${shortSetDigest(one.set)}, signed by ${JSON.stringify(signerOf(one.statement, environment, verified))})`;
  if (digest === undefined) return [line(false, 'has no digest')];
  const { name } = verified.environment;
  if (known !== undefined)
    return [line(true, `has been in ${JSON.stringify(name)} before ${source(known, name)}`)];
  return soaks.map((soak) =>
    soak.state === 'missing'
      ? line(false, `has no signed run in ${JSON.stringify(soak.environment)}`)
      : line(soak.state === 'finished', `${runText(soak, wanted)} ${source(soak, soak.environment)}`),
  );
}

function runText(
  { environment, state, from, until }: Exclude<Soak, { state: 'missing' }>,
  wanted: string,
): string {
  const ending = {
    finished: '',
    running: '',
    interrupted: ', then interrupted',
    replaced: ', then replaced',
    revoked: ', but was revoked',
  }[state];
  const length = spanText(Date.parse(until) - Date.parse(from));
  return `ran in ${JSON.stringify(environment)} from ${shortTime(from)} to ${shortTime(until)}${ending}: ${length}, and ${wanted} are required`;
}

/** The name of the key that has signed a statement of the change bundle. */
function signerOf(
  statement: string,
  environment: string,
  { files, project, now }: Verified,
): string | undefined {
  const wanted = { use: 'record', predicateType: APPLIED_TYPE, environment, at: now } as const;
  const all = [...files].flatMap(([path, bytes]) => (path.endsWith('.json') ? [{ bytes }] : []));
  return statementsBehind(new Set([statement]), all)
    .map(({ bytes }) => verifyRecord(bytes, trustOf(project), wanted))
    .find((verdict) => verdict.ok)?.value.keyName;
}

function freezeChecks(set: ApprovedSet, { environment, now }: Verified): readonly CheckWithRemedy[] {
  if (environment.freezes === undefined) return [];
  const freezes = freezesAt(environment.freezes, now);
  if (freezes.length === 0)
    return [{ name: 'freeze', holds: true, detail: `none is in force at ${shortTime(now.toISOString())}` }];
  return freezes.map((freeze) => {
    const { reason, start, end } = freeze;
    const detail = `${JSON.stringify(reason)} lasts from ${shortTime(start)} ${end === undefined ? 'without an end' : `to ${shortTime(end)}`}`;
    const check = { name: 'freeze', holds: false, detail };
    return isLifted(freeze, set)
      ? lifted(check)
      : { ...check, remedy: 'if it was first applied earlier, pass --at TIME' };
  });
}
