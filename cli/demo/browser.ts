// SPDX-License-Identifier: Apache-2.0
import { spawn } from 'node:child_process';
import { platform } from 'node:os';
import type { Io } from '../io.ts';

const OPENERS: Readonly<Record<string, readonly [string, ...string[]]>> = {
  darwin: ['open'],
  win32: ['rundll32', 'url.dll,FileProtocolHandler'],
};

/** Opens an address in the user's browser. A failure is ignored, because the address is printed too. */
export function openBrowser(url: string, { env }: Pick<Io, 'env'>): void {
  const opener = OPENERS[platform()];
  // Without a screen, xdg-open starts a text browser that nobody sees, and that would use up the address.
  if (opener === undefined && !env['DISPLAY'] && !env['WAYLAND_DISPLAY'] && !env['BROWSER']) return;
  const [command, ...words] = opener ?? ['xdg-open'];
  spawn(command, [...words, url], { stdio: 'ignore', detached: true, env })
    .on('error', () => undefined)
    .unref();
}
