// SPDX-License-Identifier: Apache-2.0
// The plain manifests: our own rules allow them, and what they name is what the program takes.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { parseVerb } from '../cli/args.ts';
import { serve } from '../cli/serve/serve.ts';
import { readDocuments } from '../engine/manifest/index.ts';
import { openYamlReader } from '../engine/toolchain/yaml.ts';
import { countersign } from './cli/world.ts';

const FILE = 'deploy/countersign.yaml';
const folder = mkdtempSync(join(tmpdir(), 'countersign-deploy-'));
afterAll(() => rmSync(folder, { recursive: true }));

const documents = readDocuments(
  [{ name: FILE, bytes: readFileSync(FILE) }],
  openYamlReader(resolve('engine/toolchain/built')),
);
/** The value at these steps in the object of a kind, untyped as it is. */
function at(kind: string, ...steps: readonly (string | number)[]): unknown {
  const value: unknown = documents.find((document) => document.id?.kind === kind)?.value;
  return steps.reduce<unknown>((inner, step) => Reflect.get(Object(inner), step), value);
}
const CONTAINER = ['spec', 'template', 'spec', 'containers', 0] as const;

describe('the plain manifests', () => {
  it('are allowed by every rule of the pack baseline, with the parameters that they bring', async () => {
    const parameters = join(folder, 'parameters.yaml');
    writeFileSync(parameters, String(at('ConfigMap', 'data', 'parameters.yaml')));
    const { exit, out } = await countersign(['check', FILE, '--parameters', parameters]);
    expect({ exit, out }).toEqual({
      exit: 0,
      out: 'allowed: 0 failures, 0 warnings in 5 objects, 15 rules\n',
    });
  });

  it('are denied if they are weakened', async () => {
    const parameters = join(folder, 'parameters.yaml');
    const loose = readFileSync(FILE, 'utf8')
      .replace('runAsNonRoot: true', 'runAsNonRoot: false')
      .replace('readOnlyRootFilesystem: true', 'readOnlyRootFilesystem: false')
      .replace('registry.example/countersign', 'elsewhere.example/countersign');
    const { exit, out } = await countersign(['check', '-', '--parameters', parameters, '--format', 'json'], {
      input: loose,
    });
    const rules: readonly string[] = JSON.parse(out).findings.map(
      (finding: { rule: string }) => finding.rule,
    );
    expect(exit).toBe(1);
    expect(new Set(rules)).toEqual(new Set(['pod.run-as-non-root', 'pod.read-only-root', 'images.registry']));
  });

  it('start the server with flags that it has', () => {
    const given: unknown = at('StatefulSet', ...CONTAINER, 'args');
    if (!Array.isArray(given)) throw new Error('no args');
    const [verb, ...argv] = given.map(String);
    expect(verb).toBe('serve');
    const args = parseVerb(serve, argv);
    expect([args.text('listen'), args.text('state'), args.positionals]).toEqual([
      '0.0.0.0:8443',
      '/state',
      [],
    ]);
    expect(at('StatefulSet', ...CONTAINER, 'ports', 0, 'containerPort')).toBe(8443);
    const mounts: unknown = at('StatefulSet', ...CONTAINER, 'volumeMounts');
    expect(mounts).toEqual([
      { name: 'state', mountPath: '/state' },
      { name: 'parameters', mountPath: '/etc/countersign', readOnly: true },
    ]);
    expect(args.text('parameters')).toBe('/etc/countersign/parameters.yaml');
  });

  it('contain the service that the printed configuration names', async () => {
    const { exit, out } = await countersign(['serve', '--print-manifest', '--state', join(folder, 'state')]);
    expect(exit).toBe(0);
    expect(out).toContain(
      `name: ${JSON.stringify(at('Service', 'metadata', 'name'))}\n        namespace: ${JSON.stringify(at('Service', 'metadata', 'namespace'))}\n        port: ${at('Service', 'spec', 'ports', 0, 'port')}\n`,
    );
    expect(at('Service', 'spec', 'selector')).toEqual(
      at('StatefulSet', 'spec', 'template', 'metadata', 'labels'),
    );
  });
});
