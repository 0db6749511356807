// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import { environmentsIn } from '../../../cli/init/guess/environments.ts';

const namesIn = (...paths: string[]): readonly string[] =>
  environmentsIn(paths).map(({ name, tier, paths: own }) => `${name} (${tier}): ${own.join(' ')}`);

describe('the environments of a repository', () => {
  it.each([
    ['overlays', ['overlays/staging/a.yaml', 'overlays/prod/a.yaml', 'base/a.yaml'], ['prod', 'staging']],
    ['values of charts', ['web/values.yaml', 'web/values-dev.yaml', 'web/qa.values.yaml'], ['qa', 'dev']],
    ['clusters of any name', ['clusters/eu-1/a.yaml', 'clusters/prod-us/a.yaml'], ['prod-us', 'eu-1']],
    ['files below envs', ['envs/uat.yaml', 'envs/base.yaml'], ['uat']],
    ['apps of each environment', ['apps/base/a.yaml', 'apps/test/a.yaml'], ['test']],
    ['environments below an app', ['apps/shop/production/a.yaml'], ['production']],
  ])('are found by %s', (_, paths, names) => {
    expect(environmentsIn(paths).map(({ name }) => name)).toEqual(names);
  });

  it('are merged if their names are synonyms, and take the most common name', () => {
    expect(
      namesIn(
        'apps/production/a.yaml',
        'clusters/production/a.yaml',
        'web/values-prod.yaml',
        'overlays/pre-prod/a.yaml',
      ),
    ).toEqual([
      'production (production): apps/production clusters/production web/values-prod.yaml',
      'pre-prod (staging): overlays/pre-prod',
    ]);
  });

  it.each([
    'test/deployment.yaml',
    'web/values-large.yaml',
    'overlays/with-tls/a.yaml',
    'environments/base/a.yaml',
    'local/a.yaml',
    'k8s/apps/dev/tools/a.yaml',
    'clusters/my cluster/a.yaml',
  ])('are not guessed from %s', (path) => {
    expect(environmentsIn([path])).toEqual([]);
  });
});
