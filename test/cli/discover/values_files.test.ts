// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import { valuesOfCharts } from '../../../project/discover/values_files.ts';
import { inEmptyFolder, put } from '../authors/folder.ts';

inEmptyFolder();

function foundFor(file: string, text: string): unknown {
  put('web/values.yaml', 'mode: quiet\n');
  put(file, text);
  return valuesOfCharts('.', ['web'], [file], () => true).get('web');
}

describe('the values files of a chart', () => {
  it.each([
    ['web/values/production.yaml', 'production'],
    ['web/production-values.yaml', 'production'],
    ['web/values.prod.yaml', 'prod'],
    ['web/envs/prod/values.yaml', 'prod'],
    ['envs/prod/values.yaml', 'prod'],
    ['envs/prod/web.yaml', 'prod'],
    ['deploy/web-prod-values.yaml', 'prod'],
    ['web/ci/test-values.yaml', undefined],
    ['web/examples/small/values.yaml', undefined],
    ['web/charts/db/values.yaml', undefined],
  ])('include %s as %s', (file, name) => {
    expect(foundFor(file, 'mode: debug\n')).toEqual(name && [{ name, file, common: [] }]);
  });

  it('do not include the values of another chart beside it', () => {
    expect(foundFor('ingress-values.yaml', 'controller: {}\n')).toBeUndefined();
  });
});
