// SPDX-License-Identifier: Apache-2.0
// A cache of remotes for the tests of rendering, without any download.
import { hash } from 'node:crypto';
import { dirname } from 'node:path';
import { afterAll, afterEach } from '@jest/globals';
import { EngineError } from '../../../engine/index.ts';
import { openRenderer, type RenderedStream } from '../../../engine/render/index.ts';
import { addressOf, type FindRemote, notFetched } from '../../../engine/render/remote.ts';
import { packChart } from '../../remote/servers.ts';
import { frame, makePlace, type RenderFolder } from './place.ts';

export type Files = Readonly<Record<string, string | Uint8Array>>;

export const objectNamed = (name: string, data = '{}'): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\ndata: ${data}\n`;

/** A packed chart with one template. */
export const packed = (name: string, version: string, template: string, values = ''): Uint8Array =>
  packChart(name, version, { 'templates/a.yaml': template, 'values.yaml': values });

export const namesIn = ({ source }: RenderedStream): readonly string[] =>
  [
    ...Buffer.from(source.bytes)
      .toString()
      .matchAll(/^ {2}name: (.*)$/gm),
  ]
    .map(([, name = '']) => name)
    .sort();

/** Opens a renderer whose remotes each test serves itself. `asked` lists the addresses that were looked for. */
export function withRemotes() {
  const served = new Map<string, string | EngineError>();
  const asked = new Set<string>();
  const places: RenderFolder[] = [];
  const place = (files: Files): RenderFolder => {
    const made = makePlace(files);
    places.push(made);
    return made;
  };
  const find: FindRemote = (remote, at) => {
    const address = addressOf(remote);
    asked.add(address);
    const path = served.get(address) ?? notFetched(remote, at);
    if (path instanceof EngineError) throw path;
    const root = remote.kind === 'git' ? path : dirname(path);
    return { path, root, name: address.replace(' ', '@'), digest: hash('sha256', path) };
  };
  const renderer = openRenderer({ ...frame, find });
  afterAll(() => renderer.close());
  afterEach(() => {
    for (const made of places.splice(0)) made.remove();
    served.clear();
    asked.clear();
  });
  const serve = (address: string, content: Files | string | Uint8Array | EngineError): void => {
    if (content instanceof EngineError) served.set(address, content);
    else if (typeof content === 'string' || content instanceof Uint8Array)
      served.set(address, place({ 'content.tgz': content }).path('content.tgz'));
    else served.set(address, place(content).folder);
  };
  return { renderer, place, serve, asked };
}
