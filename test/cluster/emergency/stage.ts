// SPDX-License-Identifier: Apache-2.0
// The repository and the terminal in which the pages' commands run.
import { generateKeyPairSync } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Access } from '../api.ts';
import { expectParts, expectSame, type Tally } from '../checks/tally.ts';
import type { Scene } from '../delivery/scene.ts';
import { IMAGE } from '../healing/objects.ts';
import { PATIENCE } from '../healing/scene.ts';
import { waitFor } from '../process.ts';
import { runCommand, type Script, type Terminal } from '../script.ts';

/** What the checks of this part share. */
export interface Stage {
  readonly tally: Tally;
  readonly access: Access;
  readonly scene: Scene;
  readonly terminal: Terminal;
  readonly pages: Readonly<Record<'bootstrap' | 'night' | 'statements', Script>>;
}

export const WEB = { kind: 'Deployment', namespace: 'shop', name: 'web' } as const;

/** Writes the manifest of the shop into a folder of the repository. */
export function writeManifest(folder: string, poolSize: number): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(
    join(folder, 'web.yaml'),
    `apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: web
          image: ${IMAGE}
          env: [{name: POOL_SIZE, value: "${poolSize}"}]
          securityContext: {runAsNonRoot: true, allowPrivilegeEscalation: false}
`,
  );
}

/** The keys of a Project for a login provider at this address. Its stored keys are written to `directory/project`. */
export function loginAt(url: string, directory: string): object {
  const key = generateKeyPairSync('ec', { namedCurve: 'P-256' }).publicKey.export({ format: 'jwk' });
  mkdirSync(join(directory, 'project'), { recursive: true });
  writeFileSync(
    join(directory, 'project', 'jwks.json'),
    JSON.stringify({ keys: [{ ...key, kid: 'a', alg: 'ES256' }] }),
  );
  return {
    issuers: [
      {
        name: 'work',
        issuer: 'https://login.example',
        audience: 'countersign',
        kind: 'generic',
        jwks: { file: 'jwks.json' },
      },
    ],
    login: {
      issuer: 'work',
      discovery: `${url}/configuration`,
      uses: ['break-glass'],
      environments: ['production'],
    },
  };
}

/** Runs a command that must end with this exit code and print these texts. */
export async function expectRun(
  terminal: Terminal,
  command: string,
  exit: number,
  parts: readonly string[] = [],
): Promise<string> {
  const { code, output } = await runCommand(command, terminal);
  expectSame(`exit code of ${command} (${output})`, code, exit);
  expectParts(command, output, parts);
  return output;
}

/** Repeats a command until its output has a text. */
export const untilPrinted = (terminal: Terminal, command: string, text: string): Promise<true> =>
  waitFor(
    `${command} prints ${text}`,
    async () => (await runCommand(command, terminal)).output.includes(text) || undefined,
    PATIENCE,
  );
