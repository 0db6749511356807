// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import { guess } from '../../../cli/init/guess/guess.ts';
import type { ObjectHints } from '../../../cli/init/guess/repository.ts';

const at = (path: string, ...namespaces: string[]): ObjectHints => ({ path, namespaces, registries: [] });
const bare = (path: string): ObjectHints => ({ ...at(path), isUnplaced: true });

const PATHS = ['overlays/prod/kustomization.yaml', 'overlays/dev/kustomization.yaml'];

describe('the guessed environments', () => {
  it('are a single production environment in an empty repository', () => {
    expect(guess({ paths: [], sightings: [] })).toEqual([
      {
        ...{ name: 'production', tier: 'production', paths: [] },
        ...{ namespaces: ['default'], assumed: 'default', registries: [] },
      },
    ]);
  });

  it('have the namespaces and registries of their own objects, and the first one gets the rest', () => {
    const sightings: readonly ObjectHints[] = [
      { ...at('overlays/prod', 'shop'), registries: ['b.example', 'a.example'] },
      { ...at('overlays/dev', 'shop-dev'), registries: ['dev.example'] },
      { ...at('monitoring.yaml', 'monitoring', 'shop-dev'), registries: ['a.example'] },
    ];
    expect(guess({ paths: PATHS, sightings })).toEqual([
      {
        ...{ name: 'prod', tier: 'production', paths: ['overlays/prod'], checked: ['overlays/prod'] },
        ...{ namespaces: ['monitoring', 'shop'], registries: ['a.example', 'b.example'] },
      },
      {
        ...{ name: 'dev', tier: 'development', paths: ['overlays/dev'], checked: ['overlays/dev'] },
        ...{ namespaces: ['shop-dev'], registries: ['a.example', 'dev.example'] },
      },
    ]);
  });

  it('are in different clusters if they share namespaces', () => {
    const sightings = [at('overlays/prod', 'shop'), at('overlays/dev', 'shop'), at('dns.yaml', 'dns')];
    const context = { name: 'dev', cluster: 'kind-dev', namespace: 'mine' };
    expect(
      guess({ paths: PATHS, sightings, context }).map(({ cluster, namespaces }) => ({ cluster, namespaces })),
    ).toEqual([
      { cluster: 'prod', namespaces: ['dns', 'shop'] },
      { cluster: 'kind-dev', namespaces: ['dns', 'shop'] },
    ]);
  });

  const pathsOf = (paths: readonly string[], ...sightings: ObjectHints[]): unknown =>
    Object.fromEntries(guess({ paths, sightings }).map(({ name, checked }) => [name, checked]));

  it('are the clusters of Flux, and not the folders that those apply', () => {
    const applied = (cluster: string): ObjectHints => ({
      ...at(`clusters/${cluster}/apps.yaml`, 'shop'),
      targets: ['apps/prod'],
    });
    const paths = ['clusters/eu/apps.yaml', 'clusters/us/apps.yaml', 'apps/prod/a.yaml'];
    expect(pathsOf(paths, applied('eu'), applied('us'))).toEqual({
      eu: ['clusters/eu'],
      us: ['clusters/us'],
    });
  });

  it('get a source of Argo CD only if it serves no other environment', () => {
    const applied = (path: string, name: string): ObjectHints => ({
      ...at(path, name),
      targets: [`overlays/${name}`],
    });
    expect(
      pathsOf(PATHS, applied('one.yaml', 'prod'), applied('set.yaml', 'prod'), applied('set.yaml', 'dev')),
    ).toEqual({
      prod: ['one.yaml', 'overlays/prod'],
      dev: ['overlays/dev'],
    });
  });

  it('include production for what a single environment for trials does not have', () => {
    expect(
      pathsOf(PATHS.slice(1), at('overlays/dev', 'dev'), at('apps/a.yaml', 'a'), at('apps/b', 'b')),
    ).toEqual({
      production: ['apps'],
      dev: ['overlays/dev'],
    });
  });

  it('have the namespace of the current context if no object names one', () => {
    const context = { name: 'eu-1', namespace: 'shop' };
    expect(guess({ paths: [], sightings: [bare('a.yaml')], context })).toMatchObject([
      { namespaces: ['shop'], assumed: 'shop', context },
    ]);
  });

  it('ignore the context of another environment', () => {
    const context = { name: 'staging-eu', namespace: 'shop' };
    expect(guess({ paths: [], sightings: [bare('a.yaml')], context })).toMatchObject([
      { namespaces: ['default'] },
    ]);
  });

  it('include a namespace for objects that name none', () => {
    const spaces = (...sightings: ObjectHints[]): readonly string[] | undefined =>
      guess({ paths: [], sightings })[0]?.namespaces;
    expect(spaces(at('a.yaml', 'shop'), bare('b.yaml'))).toEqual(['shop']);
    expect(spaces(at('a.yaml', 'shop', 'dns'), bare('b.yaml'))).toEqual(['default', 'dns', 'shop']);
    expect(spaces(at('a.yaml', '{{ .Values.namespace }}'))).toEqual(['default']);
  });
});
