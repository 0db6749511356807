// SPDX-License-Identifier: Apache-2.0
// `countersign explain ID|RECORD`: finds a recorded decision in the ledger or in a file, and gathers what decision.ts needs for its page.
import { messageOf } from '../../base/error.ts';
import { at, listAt, textAt } from '../../base/json/fields.ts';
import { parseStrict } from '../../base/json/strict.ts';
import { isApprovalRule } from '../../engine/approvals/index.ts';
import type { Project } from '../../engine/config/project.ts';
import { FINDING_HELP } from '../../engine/error_help.ts';
import { type DecisionPredicate, isDecisionType, readDecision } from '../../engine/record/predicate.ts';
import { summarizeStatement } from '../../engine/record/summary.ts';
import { readRulePage } from '../../project/policies/pages.ts';
import { readRecorded } from '../../reports/ledger/recorded.ts';
import { UsageError } from '../exit.ts';
import { hostOf } from '../io.ts';
import { withRecord } from '../records/named.ts';
import { refuseServerFlags } from '../server/asked.ts';
import { hasServer } from '../server/find.ts';
import type { Server } from '../server/server.ts';
import { type DecisionPage, decisionPage } from './decision.ts';
import type { ExplainContext } from './own.ts';
import { RECORD_ID } from './record_id.ts';
import { rejectionPart } from './rejected.ts';
import type { DeniedChange } from './ways.ts';

/** The page about a recorded decision. The manifests in `paths` become part of the commands. */
export async function recordPage(
  name: string,
  paths: readonly string[],
  context: ExplainContext,
): Promise<string> {
  const { decision, messages = [] } = await decisionOf(name, context);
  const files = paths.length > 0 ? paths : approveTargets(name, context.found?.project);
  const denied = deniedOf(decision, files, context);
  return decisionPage({
    decision,
    messages,
    denied,
    rejections: denied === undefined ? [] : await rejectionPart(denied),
    titleOf: (rule) => titleOf(rule, context),
  });
}

async function decisionOf(
  name: string,
  { args, io }: ExplainContext,
): Promise<Pick<DecisionPage, 'decision' | 'messages'>> {
  if (!RECORD_ID.test(name)) {
    refuseServerFlags(args, ['key']);
    return readRecorded(name);
  }
  return withRecord(name, { args, io, used: ['key'] }, async ({ number, payload }, { server }) => {
    const decision = decisionIn(payload, name);
    if (server === undefined || decision.findings.every(({ rule }) => isApprovalRule(rule)))
      return { decision };
    const messages = await messagesOf(server, decision.id, number).catch(messageOf);
    if (typeof messages !== 'string') return { decision, messages };
    hostOf(io).note(`the findings are shown without their messages: ${messages}`);
    return { decision };
  });
}

/** The messages that the server finds in the stored inputs, or why there are none. */
async function messagesOf(
  server: Server,
  id: string,
  entry: number,
): Promise<NonNullable<DecisionPage['messages']> | string> {
  const body = await server.call({
    path: `/v1/decisions/${encodeURIComponent(id)}/findings`,
    resultName: 'messages',
  });
  const value: unknown = parseStrict(body)?.value;
  if (at(value, 'entry') !== entry) return 'another record has the same id';
  return (
    textAt(value, 'lack') ??
    listAt(value, 'findings').map((one) => ({
      message: textAt(one, 'message'),
      remedy: textAt(one, 'remedy'),
    }))
  );
}

function decisionIn(payload: Uint8Array, name: string): DecisionPredicate {
  const type = summarizeStatement(payload).predicateType;
  if (isDecisionType(type)) return readDecision(payload);
  throw new UsageError(
    `record ${JSON.stringify(name)} is not a decision`,
    `countersign records show ${name} prints it`,
  );
}

/** `approve` accepts the record itself only if the Project trusts its log. Otherwise it needs the manifests. */
const approveTargets = (name: string, project: Project | undefined): readonly string[] =>
  RECORD_ID.test(name) || (project?.trust?.logs ?? []).length === 0 ? ['PATH'] : [name];

/** The values for the suggested commands. Undefined unless the decision is a denial for an environment of the Project. */
function deniedOf(
  decision: DecisionPredicate,
  paths: readonly string[],
  context: ExplainContext,
): DeniedChange | undefined {
  const { args, io, found } = context;
  const environment = found?.project.environments.find(({ name }) => name === decision.scope.environment);
  if (decision.verdict !== 'deny' || found === undefined || environment === undefined) return undefined;
  const file = args.text('project');
  const key = args.text('key');
  const isServed = hasServer(found.project, environment);
  const signingOf = (person: string): readonly string[] => {
    if (isServed) return [];
    if (found.project.login !== undefined) return ['--login', 'browser'];
    return ['--key', person === decision.requester?.id && key !== undefined ? key : `${person}.pem`];
  };
  return {
    decision,
    found,
    environment,
    paths,
    signingOf,
    isServed,
    now: io.now(),
    project: file === undefined ? [] : ['--project', file],
  };
}

function titleOf(rule: string, { installation }: ExplainContext): string | undefined {
  const help = Object.entries(FINDING_HELP).find(([code]) => code === rule)?.[1];
  return help?.cause ?? readRulePage(installation.policies, rule)?.title;
}
