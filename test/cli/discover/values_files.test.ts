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
    ['envs/test/values.yaml', 'test'],
    ['web/production.yaml', 'production'],
    ['web/ci/test-values.yaml', undefined],
    ['web/examples/small/values.yaml', undefined],
    ['web/charts/db/values.yaml', undefined],
  ])('include %s as %s', (file, name) => {
    expect(foundFor(file, 'mode: debug\n')).toEqual(name && [{ name, file, common: [] }]);
  });

  it('may have any name in config/, if the chart knows their keys', () => {
    const file = 'config/north.yaml';
    expect(foundFor(file, 'mode: debug\n')).toEqual([{ name: 'north', file, common: [], isLoose: true }]);
    expect(foundFor(file, 'mode: debug\nport: 80\n')).toBeUndefined();
  });

  it('may set what only a template reads', () => {
    put('web/templates/a.yaml', '{{ .Values.hostNetwork }}');
    expect(foundFor('envs/prod/values.yaml', 'hostNetwork: true\n')).toHaveLength(1);
  });

  it.each([
    ['web/values.example.yaml', 'example'],
    ['infra/redis/values.yaml', 'redis'],
  ])('include %s, but in doubt', (file, name) => {
    expect(foundFor(file, 'mode: debug\nauth: {}\n')).toEqual([{ name, file, common: [], isDoubtful: true }]);
  });

  it('are found among several charts by their keys', () => {
    put('web/values.yaml', 'mode: quiet\n');
    put('envs/prod/values.yaml', 'mode: debug\n');
    const found = valuesOfCharts('.', ['api', 'web'], ['envs/prod/values.yaml'], () => true);
    expect([...found.keys()]).toEqual(['web']);
  });

  it('do not include the values of another chart beside it', () => {
    expect(foundFor('ingress-values.yaml', 'controller: {}\n')).toBeUndefined();
  });
});
