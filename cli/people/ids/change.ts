// SPDX-License-Identifier: Apache-2.0
// Fetches a change from its server, verifies it, and shows it to the person who signs. Everything about the change comes from its objects
// and its signed record. The server's unsigned view adds only the state and the wording of findings.
import { AttestError } from '../../../attest/error.ts';
import { codeOf, messageOf } from '../../../base/error.ts';
import { oneLine } from '../../../base/escape/log.ts';
import { isApprovalRule } from '../../../engine/approvals/index.ts';
import { type ApprovedOutline, outlineOf } from '../../../engine/approvals/outline.ts';
import type { ChangeSummary } from '../../../engine/delivery/request/view.ts';
import { isSetNotice } from '../../../engine/evaluate/decide/notices.ts';
import { type Finding, objectId } from '../../../engine/index.ts';
import { shortTime } from '../../../engine/process/findings.ts';
import { objectsOf } from '../../../engine/record/listing.ts';
import type { DecisionPredicate } from '../../../engine/record/predicate.ts';
import { type ProcessReport, processReport } from '../../../reports/explain/process.ts';
import { noticeLines } from '../../output/text/notices.ts';
import { readApplication, readChange, readContent } from '../../server/changes.ts';
import { type VerifiedContent, verifiedContent } from '../../server/content.ts';
import type { Server } from '../../server/server.ts';
import { type SigningContext, shortId, withServer } from '../context.ts';
import { differenceText, objectName } from '../sets/change_text.ts';
import { shown } from '../signing.ts';
import type { NamedChange } from './find.ts';

interface FetchedChange extends VerifiedContent {
  readonly outline: ApprovedOutline | undefined;
  /** The findings with their messages, which no record has. */
  readonly messages: readonly Finding[];
  /** The application's set in force, or the reason why it is unknown. Undefined if nothing runs. */
  readonly running: VerifiedContent | string | undefined;
}

export const fetchChange = (named: NamedChange): Promise<FetchedChange> =>
  withServer(named.context, (server) => verifiedChange(server, named));

/** @throws {AttestError} SERVER_*, also if the objects are not those of the id */
export async function verifiedChange(
  server: Server,
  { change, context }: NamedChange,
): Promise<FetchedChange> {
  const environment = context.environment.name;
  const content = await readContent(server, change);
  const verified = verifiedContent(content, { trust: server.trust, environment, now: context.io.now() });
  if (verified.set !== change.set)
    throw new AttestError(
      'SERVER_ANSWER',
      `the server shows other objects behind the id ${shortId(change.set)}: their digest is sha256:${verified.set}`,
      {
        hint: 'nothing was signed: tell the people who run the server',
      },
    );
  const { set, findings } = verified.predicate;
  const needsMessages = findings.some((one) => !isApprovalRule(one.rule) && !isSetNotice(one));
  return {
    ...verified,
    outline: outlineOf(objectsOf(set, () => content.listing)),
    messages: needsMessages ? (await readChange(server, change.set, { environment })).decision.findings : [],
    running: await runningBeside(verified, server, context),
  };
}

async function runningBeside(
  { heading }: VerifiedContent,
  server: Server,
  { environment, io }: SigningContext,
): Promise<FetchedChange['running']> {
  if (heading?.application === undefined) return 'the change names no application';
  const { current } = await readApplication(server, environment.name, heading.application);
  if (current === undefined) return undefined;
  try {
    const running = verifiedContent(current, {
      trust: server.trust,
      environment: environment.name,
      now: io.now(),
    });
    // A set that was never allowed could make a dangerous line look unchanged.
    const isOwn =
      (running.heading?.application ?? running.predicate.scope.application) === heading.application;
    return isOwn && running.predicate.verdict === 'allow'
      ? running
      : 'its record does not allow it for this application';
  } catch (error) {
    if (codeOf(error) !== 'SERVER_ANSWER') throw error;
    return messageOf(error);
  }
}

