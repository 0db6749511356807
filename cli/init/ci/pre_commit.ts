// SPDX-License-Identifier: Apache-2.0
// The file that `init --ci pre-commit` writes.
import { npmAddress } from '../../../project/source.ts';
import { checkCommand } from '../scope.ts';
import { type Job, type JobRequest, SOURCE_VARIABLE } from './job.ts';

const REQUIRED = `\${${SOURCE_VARIABLE}:?must be the Git address or the package file of Countersign}`;

/** A local hook. With `language: node`, pre-commit would install from Git globally, and npm then loses files of the package. */
export function preCommitJob({ scopes, source }: JobRequest): Job {
  const hooks = scopes.map(
    (scope) => `      - id: countersign
        name: ${scope.environment === undefined ? 'countersign' : JSON.stringify(`countersign ${scope.environment}`)}
        language: system
        # Runs the installed command, or else fetches Countersign from its source.
        entry: >-
          sh -c 'command -v "$1" >/dev/null && exec "$@";
          exec npm exec --yes --package "${source === undefined ? REQUIRED : npmAddress(source)}" -- "$@"'
          sh ${checkCommand(scope)} --fetch
        files: \\.(ya?ml|json|tpl|gotmpl|lock)$
        pass_filenames: false
`,
  );
  const addition = `  - repo: local\n    hooks:\n${hooks.join('')}`;
  return {
    own: [],
    entry: { path: '.pre-commit-config.yaml', text: `repos:\n${addition}` },
    addition,
    variablePlace: 'on each machine that lacks the command countersign',
  };
}
