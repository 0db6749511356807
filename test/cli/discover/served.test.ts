// SPDX-License-Identifier: Apache-2.0
import { expect, it } from '@jest/globals';
import { betterApis } from '../../../project/discover/served.ts';
import { documentOf } from '../../engine/evaluator.ts';

const OBJECTS = [
  { apiVersion: 'shop.example/v1', kind: 'Route', metadata: { name: 'web' } },
  {
    ...{
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: 'tills.shop.example' },
    },
    spec: {
      names: { kind: 'Till' },
      versions: [
        { name: 'v2', served: false },
        { name: 'v1', served: true },
      ],
    },
  },
].map((value) => documentOf(value));

it.each([
  ['networking.k8s.io/v1beta1', 'Ingress', ['networking.k8s.io/v1', 'networking.k8s.io/v1/Ingress']],
  ['shop.example/v1alpha2', 'Route', ['shop.example/v1', 'shop.example/v1/Route']],
  ['shop.example/v1beta1', 'Till', ['shop.example/v1', 'shop.example/v1/Till']],
  ['shop.example/v1alpha2', 'Shelf', []],
  ['networking.k8s.io/v1', 'Ingress', []],
])('a chart that gives %s %s is told of %j', (apiVersion, kind, expected) => {
  const bytes = Buffer.from(`---\napiVersion: ${apiVersion}\nkind: ${kind}\n`);
  expect(betterApis({ name: 'web', bytes }, OBJECTS, undefined)).toEqual(expected);
});