/** Who asks for the change and why, and its findings. */
export function requestText(
  { set, heading, predicate, messages }: FetchedChange,
  { note }: ChangeSummary,
): string {
  const { requester, change, scope, time } = predicate;
  const proof = requester?.trust === 'verified' ? '' : ' (not proved)';
  const fields = [
    ['requester', `${requester?.id ?? 'unknown'}${proof}`],
    ['reason', change?.reason === undefined ? 'none given' : shown(change.reason)],
    ['ticket', change?.ticket && shown(change.ticket)],
    ['revision', heading?.revision],
    ['commit', change?.links?.commit],
    ['merge request', change?.links?.mergeRequest],
    ['pipeline', change?.links?.pipeline],
    ['checked', time],
    ['state', note],
  ] as const;
  const lines = [
    `change ${shortId(set)}: ${heading?.application ?? 'no application'} in ${scope.environment}`,
    ...fields.flatMap(([name, value]) => (value === undefined ? [] : [`  ${name.padEnd(13)} ${value}`])),
    '',
    ...findingLines(predicate, messages),
  ];
  return `${lines.map(oneLine).join('\n')}\n`;
}

function findingLines(
  { findings, omittedFindings = [] }: DecisionPredicate,
  messages: readonly Finding[],
): readonly string[] {
  const said = Map.groupBy(messages, ({ rule, object, path }) =>
    JSON.stringify([rule, objectId(object), path]),
  );
  const lines = [
    ...findings
      .filter((one) => !isApprovalRule(one.rule) && !isSetNotice(one))
      .map(({ result, rule, object, path, waiver }) => {
        const message = said.get(JSON.stringify([rule, object, path]))?.shift()?.message ?? path;
        const excuse = waiver === undefined ? '' : ` (waived by ${shortId(waiver)})`;
        return `${result}: ${objectName(object)}${message === undefined ? '' : `: ${message}`} [${rule}]${excuse}`;
      }),
    ...omittedFindings.map(({ result, rule, count }) => `${result}: ${count} more objects [${rule}]`),
    ...noticeLines(findings.filter(isSetNotice)),
  ];
  return lines.length === 0 ? ['no findings'] : lines;
}

/** How the version did in earlier environments, and the freezes. It ends with an empty line, unless it is empty. */
function processText({ rows, notes }: ProcessReport): string {
  const lines = rows.map(({ kind, subject, environment, state, text, from, until }) => {
    const times = [from && `from ${shortTime(from)}`, until && `${from ? 'to' : 'at'} ${shortTime(until)}`];
    const when = times.filter(Boolean).join(' ');
    return `${state.padEnd(6)} ${kind} ${subject}${environment && ` in ${environment}`}: ${text}${when && ` (${when})`}`;
  });
  const all = [...lines, ...notes].map((line) => `  ${oneLine(line)}\n`);
  return all.length === 0 ? '' : `promotion and freezes:\n${all.join('')}\n`;
}

/** The request, and its difference from what runs. `--all` shows every line. */
export function changeText(fetched: FetchedChange, { change, context }: NamedChange): string {
  const { running, set } = fetched;
  const compared =
    running === undefined
      ? 'no approved change of this application runs, so every object is shown as new:'
      : typeof running === 'string'
        ? `cannot tell what runs, so every object is shown as new (${oneLine(running)}):`
        : `difference from change ${shortId(running.set)}, which runs:`;
  const showAll = context.args.has('all') ? undefined : `countersign approve ${shortId(set)} --all`;
  const difference = differenceText(fetched, typeof running === 'string' ? undefined : running, { showAll });
  const isOpen = change.state === 'waiting' || change.state === 'released';
  const process = processReport(
    fetched.predicate.process,
    context.environment,
    isOpen ? context.io.now() : undefined,
  );
  return `${requestText(fetched, change)}\n${processText(process)}${compared}\n${difference}`;
}
