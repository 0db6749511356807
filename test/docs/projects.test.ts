// SPDX-License-Identifier: Apache-2.0
// Every Project that the manual shows loads with its packs, and so does every list of packs in a part of one.
import { globSync, readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { at, listAt } from '../../base/json/fields.ts';
import { hostOf } from '../../cli/io.ts';
import { readProject } from '../../engine/config/project.ts';
import { readDocuments } from '../../engine/manifest/index.ts';
import { DEFAULT_NAMESPACES } from '../../engine/policy/index.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { policyBundleSettings } from '../../library/policies.ts';
import { findInstallation } from '../../project/installation.ts';
import { prepare } from '../../project/policies/prepare.ts';
import { surroundingsOf } from '../../project/surroundings.ts';
import { worldOf } from '../cli/world.ts';

const installation = findInstallation();
const reader = openYamlReader(installation.toolchain);
const FLAGS = {
  ...{ policies: [], namespaces: DEFAULT_NAMESPACES, parameters: {}, data: {}, strictErrors: false },
  bundles: policyBundleSettings({}, { found: undefined, environment: undefined, host: hostOf(worldOf()) }),
};

const BLOCKS = globSync(['README.md', 'docs/**/*.md', '{deploy,policies}/**/README.md']).flatMap((file) =>
  [...readFileSync(file, 'utf8').matchAll(/^```yaml\n([\s\S]*?)^```$/gm)]
    .map(([, text = ''], index) => [`${file} ${index + 1}`, text] as const)
    .filter(([, text]) => /^kind: Project$|\bpacks:/m.test(text)),
);

/** Every list of packs in a value. */
function packsIn(value: unknown): readonly unknown[] {
  if (typeof value !== 'object' || value === null) return [];
  return at(value, 'packs') === undefined ? Object.values(value).flatMap(packsIn) : [listAt(value, 'packs')];
}

/** The text of a Project: the block itself, or one with the packs of the block. */
function projectText(name: string, text: string): string {
  if (/^kind: Project$/m.test(text)) return text;
  const environments = readDocuments([{ name, bytes: Buffer.from(text) }], reader)
    .flatMap(({ value }) => packsIn(value))
    .map((packs, index) => ({ name: `e${index}`, tier: 'production', packs }));
  return JSON.stringify({ apiVersion: 'countersign.dev/v1alpha1', kind: 'Project', environments });
}

describe('the Projects of the manual', () => {
  it('are found', () => {
    expect(BLOCKS.length).toBeGreaterThan(10);
  });

  it.each(BLOCKS)('load: %s', async (name, text) => {
    // The files of teams are the reader's.
    const surroundings = { ...surroundingsOf(name, reader), filesOf: () => [] };
    const project = readProject({ name, bytes: Buffer.from(projectText(name, text)) }, reader, surroundings);
    // The folders of own policies are the reader's, so only environments that rely on them alone are left out.
    const loadable = project.environments.filter(
      ({ packs }) => packs !== undefined || project.policies.length === 0,
    );
    for (const environment of loadable) {
      const request = { ...FLAGS, project: { ...project, policies: [] }, environment };
      expect((await prepare(request, installation, reader)).rules.policies).toHaveLength(1);
    }
  });
});
