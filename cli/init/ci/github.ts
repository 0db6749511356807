// SPDX-License-Identifier: Apache-2.0
// The files that `init --ci github` writes.
import { npmAddress } from '../../../project/source.ts';
import { inputLines, type Job, type JobRequest, SOURCE_VARIABLE } from './job.ts';

const ACTION = '.github/actions/countersign';
/** The action `actions/checkout` at its release v5.0.0. */
const CHECKOUT = 'actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0';

/** The composite action, and a workflow that uses it. */
export function githubJob({ scopes, source, template }: JobRequest): Job {
  const address = source === undefined ? `\${{ vars.${SOURCE_VARIABLE} }}` : npmAddress(source);
  const steps = scopes.flatMap((scope) => [
    `      - uses: ./${ACTION}`,
    ...inputLines(scope, address, 'with', '        '),
  ]);
  const addition = [...steps, ''].join('\n');
  return {
    own: [{ path: `${ACTION}/action.yml`, text: template('github/action.yml') }],
    entry: { path: '.github/workflows/countersign.yml', text: `${WORKFLOW}${addition}` },
    addition,
    variablePlace: 'under Settings > Secrets and variables > Actions > Variables',
  };
}

const WORKFLOW = `name: countersign
on:
  pull_request:
  merge_group:
  push:
    branches: [main, master]
permissions:
  contents: read
  # To upload a SARIF report to code scanning, add these:
  # security-events: write
  # actions: read
jobs:
  check:
    runs-on: ubuntu-latest
    steps:
      - uses: ${CHECKOUT}
        with:
          persist-credentials: false
`;
