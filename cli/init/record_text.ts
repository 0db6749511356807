// SPDX-License-Identifier: Apache-2.0
// For `init`: the lines of a new countersign.yaml that make production require signed records. The record source and the trusted key are
// written commented out, because a key on one laptop must not count for production until somebody decides so.
import type { Guess } from './guess/guess.ts';
import { type NewState, STATE } from './state.ts';

/** The names of the environments that require a record. */
export const protectedNames = (guesses: readonly Guess[]): readonly string[] =>
  guesses.filter(({ tier }) => tier === 'production').map(({ name }) => name);

/** The lines of a protected environment. */
export const REQUIRE_LINES: readonly string[] = [
  '    # the webhook requires that the rules pass, and that a signed record of countersign check lists the object',
  '    require: [policy, record]',
  '    # approvers sign each deletion, the application and the revision; an object that a change only leaves out stays protected',
  '    implicitDeletes: deny',
  '    # a change without a record only warns; remove this line once your pipeline publishes its records (see the end of this file)',
  '    enforceRecord: warn',
];

/** The settings that let a server on this machine accept the records that are signed here. */
export function trustLines(names: readonly string[], { publicKeyPem, log }: NewState): readonly string[] {
  if (names.length === 0) return [];
  return [
    '# The webhook needs a source of records, and must trust their key and ledger. To try that on this machine, remove "# " from the',
    `# lines below, and run: countersign check PATH… --env ${names[0]} --record record.json --key ${STATE}/key.pem`,
    '# For a cluster, run countersign protect and countersign install: docs/start/protected-environment.md',
    '# recordSources:',
    `#   - ledger: ${STATE}`,
    '# trust:',
    '#   keys:',
    '#     - name: local',
    '#       uses: [record]',
    `#       environments: ${JSON.stringify(names)}`,
    `#       publicKey: ${JSON.stringify(publicKeyPem)}`,
    '#   logs:',
    `#     - ${JSON.stringify(log)}`,
  ];
}

export const recordNotes = (names: readonly string[], project: string): readonly string[] =>
  names.length === 0
    ? []
    : [
        `the webhook will warn of changes to ${names.join(', ')} that have no signed record; the end of ${project} says how to set that up`,
      ];
