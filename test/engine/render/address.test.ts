// SPDX-License-Identifier: Apache-2.0
import { expect, it } from '@jest/globals';
import { baseAt, isFileAddress } from '../../../engine/render/kustomize/address.ts';

it.each([
  ['https://git.example/a/b/c//deploy/x?ref=v1', 'https://git.example/a/b/c', 'deploy/x', 'v1'],
  ['https://code.example/a/b/deploy?version=v2&timeout=9', 'https://code.example/a/b', 'deploy', 'v2'],
  ['github.com/a/b/deploy?version=v1&ref=x/y', 'https://github.com/a/b', 'deploy', 'x/y'],
  ['https://github.com/a/b', 'https://github.com/a/b', '', undefined],
  ['git@git.example:a/b.git/deploy', 'git@git.example:a/b.git', 'deploy', undefined],
  ['ssh://git@github.com/a/b//deploy', 'git@github.com:a/b', 'deploy', undefined],
  ['ssh://git@git.example:2222/a/b.git//deploy', 'ssh://git@git.example:2222/a/b.git', 'deploy', undefined],
  ['git::https://code.example/a/b.git', 'https://code.example/a/b.git', '', undefined],
  ['https://code.example/a/b/_git/c/deploy', 'https://code.example/a/b/_git/c', 'deploy', undefined],
])('%s names a folder of a repository', (text, url, path, ref) => {
  expect([baseAt(text), isFileAddress(text)]).toEqual([
    { remote: { kind: 'git', url, ref, submodules: true }, path },
    false,
  ]);
});

it.each([
  'https://raw.githubusercontent.com/a/b/v1/deploy/all',
  'https://github.com/a/b/releases/download/v1/install',
  'https://gitlab.example/api/v4/projects/1/repository/files/a/raw?ref=main',
  'https://git.example/a/b/c.yaml?ref=v1',
  'https://get.example/operator/v1/all',
])('%s names a file', (text) => {
  expect(isFileAddress(text)).toBe(true);
});

it.each(['../base', 'git.example/a/b', 'a@b.yaml'])('%s is a path', (text) => {
  expect([baseAt(text), isFileAddress(text)]).toEqual([undefined, false]);
});
