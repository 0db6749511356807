// SPDX-License-Identifier: Apache-2.0
// A webhook that guards the namespace `shop` of a real cluster, with the office that approves sets for it.
import { type Access, call } from '../api.ts';
import { PATIENCE } from '../healing/scene.ts';
import { waitFor } from '../process.ts';
import { type Serve, type ServeSettings, serveSettings, startServe } from '../serve.ts';
import {
  type ApprovalOptions,
  type Approved,
  type Office,
  type OfficeOptions,
  openOffice,
} from './office.ts';

export interface Scene {
  readonly office: Office;
  readonly settings: ServeSettings;
  readonly serve: Serve;
  /** Has a set approved, publishes it, and waits until the webhook knows it. */
  release(objects: readonly (object | string)[], options?: ApprovalOptions): Promise<Approved>;
  /** Waits until the log of the webhook has a line with all of these texts. */
  logged(...texts: readonly string[]): Promise<string>;
  /** Stops the webhook and starts it again, so that it reads the Project anew. It does not wait until the webhook listens. */
  restart(): Promise<void>;
  stop(): Promise<unknown>;
}

/**
 * Starts the webhook, and waits until the API server asks it about `shop`. Create that namespace before, or have it approved.
 * @param flags further flags of `serve`
 */
export async function startScene(
  access: Access,
  directory: string,
  { flags = [], ...options }: OfficeOptions & { readonly flags?: readonly string[] } = {},
): Promise<Scene> {
  const office = await openOffice(directory, options);
  const settings = await serveSettings(directory);
  const serve = await startServe(settings, 'main', [
    ...['--project', office.projectFile, '--kubeconfig', access.kubeconfig],
    ...['--register', '--url', `https://127.0.0.1:${settings.port}`, ...flags],
  ]);
  let { running } = serve;
  await waitUntilGuarded(access, serve);
  const logged = (...texts: readonly string[]): Promise<string> =>
    waitFor(
      `the webhook logs ${texts.join(' and ')}`,
      () =>
        running
          .output()
          .split('\n')
          .find((line) => texts.every((text) => line.includes(text))),
      { ...PATIENCE, running },
    );
  return {
    ...{ office, settings, serve, logged },
    async release(objects, approval) {
      const approved = await office.approve(objects, approval);
      await office.must('publish', approved.bundle);
      await logged('"event":"delivery"', `"record":"${approved.record}"`);
      return approved;
    },
    async restart() {
      await running.stop('SIGTERM');
      running = running.again();
    },
    stop: () => running.stop('SIGTERM'),
  };
}

/** Waits until the API server asks the webhook about a Secret in `shop`. */
export async function waitUntilGuarded(access: Access, { running }: Serve): Promise<void> {
  const isAsked = async (): Promise<true | undefined> => {
    const probe = { metadata: { name: 'probe' } };
    const { message, warnings } = await call(
      access,
      'POST',
      '/api/v1/namespaces/shop/secrets?dryRun=All',
      probe,
    );
    return [message, ...warnings].some((text) => text.includes('delivery.candidates')) || undefined;
  };
  await waitFor('the API server asks the webhook', isAsked, { ...PATIENCE, running });
}
