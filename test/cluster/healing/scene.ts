// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Access, type ApiAnswer, call, field, kubectl } from '../api.ts';
import { readRecords } from '../checks/records.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { waitFor } from '../process.ts';
import { type Serve, type ServeSettings, startServe } from '../serve.ts';
import { STDIN_RULE } from './objects.ts';

export const PATIENCE = { patienceMs: 120_000 };

/** Writes a Project, with a rule of its own that looks only at pods. Returns the file. */
export function writeProject(directory: string, project: object): string {
  mkdirSync(join(directory, 'project', 'policy'), { recursive: true });
  writeFileSync(join(directory, 'project', 'policy', 'stdin.rego'), STDIN_RULE);
  const file = join(directory, 'project', 'countersign.yaml');
  const head = { apiVersion: 'countersign.dev/v1alpha1', kind: 'Project', policies: [{ path: 'policy' }] };
  writeFileSync(file, JSON.stringify({ ...head, ...project }));
  return file;
}

/** Starts a server that registers itself, and waits until the API server asks it about writes in `default`. */
export async function switchOn(
  access: Access,
  settings: ServeSettings,
  flags: readonly string[],
): Promise<Serve> {
  const url = `https://127.0.0.1:${settings.port}`;
  const serve = await startServe(settings, 'main', [
    '--kubeconfig',
    access.kubeconfig,
    '--register',
    '--url',
    url,
    ...flags,
  ]);
  const probe = {
    metadata: { name: 'probe' },
    spec: { hostPID: true, containers: [{ name: 'a', image: 'a' }] },
  };
  const isAsked = async (): Promise<true | undefined> => {
    const { message, warnings } = await call(
      access,
      'POST',
      '/api/v1/namespaces/default/pods?dryRun=All',
      probe,
    );
    return message.includes('countersign: denied') || warnings.length > 0 || undefined;
  };
  await waitFor('the API server asks the webhook', isAsked, { ...PATIENCE, running: serve.running });
  return serve;
}

/** Runs kubectl in a namespace. It must succeed. Returns its warnings. */
export async function allowed(
  access: Access,
  namespace: string,
  args: readonly string[],
  input?: object,
): Promise<string> {
  const { code, stderr } = await kubectl(access, ['-n', namespace, ...args], input && JSON.stringify(input));
  expectSame(`exit code of kubectl ${args.join(' ')} (${stderr})`, code, 0);
  return stderr;
}

export const apply = (access: Access, namespace: string, object: object): Promise<string> =>
  allowed(access, namespace, ['apply', '-f', '-'], object);

/** The rules in a denial, sorted. Fails if the answer is something else. */
export function denyingRules({ status, message }: ApiAnswer): readonly string[] {
  expectSame(`status (${message})`, status, 403);
  expectParts('message', message, ['countersign: denied by']);
  return [...new Set([...message.matchAll(/^- ([\w.-]+):/gm)].map(([, rule = '']) => rule))].sort();
}

/** The predicates of the records about objects whose id starts with a text, oldest first. */
export async function predicatesOf(state: string, idPrefix: string): Promise<readonly unknown[]> {
  const records = (await readRecords(state)).filter(({ objects }) => objects[0]?.startsWith(idPrefix));
  const payloadOf = (json: string): string => String(field(JSON.parse(json), 'dsseEnvelope', 'payload'));
  return records.map(({ json }) =>
    field(JSON.parse(Buffer.from(payloadOf(json), 'base64').toString()), 'predicate'),
  );
}

/** Waits for a record about such an object that fits a condition. */
export const waitForRecord = (
  state: string,
  idPrefix: string,
  fits: (predicate: unknown) => boolean,
): Promise<unknown> =>
  waitFor(`a record of ${idPrefix}…`, async () => (await predicatesOf(state, idPrefix)).find(fits), PATIENCE);
