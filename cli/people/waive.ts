// SPDX-License-Identifier: Apache-2.0
// `countersign waive`: signs a request for an exception from one rule. It counts after a second person has approved it.

import { oneLine } from '../../base/escape/log.ts';
import { shellWord } from '../../base/escape/shell.ts';
import { mostDays, tooLongFor } from '../../engine/approvals/index.ts';
import { ID_DIGITS } from '../../engine/delivery/request/view.ts';
import type { Severity } from '../../engine/index.ts';
import { waiverDraft } from '../../project/people/drafts.ts';
import { madeFrom } from '../../project/people/made.ts';
import { type Args, type Command, onlyArgument } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { requiredFlag } from '../flags/values.ts';
import type { Io } from '../io.ts';
import {
  optionalProject,
  preferringServer,
  type SigningContext,
  shortId,
  signingContext,
} from './context.ts';
import { changeById, idArgument } from './ids/find.ts';
import { findingToWaive } from './ids/finding.ts';
import {
  draftOptions,
  parseEndTime,
  STATEMENT_FLAGS,
  shown,
  signAndStore,
  storedArguments,
  storedLabel,
} from './signing.ts';

export const waive: Command = {
  name: 'waive',
  summary: 'Signs a request for an exception from one rule, for one object in one environment, until a date.',
  positionals: 'ID [RULE]|RULE',
  details: [
    'ID is a denied change on the server. Its finding gives the rule and the object, and RULE and --object choose among several findings.',
    'The ticket is then that of the change by default, and the waiver lasts 7 days. With a server, the command asks, signs and sends.',
    'The waiver counts after another person has signed it with countersign approve ID or FILE. The Project lists these people under waivers: from,',
    'and limits waivers of severe findings to a few days (waivers: longestDays). Rules about approvals, locks and environments cannot be waived.',
  ].join('\n'),
  flags: {
    object: {
      value: 'ID',
      help: 'object to waive the rule for, as findings name it: <group>/<Kind>/<namespace>/<name>; * as the name means all of them',
    },
    reason: { value: 'TEXT', help: 'why the exception is needed' },
    ticket: { value: 'ID', help: 'ticket in which the exception is followed up' },
    expires: { value: 'TIME', help: 'when the waiver ends: 14d, 2h, or a time such as 2027-01-01T00:00:00Z' },
    ...STATEMENT_FLAGS,
  },
  run,
};

const USAGE =
  'countersign waive RULE --object ID --reason TEXT --ticket ID --expires 14d --env NAME --key FILE';
const DEFAULT_DAYS = 7;

/** The finding that a waiver is for, and the flags or their defaults. */
interface WaiverRequest {
  readonly rule: string;
  readonly object: string;
  readonly reason: string;
  readonly ticket: string;
  readonly expires: string;
  readonly severity?: Severity;
}

async function run(args: Args, io: Io): Promise<ExitCode> {
  const [first = '', wanted, more] = args.positionals;
  // The name of a rule may consist of hex digits too.
  const project = args.has('object') && first.length < ID_DIGITS ? undefined : optionalProject(args, io);
  const id = project && idArgument(project);
  if (project === undefined || id === undefined) {
    const rule = onlyArgument(args, 'exactly one rule is required', USAGE);
    const context = preferringServer(signingContext(args, io));
    const flag = (name: string): string => requiredFlag(args, name);
    return sign(
      {
        rule,
        object: objectOf(args),
        reason: flag('reason'),
        ticket: flag('ticket'),
        expires: flag('expires'),
      },
      context,
    );
  }
  if (more !== undefined)
    throw new UsageError(
      `unexpected argument ${JSON.stringify(more)}`,
      'countersign waive ID [RULE] --reason TEXT',
    );
  const named = await changeById(id, project, 'denied');
  const { rule, object, severity, ticket } = await findingToWaive(named, wanted);
  // With a limit of 0 days, the draft says that such a finding can never be waived.
  const days = Math.min(DEFAULT_DAYS, mostDays(severity, project.found.project.waivers?.longestDays)) || 1;
  const flags = {
    reason: requiredFlag(args, 'reason'),
    ticket: args.text('ticket') ?? ticket ?? `change ${shortId(named.change.set)}`,
    expires: args.text('expires') ?? `${days}d`,
  };
  return sign({ rule, object, severity, ...flags }, named.context);
}

async function sign(
  { severity, expires, ...parts }: WaiverRequest,
  context: SigningContext,
): Promise<ExitCode> {
  const { io } = context;
  const { rule } = parts;
  const options = draftOptions(context);
  const draft = waiverDraft(
    { ...parts, expires: parseEndTime('expires', expires, options.now) },
    options,
    severity,
  );
  const { predicate } = draft;
  const longestDays = options.project.waivers?.longestDays ?? {};
  const stored = await signAndStore(draft, context);
  io.out(
    [
      `${storedLabel(stored)}: ${stored.signed.person} requests an exception from ${shown(rule)}`,
      `object      ${predicate.object}`,
      `environment ${predicate.environment}`,
      `until       ${predicate.expires}`,
      ...tooLongFor(predicate, longestDays).map(
        (severity) => `not for     ${severity} findings: it lasts longer than the Project allows for them`,
      ),
      `statement   sha256:${stored.signed.id}`,
      `next: another person runs countersign approve ${storedArguments(stored, context)}`,
    ]
      .map((line) => `${oneLine(line)}\n`)
      .join(''),
  );
  if (predicate.object.endsWith('/*'))
    io.err(
      `warning: the waiver covers every ${oneLine(predicate.object.slice(0, -2))}\nhint: name a single object\n`,
    );
  const made = madeFrom(predicate.object);
  if (made.length > 0)
    io.err(
      `note: Kubernetes creates other objects from this one, and the webhook checks each of them\nhint: if the rule applies to them too, also waive it for ${made.join(' and ')}\n`,
    );
  for (const object of stored.isSent ? made : []) {
    const words = [
      rule,
      '--object',
      object,
      '--reason',
      parts.reason,
      '--ticket',
      parts.ticket,
      '--expires',
      expires,
      '--env',
      predicate.environment,
    ];
    io.err(`    countersign waive ${oneLine(words.map(shellWord).join(' '))}\n`);
  }
  return 0;
}

const OBJECT = /^[^/*\s]*\/[^/*\s]+\/[^/*\s]*\/(?:[^/*]+|\*)$/;

function objectOf(args: Args): string {
  const object = requiredFlag(args, 'object');
  if (OBJECT.test(object)) return object;
  throw new UsageError(
    `--object ${JSON.stringify(object)} is not the id of an object`,
    'use the id from a finding, such as apps/Deployment/shop/web, or /Pod/shop/* for every pod of the namespace',
  );
}
