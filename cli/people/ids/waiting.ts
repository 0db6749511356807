// SPDX-License-Identifier: Apache-2.0
// `countersign approve` without arguments: lists the changes, waivers, break-glass reviews and locks that wait for the user.
import { jsonText } from '../../../base/escape/json.ts';
import { oneLine } from '../../../base/escape/log.ts';
import { type AnySignedStatement, reviewsOf, revocationsOf } from '../../../engine/approvals/index.ts';
import { requiredRules } from '../../../engine/approvals/lifts.ts';
import { weakens } from '../../../engine/approvals/lock.ts';
import { isAmong, type Person } from '../../../engine/config/people.ts';
import type { Liftable } from '../../../engine/config/process.ts';
import { isOpenRole } from '../../../engine/delivery/request/roles.ts';
import { shortTime } from '../../../engine/process/findings.ts';
import { liftsText } from '../../../engine/process/waiting.ts';
import type { ExitCode } from '../../exit.ts';
import { formatOf } from '../../flags/values.ts';
import { type ProjectContext, shortId } from '../context.ts';
import { objectName } from '../sets/change_text.ts';
import { openStatementSigner } from '../signer.ts';
import { shown } from '../signing.ts';
import { type EnvironmentContent, readServers } from './find.ts';

/** One thing that waits for a signature. */
interface WaitingItem {
  readonly kind: 'change' | AnySignedStatement['kind'];
  /** SHA-256 (hex) of the set or the statement. */
  readonly digest: string;
  readonly summary: string;
  readonly requester: string;
  readonly reason?: string | undefined;
  readonly time: string;
  readonly notBefore?: string | undefined;
  /** What the person could lift, and the role for it if nothing else waits for them. */
  readonly lifts?: readonly Liftable[] | undefined;
  readonly role?: string | undefined;
}

/** Exit code 5 if a server could not be read, because the list is then incomplete. */
export async function listWaiting(project: ProjectContext): Promise<ExitCode> {
  const format = formatOf(project.args, ['text', 'json']);
  const { all, isWhole } = await readServers(project);
  const person = all[0] && (await openStatementSigner(all[0].context)).person;
  const items = all
    .flatMap((content) =>
      [...waitingChanges(content, person), ...waitingStatements(content, person)].map((item) => {
        const { name: environment } = content.context.environment;
        const id = shortId(item.digest);
        const isInSeveral =
          all.filter(({ changes }) => changes.some(({ set }) => set === item.digest)).length > 1;
        return {
          id,
          environment,
          ...item,
          command: `countersign approve ${id}${isInSeveral ? ` --env ${environment}` : ''}${item.role ? ` --role ${item.role}` : ''}`,
        };
      }),
    )
    .sort((a, b) => Date.parse(a.time) - Date.parse(b.time));
  const lines = items.flatMap(({ kind, environment, summary, requester, reason, time, command }) => [
    `${kind} in ${environment}: ${summary}`,
    `    by ${requester} at ${time}${reason === undefined ? '' : `: ${shown(reason)}`}`,
    `    ${command}`,
  ]);
  const nothing = `nothing waits for ${person?.name ?? 'you'}${isWhole ? '' : ' on the other servers'}`;
  const report = { apiVersion: 'countersign.dev/v1alpha1', kind: 'Waiting', person: person?.name, items };
  project.io.out(
    `${format === 'json' ? jsonText(report, 2) : (lines.length === 0 ? [nothing] : lines).map(oneLine).join('\n')}\n`,
  );
  return isWhole ? 0 : 5;
}

const waitingChanges = (
  { changes, context }: EnvironmentContent,
  person: Person | undefined,
): readonly WaitingItem[] =>
  changes
    .filter(({ isForCaller }) => isForCaller)
    .map(({ set, application, revision, requester, reason, time, approvals, notBefore }) => {
      const counts = requiredRules(approvals)
        .map(({ approvedBy, count }) => `${approvedBy.length} of ${count}`)
        .join(' and ');
      const own = (context.environment.approvals ?? []).filter(
        ({ from }) => !person || isAmong(person, from),
      );
      const open = approvals.filter((one) => isOpenRole(one) && own.some(({ role }) => role === one.role));
      const lifting = open.find(({ lifts }) => lifts !== undefined);
      const summary = [
        `${application}${revision === undefined ? '' : ` ${revision}`}`,
        counts && `${counts} approvals`,
        notBefore && `can pass from ${shortTime(notBefore)}`,
        lifting?.lifts && `you can lift ${liftsText(lifting.lifts)} as ${JSON.stringify(lifting.role)}`,
      ];
      const role = requiredRules(open).length === 0 ? lifting?.role : undefined;
      return {
        kind: 'change',
        digest: set,
        summary: summary.filter(Boolean).join(', '),
        requester,
        reason,
        time,
        notBefore,
        lifts: lifting?.lifts,
        role,
      };
    });

/** The statements that lack a second person, and that this person could approve. */
function waitingStatements(
  { signed, standing, context }: EnvironmentContent,
  person: Person | undefined,
): readonly WaitingItem[] {
  const now = context.io.now();
  const isRevoked = revocationsOf(signed);
  const reviews = reviewsOf(signed, context.environment, now);
  const mayWaive = person === undefined || isAmong(person, context.found.project.waivers?.from ?? []);
  const isSeconded = (id: string): boolean =>
    signed.some(
      (one) => one.kind === 'approval' && one.statement.subject[0]?.digest.sha256 === id && !isRevoked(one),
    );
  return signed.flatMap((one): readonly WaitingItem[] => {
    if (one.person === person?.name) return [];
    const item = { kind: one.kind, digest: one.id, requester: one.person };
    if (one.kind === 'waiver') {
      const { rule, object, reason, notBefore: time, expires } = one.statement.predicate;
      const isOpen =
        !isRevoked(one) && new Date(expires) > now && !standing.waivers.some(({ id }) => id === one.id);
      return isOpen && mayWaive
        ? [{ ...item, summary: `${rule} for ${objectName(object)}, until ${expires}`, reason, time }]
        : [];
    }
    if (one.kind === 'break-glass') {
      const { incident, reason, time } = one.statement.predicate;
      const review = reviews.find(({ id, state }) => id === one.id && state !== 'reviewed');
      if (
        review === undefined ||
        reviews.some((other) => other.incident === incident && other.by === person?.name)
      )
        return [];
      const due = review.state === 'overdue' ? 'overdue since' : 'due by';
      return [{ ...item, summary: `the review of ${shown(incident)} is ${due} ${review.due}`, reason, time }];
    }
    if (one.kind !== 'release-lock') return [];
    const { release, entries, previous, time } = one.statement.predicate;
    const before = standing.locks.find(({ id }) => id === previous?.sha256);
    const isOpen = before !== undefined && weakens(entries, before.entries) && !isSeconded(one.id);
    return isOpen ? [{ ...item, summary: `opens artefacts of release ${shown(release)}`, time }] : [];
  });
}
