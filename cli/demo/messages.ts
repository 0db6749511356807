// SPDX-License-Identifier: Apache-2.0
// The text that the demo prints.
import { oneLine } from '../../base/escape/log.ts';
import { commandLine } from '../../base/escape/shell.ts';
import { RELEASED, type Release, recordFile, WAITING } from './example/index.ts';

const verifyCommand = (release: Release): string =>
  `countersign verify record ${recordFile(release)} --env production --trust .countersign/trust.json --project countersign.yaml --approvals signed`;

/** The address of the web UI, and commands to try. */
export const welcome = (
  folder: string,
  { lines, isKept }: { readonly lines: string; readonly isKept: boolean },
): string =>
  `${lines}
The example is a made-up shop with three environments and two weeks of changes. checkout ${WAITING.version} waits for its second approval.
The one-time address only views. To approve, choose "Log in" on any page, and then bob.

Try these commands in another terminal:
    ${oneLine(commandLine(['cd', folder]))}
    countersign status
    countersign explain images.registry
    countersign approvers --env production
    countersign records verify
    ${verifyCommand(RELEASED)}

To approve as bob there, without a browser:
    countersign approve ${recordFile(WAITING)} --env production --key keys/bob.pem

Ctrl-C ends the demo${isKept ? '. The same command opens this example again' : ' and removes its folder'}.
`;

export const DELIVERED = `
checkout ${WAITING.version} has both approvals. The example's pipeline has checked it, and the webhook has admitted it. Verify the record and its approvals offline:
    ${verifyCommand(WAITING)}
`;
