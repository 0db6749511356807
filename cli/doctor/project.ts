// SPDX-License-Identifier: Apache-2.0
// For `doctor`: examines a Project for settings that would hurt in a cluster, and for dates that change what is denied.

import { DAY_MS } from '../../base/units.ts';
import { endOfExemption } from '../../engine/config/exemptions.ts';
import type { Environment, Project } from '../../engine/config/project.ts';
import type { Enforce } from '../../engine/evaluate/decide/enforcement.ts';
import type { Diagnosis } from '../../webhook/index.ts';
import { examineFreezes } from './freezes.ts';
import { examineProtection } from './protection.ts';

/** Today, and how many days ahead a date is reported. */
export interface Horizon {
  readonly now: Date;
  readonly days: number;
}

export const examineProject = (project: Project, horizon: Horizon): readonly Diagnosis[] => [
  examineSettings(project),
  ...examineProtection(project),
  ...examineFreezes(project, horizon.now),
  ...examineExemptions(project, horizon),
  ...examineDates(project, horizon),
];

function examineSettings({ environments, unmapped }: Project): Diagnosis {
  if (unmapped === 'deny' && !environments.some(({ clusterScoped }) => clusterScoped === true))
    return {
      subject: 'project',
      result: 'warn',
      message:
        'no environment evaluates objects without a namespace, so the webhook denies every PersistentVolume and ClusterRole',
      hint: 'set "clusterScoped: true" in one environment, or "unmapped: warn"',
    };
  const names = environments.map(({ name }) => name).join(', ') || 'none';
  return {
    subject: 'project',
    result: 'ok',
    message: `the Project is valid; environments: ${names}; unmapped: ${unmapped}`,
  };
}

const isSoon = (timeMs: number, { now, days }: Horizon): boolean => timeMs - now.getTime() <= days * DAY_MS;

/** Warns of exemptions (the Project's dated exceptions from rules) that have ended or end soon. */
function examineExemptions({ exemptions = [] }: Project, horizon: Horizon): readonly Diagnosis[] {
  const subject = 'exemptions';
  const found = exemptions
    .filter((one) => isSoon(endOfExemption(one), horizon))
    .map((one): Diagnosis => {
      const title = `the exemption ${JSON.stringify(one.reason)}`;
      return endOfExemption(one) <= horizon.now.getTime()
        ? {
            subject,
            result: 'warn',
            message: `${title} ended on ${one.until}`,
            hint: 'remove it from the Project, or move its "until"',
          }
        : {
            subject,
            result: 'warn',
            message: `${title} ends on ${one.until}`,
            hint: 'correct its objects before then, or move its "until"',
          };
    });
  if (found.length > 0 || exemptions.length === 0) return found;
  return [{ subject, result: 'ok', message: `no exemption ends within ${horizon.days} days` }];
}

/** Every setting of an environment that chooses a mode (audit, warn or deny, perhaps from a date on), each with its title for messages. */
function enforcementsIn({
  name,
  enforce,
  enforceRecord,
  packs = [],
  rules = {},
}: Environment): readonly (readonly [string, Enforce | undefined])[] {
  const place = `environment ${JSON.stringify(name)}`;
  return [
    [place, enforce],
    [`the required record in ${place}`, enforceRecord],
    ...packs.map((pack) => [`pack ${JSON.stringify(pack.name)} in ${place}`, pack.enforce] as const),
    ...Object.entries(rules).map(([code, one]) => [`rule ${JSON.stringify(code)} in ${place}`, one] as const),
  ];
}

/** Reports each date on which a mode switches to warn or deny. A date that is past or near is a warning. */
function examineDates({ environments }: Project, horizon: Horizon): readonly Diagnosis[] {
  const subject = 'enforce';
  const dates = environments.flatMap(enforcementsIn).flatMap(([title, enforce]) => {
    const { warnFrom, denyFrom } = typeof enforce === 'object' ? enforce : {};
    const stages = [
      { title, mode: 'warn', day: warnFrom },
      { title, mode: 'deny', day: denyFrom },
    ].flatMap(({ day, ...stage }) => (day === undefined ? [] : [{ ...stage, day }]));
    // An earlier stage no longer matters once a later one has begun.
    const begun = stages.findLastIndex(({ day }) => Date.parse(day) <= horizon.now.getTime());
    return stages.slice(Math.max(begun, 0));
  });
  return dates.map(({ title, mode, day }): Diagnosis => {
    if (Date.parse(day) <= horizon.now.getTime())
      return {
        subject,
        result: 'warn',
        message: `${title} switched to ${mode} on ${day}`,
        hint: `write ${mode} as its mode and remove the date, so that the Project says what holds`,
      };
    const message = `${title} switches to ${mode} on ${day}`;
    if (!isSoon(Date.parse(day), horizon)) return { subject, result: 'ok', message };
    return { subject, result: 'warn', message, hint: 'countersign rollout shows whom that affects' };
  });
}
