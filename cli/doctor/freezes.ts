// SPDX-License-Identifier: Apache-2.0
// For `doctor`: says which environments are frozen now, and warns of freezes that would surprise their owners.
import { isProtected } from '../../engine/config/delivery.ts';
import type { Environment, Project } from '../../engine/config/project.ts';
import { appliesIn } from '../../engine/delivery/actor/declared.ts';
import { hasFreezes } from '../../engine/delivery/guarded.ts';
import { minuteOf } from '../../engine/delivery/situation.ts';
import { freezesAt, nextFreeze, unfrozenAt } from '../../engine/process/freeze.ts';
import type { Diagnosis } from '../../webhook/index.ts';

const subject = 'freezes';
const NAMED = 3;

/** Environments with the same result share one line, because a minimum gives the same freezes to hundreds of them. */
export function examineFreezes(project: Project, now: Date): readonly Diagnosis[] {
  const all = project.environments
    .filter(hasFreezes)
    .flatMap((one) =>
      [stateOf(one, now), ...trapsOf(one, project)].map((found) => ({ name: one.name, found })),
    );
  return [...Map.groupBy(all, ({ found }) => found.message).values()].flatMap((same) => {
    const names = same.slice(0, NAMED).map(({ name }) => JSON.stringify(name));
    const more = same.length > NAMED ? ` and ${same.length - NAMED} more` : '';
    return same
      .slice(0, 1)
      .map(({ found }) => ({ ...found, message: `${names.join(', ')}${more}: ${found.message}` }));
  });
}

function stateOf({ freezes }: Environment, now: Date): Diagnosis {
  const [[current], next] = [freezesAt(freezes, now), nextFreeze(freezes, now)];
  if (current === undefined)
    return next === undefined
      ? { subject, result: 'warn', message: 'all freezes are over', hint: 'remove them from the Project' }
      : {
          subject,
          result: 'ok',
          message: `the next freeze is ${JSON.stringify(next.reason)}, from ${minuteOf(next.start)}`,
        };
  const [frozen, end] = [`frozen for ${JSON.stringify(current.reason)}`, unfrozenAt(freezes, now)];
  return end === undefined
    ? {
        subject,
        result: 'warn',
        message: `${frozen}, without an end`,
        hint: 'remove the freeze from the Project when the incident is over',
      }
    : { subject, result: 'ok', message: `${frozen}, until ${minuteOf(end.toISOString())}` };
}

function trapsOf(environment: Environment, { derived = [] }: Project): readonly Diagnosis[] {
  const { name, breakGlass, approvals = [] } = environment;
  const hasLift = isProtected(environment) && approvals.some(({ lifts }) => lifts?.includes('freezes'));
  return [
    breakGlass === undefined &&
      !hasLift && {
        message: 'nobody can lift a freeze for an urgent fix',
        hint: `add "breakGlass" to the environment${isProtected(environment) ? ', or an entry of approvals with "lifts: [freezes]"' : ''}`,
      },
    !isProtected(environment) &&
      !derived.some((one) => appliesIn(one, name)) && {
        message:
          'a freeze also stops operators, such as one that renews certificates, because none is declared',
        hint: 'list them under "derived" (docs/reference/delivery.md#operators)',
      },
  ].flatMap((one) => (one === false ? [] : [{ subject, result: 'warn', ...one } as const]));
}
