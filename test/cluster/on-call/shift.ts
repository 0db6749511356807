// SPDX-License-Identifier: Apache-2.0
// Runs kubectl as the people of a night shift, and reads the drift that they cause from the ledger.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type Access, elements, field, kubectl } from '../api.ts';
import { readRecords } from '../checks/records.ts';
import { expectParts, expectSame, type Tally } from '../checks/tally.ts';
import type { Scene } from '../delivery/scene.ts';
import { waitFor } from '../process.ts';

/** Ann is in the group `sre`, cleo may only label pods, and eve is not on call. RBAC allows all of them everything. */
export type User = 'ann' | 'cleo' | 'eve';

interface Setting {
  readonly tally: Tally;
  readonly access: Access;
  readonly scene: Scene;
}

export type Shift = ReturnType<typeof openShift>;

export function openShift(setting: Setting) {
  const { access, scene } = setting;
  const run = (user: User, command: string) => {
    const groups = ['system:masters', ...(user === 'ann' ? ['sre'] : [])].map(
      (group) => `--as-group=${group}`,
    );
    return kubectl(access, ['--namespace=shop', `--as=${user}`, ...groups, ...command.split(' ')]);
  };
  /** The `by` of each object that drifts now. */
  async function drift(): Promise<ReadonlyMap<unknown, unknown>> {
    const open = new Map<unknown, unknown>();
    for (const { json } of await readRecords(scene.settings.state)) {
      const payload = Buffer.from(String(field(JSON.parse(json), 'dsseEnvelope', 'payload')), 'base64');
      const predicate = field(JSON.parse(payload.toString()), 'predicate');
      for (const one of elements(field(predicate, 'ended'))) open.delete(field(one, 'id'));
      for (const one of elements(field(predicate, 'began')))
        open.set(field(one, 'id'), field(one, 'by') ?? 'nobody');
    }
    return open;
  }
  return {
    ...{ ...setting, run },
    /** Has objects approved, applies them, and waits until their set is complete. */
    async deliver(items: readonly object[]): Promise<void> {
      const { office, settings } = scene;
      const file = join(office.folder, 'work', 'objects.json');
      writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
      const { bundle } = await scene.release([file], { flags: ['--namespace', 'shop'] });
      const { code, stderr } = await run('eve', `apply -f ${file}`);
      expectSame(`exit code of apply (${stderr})`, code, 0);
      await office.must(
        'wait',
        bundle,
        '--env',
        'production',
        '--state',
        settings.state,
        '--trust',
        join(settings.state, 'trust.json'),
      );
    },
    async allowed(user: User, command: string): Promise<void> {
      const { code, stderr } = await run(user, command);
      expectSame(`exit code of ${command} (${stderr})`, code, 0);
    },
    async denied(user: User, command: string, ...parts: readonly string[]): Promise<void> {
      const { code, stderr } = await run(user, command);
      expectParts(command, stderr, ['countersign: denied', ...parts]);
      expectSame(`exit code of ${command}`, code, 1);
    },
    /** Waits until an object drifts because of this person, or, without `by`, no longer drifts. */
    async waitForDrift(id: string, by?: { readonly user: User; readonly under: string }): Promise<void> {
      const isSo = async () => isDeepStrictEqual((await drift()).get(id), by) || undefined;
      await waitFor(`the drift of ${id} ${by === undefined ? 'ends' : `names ${by.user}`}`, isSo, {
        patienceMs: 20_000,
      });
    },
  };
}
