// SPDX-License-Identifier: Apache-2.0
// `countersign reinstate`: signs that sets which were approved earlier may be applied in a rebuilt cluster. Their own records no longer
// allow that, so a quorum of people must sign.

import {
  type AnySignedStatement,
  isSignerAmong,
  missingSignatures,
  namesAmong,
  reinstateRules,
  signersOf,
} from '../../../engine/approvals/index.ts';
import type { Args, Command } from '../../args.ts';
import { type ExitCode, UsageError } from '../../exit.ts';
import { POSTGRES_FLAG } from '../../flags/ledger.ts';
import type { Io } from '../../io.ts';
import {
  asksFirst,
  gatherStatements,
  namesSigner,
  projectContext,
  type SigningContext,
  withEnvironment,
} from '../context.ts';
import { idArgument, namedById } from '../ids/find.ts';
import { STATEMENT_FLAGS, shown, signAndStore, storedArguments, storedLabel } from '../signing.ts';
import { hintToPublish, refuseUnprotected } from './effect.ts';
import { namedSetLine, setSubject } from './named.ts';
import { type ReinstatementProposal, reinstatementProposal } from './proposal.ts';

export const reinstate: Command = {
  name: 'reinstate',
  summary:
    'Allows approved sets to be applied in a rebuilt cluster, or after the ledger was lost. A quorum of people must sign.',
  positionals: '[BUNDLE…|RECORD…|sha256:…|STATEMENT|ID]',
  details: [
    'Without arguments, the sets are those that the ledger knows to be in force. STATEMENT is the file of an earlier signer, and ID its id on the server: this command then',
    'signs the same sets, cluster and end. Without a server, nothing is signed without --key or --login.',
    'The quorum is reinstate of the environment, or else its approvals with at least two people. countersign approvers shows who can sign.',
  ].join('\n'),
  flags: {
    ...STATEMENT_FLAGS,
    for: {
      value: 'TIME',
      help: 'how long the sets may take to be applied: 12h, 2d, or an end time (default 1d, at most 7d)',
    },
    reason: { value: 'TEXT', help: 'what was lost' },
    'cluster-uid': {
      value: 'UID',
      excludes: ['kubeconfig', 'context'],
      help: 'uid of the namespace kube-system in the new cluster (default: the cluster is asked)',
    },
    kubeconfig: { value: 'FILE', help: 'how the new cluster is reached (default as kubectl has it)' },
    context: { value: 'NAME', help: 'context of the kubeconfig (default the current one)' },
    state: { value: 'DIR', help: "folder of the webhook's ledger (default: the ledger of the Project)" },
    ...POSTGRES_FLAG,
    trust: {
      value: 'FILE',
      help: 'trust file with the key of the webhook (default trust.json in the state folder)',
    },
    from: { value: 'UID', help: 'the lost cluster, if the ledger knows several' },
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  const project = projectContext(args, io);
  // Here `sha256:…` always names a set.
  const id =
    args.positionals.length === 1 && !args.positionals[0]?.includes(':') ? idArgument(project) : undefined;
  const named = id === undefined ? undefined : await namedById(id, project);
  if (named !== undefined && 'change' in named)
    throw new UsageError(`${id} is the id of a change`, `name it as sha256:${named.change.set}`);
  const context = named?.context ?? withEnvironment(project);
  const { environment } = context;
  refuseUnprotected(context, 'a reinstatement');
  if (reinstateRules(environment).length === 0)
    throw new UsageError(
      `the Project allows nobody to reinstate sets in ${JSON.stringify(environment.name)}`,
      'check and publish the changes again, or set reinstate: {from: […]} for the environment',
    );
  const proposal = await reinstatementProposal(context, named?.statement);
  const { sets, clusterUid, until } = proposal;
  io.out(
    `reinstate in ${shown(environment.name)}, in the cluster with the uid ${clusterUid}, until ${until}:\n${sets.map(namedSetLine).join('')}`,
  );
  noteEnrolment(clusterUid, context);
  if (namesSigner(args) || asksFirst(context)) return sign(proposal, context);
  io.err('note: nothing is signed without --key or --login\n');
  return 0;
}

/** Warns if the Project lists its clusters by uid, and the new cluster is not among them yet. */
function noteEnrolment(uid: string, { found, environment, io }: SigningContext): void {
  const enrolled = (found.project.clusters ?? []).filter(
    ({ name }) => name === (environment.cluster ?? name),
  );
  if (enrolled.length > 0 && !enrolled.some((one) => one.uid === uid))
    io.err(
      'warning: clusters in the Project does not have this uid yet; countersign doctor prints the lines to paste\n',
    );
}

/** Signs if this person is eligible, and says how many signatures the quorum still lacks. `earlier` is a previous signer's file. */
async function sign(
  { sets, clusterUid, until, reason, earlier }: ReinstatementProposal,
  context: SigningContext,
): Promise<ExitCode> {
  const { environment, found, io } = context;
  const quorum = { environment, people: found.project.people ?? [] };
  const from = reinstateRules(environment).flatMap((rule) => rule.from);
  const known = [...(await gatherStatements(context)).signed, ...(earlier === undefined ? [] : [earlier])];
  const time = io.now().toISOString();
  const predicate = {
    environment: environment.name,
    clusterUid,
    time,
    until,
    ...(reason === undefined ? {} : { reason }),
  };
  const stored = await signAndStore(
    { kind: 'reinstatement', subject: sets.map(setSubject), predicate },
    context,
    {
      question: 'reinstate these changes',
      checkSigner: (signer) => {
        const { person } = signer;
        if (!isSignerAmong(signer, quorum.people, from))
          throw new UsageError(
            `${person} may not reinstate sets in ${JSON.stringify(environment.name)}`,
            `these may: ${namesAmong(found.project, from).join(', ')}`,
          );
        if (person === earlier?.person)
          throw new UsageError(`${person} has already signed it`, 'another person must sign it');
      },
    },
  );
  const signers = signersWith(stored.signed, known);
  const lacking = missingSignatures(signers, quorum).map(
    ({ count, from }) => `${count} more of ${from.join(', ')}`,
  );
  const state = lacking.length === 0 ? 'the quorum is complete' : `${lacking.join(' and ')} must sign`;
  io.out(
    `${storedLabel(stored)}: signed by ${[...new Set(signers.map(({ person }) => person))].sort().join(', ')}; ${state}\n`,
  );
  if (lacking.length > 0)
    io.err(
      `hint: the next person runs: countersign reinstate ${storedArguments(stored, context)}${stored.isSent ? '' : ' --key FILE'}\n`,
    );
  hintToPublish(stored, context);
  return 0;
}

/** The people whose reinstatements count towards one quorum with `own`: same sets, same cluster, and still valid. */
const signersWith = (
  own: AnySignedStatement,
  known: readonly AnySignedStatement[],
): readonly AnySignedStatement[] => (own.kind === 'reinstatement' ? signersOf(own, [...known, own]) : []);
