// SPDX-License-Identifier: Apache-2.0
// Turns the promotion and the freezes of a checked set into findings. They are added after enforcement, `failOn` and exemptions, and no
// waiver covers them, so only a role with `lifts` or a break-glass lifts them.
import type { ApprovalCount } from '../approvals/approval.ts';
import type { Hindrances } from '../approvals/lifts.ts';
import { type Document, imagesOf } from '../manifest/index.ts';
import type { Promotion } from '../process/facts.ts';
import { freezeFinding, metricFindings, type ProcessFinding, soakFinding } from '../process/findings.ts';
import { isPromoted } from '../process/metrics.ts';
import { liftedAs } from '../process/rules.ts';
import type { Lift, ProcessOutcome, ProcessRules, ProcessState } from '../process/state.ts';
import { objectOf } from '../record/set.ts';
import type { Change } from './change.ts';
import type { Finding } from './decide/finding.ts';

/** What a lift would be needed for. An unsigned check has looked up no soak, and nothing of the process denies it. */
export const hindrancesOf = ({ promotion, freezes = [] }: ProcessState, { process }: Change): Hindrances =>
  process?.isUnsigned
    ? { promotion: false, freezes: [] }
    : { promotion: promotion !== undefined && !isPromoted(promotion), freezes };

/**
 * Returns a function that gives the part of a promotion that is about one object: its images, and the metrics of the workloads that ran
 * them. With the whole promotion in the input of each object, the work would grow with the square of a set's size.
 */
export function promotionByObject(promotion: Promotion): (document: Document) => Promotion {
  const byRef = new Map(promotion.images.map((image) => [image.ref, image]));
  const byWorkload = Map.groupBy(
    promotion.metrics,
    ({ environment, workload }) => `${environment}\n${workload}`,
  );
  return (document) => {
    const images = [...new Set(imagesOf(document).flatMap(({ ref }) => byRef.get(ref) ?? []))];
    const workloads = images
      .flatMap(({ soaks }) => soaks)
      .flatMap((soak) =>
        soak.state === 'finished' ? soak.workloads.map((id) => `${soak.environment}\n${id}`) : [],
      );
    return {
      ...promotion,
      images,
      metrics: [...new Set(workloads)].flatMap((key) => byWorkload.get(key) ?? []),
    };
  };
}

interface ProcessContext {
  readonly change: Change;
  readonly state: ProcessState;
  readonly time: Date;
  readonly count: ApprovalCount | undefined;
  readonly addLocations: (findings: readonly Finding[], document: Document) => readonly Finding[];
}

const WHOLE_SET = { apiVersion: '', kind: '', name: 'set.txt' };

/** The findings of a check about its process. Those that a role has lifted, and all of an unsigned check, are warnings. */
export function processFindings(
  rules: ProcessRules | undefined,
  context: ProcessContext,
): readonly Finding[] {
  const { change, state, time, count } = context;
  if (rules === undefined || change.phase !== 'check') return [];
  const { promotion, freezes = [] } = state;
  const ofSet = (one: ProcessFinding | undefined): readonly Finding[] =>
    one ? [{ ...one, object: WHOLE_SET }] : [];
  // A lifted freeze does not delay the end of a soak.
  const waiting = count?.lifts?.some(({ what }) => what === 'freezes') ? { ...rules, freezes: [] } : rules;
  return [
    ...(promotion === undefined ? [] : soakFindings(promotion, waiting, context)),
    ...(promotion === undefined ? [] : metricFindings(promotion, rules).flatMap(ofSet)),
    ...ofSet(freezeFinding(freezes, rules, time)),
  ].map((finding) => (change.process?.isUnsigned ? { ...finding, result: 'warn' } : lifted(finding, count)));
}

/** One finding for each image, at the first object that has it. */
function soakFindings(
  promotion: Promotion,
  rules: ProcessRules,
  { change, addLocations }: ProcessContext,
): readonly Finding[] {
  const open = new Map(promotion.images.map((image) => [image.ref, soakFinding(image, promotion, rules)]));
  if ([...open.values()].every((finding) => finding === undefined)) return [];
  return change.documents.flatMap((document) => {
    const found = imagesOf(document).flatMap(({ ref, path }) => {
      const finding = open.get(ref);
      open.delete(ref);
      return finding === undefined ? [] : [{ ...finding, object: objectOf(document), path }];
    });
    return addLocations(found, document);
  });
}

function lifted(finding: Finding, count: ApprovalCount | undefined): Finding {
  const role = count?.lifts?.find(({ what }) => what === liftedAs(finding.rule))?.role;
  if (count === undefined || role === undefined) return finding;
  const { notBefore: _time, remedy: _remedy, message, ...rest } = finding;
  const people = count.got.filter((one) => one.role === role).map(({ person }) => person);
  // The first part of a message says what is missing. The last two say when it can pass, and who can lift it.
  const missing = message.slice(0, message.lastIndexOf('; the change can'));
  return {
    ...rest,
    result: 'warn',
    message: `${missing}; lifted by ${people.join(', ')} as ${JSON.stringify(role)}`,
  };
}

/** The process of a check for its record, with the lifts by roles and by a break-glass. */
export function processOutcome(
  state: ProcessState,
  count: ApprovalCount | undefined,
  findings: readonly Finding[],
): ProcessOutcome {
  const broken = (['freezes', 'promotion'] as const).flatMap((what): Lift[] => {
    const breakGlass = findings.find(
      ({ rule, waiver }) => waiver !== undefined && liftedAs(rule) === what,
    )?.waiver;
    return breakGlass === undefined ? [] : [{ what, breakGlass }];
  });
  return { ...state, lifted: [...(count?.lifts ?? []), ...broken] };
}
