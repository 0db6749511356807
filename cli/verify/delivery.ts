// SPDX-License-Identifier: Apache-2.0
// `countersign verify delivery`: verifies offline a statement that the webhook signed about a delivery, such as "this set is applied".

import { jsonText } from '../../base/escape/json.ts';
import { proveDelivery } from '../../engine/record/prove_delivery.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { readSource } from '../../project/files/read.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject } from '../../project/project.ts';
import { type Args, type Command, onlyArgument } from '../args.ts';
import type { ExitCode } from '../exit.ts';
import { formatOf } from '../flags/values.ts';
import type { Io } from '../io.ts';
import { checksText, parseAtFlag, trustFromFileOrProject } from './record.ts';

export const verifyDelivery: Command = {
  name: 'verify delivery',
  summary:
    'Verifies offline what a webhook stated about an applied set, a delivery event, drift or a coverage gap.',
  positionals: 'STATEMENT',
  details:
    'countersign records prove INDEX prints such a statement with its proof.\nExit code: 0 the statement holds, whatever it reports; 1 it does not hold; 3 and above are errors.',
  flags: {
    trust: {
      value: 'FILE',
      help: 'keys and logs that you trust, such as trust.json of a state folder (default: those of --project)',
    },
    project: { value: 'FILE', help: 'Project whose keys and logs you trust' },
    env: { value: 'NAME', help: 'environment that the statement must be about' },
    at: { value: 'TIME', help: 'when key and log must have been valid (2026-11-24T12:00:00Z; default now)' },
    format: { value: 'text|json', help: 'how to print the result' },
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  const file = onlyArgument(
    args,
    'exactly one statement is required',
    'countersign verify delivery STATEMENT --trust FILE',
  );
  const format = formatOf(args, ['text', 'json']);
  const [projectFile, environment] = [args.text('project'), args.text('env')];
  const found =
    projectFile === undefined
      ? undefined
      : findProject(projectFile, openYamlReader(findInstallation().toolchain));
  const wanted = {
    at: parseAtFlag(args.text('at')) ?? io.now(),
    ...(environment === undefined ? {} : { environment }),
  };
  const trust = trustFromFileOrProject(args.text('trust'), found?.project);
  const checks = proveDelivery(readSource(file).bytes, trust, wanted);
  const verified = checks.every(({ holds }) => holds);
  io.out(
    format === 'json'
      ? `${jsonText({ statement: file, verified, checks }, 2)}\n`
      : checksText(file, checks, verified ? 'verified' : 'not verified'),
  );
  return verified ? 0 : 1;
}
