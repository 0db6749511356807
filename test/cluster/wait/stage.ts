// SPDX-License-Identifier: Apache-2.0
// What all checks of `wait` share: the webhook with its Project, and two ways to run the command.
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse } from 'yaml';
import { run } from '../../../cli/run.ts';
import { AUDIENCE, ISSUER, jwksOf, type ProviderKey, providerKey } from '../../attest/tokens/provider.ts';
import { type Access, field } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import type { Approved } from '../delivery/office.ts';
import { type Scene, startScene } from '../delivery/scene.ts';
import { baseline } from '../healing/objects.ts';
import type { PartSetting } from '../part.ts';
import { openTerminal, scriptOf, snippetOf } from '../script.ts';

export interface Stage extends PartSetting {
  readonly access: Access;
  readonly scene: Scene;
  /** The key of the issuer of id tokens. */
  readonly issuerKey: ProviderKey;
  /** The flags for the webhook's ledger, and for its server. */
  readonly ledger: readonly string[];
  readonly server: readonly string[];
  check(text: string, attempt: () => Promise<void>): Promise<void>;
  /** Runs `wait` in this process, without a grace unless the flags have one. Rejects unless it has this exit code and prints these texts. */
  waits(
    change: Pick<Approved, 'bundle'>,
    flags: readonly string[],
    exit: number,
    ...texts: string[]
  ): Promise<string>;
  /** Runs a block of the manual about `wait` with the change bundle in `change/`, and returns its output. */
  runBlock(name: string, change: Approved, env?: Readonly<Record<string, string>>): Promise<string>;
  unused(): readonly string[];
}

export const configMap = (name: string, value: string): object => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace: 'shop' },
  data: { value },
});

export const CONFIG_MAPS = '/api/v1/namespaces/shop/configmaps';

export async function openStage(access: Access, setting: PartSetting): Promise<Stage> {
  const { directory, tally } = setting;
  const issuerKey = await providerKey('one', 'ES256');
  writeFileSync(join(directory, 'jwks.json'), jwksOf(issuerKey.jwk));
  const scene = await startScene(access, directory, {
    project: {
      deliverers: [{ name: 'flux', tools: ['flux'] }],
      derived: field(
        parse(snippetOf('reference/delivery.md#syncs-and-promotions-of-argo', 'rollouts-derived')),
        'derived',
      ),
      ui: { jobs: [{ issuer: 'ci', subjects: ['shop'], environments: ['production'] }] },
      issuers: [
        { name: 'ci', issuer: ISSUER, audience: AUDIENCE, kind: 'gitlab', jwks: { file: '../jwks.json' } },
      ],
    },
    environment: { callers: 'any', completeWithin: '3s' },
    others: [
      { name: 'staging', tier: 'staging', namespaces: ['staging'], packs: [baseline()], existing: 'warn' },
    ],
  });
  const { office, settings, serve } = scene;
  for (const name of ['ca.pem', 'trust.json']) cpSync(join(settings.state, name), join(office.folder, name));
  const env = { KUBECONFIG: access.kubeconfig, COUNTERSIGN_URL: serve.url };
  const script = scriptOf('reference/delivery.md#wait-for-a-change');
  return {
    ...{ ...setting, access, scene, issuerKey, unused: script.unused },
    ledger: ['--state', settings.state],
    server: [
      '--server',
      serve.url,
      '--server-ca',
      join(settings.state, 'ca.pem'),
      '--trust',
      join(settings.state, 'trust.json'),
    ],
    check: (text, attempt) => tally.check(text, () => attempt().then(() => undefined)),
    async waits({ bundle }, flags, exit, ...texts) {
      let [out, err] = ['', ''];
      const usual = Object.entries({ '--grace': '0s', '--timeout': '3m' }).filter(
        ([flag]) => !flags.includes(flag),
      );
      const about = ['--env', 'production', '--project', office.projectFile, bundle];
      const code = await run(['wait', ...about, ...usual.flat(), ...flags], {
        ...{
          env,
          now: () => new Date(),
          wait: () => sleep(200),
          homeDirectory: directory,
          userId: process.getuid?.(),
        },
        ...{
          stdin: async () => new Uint8Array(),
          outIsTerminal: false,
          errIsTerminal: false,
          onStop: () => undefined,
        },
        out: (text) => {
          out += text;
        },
        err: (text) => {
          err += text;
        },
      });
      expectSame(`the exit code of wait ${flags.join(' ')} (${err}${out})`, code, exit);
      expectParts('the output of wait', err + out, texts);
      return out;
    },
    async runBlock(name, { bundle }, more = {}) {
      rmSync(join(office.folder, 'change'), { recursive: true, force: true });
      cpSync(bundle, join(office.folder, 'change'), { recursive: true });
      return (
        await script.run(name, openTerminal(setting, { cwd: office.folder, env: { ...env, ...more } }))
      ).join('');
    },
  };
}
