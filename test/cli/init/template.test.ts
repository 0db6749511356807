// SPDX-License-Identifier: Apache-2.0
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../../project/installation.ts';
import { findProject } from '../../../project/project.ts';
import { countersign } from '../world.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'countersign-template-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const init = (directory: string, template = 'organisation') =>
  countersign(['init', directory, '--template', template]);

const filesIn = (directory: string): Record<string, string> =>
  Object.fromEntries(
    readdirSync(directory, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name))
      .map((file) => [relative(directory, file), readFileSync(file, 'utf8')]),
  );

describe('init --template organisation', () => {
  it('writes the files of the example into a new folder, and says the next steps', async () => {
    const directory = join(folder, 'deployment');
    expect(await init(directory)).toEqual({
      exit: 0,
      out: expect.stringContaining(`\nnext, in ${directory}:\n  1. countersign render countersign.yaml `),
      err: '',
    });
    expect(filesIn(directory)).toEqual(filesIn('examples/organisation'));
  });

  it('writes a Project that loads at once, with three tiers for each team', async () => {
    await init(folder);
    const found = findProject(join(folder, 'countersign.yaml'), openYamlReader(findInstallation().toolchain));
    const places = found?.project.environments.map(({ name, tier, promotion }) => [
      name,
      [tier, promotion?.from, promotion?.soak],
    ]);
    expect(Object.fromEntries(places ?? [])).toEqual({
      'pay/review/*': ['development', undefined, undefined],
      'pay/staging': ['staging', undefined, undefined],
      'pay/production': ['production', ['pay/staging'], '2h'],
      'shop/review/*': ['development', undefined, undefined],
      'shop/staging': ['staging', undefined, undefined],
      'shop/production': ['production', ['shop/staging'], '4h'],
    });
  });

  it('writes nothing if one of its files exists, even as a broken link', async () => {
    mkdirSync(join(folder, 'teams'));
    writeFileSync(join(folder, 'teams', 'pay.yaml'), 'mine');
    symlinkSync('missing', join(folder, 'teams', 'shop.yaml'));
    expect(await init(folder)).toEqual({
      exit: 2,
      out: '',
      err: expect.stringMatching(/pay\.yaml".*shop\.yaml" exist\nhint: nothing was changed; /),
    });
    expect(filesIn(folder)).toEqual({ [join('teams', 'pay.yaml')]: 'mine' });
  });

  it('refuses the name of another example', async () => {
    expect(await init(folder, 'shop')).toEqual({
      exit: 2,
      out: '',
      err: 'countersign: --template "shop" is not known\nhint: use --template organisation\n',
    });
  });
});
