// SPDX-License-Identifier: Apache-2.0
// Which Applications an ApplicationSet generates. `npm run suite -- render` shows that the expected ones are those of Argo CD.
import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from '@jest/globals';
import { fieldOf, locate, readDocuments } from '../../../engine/manifest/index.ts';
import type { GitOpsOptions } from '../../../engine/render/gitops/context.ts';
import { applicationsOf } from '../../../engine/render/gitops/plan.ts';
import { openRenderer } from '../../../engine/render/index.ts';
import { findNothing } from '../../../engine/render/remote.ts';
import { CLUSTERS, FILES, REPOSITORY, SETS } from '../../render/argo/sets.ts';
import { frame, makePlace } from './place.ts';

const place = makePlace(FILES);
const empty = makePlace();
const renderer = openRenderer(frame);
afterAll(async () => {
  place.remove();
  empty.remove();
  await renderer.close();
});

const fileOf = (text: string) => ({ name: 'set.yaml', bytes: Buffer.from(text) });
const objectsOf = (...objects: readonly object[]) =>
  objects.flatMap((one) => readDocuments([fileOf(JSON.stringify(one))], frame.yaml));

function generate(text: string, more: Partial<GitOpsOptions> = {}) {
  const [set] = readDocuments([fileOf(text)], frame.yaml);
  if (set === undefined) throw new Error('expected an ApplicationSet');
  const options = { root: place.folder, objects: [], cluster: {}, yaml: frame.yaml, ...more };
  return applicationsOf(set, fileOf(text), options, renderer);
}

const setOf = (generators: readonly string[], name = '{{name}}', more = ''): string =>
  `apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {name: shop}\nspec:\n  template:\n    metadata:\n      name: "${name}"\n  generators:\n${generators.map((one) => `    - ${one}\n`).join('')}${more}`;

/** The names of the Applications, and the line and message of each refusal. */
async function outcome(text: string, more?: Partial<GitOpsOptions>) {
  const { results, refusals } = await generate(text, more);
  return [
    ...results.map(({ id }) => id?.name),
    ...refusals.map(({ code, location, message }) => `${location?.line}: ${code} ${message}`),
  ];
}

describe('an ApplicationSet', () => {
  const expected: Record<string, readonly object[]> = JSON.parse(
    readFileSync('test/render/argo/expected.json', 'utf8'),
  );

  it.each(Object.entries(SETS))('generates the same Applications as Argo CD: %s', async (name, set) => {
    const { results, refusals } = await generate(JSON.stringify(set), { objects: objectsOf(...CLUSTERS) });
    expect(refusals).toEqual([]);
    expect(results).toHaveLength(expected[name]?.length ?? 0);
    expect(results.map(({ value }) => fieldOf(value, 'spec'))).toEqual(
      expect.arrayContaining([...(expected[name] ?? [])]),
    );
  });

  it('gives each Application the place of its template', async () => {
    const text = setOf(['list: {elements: [{name: a}]}']);
    const { results } = await generate(text);
    expect(results.map((one) => locate(fileOf(text), one, '/metadata/name'))).toEqual([
      { file: 'set.yaml', line: 7, column: 7 },
    ]);
  });

  it('goes on after a generator or a template that fails', async () => {
    const generators = [
      'list: {elements: [{name: a}, {other: b}]}',
      'pullRequest: {github: {}}',
      'clusters: {}',
    ];
    const go = '  goTemplate: true\n  goTemplateOptions: [missingkey=error]\n';
    expect(await outcome(setOf(generators, '{{.name}}', go))).toEqual([
      'a',
      expect.stringMatching(
        /^7: RENDER_SOURCE "spec.template.metadata.name" cannot be filled in: .*no entry for key "name"/,
      ),
      '10: RENDER_SOURCE "spec.generators.1.pullRequest" asks a cluster or a service, which a check does not do',
      expect.stringMatching(/^11: RENDER_SOURCE "spec.generators.2.clusters" asks Argo CD for its clusters/),
    ]);
  });

  it('takes the items of clusters and services from the environment, those for its own name first', async () => {
    const generators = {
      clusters: [{ name: 'north', metadata: { labels: { tier: 'a' } } }, { name: 'south' }],
      plugin: [{ name: 'any' }],
      'shop/plugin': [{ name: 'own' }],
    };
    const text = setOf([
      'clusters: {selector: {matchLabels: {tier: a}}}',
      'plugin: {configMapRef: {name: p}}',
    ]);
    expect(await outcome(text, { generators, objects: objectsOf(...CLUSTERS) })).toEqual(['north', 'own']);
  });

  it('learns nothing about the checked repository if it is in fetched content', async () => {
    const text = setOf([`git: {repoURL: "${REPOSITORY}", directories: [{path: "*"}]}`, 'clusters: {}']);
    const more = {
      search: { mayLack: true, isFetched: true },
      objects: objectsOf(...CLUSTERS),
      find: findNothing,
    };
    expect(await outcome(text, { ...more, isHere: () => true })).toEqual([
      expect.stringContaining('may not read this repository'),
      expect.stringContaining('asks Argo CD for its clusters'),
    ]);
  });

  it('is refused if it generates too many Applications', async () => {
    const list = `{list: {elements: [${Array.from({ length: 40 }, () => '{name: a}')}]}}`;
    expect(await outcome(setOf([`matrix: {generators: [${list}, ${list}]}`]))).toEqual([
      '9: RENDER_LIMIT the ApplicationSet generates more than 1000 Applications',
    ]);
  });
});

describe('a git generator', () => {
  const files = (path: string): string =>
    setOf([`git: {repoURL: "${REPOSITORY}", files: [{path: "${path}"}]}`], '{{path.basename}}');

  it('reads another repository once it is fetched', async () => {
    const text = files('sites/east/*');
    const find = () => ({ path: place.folder, root: place.folder, name: 'other', digest: 'sha256:0' });
    expect(await outcome(text, { root: empty.folder, find })).toEqual(['east']);
    expect(await outcome(text, { root: empty.folder, find: findNothing })).toEqual([
      `9: RENDER_REMOTE "${REPOSITORY}" is remote, and not fetched`,
    ]);
  });

  it('may match nothing only in a repository that is known', async () => {
    expect(await outcome(files('*.json'), { isHere: () => true })).toEqual([]);
    expect(await outcome(files('*.json'))).toEqual([
      expect.stringContaining('matches nothing in the work tree'),
    ]);
  });

  it('finds nothing outside its repository', async () => {
    expect(await outcome(files('../*'), { root: place.path('apps'), isHere: () => true })).toEqual([]);
  });

  it('keeps a star within one name if the settings of Argo CD say so', async () => {
    const data = { 'applicationsetcontroller.enable.new.git.file.globbing': 'true' };
    const objects = objectsOf({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'argocd-cmd-params-cm' },
      data,
    });
    expect(await outcome(files('sites/*/site.yaml'), { objects })).toEqual(['east', 'north', 'west']);
    expect(await outcome(files('**/{south,east}/**/site.yaml'), { objects })).toEqual(['east', 'old', 'old']);
  });
});
