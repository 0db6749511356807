// SPDX-License-Identifier: Apache-2.0
// Where what Helm and Kustomize say is placed.
import { describe, expect, it } from '@jest/globals';
import {
  kustomizeFailure,
  renderFailure,
  withMissingChartsHint,
} from '../../../engine/render/failure/tool.ts';

const file = {
  name: 'shop/kustomization.yaml',
  text: 'resources:\n- a.yaml\n- base\nnamePrefixes: x-\n',
};
const failureOf = (message: string, of: typeof file | undefined = file) => {
  const { code, location, hint, problems } = kustomizeFailure(
    { path: 'shop', file: of },
    message,
    (named) => `shop/${named}`,
  );
  return { code, location, hint, problems };
};

describe('the report of a Kustomize failure', () => {
  it.each([
    [
      'an unknown field, at the field',
      'invalid Kustomization: json: unknown field "namePrefixes"',
      { file: file.name, line: 4, column: 1 },
    ],
    [
      'a resource that cannot be used, at its line',
      "accumulating resources: accumulation err='accumulating resources from 'base': unable to find it'",
      { file: file.name, line: 3, column: 3 },
    ],
    [
      'a resource that is not YAML, in its own file',
      "accumulating resources: accumulating resources from 'a.yaml': MalformedYAMLError: yaml: line 3: did not find expected node content in File: a.yaml",
      { file: 'shop/a.yaml', line: 3, column: 1 },
    ],
    [
      'anything else, at the file',
      'replace operation does not apply: doc is missing path: /nope/x: missing value',
      { file: file.name, line: 1, column: 1 },
    ],
  ])('locates %s', (_, message, location) => {
    expect(failureOf(message)).toEqual({ code: 'RENDER_FAILED', location, hint: undefined, problems: [] });
  });

  it('points to the folder if there is no file', () => {
    expect(failureOf('no such file', { ...file, name: 'x' }).location).toEqual({
      file: 'x',
      line: 1,
      column: 1,
    });
    expect(kustomizeFailure({ path: 'shop', file: undefined }, 'nothing', (named) => named).location).toEqual(
      { file: 'shop', line: 1, column: 1 },
    );
  });

  it('keeps its hint, and becomes one sentence', () => {
    const message = 'cannot fetch https://x.example/base\n  because of "b.yaml"\n';
    const said = failureOf(message);
    expect(said).toEqual({
      code: 'RENDER_REMOTE',
      location: { file: file.name, line: 1, column: 1 },
      hint: 'a URL in this place is not fetched: copy the remote files into a folder of the repository, and refer to that folder',
      problems: [],
    });
    const { message: told } = kustomizeFailure({ path: 'shop', file }, message, (named) => named);
    expect(told).toBe('cannot fetch https://x.example/base because of "b.yaml"');
  });
});

describe('a failure of Helm', () => {
  const nameOf = (named: string): string => named.replace(/^[^/]+/, 'web');

  it('about the description of a chart is placed in its file', () => {
    const failure = renderFailure('web', 'validation: chart.metadata.version "{{V}}" is invalid', nameOf);
    expect(failure.location).toEqual({ file: 'web/Chart.yaml', line: 1, column: 1 });
  });

  it('names the missing charts, because the missing template may be theirs', () => {
    const failure = renderFailure('web', 'template: x/templates/a.yaml:2:3: no template "b"', nameOf);
    expect(withMissingChartsHint(failure, [])).toBe(failure);
    expect(withMissingChartsHint(failure, ['base'])).toMatchObject({
      code: 'RENDER_FAILED',
      message: failure.message,
      location: { file: 'web/templates/a.yaml', line: 2, column: 4 },
      hint: 'the chart needs base, missing in charts/: add --fetch, or run helm dependency build',
    });
  });
});
