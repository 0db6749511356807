// SPDX-License-Identifier: Apache-2.0
// `countersign break-glass` signs an emergency override that lets denied changes through for some hours. `countersign reviews` lists these
// overrides, because a second person must review each one afterwards.

import { codeOf, messageOf } from '../../base/error.ts';
import { oneLine } from '../../base/escape/log.ts';
import { onlyForText, type Review, reviewsOf } from '../../engine/approvals/index.ts';
import { BREAK_GLASS_HOURS, breakGlassDraft } from '../../project/people/drafts.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { refuseArguments, requiredFlag } from '../flags/values.ts';
import type { Io } from '../io.ts';
import { gatherStatements, preferringServer, type SigningContext, signingContext } from './context.ts';
import { hintToPublish } from './orders/effect.ts';
import {
  draftOptions,
  parseEndTime,
  READING_FLAGS,
  STATEMENT_FLAGS,
  shown,
  signAndStore,
  storedLabel,
} from './signing.ts';
import { usesInLedger } from './uses.ts';
import type { UseCounts } from './waivers.ts';

export const breakGlass: Command = {
  name: 'break-glass',
  summary:
    'Lets denied changes through in one environment for some hours. It is signed, recorded, and must be reviewed.',
  positionals: '',
  details: [
    'Break-glass needs no ledger and no login, only a key that the Project already trusts. The environment states how many people must sign',
    'for the same incident (breakGlass: quorum). Each change that is let through is recorded with the basis break-glass. Changes that could\nnot be evaluated stay blocked.',
    'With --user it holds only for these users: as the API server names them, or for a check as the Project names the person behind its key\nor id token. Without --user it holds for everybody.',
    'With a server, it asks, signs with your SSH key or the login, and sends. If the server cannot be reached, the signed file is kept.',
    'Another person reviews the break-glass with countersign approve ID or FILE; countersign reviews lists what is overdue.',
  ].join('\n'),
  flags: {
    incident: { value: 'ID', help: 'id of the incident' },
    user: {
      value: 'NAME',
      multiple: true,
      help: 'a user that it holds for; kubectl auth whoami prints the name (default: everybody)',
    },
    for: { value: 'TIME', help: 'how long it lasts: 2h, 30m, or an end time' },
    reason: { value: 'TEXT', help: 'what needs to be done' },
    ...STATEMENT_FLAGS,
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  refuseArguments(args, 'break-glass');
  const context = preferringServer(signingContext(args, io));
  const now = io.now();
  const { name, breakGlass: rule } = context.environment;
  const until = parseEndTime('for', requiredFlag(args, 'for'), now);
  const most = rule?.longestHours ?? BREAK_GLASS_HOURS;
  if (rule === undefined)
    throw new UsageError(
      `environment ${JSON.stringify(name)} does not allow break-glass`,
      'set breakGlass for the environment in the Project, with the people who may use it',
    );
  if (Date.parse(until) - now.getTime() > most * 3_600_000)
    throw new UsageError(`--for is longer than ${most} hours`, 'sign again when the time is up');
  const reason = args.text('reason');
  const incident = requiredFlag(args, 'incident');
  const draft = breakGlassDraft(
    { incident, until, reason, users: args.list('user') },
    { ...draftOptions(context), now },
  );
  const [named, stored] = [draft.predicate, await signAndStore(draft, context)];
  io.out(
    `${storedLabel(stored)}: ${oneLine(stored.signed.person)} uses break-glass in ${shown(name)} for ${shown(incident)}, until ${until}${oneLine(onlyForText(named))}\n`,
  );
  const quorum = rule.quorum ?? 1;
  io.err(
    `warning: until ${until} denied changes go through in ${shown(name)}${oneLine(onlyForText(named))}${quorum > 1 ? `, once ${quorum} people have signed for this incident${named.users === undefined ? '' : ' and these users'}` : ''}\nhint: each change is recorded; another person must review the break-glass within ${rule.reviewWithinHours ?? 72} hours of its end\n`,
  );
  if (named.users === undefined)
    io.err('hint: this holds for everybody; --user NAME limits a break-glass to the people who need it\n');
  if (stored.isSent)
    io.out(
      `next: another person reviews it with countersign approve ${stored.name}\nto end it early: countersign revoke ${stored.name} --reason TEXT\n`,
    );
  hintToPublish(stored, context);
  return 0;
}

export const reviews: Command = {
  name: 'reviews',
  summary: 'Lists the break-glass uses of an environment, and whether they were reviewed.',
  positionals: '',
  details:
    'With a ledger, also shows how many records rest on each of them. Exit code: 0 no review is overdue; 1 a review is overdue.',
  flags: {
    ...READING_FLAGS,
    state: { value: 'DIR', help: 'folder of the ledger (default: the ledger folder of the Project)' },
  },
  run: async (args, io) => {
    refuseArguments(args, 'reviews');
    const context = { ...signingContext(args, io), prefersServer: true };
    const all = reviewsOf((await gatherStatements(context)).signed, context.environment, io.now());
    const uses = await usesOf(all, context);
    for (const { state, incident, by, until, due, reviewer, id, ...glass } of all)
      io.out(
        `${state}: ${shown(incident)} by ${by}, until ${until}${oneLine(onlyForText(glass))}, ${reviewer === undefined ? `to be reviewed by ${due}` : `reviewed by ${reviewer}`}\n    sha256:${id}${uses === undefined ? '' : `, used by ${uses.get(id) ?? 0} of the records`}\n`,
      );
    io.out(`${all.filter(({ state }) => state === 'overdue').length} overdue of ${all.length}\n`);
    return all.some(({ state }) => state === 'overdue') ? 1 : 0;
  },
};

/** How many records used each break-glass, by its id. Undefined without a ledger, and also, with a note, if the ledger cannot be read. */
async function usesOf(
  all: readonly Review[],
  { args, found, environment, io }: SigningContext,
): Promise<UseCounts | undefined> {
  if (!args.has('state') && (found.project.ledger ?? found.project.server) === undefined) return undefined;
  try {
    return await usesInLedger(
      all.map(({ id, from }) => ({ id, since: from })),
      environment.name,
      args,
      io,
    );
  } catch (error) {
    io.err(`note: cannot tell how often they were used: ${oneLine(messageOf(error))} [${codeOf(error)}]\n`);
    return undefined;
  }
}
