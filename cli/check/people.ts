// SPDX-License-Identifier: Apache-2.0
// Gathers the signed statements of people for a local check, and prints notes on how they affected the decision. These are approvals,
// waivers (exceptions from one rule) and break-glass statements (emergency overrides). `standing` holds those that are valid now.

import { oneLine } from '../../base/escape/log.ts';
import {
  activeBreakGlass,
  type ChangeOrigin,
  namesUsers,
  onlyForText,
  reviewsOf,
  type StatementsInForce,
  tooLongWaivers,
} from '../../engine/approvals/index.ts';
import { namesByAddress } from '../../engine/config/logins.ts';
import { mailboxOf } from '../../engine/config/people.ts';
import type { Environment } from '../../engine/config/project.ts';
import type { Change } from '../../engine/evaluate/index.ts';
import type { Decision, Evaluation } from '../../engine/index.ts';
import type { OpenedKey } from '../../project/keys.ts';
import { gatherFor, identifyRequester, withoutRecord } from '../../project/people/standing.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Args } from '../args.ts';
import type { Io } from '../io.ts';

/** The signed statements for the evaluator, and the requester of the change. */
export interface CheckStatements {
  readonly rules: { readonly standing?: StatementsInForce };
  readonly change: Pick<Change, 'asked'>;
  /** Prints notes about these statements on stderr, whatever the format of the report. */
  readonly announce: (evaluated: DecisionWithApprovalRule) => void;
}

/** The parts of an evaluation that the notes are about. */
type DecisionWithApprovalRule = Pick<Evaluation, 'decision' | 'approvalRule'>;

interface StatementOptions {
  readonly args: Args;
  readonly io: Io;
  readonly found: LoadedProject | undefined;
  readonly environment: Environment | undefined;
  /** Opens the key that signs the record. Absent if no record is made. */
  readonly key: (() => Promise<OpenedKey>) | undefined;
  /** The facts that the verified id tokens prove. */
  readonly tokens: Pick<Change, 'oidc'>;
}

/**
 * Reads the statements that people have signed for an environment. Returns those in force (`rules`), the people behind the change, who may
 * not approve it (`change`), and a function that prints notes after the evaluation.
 * @throws {AttestError} TRUST_SHAPE | KEY_UNREADABLE | KEY_KIND
 * @throws {EngineError} INPUT_UNREADABLE | INPUT_TOO_LARGE
 */
export async function gatherCheckStatements(options: StatementOptions): Promise<CheckStatements> {
  const { args, io, found, environment } = options;
  const isRecorded = options.key !== undefined;
  if (found === undefined || environment === undefined)
    return { rules: {}, change: {}, announce: () => undefined };
  const now = io.now();
  const { standing, signed, notes } = await gatherFor({
    found,
    environment,
    folders: args.list('approvals'),
    now,
  });
  for (const note of notes) io.err(`note: ${oneLine(note)}\n`);
  for (const { incident, by, due } of reviewsOf(signed, environment, now).filter(
    ({ state }) => state === 'overdue',
  ))
    io.err(
      `warning: the review of break-glass ${oneLine(JSON.stringify(incident))} by ${by} is overdue since ${due}\nhint: another person reviews it with countersign approve FILE\n`,
    );
  const needsRequester =
    environment.approvals !== undefined || (isRecorded && namesUsers(standing.breakGlass));
  const change = needsRequester ? { asked: await changeOrigin(options, found, environment) } : {};
  return {
    // `withoutRecord` drops break-glass statements, because without a record nobody would see their use.
    rules: { standing: isRecorded ? standing : withoutRecord(standing) },
    change,
    announce: ({ decision, approvalRule }) => {
      reportTooLongWaivers(standing, decision, io);
      reportImportedApprovals(standing, approvalRule, io);
      reportBreakGlass(standing, { decision, environment, isRecorded, change }, io);
    },
  };
}

/** The requester and the authors of the change, from the flags, the id tokens and the signing key. Their approvals never count. */
async function changeOrigin(
  { args, io, key, tokens }: StatementOptions,
  found: LoadedProject,
  environment: Environment,
): Promise<ChangeOrigin> {
  const requester = args.text('requester');
  const known = new Set(found.project.people?.map(({ name }) => name));
  const isMemberName = (name: string): boolean =>
    namesByAddress(found.project.login) && name.includes('@') && name === mailboxOf(name);
  for (const flag of ['requester', 'author'])
    for (const name of args.list(flag).filter((one) => !known.has(one) && !isMemberName(one)))
      io.err(
        `note: --${flag} ${oneLine(JSON.stringify(name))} is not one of the people in the Project, so nobody is excluded from approving\n`,
      );
  const keyId = (await key?.())?.signer.keyId;
  return identifyRequester(found, {
    environment,
    authors: args.list('author'),
    tokens: tokens.oidc ?? [],
    ...(keyId === undefined ? {} : { keyId }),
    ...(requester === undefined ? {} : { requester }),
  });
}

/** Notes each waiver that does not count because it lasts longer than the Project allows for the severity of its finding. */
function reportTooLongWaivers({ waivers, longestDays }: StatementsInForce, decision: Decision, io: Io): void {
  const { environment = '', findings } = decision;
  const waiverContext = { environment, time: new Date(decision.time), longestDays };
  for (const { waiver, reason } of tooLongWaivers(findings, waivers, waiverContext))
    io.err(`note: waiver sha256:${waiver.id} does not count: ${oneLine(reason)}\n`);
}

/** Notes each counted approval that was imported from a merge request. It covers a commit, and not exactly these objects. */
function reportImportedApprovals(
  { approvals }: StatementsInForce,
  rule: DecisionWithApprovalRule['approvalRule'],
  io: Io,
): void {
  const counted = new Set(rule?.got.map(({ digest }) => digest));
  for (const { id, person, imported } of approvals?.given ?? [])
    if (imported !== undefined && counted.has(id))
      io.err(
        `note: ${oneLine(`the approval of ${person} was imported: it covers ${imported.via} ${imported.number} at ${imported.commit}, not exactly these objects`)}\n`,
      );
}

/** Always reports a break-glass: that it let something through, or that it would have. */
function reportBreakGlass(
  { breakGlass }: StatementsInForce,
  about: {
    readonly decision: Decision;
    readonly environment: Environment;
    readonly isRecorded: boolean;
  } & Pick<CheckStatements, 'change'>,
  io: Io,
): void {
  const { decision, environment, isRecorded, change } = about;
  const time = new Date(decision.time);
  const at = { environment: environment.name, time };
  const own = activeBreakGlass(breakGlass, { ...at, change });
  const broken = own ?? breakGlass.find(({ users, ...glass }) => activeBreakGlass([glass], at) !== undefined);
  if (broken === undefined) return;
  const what = `break-glass ${JSON.stringify(broken.incident)} by ${broken.people.join(', ')} for ${JSON.stringify(environment.name)}, until ${broken.until}${onlyForText(broken)}`;
  if (!isRecorded) {
    io.err(`note: ${oneLine(what)}: it counts only for a decision that is recorded (--record)\n`);
    return;
  }
  if (own === undefined) {
    io.err(
      `note: ${oneLine(what)}: it counts only if the key or id token of this check belongs to such a person\n`,
    );
    return;
  }
  const count = decision.findings.filter(
    ({ waiver, result }) => waiver !== undefined && result === 'warn',
  ).length;
  if (decision.basis === 'break-glass')
    io.err(`warning: ${oneLine(what)}: ${count} ${count === 1 ? 'denial goes' : 'denials go'} through\n`);
}
